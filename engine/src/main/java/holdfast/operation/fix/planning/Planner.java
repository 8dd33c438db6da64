package holdfast.operation.fix.planning;

import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.audit.check.Check;
import holdfast.audit.scan.Scan;
import holdfast.base.problem.ProblemsException;
import holdfast.base.template.Templates;
import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.model.access.AccessEdits;
import holdfast.model.accounts.AccessEffect;
import holdfast.model.fact.linux.ReplaceContent;
import holdfast.model.proxmox.Membership;
import holdfast.model.quorum.MemberState;
import holdfast.operation.fix.guard.AccessQueries;
import holdfast.operation.fix.guard.AdminHandover;
import holdfast.operation.fix.guard.Lockouts.Objection;
import holdfast.operation.fix.guard.OperatorGuard;
import holdfast.operation.fix.guard.PlanQueries;
import holdfast.operation.fix.guard.QuorumGuard;
import holdfast.operation.fix.guard.ReloadGuard;
import holdfast.operation.fix.login.InventoryLogins;
import holdfast.operation.fix.login.Logins;
import holdfast.operation.fix.node.RemoteFiles;
import holdfast.operation.fix.node.RemoteFiles.RemoteFile;
import holdfast.operation.fix.plan.AccessSummary;
import holdfast.operation.fix.plan.Peers;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.PlanException;
import holdfast.operation.fix.plan.PlanException.RefusalReason;
import holdfast.operation.fix.plan.PlannedCheck;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.fix.plan.Refusal;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.fix.planning.Drafts.Draft;
import holdfast.operation.fix.planning.Drafts.Proposal;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.EditException;
import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.FixRisk;
import holdfast.remote.remedy.PamModule;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import holdfast.remote.remedy.WithdrawnContent;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Creates one plan per node and one per cluster by merging the remedies of the failed checks and applying their edits
 * to the file contents. Changes nothing.
 */
public final class Planner {

    private final Sessions sessions;
    private final List<Check<?>> checks;
    private final Templates templates;

    private final int forks;
    private final List<String> ignoreQuorum;
    private final PlanQueries queries = new PlanQueries();
    private final OperatorGuard operatorGuard;
    private final Check.OfNode<?> breakGlassCheck;
    private ManualEdits.Overwriting overwriting = new ManualEdits.Overwriting(Set.of(), false);
    private boolean isLimited;

    /**
     * Creates a planner.
     *
     * @param checks the selected checks
     * @param forks how many nodes are queried in parallel
     * @param ignoreQuorum the clusters for which the operator disabled the quorum check
     * @param breakGlassCheck explains a failed break-glass login, even if it is not selected
     */
    public Planner(
            Sessions sessions,
            List<Check<?>> checks,
            Templates templates,
            int forks,
            List<String> ignoreQuorum,
            OperatorGuard operatorGuard,
            Check.OfNode<?> breakGlassCheck) {
        this.breakGlassCheck = breakGlassCheck;
        this.operatorGuard = operatorGuard;
        this.ignoreQuorum = List.copyOf(ignoreQuorum);
        this.sessions = sessions;
        this.checks = List.copyOf(checks);
        this.templates = templates;

        this.forks = forks;
    }

    /** Lets the plans discard the lines that were added to some of holdfast's files. */
    public Planner overwriting(ManualEdits.Overwriting options) {
        overwriting = options;
        return this;
    }

    /** Says whether the scan leaves out hosts of the inventory, so that it could have mixed two clones of a cluster. */
    public Planner limited(boolean leavesOutHosts) {
        isLimited = leavesOutHosts;
        return this;
    }

    /**
     * Plans the fixes for a scan.
     *
     * @param withheld the refusals of the earlier stages, which the plan lists first
     * @throws InterruptedException if the thread is interrupted; nothing was changed
     */
    public Plan plan(Scan.Result scanned, InventoryLogins inventory, List<Refusal> withheld)
            throws InterruptedException {
        List<Refusal> refusals = new ArrayList<>(withheld);
        Scan.Result merged = AliasMerger.of(scanned);
        Set<String> withKnownPeers = isLimited ? Set.of() : ScannedPeers.hostsWithKnownPeers(merged);
        List<Draft> drafts = Drafts.of(merged, checks, withKnownPeers, operatorGuard::lacksAdminKey, refusals);
        // Only all targets together show whether the operator keeps a login. Each round refuses at least one fix.
        while (true) {
            List<Refusal> ofRound = new ArrayList<>(refusals);
            List<TargetPlan> targets = AccessQueries.combined(targets(scanned, drafts, inventory, ofRound));
            List<Objection> objections = operatorGuard.objections(targets);
            if (objections.isEmpty()) {
                return new Plan(targets, ofRound.stream().distinct().toList(), scanned.aliases());
            }
            drafts = drafts.stream()
                    .map(draft -> draft.without(objections, refusals))
                    .filter(draft -> !draft.proposals().isEmpty())
                    .toList();
        }
    }

    /** Returns the targets in the order of execution. */
    private List<TargetPlan> targets(
            Scan.Result scanned, List<Draft> drafts, InventoryLogins inventory, List<Refusal> refusals)
            throws InterruptedException {
        Predicate<Draft> isAccount = draft -> draft.account().isPresent();
        List<TargetPlan> accounts = make(drafts.stream().filter(isAccount).toList(), Map.of(), inventory, refusals);
        boolean needsAccount = checks.stream().anyMatch(check -> check.id().equals(AdminHandover.CHECK))
                || drafts.stream()
                        .flatMap(draft -> draft.proposals().stream())
                        .anyMatch(proposal -> proposal.steps().needs().contains(Remedy.Need.BREAK_GLASS));
        Map<String, AdminHandover> handovers = !needsAccount
                ? Map.of()
                : AdminHandover.byNode(
                        scanned, accounts, operatorGuard::lacksAdminKey, new Logins(sessions), inventory, forks);
        List<TargetPlan> targets = new ArrayList<>();
        accounts.forEach(account -> targets.add(
                account.with(node -> AdminHandover.verifying(account.account().orElseThrow(), node))));
        handovers.values().forEach(handover -> handover.inventory().ifPresent(targets::add));
        for (TargetPlan target :
                make(drafts.stream().filter(isAccount.negate()).toList(), handovers, inventory, refusals)) {
            targets.add(target.with(node -> handovers
                    .getOrDefault(node.target().name(), AdminHandover.NONE)
                    .applyTo(node)));
        }
        return targets.stream().map(operatorGuard::adapted).toList();
    }

    private List<TargetPlan> make(
            List<Draft> drafts, Map<String, AdminHandover> handovers, InventoryLogins inventory, List<Refusal> refusals)
            throws InterruptedException {
        Preconditions preconditions = new Preconditions(
                sessions, handovers, inventory, ignoreQuorum, queries, operatorGuard, breakGlassCheck);
        List<TargetPlan> targets = new ArrayList<>();
        for (PlanResult result : Parallel.map(forks, drafts, draft -> make(draft, preconditions))) {
            result.plan().ifPresent(targets::add);
            refusals.addAll(result.refusals());
        }
        return targets;
    }

    private record PlanResult(Optional<TargetPlan> plan, List<Refusal> refusals) {}

    private PlanResult make(Draft draft, Preconditions preconditions) {
        List<Refusal> refusals = new ArrayList<>();
        Assignment executor = draft.executor().assignment();
        try (RootSession session = sessions.open(executor.target())) {
            List<Proposal> kept = new ArrayList<>(preconditions.met(draft, session, refusals));
            while (!kept.isEmpty()) {
                try {
                    ReloadGuard guard = new ReloadGuard(merge(draft, kept, session), session);
                    Map<Service, RefusalReason> unloadable = guard.refusals();
                    if (!unloadable.isEmpty()) {
                        refuseNeeding(draft, kept, unloadable, refusals);
                        continue;
                    }
                    Map<String, AccessEffect> access = kept.stream()
                            .collect(Collectors.toMap(
                                    Proposal::node,
                                    proposal -> AccessEffect.in(proposal.steps().changes().stream()),
                                    AccessEffect::with));
                    return new PlanResult(
                            Optional.of(AccessQueries.compared(
                                    notingQuorum(guard.noted(), session), access, sessions, session)),
                            refusals);
                } catch (PlanException e) {
                    refuseAffected(draft, kept, e, refusals);
                }
            }
            return new PlanResult(Optional.empty(), refusals);
        } catch (NodeException e) {
            return refused(
                    draft,
                    refusals,
                    new RefusalReason(
                            "failed to query %s for the plan: %s"
                                    .formatted(executor.target().name(), Clean.line(e.why(), TextSize.SENTENCE)),
                            List.of("scan again")));
        } catch (ProblemsException e) {
            // An error in the user's templates affects every node.
            throw e;
        } catch (RuntimeException e) {
            // A bug on one node must not prevent planning for the others.
            return refused(
                    draft,
                    refusals,
                    new RefusalReason("internal error in holdfast: " + e, List.of("please report this bug")));
        }
    }

    /** A vote that is missing now may be back after the prompt, so the gate before the change still decides. */
    private TargetPlan notingQuorum(TargetPlan plan, RootSession session) throws NodeException {
        if (plan.inCluster().filter(cluster -> !ignoreQuorum.contains(cluster)).isEmpty()) {
            return plan;
        }
        Optional<String> blocked =
                QuorumGuard.blocked(session.read(MemberState.PROBE.commands().toList()), plan.quorumImpact());
        return blocked.map(why -> plan.noting(
                        "this change will be REFUSED unless the cluster recovers first: %s; to override: --ignore-quorum %s"
                                .formatted(
                                        Clean.line(why, TextSize.SENTENCE),
                                        Shell.word(Clean.line(plan.inCluster().orElseThrow(), TextSize.NAME)))))
                .orElse(plan);
    }

    /** A file that cannot be changed refuses only the checks whose fixes need it. */
    private static void refuseAffected(Draft draft, List<Proposal> kept, PlanException cause, List<Refusal> refusals) {
        List<String> affected = kept.stream()
                .filter(proposal -> proposal.steps().changes().stream()
                        .flatMap(Change::paths)
                        .anyMatch(cause.path()::equals))
                .map(proposal -> proposal.finding().check())
                .toList();
        kept.removeIf(proposal ->
                (affected.isEmpty() || affected.contains(proposal.finding().check()))
                        && refusals.add(draft.refusal(proposal, cause.reason())));
    }

    /** A service that must not load its files refuses only the checks whose fixes need it. */
    private static void refuseNeeding(
            Draft draft, List<Proposal> kept, Map<Service, RefusalReason> unloadable, List<Refusal> refusals)
            throws PlanException {
        Map<String, RefusalReason> byCheck = new HashMap<>();
        for (Proposal proposal : kept) {
            unloadable.forEach((service, reason) -> {
                if (ReloadGuard.needs(proposal.steps(), service)) {
                    byCheck.merge(proposal.finding().check(), reason, RefusalReason::and);
                }
            });
        }
        if (byCheck.isEmpty()) {
            // One fix stops the service, and another starts it.
            throw new PlanException(unloadable.values().iterator().next());
        }
        for (Proposal proposal : List.copyOf(kept)) {
            RefusalReason reason = byCheck.get(proposal.finding().check());
            if (reason != null) {
                kept.remove(proposal);
                refusals.add(draft.refusal(proposal, reason));
            }
        }
    }

    private static PlanResult refused(Draft draft, List<Refusal> refusals, RefusalReason reason) {
        draft.proposals().forEach(proposal -> refusals.add(draft.refusal(proposal, reason)));
        return new PlanResult(Optional.empty(), refusals);
    }

    /** The timer allows only so much for commands, so a longer limit would be of no use. */
    private static Duration scaled(Duration limit, RootSession session) {
        return Collections.max(
                List.of(limit, Collections.min(List.of(session.scaled(limit), TargetPlan.MAX_EXTENSION))));
    }

    private TargetPlan merge(Draft draft, List<Proposal> proposals, RootSession session)
            throws NodeException, PlanException {
        Map<String, List<Change>> ofPath = new LinkedHashMap<>();
        Set<String> touched = new LinkedHashSet<>();
        Set<PlannedCommand> commands = new LinkedHashSet<>();
        Set<Change.Validate> validations = new LinkedHashSet<>();
        Set<Change.Reload> reloads = new LinkedHashSet<>();
        Set<Change.Rescue> rescues = new LinkedHashSet<>();
        Set<String> notes = new LinkedHashSet<>();
        List<PamModule> unusedModules = new ArrayList<>();
        Set<String> gains = new LinkedHashSet<>();
        for (Proposal proposal : proposals) {
            boolean guarded = proposal.steps().risk() == FixRisk.GUARDED;
            notes.addAll(proposal.steps().notes());
            for (Change change : proposal.steps().changes()) {
                switch (change) {
                    case Change.WriteFile write -> add(ofPath, write.path(), write);
                    case Change.EditFile edit -> add(ofPath, edit.path(), edit);
                    case Change.Validate validate -> validations.add(validate);
                    case Change.Run run -> {
                        touched.addAll(run.touches());
                        PlannedCommand command = new PlannedCommand(
                                        run.command(),
                                        run.purpose(),
                                        run.undo(),
                                        run.touches(),
                                        scaled(run.limit(), session),
                                        guarded)
                                .keepingVote(run.keepsVote())
                                .declaring(run.effects());
                        commands.add(AccessEdits.removesToken(run.effects()) ? command.revokingToken() : command);
                    }
                    case Change.Reload reload -> reloads.add(reload);
                    case Change.Precondition precondition -> {}
                    case Change.Verify verify -> {}
                    case Change.Lifetime lifetime -> {}
                    case Change.Gain gain -> gains.add(gain.access());
                    case PamModule module -> unusedModules.add(module);
                    case Change.Description description -> {}
                    case Change.Rescue rescue -> rescues.add(rescue);
                    case Change.SideEffect effect ->
                        commands.add(new PlannedCommand(
                                        "", effect.purpose(), effect.undo(), List.of(), Duration.ZERO, guarded)
                                .declaring(effect.effects()));
                }
            }
        }
        touched.removeAll(ofPath.keySet());
        ManualEdits edits =
                new ManualEdits(session, proposals.stream().map(this::planned).toList(), overwriting);
        List<PlannedFile> files = files(session, ofPath, touched, edits);
        edits.requirePassing(files, draft.executor().assignment().policy());
        notes.addAll(edits.notes());
        List<String> texts =
                files.stream().flatMap(file -> file.after().stream()).toList();
        List<Effect> effects =
                commands.stream().flatMap(command -> command.effects().stream()).toList();
        unusedModules.stream()
                .filter(module -> module.isEnabledBy(texts, effects))
                .forEach(module -> notes.remove(module.note()));
        return new TargetPlan(
                draft.target(),
                draft.cluster().isPresent() ? Stage.CLUSTER : draft.account().isPresent() ? Stage.ACCOUNT : Stage.NODE,
                draft.account(),
                draft.cluster(),
                draft.executor().membership() instanceof Reading.Known<Membership>(var own) && own.clustered()
                        ? Optional.of(own.clusterName().orElse("without a name"))
                        : Optional.empty(),
                draft.executor().assignment(),
                draft.verifiedOn().stream().map(Scan.Seen::assignment).toList(),
                draft.executor()
                        .membership()
                        .map(Peers::of)
                        .orElse(Peers.NONE)
                        .identifiedBy(draft.executor().authority(), draft.hasKnownPeers()),
                proposals.stream().anyMatch(proposal -> proposal.steps().risk() == FixRisk.GUARDED),
                proposals.stream()
                        .filter(proposal -> !proposal.partial())
                        .map(this::planned)
                        .toList(),
                files,
                List.copyOf(commands),
                List.copyOf(validations),
                List.copyOf(reloads),
                List.copyOf(rescues),
                List.copyOf(notes),
                Optional.empty(),
                false,
                new AccessSummary(List.copyOf(gains), List.of(), List.of(), Optional.empty()));
    }

    /** Plans the files that are written or edited, and those that commands change. */
    private List<PlannedFile> files(
            RootSession session, Map<String, List<Change>> ofPath, Set<String> touched, ManualEdits edits)
            throws NodeException, PlanException {
        Map<String, RemoteFile> looks = RemoteFiles.inspect(session, ofPath.keySet(), touched);
        List<PlannedFile> files = new ArrayList<>();
        for (Map.Entry<String, List<Change>> entry : ofPath.entrySet()) {
            try {
                files.add(file(entry.getKey(), entry.getValue(), found(looks, entry.getKey()), edits));
            } catch (PlanException e) {
                throw e.about(entry.getKey());
            }
        }
        for (String path : touched) {
            RemoteFile look = found(looks, path);
            files.add(new PlannedFile(
                    look.real(),
                    path,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    look.digest(),
                    "0644",
                    true));
        }
        return files;
    }

    private PlannedCheck planned(Proposal proposal) {
        Check<?> check = checks.stream()
                .filter(one -> one.id().equals(proposal.finding().check()))
                .findFirst()
                .orElseThrow();
        Remedy.Steps steps = proposal.steps();
        return new PlannedCheck(
                check,
                proposal.finding().message(),
                proposal.node(),
                steps.risk() == FixRisk.GUARDED,
                steps.evaluatedBeforeReload(),
                steps.settle(),
                steps.changes(),
                proposal.ends(),
                proposal.seen().source().map(Source::members).orElse(List.of()));
    }

    private static void add(Map<String, List<Change>> ofPath, String path, Change change) throws PlanException {
        // Allow only the characters in PATH: nothing that a shell or terminal could interpret.
        if (!RemoteFiles.PATH.matcher(path).matches() || path.contains("/../") || path.endsWith("/..")) {
            throw new PlanException(
                    "holdfast is not allowed to write to '%s'".formatted(path), "please report this bug");
        }
        List<Change> changes = ofPath.computeIfAbsent(path, key -> new ArrayList<>());
        if (!changes.contains(change)) {
            changes.add(change);
        }
    }

    private PlannedFile file(String path, List<Change> changes, RemoteFile look, ManualEdits edits)
            throws NodeException, PlanException {
        if (!look.real().equals(path)
                && changes.stream()
                        .anyMatch(change -> change instanceof Change.EditFile edit
                                && !edit.edit().followsLinks())) {
            throw new PlanException(
                    "%s leads to %s through a symbolic link".formatted(path, look.real()),
                    "if that is the intended file, name it in the check");
        }
        Optional<String> text = look.text();
        try {
            for (Change change : changes) {
                if (change instanceof Change.WriteFile write) {
                    text = Optional.of(
                            write.model() instanceof Change.Merging part
                                    ? part.merge(text.orElse(""), render(write))
                                    : edits.keptIn(
                                            path, look.text(), templates.source(write.template()), render(write)));
                } else if (change instanceof Change.EditFile edit && !edit.live()) {
                    if (edit.edit().removesFile()) {
                        edits.requireRemovable(path, look.text());
                    }
                    text = edit.edit().removesFile()
                            ? Optional.empty()
                            : Optional.of(edit.edit().apply(text));
                    if (edit.edit() instanceof ReplaceContent replacement) {
                        text = Optional.of(edits.replaced(path, look.text(), replacement.content()));
                    }
                }
            }
            Optional<String> staged = text;
            for (Change change : changes) {
                if (change instanceof Change.EditFile edit && edit.live()) {
                    text = Optional.of(edit.edit().apply(text));
                }
            }
            if (text.isPresent() && text.get().getBytes(UTF_8).length > PlannedFile.LIMIT) {
                throw new PlanException(
                        "%s would exceed the size limit of 1 MiB".formatted(path), "reduce the size of the file");
            }
            if (changes.stream().filter(Change.WriteFile.class::isInstance).count() > 1) {
                throw new PlanException("two checks would both overwrite %s".formatted(path), "please report this bug");
            }
            Optional<WithdrawnContent> withdrawn = WithdrawnContent.in(text);
            if (withdrawn.isPresent()) {
                throw new PlanException(
                        "the new content of %s %s"
                                .formatted(path, withdrawn.get().harm()),
                        "your template is based on a withdrawn version: remove it, or base it on the current version");
            }
            String mode = NewFileMode.of(path, changes);
            return edits.masked(
                    new PlannedFile(look.real(), path, look.text(), staged, text, look.digest(), mode, false));
        } catch (EditException e) {
            throw new PlanException("%s cannot be edited: %s".formatted(path, e.why()), "inspect %s".formatted(path));
        }
    }

    private String render(Change.WriteFile write) throws PlanException {
        String text = templates.render(write.template(), write.model());
        Optional<Path> custom = templates.replacement(write.template());
        List<String> missing = custom.isPresent() && write.model() instanceof Change.Admitting model
                ? model.notAdmittedBy(text)
                : List.of();
        if (!missing.isEmpty()) {
            throw new PlanException(
                    "your template %s does not admit these logins of the policy: %s"
                            .formatted(custom.orElseThrow(), String.join("; ", missing)),
                    "copy the 'Match User' blocks of the built-in template to the same place in yours: holdfast templates "
                            + write.template());
        }
        return text;
    }

    private static RemoteFile found(Map<String, RemoteFile> looks, String path) throws PlanException {
        RemoteFile look = looks.get(path);
        if (look == null) {
            throw new PlanException("%s could not be read".formatted(path), "scan again");
        }
        return look;
    }
}
