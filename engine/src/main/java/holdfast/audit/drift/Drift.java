package holdfast.audit.drift;

import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.FaultChange;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Fingerprint;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.result.WaiverReview;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.policy.Waiver;
import holdfast.model.proxmox.NodeFacts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The differences between two runs. Findings are compared by status and {@linkplain Finding#fingerprint fingerprint},
 * so a different measurement or different wording is not drift. If the earlier run has no result to compare with,
 * only a failure is drift.
 *
 * @param since the earlier run
 * @param differences sorted by kind (worst first), then by severity, then in the order of the later run
 * @param remarks one sentence for each caveat of the comparison, such as a policy change
 */
public record Drift(Baseline since, List<Difference> differences, List<String> remarks) {

    public Drift {
        differences = List.copyOf(differences);
        remarks = List.copyOf(remarks);
    }

    /**
     * The baseline of a comparison.
     *
     * @param run the run id
     * @param at the start time
     * @param what how the run was selected, such as {@code the approved run}; empty if it was selected by id
     * @param isFile whether it is a baseline file. The id is then the file's name, and the time is that of its last change
     */
    public record Baseline(String run, Instant at, String what, boolean isFile) {}

    /** Whether there are any differences, including improvements. */
    public boolean any() {
        return !differences.isEmpty();
    }

    /** Whether any difference needs attention. */
    public boolean worse() {
        return differences.stream().anyMatch(Difference::worse);
    }

    /** Returns the number of differences of this kind. */
    public int count(Difference.Kind kind) {
        return Math.toIntExact(differences.stream()
                .filter(difference -> difference.kind() == kind)
                .count());
    }

    /** Returns the number of differences for each label of machine-readable reports. */
    public Map<String, Integer> counts() {
        Map<String, Integer> counts = new LinkedHashMap<>();
        for (Difference.Kind kind : Difference.Kind.values()) {
            counts.merge(kind.label(), count(kind), Integer::sum);
        }
        return counts;
    }

    /** Compares a run with a later one. See {@link Baseline} for {@code what}. */
    public static Drift between(Run before, Run after, String what) {
        return new Comparer(before, after)
                .compare(new Baseline(before.id(), before.startedAt(), what, before.isBaselineFile()));
    }

    /** Identifies a node by its name, and a cluster by its id if both runs have one. */
    private record Key(boolean cluster, String id) {}

    private static final class Comparer {
        private final Run before;
        private final Run after;
        private final Set<String> checks;
        private final boolean sameHosts;
        private final List<Difference> found = new ArrayList<>();
        private final List<String> notCompared = new ArrayList<>();
        private final boolean otherRequirements;
        private boolean acrossVersions;

        Comparer(Run before, Run after) {
            this.before = before;
            this.after = after;
            this.checks = new LinkedHashSet<>(after.checks());
            this.checks.retainAll(new LinkedHashSet<>(before.checks()));
            this.sameHosts = before.context().limit().equals(after.context().limit());
            this.otherRequirements = hasOtherRequirements();
        }

        Drift compare(Baseline since) {
            nodes();
            clusters();
            List<Difference> sorted = new ArrayList<>(found);
            // The sort is stable, so the run order is preserved within a kind and severity.
            sorted.sort(Comparator.comparing(Difference::kind)
                    .thenComparing(
                            difference ->
                                    difference.severity().map(Severity::ordinal).orElse(Integer.MAX_VALUE),
                            Comparator.reverseOrder()));
            return new Drift(since, sorted, remarks());
        }

        private void nodes() {
            Map<String, NodeResult> old = new LinkedHashMap<>();
            before.nodes().forEach(node -> old.put(node.name(), node));
            Set<String> names = new LinkedHashSet<>();
            for (NodeResult node : after.nodes()) {
                names.add(node.name());
                NodeResult earlier = old.get(node.name());
                if (earlier == null) {
                    appeared(node.name(), false, node.findings());
                } else {
                    node(earlier, node);
                }
            }
            old.keySet().stream().filter(name -> !names.contains(name)).forEach(name -> disappeared(name, false));
        }

        private void node(NodeResult earlier, NodeResult later) {
            boolean wasRead = earlier.state() == NodeResult.State.OK;
            boolean isRead = later.state() == NodeResult.State.OK;
            if (later.isWaivedAsOffline()) {
                return;
            }
            if (!earlier.isMissing() && !isRead) {
                found.add(subjectDifference(
                        Difference.Kind.LOST,
                        later.name(),
                        false,
                        later.error()
                                .map(error -> "%s: %s".formatted(error.phase().label(), error.message()))
                                .orElse(later.state().label())));
                // All checks of the node are unknown for this one reason.
                return;
            }
            if (!wasRead && isRead) {
                found.add(subjectDifference(
                        Difference.Kind.BACK, later.name(), false, "the node could not be read in the earlier run"));
            }
            if (wasRead) {
                membership(earlier, later);
            }
            // Cluster checks move from a node to the cluster that it joins, and back when it leaves.
            boolean moved = !earlier.cluster().equals(later.cluster());
            findings(later.name(), false, earlier.findings(), later.findings(), wasRead, !moved);
        }

        private void membership(NodeResult earlier, NodeResult later) {
            if (!earlier.cluster().equals(later.cluster())) {
                found.add(subjectDifference(
                        Difference.Kind.CHANGED,
                        later.name(),
                        false,
                        "now %s (before: %s)".formatted(member(later), member(earlier))));
            }
            Optional<String> name = later.facts().map(NodeFacts::hostname);
            Optional<String> former = earlier.facts().map(NodeFacts::hostname);
            if (name.isPresent() && former.isPresent() && !name.equals(former)) {
                found.add(subjectDifference(
                        Difference.Kind.CHANGED,
                        later.name(),
                        false,
                        "the host name is now %s (before: %s); this may be a different machine"
                                .formatted(
                                        Clean.line(name.get(), TextSize.NAME),
                                        Clean.line(former.get(), TextSize.NAME))));
            }
        }

        private static String member(NodeResult node) {
            return node.cluster().map(cluster -> "in cluster " + cluster).orElse("standalone");
        }

        private void clusters() {
            Map<String, List<ClusterResult>> laterById = new HashMap<>();
            for (ClusterResult later : after.clusters()) {
                later.allIds()
                        .forEach(id -> laterById
                                .computeIfAbsent(id, _ -> new ArrayList<>())
                                .add(later));
            }
            Map<Key, ClusterResult> old = new LinkedHashMap<>();
            before.clusters()
                    .forEach(cluster -> old.put(key(cluster, laterId(cluster, laterById), after.clusters()), cluster));
            Set<Key> keys = new LinkedHashSet<>();
            for (ClusterResult cluster : after.clusters()) {
                Key key = key(cluster, cluster.id(), before.clusters());
                keys.add(key);
                ClusterResult earlier = old.get(key);
                if (earlier == null) {
                    if (wasUnreachable(cluster, before)) {
                        cluster.findings().forEach(finding -> appeared(cluster.name(), true, finding));
                    } else {
                        appeared(cluster.name(), true, cluster.findings());
                    }
                } else {
                    cluster(earlier, cluster);
                }
            }
            old.forEach((key, cluster) -> {
                if (!keys.contains(key) && !wasUnreachable(cluster, after)) {
                    disappeared(cluster.name(), true);
                }
            });
        }

        /**
         * Whether all members were unreachable. Such a cluster is neither removed nor, later, new; its nodes are
         * reported instead.
         */
        private static boolean wasUnreachable(ClusterResult cluster, Run run) {
            List<NodeResult> members = run.nodes().stream()
                    .filter(node -> cluster.members().contains(node.name()))
                    .toList();
            return !members.isEmpty() && members.stream().noneMatch(node -> node.state() == NodeResult.State.OK);
        }

        private void cluster(ClusterResult earlier, ClusterResult later) {
            boolean sameMembers = Set.copyOf(earlier.members()).equals(Set.copyOf(later.members()));
            if (!sameHosts && !sameMembers) {
                // Cluster results that are based on different members are not comparable.
                notCompared.add(later.name());
                later.findings().stream()
                        .filter(finding -> earlier.findings().stream()
                                .noneMatch(former -> former.check().equals(finding.check()) && hasCounted(former)))
                        .forEach(finding -> appeared(later.name(), true, finding));
                return;
            }
            // A fault on a member that has been powered off since is neither fixed nor accepted.
            Set<String> unconfirmed = new LinkedHashSet<>();
            for (Finding finding : later.findings()) {
                boolean hasFewerMembers = !later.members().containsAll(earlier.members());
                boolean hasLessData = finding.undetermined() || hasFewerMembers;
                if ((hasLessData && after.lacksOfflineMember(finding) && hasFailed(earlier, finding.check()))
                        || (hasFewerMembers && after.hasOfflineMember() && hasFewerFaults(earlier, finding))) {
                    unconfirmed.add(finding.check());
                }
            }
            findings(later.name(), true, without(unconfirmed, earlier), without(unconfirmed, later), true, true);
        }

        private static boolean hasFewerFaults(ClusterResult earlier, Finding finding) {
            return earlier.findings().stream()
                    .filter(former -> former.check().equals(finding.check()) && former.status() == finding.status())
                    .anyMatch(former -> finding.severity().compareTo(former.severity()) <= 0
                            && new FaultChange(former.basis(), finding.basis()).isImprovement());
        }

        private static boolean hasFailed(ClusterResult cluster, String check) {
            return cluster.findings().stream()
                    .anyMatch(finding -> finding.check().equals(check) && finding.failing() && !finding.undetermined());
        }

        private static List<Finding> without(Set<String> checks, ClusterResult cluster) {
            return cluster.findings().stream()
                    .filter(finding -> !checks.contains(finding.check()))
                    .toList();
        }

        /**
         * Two clusters can have the same name. If no member could read the CA, the name is all there is to match on.
         */
        private static Key key(ClusterResult cluster, Optional<String> id, List<ClusterResult> others) {
            boolean known = others.stream()
                    .filter(other -> other.name().equals(cluster.name()))
                    .allMatch(other -> other.id().isPresent());
            return new Key(true, known ? id.orElse(cluster.name()) : cluster.name());
        }

        /** Returns the ID of a cluster in the later run, which differs if its CA was renewed. */
        private static Optional<String> laterId(ClusterResult earlier, Map<String, List<ClusterResult>> laterById) {
            return earlier.allIds().stream()
                    .flatMap(id -> laterById.getOrDefault(id, List.of()).stream())
                    .max(Comparator.comparing(later -> later.name().equals(earlier.name())))
                    .flatMap(ClusterResult::id)
                    .or(earlier::id);
        }

        /**
         * Compares the findings of one node or cluster.
         *
         * @param wasReadable whether the subject could be read in the earlier run
         * @param sameChecks whether the same checks applied in both runs, so that a missing result is a difference
         */
        private void findings(
                String subject,
                boolean cluster,
                List<Finding> earlier,
                List<Finding> later,
                boolean wasReadable,
                boolean sameChecks) {
            Map<String, Finding> old = new LinkedHashMap<>();
            earlier.forEach(finding -> old.put(finding.check(), finding));
            for (Finding finding : later) {
                Finding former = old.remove(finding.check());
                if (former == null || !hasCounted(former)) {
                    appeared(subject, cluster, finding);
                } else if (!finding.isNewerThanPolicy()) {
                    kind(former, finding, wasReadable)
                            .ifPresent(kind -> found.add(new Difference(
                                    kind,
                                    subject,
                                    cluster,
                                    Optional.of(finding.check()),
                                    Optional.of(
                                            finding.status() == Finding.Status.FAIL
                                                            || finding.status() == Finding.Status.WAIVED
                                                    ? finding.severity()
                                                    : former.severity()),
                                    Optional.of(former),
                                    Optional.of(finding),
                                    kind == Difference.Kind.FAILING && !wasReadable
                                            ? finding.message()
                                                    + " (may be older: the earlier run did not read this node)"
                                            : message(kind, former, finding))));
                }
            }
            if (sameChecks) {
                old.values().stream()
                        .filter(former -> checks.contains(former.check()))
                        .forEach(former -> found.add(new Difference(
                                Difference.Kind.UNTOLD,
                                subject,
                                cluster,
                                Optional.of(former.check()),
                                Optional.of(former.severity()),
                                Optional.of(former),
                                Optional.empty(),
                                "no result in this run (before: %s)".formatted(former.message()))));
            }
        }

        /** Whether a finding of the earlier run has a result. That of a check beyond {@code checks_version} has none. */
        private boolean hasCounted(Finding former) {
            return checks.contains(former.check()) && !former.isNewerThanPolicy();
        }

        /** Handles a finding for which the earlier run has no result. */
        private void appeared(String subject, boolean cluster, Finding finding) {
            if (finding.status() == Finding.Status.FAIL) {
                found.add(new Difference(
                        Difference.Kind.FAILING,
                        subject,
                        cluster,
                        Optional.of(finding.check()),
                        Optional.of(finding.severity()),
                        Optional.empty(),
                        Optional.of(finding),
                        finding.message()));
            }
        }

        /**
         * Classifies the change of one finding.
         *
         * @param wasReadable whether the node could be read before; a node that is reachable again is reported once, not per
         *     check
         */
        private Optional<Difference.Kind> kind(Finding former, Finding finding, boolean wasReadable) {
            return switch (finding.status()) {
                case FAIL ->
                    former.status() != Finding.Status.FAIL
                            ? Optional.of(Difference.Kind.FAILING)
                            : changed(former, finding);
                case WAIVED ->
                    former.status() != Finding.Status.WAIVED
                                    || former.isWaivedAsOffline() != finding.isWaivedAsOffline()
                            ? Optional.of(Difference.Kind.ACCEPTED)
                            : changed(former, finding);
                case UNKNOWN ->
                    former.status() != Finding.Status.UNKNOWN ? Optional.of(Difference.Kind.UNTOLD) : Optional.empty();
                case PASS, SKIP ->
                    switch (former.undetermined() ? Finding.Status.UNKNOWN : former.status()) {
                        case FAIL, WAIVED -> Optional.of(ended(finding));
                        case UNKNOWN -> wasReadable ? Optional.of(Difference.Kind.TOLD) : Optional.empty();
                        case PASS, SKIP ->
                            former.status() == finding.status()
                                            || isWaiting(former)
                                            || lacksOfflineMember(former, before)
                                            || lacksOfflineMember(finding, after)
                                    ? Optional.empty()
                                    : Optional.of(Difference.Kind.CHANGED);
                    };
            };
        }

        private Difference.Kind ended(Finding finding) {
            if (finding.exemption().isPresent()) {
                return Difference.Kind.ACCEPTED;
            }
            if (finding.examinedNothing()) {
                return Difference.Kind.UNCHECKED;
            }
            return otherRequirements ? Difference.Kind.ALLOWED : Difference.Kind.FIXED;
        }

        /** Another waiver or node also changes the policy's digest, but cannot make a check pass. */
        private boolean hasOtherRequirements() {
            List<String> old = before.context().policy().requirements();
            List<String> now = after.context().policy().requirements();
            boolean areRecorded = before.context().policy().hasRequirements()
                    && after.context().policy().hasRequirements();
            if (!areRecorded || waiversAndNodes(before).equals(waiversAndNodes(after))) {
                return hasOtherPolicy();
            }
            return !old.containsAll(now) || (sameHosts && !now.containsAll(old));
        }

        private static List<?> waiversAndNodes(Run run) {
            return List.of(
                    run.context().limit(),
                    run.waivers().stream().map(WaiverReview::waiver).toList(),
                    run.nodes().stream().map(NodeResult::name).toList());
        }

        /** The digest covers only the selected hosts' policies. */
        private boolean hasOtherPolicy() {
            return sameHosts
                    && !before.context().policyDigest().equals(after.context().policyDigest());
        }

        /** A check that needs every member is skipped while one is off on purpose. */
        private static boolean lacksOfflineMember(Finding finding, Run run) {
            return finding.status() == Finding.Status.SKIP && run.lacksOfflineMember(finding);
        }

        /** A check that lacked data or an approval starts to pass without any change on the node. */
        private static boolean isWaiting(Finding skipped) {
            return skipped.has(SkipReason.COLLECTING) || skipped.has(SkipReason.NO_APPROVAL);
        }

        private Optional<Difference.Kind> changed(Finding former, Finding finding) {
            boolean comparable = Fingerprint.areComparable(former.fingerprint(), finding.fingerprint());
            acrossVersions |= !comparable;
            boolean same = comparable
                    ? former.fingerprint().equals(finding.fingerprint())
                    : former.severity() == finding.severity();
            return same && !(comparable && new FaultChange(former.basis(), finding.basis()).hasNewFault())
                    ? Optional.empty()
                    : Optional.of(Difference.Kind.CHANGED);
        }

        private static String message(Difference.Kind kind, Finding former, Finding finding) {
            FaultChange faults = new FaultChange(former.basis(), finding.basis());
            return switch (kind) {
                case CHANGED -> change(former, finding, faults.describe());
                case FAILING ->
                    finding.waiver()
                            .map(waiver -> "%s (the waiver by %s expired after %s)"
                                    .formatted(finding.message(), waiver.owner(), waiver.expires()))
                            .orElse(
                                    former.status() == Finding.Status.WAIVED && !faults.hasNewFault()
                                            ? finding.message() + " (the waiver was removed)"
                                            : finding.message());
                case ACCEPTED ->
                    finding.status() == Finding.Status.WAIVED
                            ? "%s (waived %s)"
                                    .formatted(
                                            finding.message(),
                                            Waiver.describe(finding.basis().waivers()))
                            : finding.message();
                case FIXED, ALLOWED, UNCHECKED -> "%s (before: %s)".formatted(finding.explained(), former.message());
                case LOST, UNTOLD, NEW, GONE, BACK, TOLD -> finding.explained();
            };
        }

        private static String change(Finding former, Finding finding, String values) {
            if (former.status() != finding.status()) {
                return "changed from %s to %s: %s"
                        .formatted(former.status().label(), finding.status().label(), finding.explained());
            }
            String message = finding.message() + (values.isEmpty() ? "" : " (" + values + ")");
            if (former.severity() != finding.severity()) {
                return "changed from %s to %s: %s"
                        .formatted(former.severity().label(), finding.severity().label(), message);
            }
            if (!values.isEmpty()) {
                return message;
            }
            return former.message().equals(message)
                    ? message + " (the evidence has changed)"
                    : "%s (before: %s)".formatted(message, former.message());
        }

        private void appeared(String name, boolean cluster, List<Finding> findings) {
            if (!sameHosts && !before.context().limit().isEmpty()) {
                // The earlier run's limit may have excluded it, so only its failures are new.
                findings.forEach(finding -> appeared(name, cluster, finding));
                return;
            }
            long failing = findings.stream()
                    .filter(finding -> finding.status() == Finding.Status.FAIL)
                    .count();
            found.add(subjectDifference(
                    Difference.Kind.NEW,
                    name,
                    cluster,
                    failing == 0 ? "no failed checks" : Plural.count(failing, "failed check")));
        }

        private void disappeared(String name, boolean cluster) {
            if (!sameHosts && !after.context().limit().isEmpty()) {
                // This run's limit may have excluded it.
                return;
            }
            found.add(subjectDifference(
                    Difference.Kind.GONE, name, cluster, "present in the earlier run but not in this one"));
        }

        private static Difference subjectDifference(
                Difference.Kind kind, String name, boolean cluster, String message) {
            return new Difference(
                    kind,
                    name,
                    cluster,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    message);
        }

        private List<String> remarks() {
            List<String> remarks = new ArrayList<>();
            if (hasOtherPolicy()) {
                remarks.add("the policy, a built-in profile or a check file has changed since the earlier run");
            }
            if (!before.context().limit().equals(after.context().limit())) {
                remarks.add("the runs have different scopes: %s before, %s now".formatted(limit(before), limit(after)));
            }
            if (!notCompared.isEmpty()) {
                remarks.add("cluster checks for %s were not compared because the runs scanned different members"
                        .formatted(String.join(", ", notCompared)));
            }
            Set<String> added = new TreeSet<>(after.checks());
            added.removeAll(new LinkedHashSet<>(before.checks()));
            if (!added.isEmpty()) {
                long failing = after.findings()
                        .filter(finding -> added.contains(finding.check()))
                        .filter(finding -> finding.status() == Finding.Status.FAIL)
                        .count();
                remarks.add("the earlier run did not include %s%s"
                        .formatted(
                                names(added),
                                failing == 0 ? "" : " (%s in this run)".formatted(Plural.count(failing, "failure"))));
            }
            Set<String> left = new TreeSet<>(before.checks());
            left.removeAll(new LinkedHashSet<>(after.checks()));
            if (!left.isEmpty()) {
                remarks.add("this run did not include " + names(left));
            }
            if (!Objects.equals(before.context().version(), after.context().version())) {
                remarks.add("the earlier run used holdfast %s; this run used %s"
                        .formatted(before.context().version(), after.context().version()));
            }
            if (acrossVersions) {
                remarks.add(
                        "the runs use different fingerprint versions, so only the status and severity of findings were compared;"
                                + " compare with a newer run to see changes within a finding");
            }
            return remarks;
        }

        private static String limit(Run run) {
            return run.context().limit().isEmpty()
                    ? "all nodes"
                    : "'" + run.context().limit() + "'";
        }

        private static String names(Set<String> names) {
            String some = String.join(", ", names.stream().limit(5).toList());
            return names.size() > 5 ? "%s and %s".formatted(some, Plural.count(names.size() - 5, "more check")) : some;
        }
    }
}
