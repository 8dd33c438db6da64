package holdfast.operation.fix.undo;

import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.PublicKeyLine;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.Reissue;
import holdfast.model.record.NodeWork;
import holdfast.model.record.PendingChange;
import holdfast.model.retention.HigherRetention;
import holdfast.operation.fix.guard.AccessQueries;
import holdfast.operation.fix.guard.ReloadGuard;
import holdfast.operation.fix.login.InventoryLogins;
import holdfast.operation.fix.node.NodeScript;
import holdfast.operation.fix.node.RemoteFiles;
import holdfast.operation.fix.plan.AccessSummary;
import holdfast.operation.fix.plan.JournaledAccessRules;
import holdfast.operation.fix.plan.Peers;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.PlanException;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.fix.plan.Refusal;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.RecordedRun;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.ServiceLoads;
import holdfast.remote.remedy.UndoScript;
import holdfast.remote.remedy.WithdrawnContent;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the undo of a recorded run: restores files and reverses commands, with the same validation, rollback timer and
 * verification as a fix. A file, account or permission that has changed since the run is left alone. Changes nothing itself.
 */
public final class Undoer {

    private static final Duration LIMIT = Duration.ofSeconds(40);
    private static final Duration COMMAND_LIMIT = Duration.ofMinutes(5);
    private static final int OUTPUT_LIMIT = 256 * 1024;
    private static final String RESTORE_SCRIPT = ScriptFile.beside(Undoer.class, "restore-file.sh");

    private final Sessions sessions;

    private final InventoryLogins inventory;

    private final Supplier<List<RecordedRun>> journals;
    private final SinceRun since;
    private final Consumer<String> omitted;
    private final UsedTokens usedTokens;

    /**
     * Creates a planner.
     *
     * @param journals all recorded runs, which show who was a member; read only if needed
     * @param omitted receives what the undo leaves as it is, such as a member that has left
     * @param revokes whether it may delete an API token that is in use
     */
    public Undoer(
            Sessions sessions,
            InventoryLogins inventory,
            Supplier<List<RecordedRun>> journals,
            SinceRun since,
            Consumer<String> omitted,
            boolean revokes) {
        this.usedTokens = new UsedTokens(sessions, revokes);
        this.since = since;
        this.journals = journals;
        this.omitted = omitted;
        this.inventory = inventory;
        this.sessions = sessions;
    }

    /**
     * Returns the plan that undoes a run.
     *
     * @param run the run
     * @param superseded the targets that were restored and then changed by a later run, which now owns their state
     * @param nodes the inventory's nodes by name
     * @param selected the nodes to undo it on; empty for all nodes of the run
     */
    public Plan plan(
            RecordedRun run, Set<String> superseded, Map<String, Assignment> nodes, Optional<Set<String>> selected) {
        List<TargetPlan> targets = new ArrayList<>();
        List<Refusal> refusals = new ArrayList<>();
        List<Entry.Planned> planned = new ArrayList<>(run.planned().values());
        UndoMembers members = new UndoMembers(sessions, run, nodes, journals);
        Set<String> waiting = new HashSet<>();
        // Undo in reverse order: a cluster's change before those of its nodes.
        for (Entry.Planned entry : planned.reversed()) {
            if (superseded.contains(entry.target())) {
                continue;
            }
            if (selected.isPresent()) {
                Set<String> concerned = entry.members().isEmpty() ? Set.of(entry.node()) : Set.copyOf(entry.members());
                if (concerned.stream().noneMatch(selected.get()::contains)) {
                    continue;
                }
                List<String> present = members.concerned(entry);
                if (!selected.get().containsAll(present)) {
                    refusals.add(refused(
                            entry,
                            "the change is cluster-wide, but not all members are selected",
                            "omit --limit, or select %s".formatted(String.join(",", present))));
                    continue;
                }
            }
            Optional<Entry.State> state = run.stateOf(entry.target());
            boolean incomplete = state.isEmpty() || state.get() == Entry.State.UNCONFIRMED;
            if (!incomplete && state.get() != Entry.State.APPLIED) {
                continue;
            }
            Stream.concat(Stream.of(entry.node()), entry.members().stream())
                    .filter(members::hasLeft)
                    .forEach(host -> omitted.accept(
                            "%s has left its cluster and the inventory, so it is skipped and stays hardened"
                                    .formatted(host)));
            if (members.concerned(entry).isEmpty()) {
                continue;
            }
            // The rollback of an interrupted reload can still be completed.
            if (TargetPlan.isIrreversible(entry)
                    && !(incomplete && entry.commands().isEmpty())) {
                refusals.add(refused(
                        entry,
                        "this change cannot be undone: %s"
                                .formatted(Stream.concat(
                                                entry.commands().stream().map(Entry.CommandChange::purpose),
                                                entry.reloads().stream().map(Entry.Purpose::purpose))
                                        .collect(Collectors.joining("; "))),
                        Advice.holdfast(
                                "if necessary, revert it manually; to see what was done",
                                "history %s".formatted(run.id()))));
                continue;
            }
            // Runs that create or revoke tokens leave no state on the node.
            incomplete &= !run.started().command().startsWith("token ");
            try {
                requireHarmlessUndo(entry);
                target(run, onPresentMembers(run, entry, members, incomplete), nodes, members, incomplete, waiting)
                        .ifPresent(targets::add);
            } catch (NodeException e) {
                refusals.add(refused(
                        entry,
                        "failed to query %s: %s".formatted(entry.node(), Clean.line(e.why(), TextSize.SENTENCE)),
                        "make sure that the node is reachable, then try again"));
            } catch (PlanException e) {
                refusals.add(
                        refused(entry, e.reason().why(), e.reason().instead().toArray(CharSequence[]::new)));
            } catch (RuntimeException e) {
                refusals.add(refused(entry, "internal error in holdfast: " + e, "please report this bug"));
            }
        }
        targets.removeIf(target -> target.stage() == Stage.INVENTORY
                && waiting.contains(target.executor().target().name()));
        return new Plan(
                AccessQueries.combined(HandoverUndo.withLogins(
                        HandoverUndo.withOpenRoot(HandoverUndo.withOwnLogin(targets, refusals), planned, refusals),
                        refusals)),
                refusals,
                List.of());
    }

    /** Any member can undo a confirmed cluster-wide fix whose journal has everything. */
    private static Entry.Planned onPresentMembers(
            RecordedRun run, Entry.Planned entry, UndoMembers members, boolean incomplete) throws PlanException {
        if (entry.members().isEmpty()) {
            return entry;
        }
        List<String> present = members.concerned(entry);
        boolean isOrphaned = members.hasLeft(entry.node());
        if (isOrphaned
                && (incomplete
                        || !run.started().command().equals("fix")
                        || entry.files().stream().anyMatch(Entry.FileChange::keptOnNode))) {
            throw new PlanException(
                    "the undo needs the records on %s, which has left the cluster".formatted(entry.node()),
                    Advice.holdfast("if necessary, revert it manually; to see what was done", "history " + run.id()));
        }
        return new Entry.Planned(
                entry.at(),
                entry.target(),
                isOrphaned ? present.getFirst() : entry.node(),
                present,
                entry.checks(),
                entry.guarded(),
                entry.files(),
                members.commands(entry),
                entry.validations(),
                entry.reloads(),
                entry.stage(),
                entry.account(),
                entry.access(),
                entry.undoObstacle());
    }

    private static void requireHarmlessUndo(Entry.Planned entry) throws PlanException {
        Optional<Entry.UndoObstacle> obstacle = entry.undoObstacle();
        if (obstacle.isPresent()) {
            throw new PlanException(obstacle.get().why(), obstacle.get().instead());
        }
    }

    private static Refusal refused(Entry.Planned entry, String why, CharSequence... instead) {
        return new Refusal(entry.target(), String.join(",", entry.checks()), why, List.of(instead));
    }

    /** The state of a run's change on its node. */
    private enum ChangeState {
        /** It was not started, or the node has rolled it back. */
        ABSENT,
        UNCONFIRMED,
        CONFIRMED
    }

    /** The parts of a plan in which a rollback and an undo differ. {@link TargetPlan} describes them. */
    private record Steps(
            List<PlannedFile> files,
            List<PlannedCommand> commands,
            List<Change.Reload> reloads,
            Optional<String> leftBy,
            AccessSummary access,
            List<String> notes) {

        /** Runs only the rollback script that an interrupted run left on the node. */
        static Steps rollback(String stateDirectory) {
            return new Steps(
                    List.of(), List.of(), List.of(), Optional.of(stateDirectory), AccessSummary.NONE, List.of());
        }
    }

    /**
     * Plans the undo of one target. Returns empty if nothing is left to undo.
     *
     * @param incomplete whether the journal lacks the target's outcome, so that the node must be queried
     * @param waiting receives the node if it must wait for a pending change; its login then stays too
     */
    private Optional<TargetPlan> target(
            RecordedRun run,
            Entry.Planned entry,
            Map<String, Assignment> nodes,
            UndoMembers members,
            boolean incomplete,
            Set<String> waiting)
            throws NodeException, PlanException {
        Assignment executor = named(nodes, entry.node());
        if (Stage.of(entry) == Stage.INVENTORY) {
            return HandoverUndo.inventory(entry, executor, inventory);
        }
        List<Assignment> verified = verifiedOn(entry, nodes);
        try (RootSession session = sessions.open(executor.target())) {
            Optional<PendingChange> pending = obstacle(run, session);
            pending.ifPresent(_ -> waiting.add(entry.node()));
            ChangeState state = incomplete ? queryState(run, entry, session) : ChangeState.CONFIRMED;
            if (state == ChangeState.ABSENT) {
                return Optional.empty();
            }
            if (state == ChangeState.UNCONFIRMED) {
                // The rollback of an unconfirmed change is never refused, so the guards of an undo do not apply.
                Steps rollback = Steps.rollback(stateDirectory(run, entry));
                return Optional.of(targetPlan(run, entry, executor, verified, session, rollback));
            }
            if (pending.isPresent()) {
                throw new PlanException(
                        pending.get().description(), pending.get().advice());
            }
            Optional<Steps> steps = undoSteps(run, entry, executor, members, session);
            if (steps.isEmpty()) {
                return Optional.empty();
            }
            TargetPlan undo = targetPlan(run, entry, executor, verified, session, steps.get());
            return Optional.of(usedTokens.permitted(run, entry, examined(run, entry, session, undo)));
        }
    }

    /** A change of the run itself whose timer has stopped is no obstacle, because this undo rolls it back. */
    private static Optional<PendingChange> obstacle(RecordedRun run, RootSession session) throws NodeException {
        return NodeWork.PROBE
                .read(session.read(NodeWork.PROBE.commands().toList()))
                .toOptional()
                .flatMap(NodeWork::obstacle)
                .filter(change -> change.state() != PendingChange.State.STALLED
                        || !change.run().equals(run.id()));
    }

    /** Reads the outcome of an interrupted run from its node. Refuses a run that is still in progress. */
    private ChangeState queryState(RecordedRun run, Entry.Planned entry, RootSession session)
            throws NodeException, PlanException {
        RootSession.ScriptResult status = session.run(
                new NodeScript(stateDirectory(run, entry)).call("status").text(), LIMIT, OUTPUT_LIMIT);
        if (status.output().lines().anyMatch("@guard alive"::equals)) {
            throw new PlanException(
                    "run %s or its rollback is still in progress on %s".formatted(run.id(), entry.node()),
                    "wait for it to finish, then try again");
        }
        String outcome = NodeScript.value(status.output(), "outcome").orElse("");
        if (outcome.equals("none")) {
            omitted.accept("%s has none of this run's changes: they were not started".formatted(entry.target()));
            return ChangeState.ABSENT;
        }
        boolean hasLaterRun = NodeScript.value(status.output(), "later").isPresent();
        if (outcome.equals("undone") && (hasLaterRun || !isInPlace(entry, status.output()))) {
            omitted.accept(
                    "%s has none of this run's changes: the node has rolled them back".formatted(entry.target()));
            return ChangeState.ABSENT;
        }
        requireUndoable(run, entry, status, outcome);
        // If the node confirmed the run and only the response was lost, this is a normal undo.
        return outcome.equals("confirmed") ? ChangeState.CONFIRMED : ChangeState.UNCONFIRMED;
    }

    /** Returns the steps that undo a confirmed change, or empty if the node already has its previous state. */
    private Optional<Steps> undoSteps(
            RecordedRun run, Entry.Planned entry, Assignment executor, UndoMembers members, RootSession session)
            throws NodeException, PlanException {
        UndoGuard guard = new UndoGuard(run.id(), entry, Stage.of(entry), executor, session);
        guard.requireInEffect();
        Set<String> withheldKeys = new HashSet<>();
        List<String> retained = new ArrayList<>();
        List<PlannedFile> files = files(run, entry, session, members, withheldKeys, retained);
        List<String> withdrawn = withdrawnFileNotes(entry);
        if (!withdrawn.isEmpty() && withdrawn.size() == entry.files().size()) {
            throw new PlanException(
                    withdrawn.getFirst(), Advice.holdfast("to undo an earlier run, specify its ID", "undo RUN"));
        }
        // A file whose keys are withheld only appears restored, so the run's commands must still be reversed.
        boolean hasCommandsLeft = !withheldKeys.isEmpty() && !entry.commands().isEmpty();
        if (isRestored(entry, files) && !hasCommandsLeft && retained.isEmpty()) {
            return Optional.empty();
        }
        AccessSummary access = guard.access(withheldKeys).ending(EndedEncryption.in(files));
        since.requireNotRewritten(run.id(), entry, guard::isUndone);
        List<PlannedCommand> commands = commands(run, entry);
        boolean onlyRetains = !retained.isEmpty() && commands.isEmpty() && isRestored(entry, files);
        List<Change.Reload> reloads = onlyRetains ? List.of() : reloads(entry);
        return Optional.of(new Steps(files, commands, reloads, Optional.empty(), access, retained));
    }

    /** Combines the steps with the node's current cluster membership. */
    private static TargetPlan targetPlan(
            RecordedRun run,
            Entry.Planned entry,
            Assignment executor,
            List<Assignment> verifiedOn,
            RootSession session,
            Steps steps)
            throws NodeException, PlanException {
        Reading<Membership> membership = Peers.membership(session);
        Optional<String> inCluster = Optional.empty();
        if (membership instanceof Reading.Known<Membership>(var present)) {
            UndoMembers.requireRootLogins(present, steps.files());
            if (present.clustered()) {
                inCluster = Optional.of(present.clusterName().orElse("without a name"));
            }
        }
        Optional<String> changedCluster =
                entry.members().isEmpty() ? Optional.empty() : Optional.of(inCluster.orElse(entry.target()));
        List<String> notes = new ArrayList<>(withdrawnFileNotes(entry));
        boolean onlyRetains = !steps.notes().isEmpty()
                && steps.commands().isEmpty()
                && steps.files().stream().noneMatch(PlannedFile::changes);
        reverted(run, entry).filter(_ -> !onlyRetains).ifPresent(notes::add);
        notes.addAll(steps.notes());
        return new TargetPlan(
                entry.target(),
                Stage.of(entry),
                entry.account(),
                changedCluster,
                inCluster,
                executor,
                verifiedOn,
                membership.map(Peers::of).orElse(Peers.NONE),
                entry.guarded(),
                /* checks= */ List.of(),
                steps.files(),
                steps.commands(),
                validations(entry, steps.files()),
                steps.reloads(),
                /* rescues= */ List.of(),
                notes,
                steps.leftBy(),
                /* isUndo= */ true,
                steps.access());
    }

    private static List<Change.Reload> reloads(Entry.Planned entry) {
        return entry.reloads().stream()
                .map(one -> new Change.Reload(
                        one.command(),
                        one.purpose(),
                        one.command(),
                        one.keepsVote(),
                        Effect.reversed(one.effects()),
                        ServiceLoads.foundIn(one.command())))
                .toList();
    }

    /** Returns a note for each file that is not restored, because its previous version was withdrawn or revoked. */
    private static List<String> withdrawnFileNotes(Entry.Planned entry) {
        Stream<String> withdrawn = entry.files().stream()
                .flatMap(file -> withdrawn(file.before()).map(old -> notRestored(file, old)).stream());
        Stream<String> revoked = entry.commands().stream()
                .filter(command -> Reissue.renewsAcme(command.command()))
                .map(_ -> "the renewed ACME certificate stays, because the previous one is revoked");
        return Stream.concat(withdrawn, revoked).toList();
    }

    /** The journals of earlier releases list the files of an ACME renewal. */
    private static boolean isRevoked(Entry.FileChange file) {
        return file.keptOnNode() && file.path().matches("/etc/pve/nodes/[^/]+/pveproxy-ssl\\.(?:pem|key)");
    }

    /** The name of the directory on the node with the target's rollback data. */
    private static String stateDirectory(RecordedRun run, Entry.Planned entry) {
        return NodeScript.state(run.id(), Stage.of(entry));
    }

    /** Applies the rule for reloads, and adds the changes of access. */
    private TargetPlan examined(RecordedRun run, Entry.Planned entry, RootSession session, TargetPlan undo)
            throws NodeException, PlanException {
        Map<String, String> backups = new HashMap<>();
        for (int i = 0; i < entry.files().size(); i++) {
            if (entry.files().get(i).keptOnNode() && !isRevoked(entry.files().get(i))) {
                backups.put(entry.files().get(i).path(), backup(run, entry, i) + "/content");
            }
        }
        ReloadGuard guard = new ReloadGuard(undo, session);
        Optional<PlanException.RefusalReason> refusal = guard.refusal();
        if (refusal.isPresent()) {
            throw new PlanException(refusal.get());
        }
        List<String> harm = guard.againstRestoring(backups);
        if (!harm.isEmpty()) {
            throw new PlanException(
                    String.join("; ", harm),
                    Advice.holdfast(
                            "keep the repair, and revert other changes manually; to see what was done",
                            "history " + run.id()));
        }
        TargetPlan plan = guard.noted();
        return JournaledAccessRules.isMissing(entry)
                ? plan.with(plan.access().unknown())
                : AccessQueries.compared(plan, JournaledAccessRules.reversed(entry), sessions, session);
    }

    private static Optional<String> reverted(RecordedRun run, Entry.Planned entry) {
        return run.started().command().equals("fix") && !entry.checks().isEmpty()
                ? Optional.of("reverts the fix of " + Plural.list(entry.checks(), 10))
                : Optional.empty();
    }

    private static List<Assignment> verifiedOn(Entry.Planned entry, Map<String, Assignment> nodes)
            throws PlanException {
        List<Assignment> verified = new ArrayList<>();
        if (entry.members().isEmpty()) {
            verified.add(named(nodes, entry.node()));
        }
        for (String member : entry.members()) {
            verified.add(named(nodes, member));
        }
        return verified;
    }

    private static List<Change.Validate> validations(Entry.Planned entry, List<PlannedFile> files) {
        return entry.validations().stream()
                // Skip validations of a file that the undo removes.
                .filter(one -> files.stream()
                        .noneMatch(file -> !file.keptOnNode()
                                && file.after().isEmpty()
                                && one.command().contains(file.named())))
                .map(one -> new Change.Validate(one.command(), one.purpose()))
                .toList();
    }

    /** Refuses to undo an interrupted run that a later one has built on, or whose outcome is not known. */
    private static void requireUndoable(
            RecordedRun run, Entry.Planned entry, RootSession.ScriptResult status, String outcome)
            throws PlanException {
        Optional<String> later = NodeScript.value(status.output(), "later");
        if (later.isPresent() && !outcome.equals("confirmed")) {
            throw new PlanException(
                    "run %s has since changed %s, and its verified changes will not be overwritten"
                            .formatted(Clean.line(later.get(), TextSize.NAME), entry.node()),
                    "undo the later run first if you no longer need its changes");
        }
        if (!status.ok() || outcome.isEmpty()) {
            throw new PlanException(
                    "%s did not report the outcome of run %s".formatted(entry.node(), run.id()),
                    "inspect %s/%s on the node".formatted(NodeScript.BASE, stateDirectory(run, entry)));
        }
    }

    private static Optional<WithdrawnContent> withdrawn(Optional<String> base64) {
        return WithdrawnContent.in(base64.map(Undoer::text));
    }

    private static String notRestored(Entry.FileChange file, WithdrawnContent old) {
        return "%s is not restored: its previous version %s".formatted(file.path(), old.harm());
    }

    /** Whether the run's content is present despite the rollback, because a write arrived late. */
    private static boolean isInPlace(Entry.Planned entry, String status) {
        for (int i = 0; i < entry.files().size(); i++) {
            Entry.FileChange file = entry.files().get(i);
            String written = file.afterDigest().orElse(PlannedFile.ABSENT);
            if (!file.keptOnNode()
                    && withdrawn(file.before()).isEmpty()
                    && !written.equals(file.beforeDigest().orElse(PlannedFile.ABSENT))
                    && NodeScript.value(status, "file " + NodeScript.number(i)).equals(Optional.of(written))) {
                return true;
            }
        }
        return false;
    }

    /** Whether every file already has its previous content, so that nothing is left to undo. */
    private static boolean isRestored(Entry.Planned entry, List<PlannedFile> files) {
        return !entry.files().isEmpty()
                && entry.files().stream().noneMatch(Entry.FileChange::keptOnNode)
                && entry.files().stream().anyMatch(file -> !file.afterDigest().equals(file.beforeDigest()))
                && files.stream().noneMatch(PlannedFile::changes);
    }

    private static Assignment named(Map<String, Assignment> nodes, String name) throws PlanException {
        Assignment found = nodes.get(name);
        if (found == null) {
            throw new PlanException(
                    "%s is no longer in the inventory, and no cluster with quorum shows that it has left"
                            .formatted(name),
                    "if it has left, restore quorum, or select the other hosts with --limit",
                    "otherwise specify the inventory that the run used: -i FILE");
        }
        return found;
    }

    /** Adds the fingerprints of the keys that are not restored to {@code withheld}, and a note for each retention that stays to {@code retained}. */
    private List<PlannedFile> files(
            RecordedRun run,
            Entry.Planned entry,
            RootSession session,
            UndoMembers members,
            Set<String> withheld,
            List<String> retained)
            throws NodeException, PlanException {
        Set<String> shown = new LinkedHashSet<>();
        Set<String> kept = new LinkedHashSet<>();
        entry.files().forEach(file -> (file.keptOnNode() ? kept : shown).add(file.path()));
        // The journal has no modes, so a removed file gets the mode of its backup on the node.
        Map<String, String> backups = new HashMap<>();
        for (int i = 0; i < entry.files().size(); i++) {
            Entry.FileChange file = entry.files().get(i);
            if (file.before().isPresent() && file.after().isEmpty()) {
                backups.put(file.path(), backup(run, entry, i) + "/content");
            }
        }
        kept.addAll(backups.values());
        Map<String, RemoteFiles.RemoteFile> looks = RemoteFiles.inspect(session, shown, kept);
        List<PlannedFile> files = new ArrayList<>();
        UndoConflicts conflicts = new UndoConflicts(run.id());
        for (Entry.FileChange file : entry.files()) {
            RemoteFiles.RemoteFile look = looks.get(file.path());
            if (look == null) {
                throw new PlanException("%s could not be read".formatted(file.path()), "try again");
            }
            if (file.keptOnNode()) {
                files.add(new PlannedFile(
                        look.real(),
                        file.path(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        look.digest(),
                        "0644",
                        true));
                continue;
            }
            Optional<String> before = file.before().map(Undoer::text);
            String expected = file.afterDigest().orElse(PlannedFile.ABSENT);
            Optional<WithdrawnContent> withdrawn = WithdrawnContent.in(before);
            if (withdrawn.isPresent()) {
                if (look.text().isEmpty() || WithdrawnContent.in(look.text()).isPresent()) {
                    throw new PlanException(
                            notRestored(file, withdrawn.get()),
                            Advice.holdfast(
                                    "install the current version",
                                    "fix --checks %s"
                                            .formatted(
                                                    look.text().isEmpty()
                                                            ? String.join(",", entry.checks())
                                                            : withdrawn.get().check())));
                }
                before = look.text();
            }
            if (withdrawn.isPresent() || withdrawn(file.after()).isPresent()) {
                // The replacement of withdrawn content is an expected change.
                expected = look.digest();
            }
            List<String> keys = new ArrayList<>();
            for (PublicKeyLine key :
                    members.formerKeys(entry.node(), look.text().orElse(""), before.orElse(""))) {
                keys.add(key.fingerprint());
                omitted.accept(
                        "the key %s is not restored, because its node has left the cluster".formatted(key.describe()));
            }
            if (!keys.isEmpty()) {
                withheld.addAll(keys);
                before = before.map(text -> PublicKeyLine.without(text, keys));
                Optional<String> written = file.after().map(after -> PublicKeyLine.without(text(after), keys));
                if (look.text().equals(before) || look.text().equals(written)) {
                    expected = look.digest();
                }
            }
            HigherRetention retention = HigherRetention.of(file.path(), session);
            // A retention that was raised since the run is no conflict, because it stays.
            if (file.after().isPresent()
                    && look.text().equals(retention.keptIn(file.after().map(Undoer::text), look.text()))) {
                expected = look.digest();
            }
            Optional<String> restored = retention.keptIn(before, look.text());
            if (!restored.equals(before)) {
                retained.add(
                        "%s keeps the higher retention, because the former one would delete data; only 'fix --reconcile' lowers it"
                                .formatted(file.path()));
            }
            String former = file.beforeDigest().orElse(PlannedFile.ABSENT);
            if (!look.digest().equals(former)) {
                conflicts.compare(
                        file, look.text(), /* isAsWritten= */ look.digest().equals(expected));
            }
            files.add(new PlannedFile(
                            look.real(),
                            file.path(),
                            look.text(),
                            file.live() ? look.text() : restored,
                            restored,
                            look.digest(),
                            Optional.ofNullable(backups.get(file.path()))
                                    .map(looks::get)
                                    .flatMap(RemoteFiles.RemoteFile::mode)
                                    .orElse("0644"),
                            false)
                    .undoing(file));
        }
        conflicts.requireNone(ReleaseChange.since(entry, since, session));
        return files;
    }

    /** The directory on the node with the backup of one file. */
    private static String backup(RecordedRun run, Entry.Planned entry, int file) {
        return "%s/%s/files/%s".formatted(NodeScript.BASE, stateDirectory(run, entry), NodeScript.number(file));
    }

    static String text(String base64) {
        return new String(Base64.getDecoder().decode(base64), UTF_8);
    }

    static List<PlannedCommand> commands(RecordedRun run, Entry.Planned entry) {
        List<PlannedCommand> commands = new ArrayList<>();
        for (int i = 0; i < entry.files().size(); i++) {
            Entry.FileChange file = entry.files().get(i);
            if (file.keptOnNode() && !isRevoked(file)) {
                String kept = backup(run, entry, i);
                commands.add(new PlannedCommand(
                                "COPY=" + Shell.quote(kept) + " FILE=" + Shell.quote(file.path()) + "\n"
                                        + RESTORE_SCRIPT,
                                "restore %s from the backup on the node".formatted(file.path()),
                                "",
                                List.of(file.path()),
                                COMMAND_LIMIT,
                                entry.guarded())
                        .keepingVote(entry.commands().stream().allMatch(Entry.CommandChange::keepsVote)));
            }
        }
        for (Entry.CommandChange command : entry.commands().reversed()) {
            Optional<UndoScript> described = UndoScript.parse(command.undo());
            if (described.isPresent()) {
                commands.add(new PlannedCommand(
                                described.get().command(),
                                described.get().purpose(),
                                new UndoScript(command.purpose(), command.command()).text(),
                                List.of(),
                                COMMAND_LIMIT,
                                entry.guarded())
                        .keepingVote(command.keepsVote())
                        .declaring(Effect.reversed(command.effects())));
            } else if (!command.undo().isBlank()) {
                commands.add(new PlannedCommand(
                        /* command= */ command.undo(),
                        AccountSteps.reverse(command.purpose()),
                        // A recreated token would have a new secret that no client knows.
                        /* undo= */ run.started().command().startsWith("token ") ? "" : command.command(),
                        List.of(),
                        COMMAND_LIMIT,
                        entry.guarded(),
                        run.started().command().startsWith("token ")
                                && command.effects().stream().anyMatch(effect -> effect.applies(Effect.Kind.TOKEN)),
                        command.keepsVote(),
                        Effect.reversed(command.effects())));
            }
        }
        return commands;
    }

    /** Returns the assignments by inventory name. */
    public static Map<String, Assignment> byName(List<Assignment> assignments) {
        Map<String, Assignment> named = new HashMap<>();
        assignments.forEach(assignment -> named.put(assignment.target().name(), assignment));
        return named;
    }
}
