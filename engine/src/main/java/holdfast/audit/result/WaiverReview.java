package holdfast.audit.result;

import holdfast.base.problem.Problems;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.Waiver;
import holdfast.model.policy.WaiverRequest;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The state of a waiver after a run.
 *
 * @param waiver the waiver from the policy
 * @param state whether the waiver is in use
 * @param findings the number of failures that it covers, or would cover if it had not expired
 * @param message one sentence
 */
public record WaiverReview(Waiver waiver, State state, int findings, String message) {

    /** Whether a waiver is in use. */
    public enum State {
        /** The waiver covers a failure. */
        USED,
        /** The expiry date has passed. */
        EXPIRED,
        /** The waived checks were evaluated and do not fail. */
        UNNEEDED,
        /** The waiver matches no check, or no node or cluster. */
        UNMATCHED,
        /** The waived checks were not selected or have unknown results. */
        UNTOLD;

        /** Returns the name used in machine-readable reports. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Returns the name shown to users. */
        public String displayName() {
            return this == UNTOLD ? "not evaluated" : label();
        }
    }

    /** Whether the waiver should be renewed, corrected or removed. */
    public boolean needsAttention() {
        return state == State.EXPIRED || state == State.UNNEEDED || state == State.UNMATCHED;
    }

    /**
     * Reviews each waiver.
     *
     * @param assignments the selected nodes with their policies
     * @param nodes the node results
     * @param clusters the cluster results
     * @param known all check ids and host names, selected or not
     * @param today the UTC date to compare expiry dates with
     */
    public static List<WaiverReview> of(
            List<Assignment> assignments,
            List<NodeResult> nodes,
            List<ClusterResult> clusters,
            KnownNames known,
            LocalDate today) {
        Map<Waiver, Set<String>> where = new LinkedHashMap<>();
        for (Assignment assignment : assignments) {
            for (Waiver waiver : assignment.policy().get(PolicyKeys.WAIVERS)) {
                where.computeIfAbsent(waiver, _ -> new LinkedHashSet<>())
                        .add(assignment.target().name());
            }
        }
        return of(where, nodes, clusters, known, today);
    }

    /** Reviews each waiver, given the nodes whose policies contain it. */
    static List<WaiverReview> of(
            Map<Waiver, Set<String>> where,
            List<NodeResult> nodes,
            List<ClusterResult> clusters,
            KnownNames known,
            LocalDate today) {
        List<WaiverReview> reviews = new ArrayList<>();
        where.forEach((waiver, holders) -> reviews.add(of(waiver, holders, nodes, clusters, known, today)));
        return List.copyOf(reviews);
    }

    /**
     * All names that a waiver can refer to.
     *
     * @param checks all check ids
     * @param hosts all hosts in the inventory
     */
    public record KnownNames(Collection<String> checks, Collection<String> hosts) {}

    private static WaiverReview of(
            Waiver waiver,
            Set<String> holders,
            List<NodeResult> nodes,
            List<ClusterResult> clusters,
            KnownNames known,
            LocalDate today) {
        if (waiver.isForOffline()) {
            return ofOffline(waiver, nodes, known, today);
        }
        List<Finding> findings = covered(waiver, holders, nodes, clusters);
        List<Finding> covered = findings.stream()
                .filter(finding -> finding.failing()
                        && (waiver.isEntire()
                                || finding.basis().subjects().stream().anyMatch(waiver::covers)))
                .toList();
        int failing = covered.size();
        boolean unknown = findings.isEmpty() || findings.stream().anyMatch(Finding::undetermined);
        boolean replaced = failing > 0
                && covered.stream()
                        .allMatch(finding -> waiver.isEntire()
                                ? finding.status() == Finding.Status.WAIVED
                                : finding.basis().open().stream().noneMatch(waiver::covers));
        if (waiver.expiredOn(today) && replaced) {
            return new WaiverReview(
                    waiver,
                    State.UNNEEDED,
                    0,
                    "expired after %s and is superseded by another waiver: delete it from the policy file"
                            .formatted(waiver.expires()));
        }
        if (waiver.expiredOn(today) && !findings.isEmpty()) {
            return expired(waiver, failing, unknown);
        }
        if (failing > 0) {
            return new WaiverReview(
                    waiver,
                    State.USED,
                    failing,
                    "covers %s until %s".formatted(Plural.count(failing, "failure"), waiver.expires()));
        }
        if (none(known.checks(), waiver::isAbout)) {
            return new WaiverReview(
                    waiver,
                    State.UNMATCHED,
                    0,
                    "matches nothing: no check is named '%s'%s"
                            .formatted(waiver.check(), Problems.hint(waiver.check(), known.checks())));
        }
        Optional<WaiverReview> misplaced = findings.isEmpty() ? misplaced(waiver, nodes, clusters) : Optional.empty();
        if (misplaced.isPresent()) {
            return misplaced.get();
        }
        boolean noSuchNode = none(known.hosts(), host -> waiver.names(List.of(host)))
                && clusters.stream().noneMatch(cluster -> waiver.names(List.of(cluster.name())));
        // The names of clusters that were not selected are not known.
        if (noSuchNode && holders.containsAll(known.hosts()) && nodes.stream().allMatch(WaiverReview::read)) {
            return new WaiverReview(
                    waiver,
                    State.UNMATCHED,
                    0,
                    "matches nothing: no node or cluster is named %s%s"
                            .formatted(
                                    String.join(" or ", waiver.nodes()),
                                    waiver.nodes().size() == 1
                                            ? Problems.hint(
                                                    waiver.nodes().get(0),
                                                    Stream.concat(
                                                                    known.hosts().stream(),
                                                                    clusters.stream()
                                                                            .map(ClusterResult::name))
                                                            .toList())
                                            : ""));
        }
        Optional<String> meant = findings.stream()
                .flatMap(finding -> finding.basis().open().stream())
                .filter(fault -> waiver.subjects().stream()
                        .anyMatch(subject -> !Waiver.includes(fault, subject) && WaiverRequest.matches(subject, fault)))
                .findFirst();
        if (meant.isPresent()) {
            return new WaiverReview(
                    waiver,
                    State.UNMATCHED,
                    0,
                    "matches nothing: a policy file needs the complete subject, such as \"%s\""
                            .formatted(Clean.line(meant.get(), TextSize.VALUE)));
        }
        return unknown
                ? new WaiverReview(waiver, State.UNTOLD, 0, "the waived check was not run, or its result is unknown")
                : new WaiverReview(
                        waiver,
                        State.UNNEEDED,
                        0,
                        waiver.isEntire()
                                ? "not needed: the waived check does not fail"
                                : "its subjects no longer fail, or have changed: delete it from the policy file");
    }

    /** A standby member is sometimes on, so its waiver is not unneeded then. */
    private static WaiverReview ofOffline(Waiver waiver, List<NodeResult> nodes, KnownNames known, LocalDate today) {
        if (none(known.hosts(), waiver::acceptsOffline)) {
            return new WaiverReview(
                    waiver,
                    State.UNMATCHED,
                    0,
                    "matches nothing: it needs the exact inventory name of a member, and no host is named "
                            + String.join(" or ", waiver.nodes()));
        }
        List<NodeResult> named = nodes.stream()
                .filter(node -> waiver.acceptsOffline(node.name()))
                .toList();
        boolean isOffline = named.stream().anyMatch(NodeResult::isWaivedAsOffline);
        boolean isMissing = named.stream().anyMatch(NodeResult::isMissing);
        if (waiver.expiredOn(today) && !named.isEmpty()) {
            return new WaiverReview(
                    waiver,
                    isOffline && !isMissing ? State.UNNEEDED : State.EXPIRED,
                    0,
                    "expired after %s; %s"
                            .formatted(
                                    waiver.expires(),
                                    isMissing
                                            ? "start the member, or have %s renew the waiver".formatted(waiver.owner())
                                            : "delete it from the policy file"));
        }
        return isOffline
                ? new WaiverReview(waiver, State.USED, 1, "covers an offline member until " + waiver.expires())
                : new WaiverReview(waiver, State.UNTOLD, 0, "the member was not reported offline in this run");
    }

    /** Returns the findings that the waiver is about. */
    private static List<Finding> covered(
            Waiver waiver, Set<String> holders, List<NodeResult> nodes, List<ClusterResult> clusters) {
        List<Finding> findings = new ArrayList<>();
        for (NodeResult node : nodes) {
            if (holders.contains(node.name()) && waiver.names(List.of(node.name()))) {
                findings.addAll(node.findings());
            }
        }
        for (ClusterResult cluster : clusters) {
            if (cluster.members().stream().anyMatch(holders::contains)
                    && waiver.namesCluster(cluster.name(), cluster.members())) {
                findings.addAll(cluster.findings());
            }
        }
        findings.removeIf(finding -> !waiver.isAbout(finding.check()));
        return findings;
    }

    /** Finds a waiver that names nodes for a check of their cluster, or the reverse. */
    private static Optional<WaiverReview> misplaced(
            Waiver waiver, List<NodeResult> nodes, List<ClusterResult> clusters) {
        for (ClusterResult cluster : clusters) {
            boolean namesCluster = waiver.namesCluster(cluster.name(), cluster.members());
            if (!namesCluster && waiver.names(cluster.members()) && isAboutAny(waiver, cluster.findings())) {
                return Optional.of(new WaiverReview(
                        waiver,
                        State.UNMATCHED,
                        0,
                        "matches nothing: the check applies to the entire cluster; write nodes: [%s]"
                                .formatted(cluster.name())));
            }
            if (namesCluster
                    && !waiver.names(cluster.members())
                    && nodes.stream()
                            .anyMatch(node ->
                                    cluster.members().contains(node.name()) && isAboutAny(waiver, node.findings()))) {
                return Optional.of(new WaiverReview(
                        waiver,
                        State.UNMATCHED,
                        0,
                        "matches nothing: the check applies to each node; write nodes: [%s]"
                                .formatted(String.join(", ", cluster.members()))));
            }
        }
        return Optional.empty();
    }

    private static WaiverReview expired(Waiver waiver, int failing, boolean unknown) {

        return new WaiverReview(
                waiver,
                State.EXPIRED,
                failing,
                "expired after %s; %s"
                        .formatted(
                                waiver.expires(),
                                failing > 0
                                        ? "%d %s: apply a fix, or have %s renew the waiver"
                                                .formatted(
                                                        failing,
                                                        Plural.of(failing, "check still fails", "checks still fail"),
                                                        waiver.owner())
                                        : unknown
                                                ? "the result of the waived check is unknown"
                                                : (waiver.isEntire()
                                                                ? "the waived check no longer fails"
                                                                : "none of its subjects fails")
                                                        + ": remove the waiver"));
    }

    private static boolean isAboutAny(Waiver waiver, List<Finding> findings) {
        return findings.stream().anyMatch(finding -> waiver.isAbout(finding.check()));
    }

    private static boolean read(NodeResult node) {
        return node.state() == NodeResult.State.OK;
    }

    private static boolean none(Collection<String> names, Predicate<String> wanted) {
        return names.stream().noneMatch(wanted);
    }
}
