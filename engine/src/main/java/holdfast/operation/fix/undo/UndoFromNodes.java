package holdfast.operation.fix.undo;

import holdfast.audit.query.RecordsPoll;
import holdfast.base.text.Clean;
import holdfast.base.text.Names;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.model.policy.Admin;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.record.NodeRecord;
import holdfast.operation.fix.login.InventoryLogins;
import holdfast.operation.fix.node.NodeScript;
import holdfast.operation.fix.node.RemoteFiles;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.PlanException;
import holdfast.operation.fix.plan.Refusal;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.RecordedRun;
import holdfast.remote.node.NodeException;
import holdfast.remote.remedy.Effect;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the undo of a fix from the records on the nodes instead of a journal. A record supplies only files and commands
 * for the node that holds it: the target, the node and the members in it are replaced.
 */
public final class UndoFromNodes {

    /** This text is stored and compared, so its limit must not change. */
    private static final int STORED_CLUSTER_NAME_LENGTH = 100;

    private static final Duration LIMIT = Duration.ofSeconds(40);
    private static final int OUTPUT_LIMIT = 24 << 20;

    private final Sessions sessions;
    private final String run;
    private final Map<String, Assignment> nodes;
    private final Function<String, Optional<String>> inventoryUser;
    private final Consumer<String> omitted;
    private final Map<String, Entry.Planned> plans = new LinkedHashMap<>();
    private final List<Entry> outcomes = new ArrayList<>();
    private final List<Refusal> refusals = new ArrayList<>();

    private UndoFromNodes(
            Sessions sessions,
            String run,
            List<Assignment> nodes,
            Function<String, Optional<String>> inventoryUser,
            Consumer<String> omitted) {
        this.inventoryUser = inventoryUser;
        this.omitted = omitted;
        this.sessions = sessions;
        this.run = run;
        this.nodes = Undoer.byName(nodes);
    }

    /**
     * Returns the plan. Changes nothing.
     *
     * @param inventoryUser returns the login that the project's files give a host, without this command's options
     * @param omitted receives what the undo leaves as it is
     */
    public static Plan plan(
            Sessions sessions,
            String run,
            List<Assignment> nodes,
            RecordsPoll found,
            Function<String, Optional<String>> inventoryUser,
            Consumer<String> omitted) {
        return new UndoFromNodes(sessions, run, nodes, inventoryUser, omitted).plan(found);
    }

    private Plan plan(RecordsPoll found) {
        found.unread()
                .forEach((node, why) -> refuse(
                        node,
                        "its records could not be read: " + Clean.line(why, TextSize.SENTENCE),
                        "make sure that the node is reachable, then try again"));
        boolean hasAccountsLeft = found.nodes().stream().anyMatch(this::hasAccounts);
        for (RecordsPoll.OfNode node : found.nodes()) {
            for (NodeRecord record : records(node).toList()) {
                // An earlier undo may have kept only the accounts.
                if (hasAccountsLeft && record.undoneBy(node.records()).isPresent()) {
                    omitted.accept("%s: this part of the run is already undone".formatted(target(node, record)));
                } else {
                    add(node, record);
                }
            }
        }
        Entry.Started started = new Entry.Started(
                Instant.EPOCH,
                run,
                "fix",
                false,
                "",
                "",
                "",
                List.of(),
                List.of(),
                "",
                List.of(),
                List.of(),
                Optional.empty(),
                List.of(),
                Optional.empty());
        RecordedRun recorded = new RecordedRun(
                run,
                Stream.of(List.of(started), plans.values(), outcomes)
                        .<Entry>flatMap(Collection::stream)
                        .toList(),
                false);
        Plan plan = new Undoer(
                        sessions, InventoryLogins.READ_ONLY, List::of, SinceRun.UNKNOWN, omitted, /* revokes= */ false)
                .plan(recorded, Set.of(), nodes, Optional.empty());
        refusals.addAll(plan.refusals());
        return new Plan(
                plan.targets().stream()
                        .map(
                                target -> target.noting(
                                        "these files and commands were read from the node that they apply to, not from your journal; review them"))
                        .toList(),
                refusals,
                List.of());
    }

    /** A node has at most one record for each stage. */
    private Stream<NodeRecord> records(RecordsPoll.OfNode node) {
        return node.records().stream()
                .filter(record -> record.run().equals(run))
                .collect(Collectors.toMap(NodeRecord::part, record -> record, (first, other) -> first, TreeMap::new))
                .values()
                .stream();
    }

    private void refuse(String target, String why, CharSequence... instead) {
        refusals.add(new Refusal(target, "", why, List.of(instead)));
    }

    private boolean hasAccounts(RecordsPoll.OfNode node) {
        return records(node)
                .anyMatch(record -> record.isOfAccounts()
                        && record.state() == NodeRecord.State.CONFIRMED
                        && record.undoneBy(node.records()).isEmpty());
    }

    private String target(RecordsPoll.OfNode node, NodeRecord record) {
        if (!record.isOfCluster()) {
            return record.isOfAccounts() ? "accounts on " + node.name() : node.name();
        }
        String cluster = "cluster " + Clean.line(node.cluster().name(), STORED_CLUSTER_NAME_LENGTH);
        return plans.containsKey(cluster) ? cluster + " on " + node.name() : cluster;
    }

    private void add(RecordsPoll.OfNode node, NodeRecord record) {
        if (record.state() == NodeRecord.State.ROLLED_BACK) {
            return;
        }
        String target = target(node, record);
        Assignment host = Objects.requireNonNull(nodes.get(node.name()));
        try {
            requireUndoable(node, record);
            try (RootSession session = sessions.open(host.target())) {
                Entry.Planned entry = confined(read(session, node.name(), run + record.part()), target, node, record);
                Optional<String> needed =
                        neededAccount(entry, host, session.login().user());
                if (needed.isPresent() && record.isOfAccounts()) {
                    omitted.accept(
                            "%s keeps its administrator accounts, because %s".formatted(node.name(), needed.get()));
                } else if (needed.isPresent()) {
                    throw new PlanException("the undo would remove an account, but " + needed.get());
                } else {
                    plans.put(target, entry);
                    outcomes.add(new Entry.Finished(Instant.EPOCH, target, Entry.State.APPLIED, ""));
                }
            }
        } catch (PlanException e) {
            refuse(target, e.reason().why(), e.reason().instead().toArray(CharSequence[]::new));
        } catch (NodeException e) {
            refuse(
                    target,
                    "failed to query %s: %s".formatted(node.name(), Clean.line(e.why(), TextSize.SENTENCE)),
                    "try again");
        }
    }

    /** Returns why one of the accounts that the entry sets up must stay, and what to do to remove it. */
    private Optional<String> neededAccount(Entry.Planned entry, Assignment host, String login) {
        Policy policy = host.policy();
        List<String> admins = policy.adminAccounts().stream().map(Admin::name).toList();
        Set<String> accounts = new HashSet<>();
        for (Entry.CommandChange command : entry.commands()) {
            command.effects().stream()
                    .filter(effect -> effect.applies(Effect.Kind.ACCOUNT))
                    .forEach(effect -> accounts.add(effect.name()));
        }
        if (Stage.of(entry) == Stage.ACCOUNT) {
            // That stage can also complete existing accounts, and its record names only the operator's.
            entry.account().ifPresent(accounts::add);
            accounts.addAll(admins);
        }
        Optional<String> used = inventoryUser.apply(entry.node()).filter(accounts::contains);
        if (used.isPresent()) {
            return Optional.of(
                    "the inventory logs in as %s; to remove the account, commit a login as root, and repeat this undo"
                            .formatted(used.get()));
        }
        if (accounts.contains(login)) {
            return Optional.of(
                    "holdfast logs in as %s; to remove the account, repeat this undo as root".formatted(login));
        }
        // The account of the record is exempt from verification, so the record alone must not choose a break-glass
        // user.
        return entry.account()
                .filter(user -> policy.get(PolicyKeys.SSHD_BREAK_GLASS).contains(user) && !admins.contains(user))
                .map(
                        "sshd.break_glass lists %s; to remove the account, delete that entry, and repeat this undo"
                                ::formatted);
    }

    private void requireUndoable(RecordsPoll.OfNode node, NodeRecord record) throws PlanException {
        if (record.command().isEmpty()) {
            throw new PlanException(
                    "the record has no plan",
                    "undo the run on the machine that ran it",
                    "or, without a timer and verification, on %s: sh %s/%s%s/rollback --anyway"
                            .formatted(node.name(), NodeScript.BASE, run, record.part()));
        }
        if (!record.command().equals("fix")) {
            throw new PlanException(
                    "this is a run of '%s', and only a fix can be undone from the nodes".formatted(record.command()),
                    "to end a grant, use 'holdfast access revoke'; otherwise undo the run on the machine that ran it");
        }
        if (record.state() != NodeRecord.State.CONFIRMED) {
            throw new PlanException(
                    "the run is unfinished on %s, and normally rolls back when its timer expires"
                            .formatted(node.name()),
                    "if it does not, review and run the script on the node: sh %s/%s%s/rollback"
                            .formatted(NodeScript.BASE, run, record.part()));
        }
        // A later fix may have written the same content again.
        Optional<NodeRecord> undo = record.undoneBy(node.records());
        if (undo.isPresent()) {
            throw new PlanException(
                    "run %s by %s has already undone this change"
                            .formatted(undo.get().run(), undo.get().operator()),
                    "holdfast history --from-nodes");
        }
        if ((record.isOfCluster() || record.changes().contains("cluster"))
                && !node.cluster().notQueried().isEmpty()) {
            throw new PlanException(
                    "the run includes a cluster-wide change, which cannot be verified on "
                            + Clean.line(String.join(", ", node.cluster().notQueried()), TextSize.VALUE),
                    "select all cluster members and make sure that each is reachable");
        }
    }

    private Entry.Planned read(RootSession session, String node, String state) throws NodeException, PlanException {
        String output = session.query(new NodeScript(state).call("recorded").text(), LIMIT, OUTPUT_LIMIT)
                .output();
        Entry.Planned plan = NodeScript.value(output, "plan")
                .flatMap(Entry.Planned::parse)
                .filter(read -> read.files().stream().allMatch(UndoFromNodes::isValid))
                .orElseThrow(() -> new PlanException(
                        "the record on %s is not valid".formatted(node),
                        "inspect %s/%s on the node".formatted(NodeScript.BASE, state)));
        // The content of such a file stays on the node, so only the node can compare it.
        Optional<String> modified = NodeScript.value(output, "modified");
        if (modified.isPresent() && plan.files().stream().anyMatch(Entry.FileChange::keptOnNode)) {
            throw new PlanException(
                    "%s has been modified since run %s and will not be overwritten"
                            .formatted(Clean.line(modified.get(), TextSize.VALUE), run),
                    "resolve the conflict manually");
        }
        return plan;
    }

    private static boolean isValid(Entry.FileChange file) {
        try {
            Stream.concat(file.before().stream(), file.after().stream()).forEach(Base64.getDecoder()::decode);
            return file.path().length() < 1000
                    && RemoteFiles.PATH.matcher(file.path()).matches();
        } catch (IllegalArgumentException notBase64) {
            return false;
        }
    }

    /**
     * An undo hides the values that the recorded diff hides. A record must not hide what it would add, so its diff gets
     * each line that it restores.
     */
    private static Entry.FileChange hidingNothing(Entry.FileChange file) {
        String restored = Stream.of(file.before().map(Undoer::text).orElse("").split("\n"))
                .map("\n-"::concat)
                .collect(Collectors.joining());
        return new Entry.FileChange(
                file.path(),
                file.before(),
                file.after(),
                file.existed(),
                file.exists(),
                file.beforeDigest(),
                file.afterDigest(),
                file.live(),
                file.keptOnNode(),
                file.diff() + restored);
    }

    /** A record cannot reduce the verification. A plan shows only the purpose of a validation, so that becomes its command. */
    private static Entry.Planned confined(Entry.Planned read, String target, RecordsPoll.OfNode node, NodeRecord record)
            throws PlanException {
        Stage stage = record.isOfAccounts() ? Stage.ACCOUNT : record.isOfCluster() ? Stage.CLUSTER : Stage.NODE;
        Optional<String> account = read.account().filter(user -> record.isOfAccounts() && Names.isLinuxUser(user));
        if (record.isOfAccounts() && account.isEmpty()) {
            throw new PlanException(
                    "the record on %s names no valid account".formatted(node.name()),
                    "undo the run on the machine that ran it");
        }
        return new Entry.Planned(
                read.at(),
                target,
                node.name(),
                record.isOfCluster() ? node.cluster().members() : List.of(),
                read.checks().stream()
                        .filter(check -> check.matches("[\\w.-]{1,80}"))
                        .toList(),
                /* guarded= */ true,
                read.files().stream().map(UndoFromNodes::hidingNothing).toList(),
                read.commands(),
                read.validations().stream()
                        .map(one -> new Entry.Purpose(one.command(), one.command()))
                        .toList(),
                read.reloads(),
                stage.label(),
                account,
                read.access(),
                read.undoObstacle());
    }
}
