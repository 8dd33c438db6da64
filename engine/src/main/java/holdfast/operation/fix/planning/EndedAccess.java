package holdfast.operation.fix.planning;

import static java.util.function.Predicate.not;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.Verdict;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.scan.Scan;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.PublicKeyLine;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.model.policy.Admin;
import holdfast.model.policy.GuardedEntry;
import holdfast.model.policy.Policy;
import holdfast.model.record.AccessEvents;
import holdfast.operation.access.AccessHistory;
import holdfast.operation.access.AccessState;
import holdfast.operation.fix.apply.ConfigWatch;
import holdfast.operation.fix.guard.AdminHandover;
import holdfast.operation.fix.login.Logins;
import holdfast.operation.fix.plan.PlanException.RefusalReason;
import holdfast.operation.fix.plan.Refusal;
import holdfast.remote.cached.AccessEvent;
import holdfast.remote.cached.AccessLedger;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Keeps an outdated policy from restoring a key that a run removed, or an account that a run offboarded. The records of
 * all members count, because a new member, or one that was down, has none of its own. So do the records of the other
 * nodes of the run, except that a restore counts only in the cluster that recorded it.
 *
 * @param ledgers the controller's history by the key of a cluster, for the records that a restored node has lost
 */
public record EndedAccess(
        Sessions sessions,
        List<Check<?>> checks,
        FleetRecords records,
        ProjectHistory project,
        EntryOverrides overrides,
        int forks,
        Function<String, AccessLedger> ledgers) {

    private static final List<String> CHECKS = List.of(AdminHandover.CHECK, "sshd.authorized-keys");

    private static final String UPDATE = OutdatedChange.UPDATE;

    /** The state of a node outside the cluster is not needed, and is empty. */
    private record Node(String name, AccessHistory history, AccessState state, Optional<String> cluster) {}

    /** A node's present accounts, which can be known although its records are not. */
    private record Accounts(AccessState state, Reading<Node> recorded) {}

    private Set<String> restored() {
        return overrides.restored();
    }

    /** Returns the scan with fixes that leave the affected accounts unchanged, and adds a refusal for each. */
    public Scan.Result withheld(Scan.Result scanned, List<Refusal> refusals) throws InterruptedException {
        Map<Integer, Map<String, Optional<Assignment>>> witnesses = new LinkedHashMap<>();
        for (int i = 0; i < scanned.nodes().size(); i++) {
            if (scanned.nodes().get(i).findings().stream().anyMatch(EndedAccess::isConcerned)
                    && !scanned.seen()
                            .get(i)
                            .assignment()
                            .policy()
                            .adminAccounts()
                            .isEmpty()) {
                witnesses.put(i, records.otherMembers(scanned.nodes().get(i).name()));
            }
        }
        Map<String, Assignment> wanted = new LinkedHashMap<>();
        witnesses.forEach((index, members) -> Stream.concat(
                        Stream.of(scanned.seen().get(index).assignment()),
                        members.values().stream().flatMap(Optional::stream))
                .forEach(node -> wanted.putIfAbsent(node.target().name(), node)));
        Map<String, Accounts> read = new LinkedHashMap<>();
        Parallel.map(
                        forks,
                        List.copyOf(wanted.values()),
                        node -> Map.entry(node.target().name(), read(node)))
                .forEach(entry -> read.put(entry.getKey(), entry.getValue()));
        List<Node> fleet = witnesses.isEmpty() ? List.of() : fleet();
        List<NodeResult> nodes = new ArrayList<>(scanned.nodes());
        List<Scan.Seen> all = new ArrayList<>(scanned.seen());
        witnesses.forEach((index, members) -> {
            NodeResult node = nodes.get(index);
            Scan.Seen seen = all.get(index);
            Accounts accounts = Objects.requireNonNull(read.get(node.name()));
            Reading<Node> own = accounts.recorded();
            List<Node> known = new ArrayList<>(own.stream().toList());
            List<String> unread = new ArrayList<>();
            members.forEach((member, host) -> host.map(
                            one -> read.get(one.target().name()))
                    .flatMap(other -> other.recorded().toOptional())
                    .ifPresentOrElse(known::add, () -> unread.add(Clean.line(member, TextSize.NAME))));
            Map<String, RefusalReason> held = held(seen.assignment().policy(), own, known, fleet);
            held.values()
                    .forEach(reason -> refusals.add(
                            new Refusal(node.name(), AdminHandover.CHECK, reason.why(), reason.instead())));
            Scan.Seen holding = new Scan.Seen(
                    new Assignment(
                            seen.assignment().target(),
                            holding(seen.assignment().policy(), held.keySet(), accounts.state())),
                    seen.source(),
                    seen.membership(),
                    seen.authority(),
                    seen.loginFailure(),
                    seen.loginExpiries(),
                    seen.cachedChecks());
            all.set(index, holding);
            nodes.set(
                    index,
                    node.withFindings(node.findings().stream()
                            .flatMap(finding -> isConcerned(finding) && !held.isEmpty()
                                    ? replanned(
                                            finding,
                                            holding,
                                            held.values().iterator().next())
                                            .stream()
                                    : Stream.of(finding))
                            .map(finding -> noting(finding, unread))
                            .toList()));
        });
        return new Scan.Result(nodes, scanned.clusters(), all, scanned.aliases(), scanned.uses());
    }

    private static Finding noting(Finding finding, List<String> unread) {
        // The records are about accounts and keys.
        return !unread.isEmpty()
                        && !finding.check().startsWith("firewall.")
                        && finding.remedy().orElse(null) instanceof Remedy.Steps steps
                        && grants(finding)
                ? finding.withRemedy(steps.noting(
                        "the records on %s were not read, so a run there may have ended the access that this plan grants",
                        Plural.list(unread, 8)))
                : finding;
    }

    private static boolean grants(Finding finding) {
        return finding.remedy().orElse(null) instanceof Remedy.Steps steps
                && steps.changes().stream().anyMatch(Change.Gain.class::isInstance);
    }

    private static boolean isConcerned(Finding finding) {
        return finding.status() == Finding.Status.FAIL && CHECKS.contains(finding.check());
    }

    private Accounts read(Assignment node) {
        try (RootSession session = sessions.open(node.target())) {
            // An unknown state has no key, so every key that a run removed counts as still removed.
            AccessState state = AccessState.read(session, node.policy(), /* withUsers= */ false)
                    .orElse(new AccessState());
            Optional<String> cluster = ConfigWatch.clusterKey(session);
            return new Accounts(
                    state,
                    records.of(node, session)
                            .map(history -> new Node(node.target().name(), history, state, cluster)));
        } catch (NodeException e) {
            return new Accounts(new AccessState(), new Reading.Unknown<>(e.why()));
        }
    }

    /** Returns the records of all nodes of the run. */
    private List<Node> fleet() {
        return records.reached().stream()
                .flatMap(node -> records
                        .of(node)
                        .map(history -> new Node(node.target().name(), history, new AccessState(), Optional.empty()))
                        .stream())
                .toList();
    }

    private Map<String, RefusalReason> held(Policy policy, Reading<Node> node, List<Node> members, List<Node> fleet) {
        Map<String, RefusalReason> held = new LinkedHashMap<>();
        for (Admin admin : policy.adminAccounts()) {
            (switch (node) {
                        case Reading.Known<Node>(var own) -> ended(admin, own, members, fleet);
                        case Reading.Unknown<Node>(var why) ->
                            Optional.of(new RefusalReason(
                                    "could not determine whether a run has ended the access of an administrator: "
                                            + Clean.line(why, TextSize.VALUE),
                                    List.of("resolve the error, then try again")));
                    })
                    .ifPresent(reason -> held.put(admin.name(), reason));
        }
        return held;
    }

    private Optional<RefusalReason> ended(Admin admin, Node own, List<Node> members, List<Node> fleet) {
        return offboarded(admin, own, members, fleet)
                .or(() -> removed(admin, own, members, fleet))
                .or(() -> lost(admin, own, members));
    }

    /** No record may block a removal on purpose, so an account that has such a key is held only in its other keys. */
    private Policy holding(Policy policy, Set<String> accounts, AccessState state) {
        Set<String> entire = new HashSet<>(accounts);
        Set<String> keys = new HashSet<>();
        for (Admin admin : policy.adminAccounts()) {
            List<String> present = state.keys(admin.name());
            boolean losesKey = present.stream()
                    .anyMatch(key -> overrides.removed().contains(key)
                            && !admin.fingerprints().contains(key));
            if (losesKey && state.isActive(admin.name()) && entire.remove(admin.name())) {
                present.stream().filter(not(overrides.removed()::contains)).forEach(keys::add);
                keys.addAll(admin.fingerprints());
            }
        }
        return policy.holding(entire).holdingKeys(keys);
    }

    private Optional<RefusalReason> offboarded(Admin admin, Node own, List<Node> members, List<Node> fleet) {
        String name = admin.name();
        boolean exists = own.state().exists(name);
        if (own.state().isActive(name) || (!exists && restored().containsAll(admin.fingerprints()))) {
            return Optional.empty();
        }
        String create = "or, to create the account on purpose, add the option: " + option(admin.keys());
        return first(
                        members,
                        node -> node.history()
                                .offboarded(name)
                                .filter(run -> !node.state().isActive(name)))
                .map(run -> new RefusalReason(
                        "%s offboarded the account %s, so it is not restored".formatted(run.describe(), name),
                        List.of(
                                UPDATE,
                                exists
                                        ? Advice.or(Advice.holdfast(
                                                "reverse the offboarding, on the machine that ran it",
                                                "undo " + run.record().run()))
                                        : create)))
                // An offboarding leaves no record of an account that had already expired.
                .or(() -> members.stream()
                        .filter(node -> !exists
                                && node.state().exists(name)
                                && !node.state().isActive(name))
                        .findFirst()
                        .map(node -> new RefusalReason(
                                "the account %s has expired on %s, so it is not created".formatted(name, node.name()),
                                List.of(UPDATE, create))))
                .or(() -> elsewhere(members, fleet, node -> node.history().everOffboarded(name))
                        .filter(run -> !restored().containsAll(admin.fingerprints()))
                        .map(run -> new RefusalReason(
                                "%s offboarded the account %s, so it is not restored".formatted(run, name),
                                List.of(UPDATE, create))));
    }

    private Optional<RefusalReason> removed(Admin admin, Node own, List<Node> members, List<Node> fleet) {
        String name = admin.name();
        List<String> reasons = new ArrayList<>();
        List<String> advice = new ArrayList<>(List.of(UPDATE));
        for (PublicKeyLine key : admin.keys()) {
            String fingerprint = key.fingerprint();
            if (!own.state().accepts(name, fingerprint) && !restored().contains(fingerprint)) {
                Predicate<AccessHistory.Run> stands = run -> !isSuperseded(run, own, name, fingerprint);
                first(
                                members,
                                node -> node.history()
                                        .removed(name, fingerprint)
                                        .filter(stands)
                                        .filter(run -> !node.state().accepts(name, fingerprint)))
                        .map(AccessHistory.Run::describe)
                        .or(() -> elsewhere(
                                members,
                                fleet,
                                node -> node.history()
                                        .everRemoved(name, fingerprint)
                                        .filter(stands)))
                        .ifPresent(run -> {
                            reasons.add("%s removed the key %s".formatted(run, key.describe()));
                            advice.add("or, to restore that key on purpose, add the option: " + option(List.of(key)));
                        });
            }
        }
        return reasons.isEmpty()
                ? Optional.empty()
                : Optional.of(new RefusalReason(
                        "%s from %s, so it is not restored, and the account and its other keys stay unchanged"
                                .formatted(String.join(", and ", reasons), name),
                        advice));
    }

    /** Whether the project has added the key after the policy of the fix that removed it, which was then outdated. */
    private boolean isSuperseded(AccessHistory.Run removal, Node own, String account, String fingerprint) {
        if (removal.neverHad().contains(fingerprint)) {
            return true;
        }
        return removal.record().command().equals("fix")
                && project.hasAddedSince(removal.record(), own.name(), GuardedEntry.ofKey(account, fingerprint));
    }

    /** Finds what only the controller's history still shows, because the records were lost with a disk. */
    private Optional<RefusalReason> lost(Admin admin, Node own, List<Node> members) {
        List<PublicKeyLine> gained = admin.keys().stream()
                .filter(key -> !own.state().accepts(admin.name(), key.fingerprint())
                        && !restored().contains(key.fingerprint()))
                .toList();
        if (gained.isEmpty() || own.cluster().isEmpty()) {
            return Optional.empty();
        }
        List<AccessEvent> events = ledgers.apply(own.cluster().get()).events();
        for (AccessEvent ending : AccessEvents.endings(events)) {
            AccessEvent.Access access = ending.access();
            boolean isRecorded = members.stream()
                    .flatMap(node -> node.history().runs().stream())
                    .anyMatch(run -> run.record().run().equals(ending.run()));
            if (isRecorded || !access.name().equals(admin.name())) {
                continue;
            }
            if (access.type() == AccessEvent.Type.ACCOUNT
                    && ending.cause() == ConfigChange.Kind.ACCESS
                    && !own.state().exists(admin.name())) {
                return Optional.of(new RefusalReason(
                        "run %s offboarded the account %s, so it is not restored".formatted(ending.run(), admin.name()),
                        List.of(
                                UPDATE,
                                "or, to create the account on purpose, add the option: " + option(admin.keys()))));
            }
            List<PublicKeyLine> removed = gained.stream()
                    .filter(key -> key.fingerprint().equals(access.fingerprint()))
                    .toList();
            if (!removed.isEmpty()) {
                return Optional.of(new RefusalReason(
                        "run %s removed the key %s from %s, so it is not restored, and the account and its other keys stay unchanged"
                                .formatted(ending.run(), removed.getFirst().describe(), admin.name()),
                        List.of(UPDATE, "or, to restore that key on purpose, add the option: " + option(removed))));
            }
        }
        return Optional.empty();
    }

    private static Optional<AccessHistory.Run> first(
            List<Node> members, Function<Node, Optional<AccessHistory.Run>> query) {
        return members.stream().map(query).flatMap(Optional::stream).findFirst();
    }

    /** Describes a run that ended an access outside the cluster. If the cluster has such a record itself, that decides. */
    private static Optional<String> elsewhere(
            List<Node> members, List<Node> fleet, Function<Node, Optional<AccessHistory.Run>> query) {
        return first(members, query).isPresent()
                ? Optional.empty()
                : fleet.stream()
                        .flatMap(node -> query.apply(node).map(run -> run.describe() + " on " + node.name()).stream())
                        .findFirst();
    }

    private static String option(List<PublicKeyLine> keys) {
        return String.join(
                " ",
                keys.stream()
                        .map(key -> "--restore-key " + Shell.word(key.fingerprint()))
                        .toList());
    }

    /** Evaluates a check without the held accounts. A run that sets up the operator's own account needs that one. */
    private Optional<Finding> replanned(Finding finding, Scan.Seen seen, RefusalReason reason) {
        Policy policy = seen.assignment().policy();
        boolean lacksOwn = finding.check().equals(AdminHandover.CHECK)
                && policy.adminAccountOf(Logins.usedBy(seen))
                        .map(Admin::name)
                        .filter(own -> policy.heldAccounts().contains(own)
                                && !Logins.usedBy(seen).user().equals(own))
                        .isPresent();
        Optional<Remedy> remedy = checks.stream()
                .filter(check -> check.id().equals(finding.check()) && !lacksOwn)
                .findFirst()
                .flatMap(check -> check instanceof Check.OfNode<?> ofNode
                                && seen.source() instanceof Reading.Known<Source>(var source)
                                && Evaluator.node(ofNode, source, policy) instanceof Verdict.Fail fail
                        ? fail.remedy()
                        : Optional.empty());
        return remedy.or(() -> finding.check().equals(AdminHandover.CHECK)
                        ? Optional.of(
                                Remedy.refused(reason.why(), reason.instead().toArray(CharSequence[]::new)))
                        : Optional.empty())
                .map(finding::withRemedy);
    }
}
