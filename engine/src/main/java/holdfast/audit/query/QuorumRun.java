package holdfast.audit.query;

import holdfast.base.problem.ExitCode;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.GuestStarts;
import holdfast.model.proxmox.HighAvailability;
import holdfast.model.proxmox.MemberLoad;
import holdfast.model.quorum.CephCondition;
import holdfast.model.quorum.CephLoss;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.Headroom;
import holdfast.model.quorum.IgnoredFault;
import holdfast.model.quorum.MaintenanceOrder;
import holdfast.model.quorum.Migration;
import holdfast.model.quorum.QuorumAssessment;
import holdfast.model.quorum.QuorumDecision;
import holdfast.model.quorum.QuorumDecision.Decision;
import holdfast.model.quorum.QuorumQuery;
import holdfast.remote.probe.Reading;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/**
 * The results of one quorum query for all clusters.
 *
 * @param queriedAt the controller's time
 * @param millis the duration
 * @param request the query
 * @param clusters the clusters concerned, in the order of their first members
 * @param standalone the standalone nodes
 * @param unplaced the unreachable nodes that belong to no known cluster
 * @param complete whether every node responded that is not a known cluster member
 * @param unknown errors that concern no single cluster: unknown or ambiguous member names
 */
public record QuorumRun(
        Instant queriedAt,
        long millis,
        Request request,
        List<ClusterQuorum> clusters,
        List<String> standalone,
        List<QuorumPoll.Unplaced> unplaced,
        boolean complete,
        List<String> unknown) {

    /**
     * A quorum request.
     *
     * @param without the node or inventory names of the members that are about to be lost; empty for a status query
     * @param allPresent whether every configured vote must be present
     * @param plan whether to compute a maintenance order for all members
     * @param guests whether the guests of the lost members must fit elsewhere
     * @param isForMaintenance whether the links and the next start are left to checks
     * @param ignoredFaults the false alarms about the members' next start
     */
    public record Request(
            List<String> without,
            boolean allPresent,
            boolean plan,
            boolean guests,
            boolean isForMaintenance,
            List<IgnoredFault> ignoredFaults) {
        public Request {
            without = List.copyOf(without);
            ignoredFaults = List.copyOf(ignoredFaults);
        }

        /** Whether the members that are lost must return by themselves. */
        public boolean precedesReboot() {
            return allPresent && !without.isEmpty();
        }
    }

    /**
     * The result for one cluster.
     *
     * @param lost the IDs of the members that are about to be lost
     * @param order the maintenance order; empty if not requested
     * @param headroom whether their guests fit elsewhere; empty for a status query
     * @param ceph whether Ceph can tolerate the loss; empty if they run no Ceph daemons or the result is already NO-GO
     */
    public record ClusterQuorum(
            QuorumPoll.Polled cluster,
            QuorumDecision answer,
            Set<Integer> lost,
            Optional<Reading<MaintenanceOrder>> order,
            Optional<Headroom> headroom,
            Optional<CephLoss> ceph) {
        public ClusterQuorum {
            lost = Set.copyOf(lost);
        }

        /** Returns a copy with Ceph's result. */
        ClusterQuorum with(CephLoss loss) {
            return new ClusterQuorum(
                    cluster,
                    answer.and(loss.decision(), loss.reasons(), loss.next()).noting(loss.notes()),
                    lost,
                    order,
                    headroom,
                    Optional.of(loss));
        }

        ClusterQuorum with(QuorumDecision other) {
            return new ClusterQuorum(cluster, other, lost, order, headroom, ceph);
        }

        /** Returns a copy with further notes, and the same decision. */
        public ClusterQuorum noting(List<String> notes) {
            return new ClusterQuorum(cluster, answer.noting(notes), lost, order, headroom, ceph);
        }

        /** Returns a copy with Ceph's overall state. */
        ClusterQuorum with(CephCondition condition) {
            return new ClusterQuorum(cluster, condition.addTo(answer), lost, order, headroom, ceph);
        }

        /** Returns the decision, including that of the maintenance order. */
        public Decision decision() {
            if (answer.decision() != Decision.GO || order.isEmpty()) {
                return answer.decision();
            }
            return switch (order.get()) {
                case Reading.Known<MaintenanceOrder>(var known) -> known.possible() ? Decision.GO : Decision.NO_GO;
                case Reading.Unknown<MaintenanceOrder> unknown -> Decision.CANNOT_TELL;
            };
        }
    }

    public QuorumRun {
        clusters = List.copyOf(clusters);
        standalone = List.copyOf(standalone);
        unplaced = List.copyOf(unplaced);
        unknown = List.copyOf(unknown);
    }

    /** Returns the overall decision: unknown overrides NO-GO, which overrides GO. */
    public Decision decision() {
        if (!unknown.isEmpty()
                || !unplaced.isEmpty()
                || clusters.stream().anyMatch(one -> one.decision() == Decision.CANNOT_TELL)) {
            return Decision.CANNOT_TELL;
        }
        return clusters.stream().anyMatch(one -> one.decision() == Decision.NO_GO) ? Decision.NO_GO : Decision.GO;
    }

    /** Returns the exit code: 0 GO, 1 NO-GO, 3 unknown. */
    public int exitCode() {
        return switch (decision()) {
            case GO -> ExitCode.OK;
            case NO_GO -> ExitCode.NEGATIVE;
            case CANNOT_TELL -> ExitCode.INCOMPLETE;
        };
    }

    /** Returns a copy with updated results and duration. */
    public QuorumRun with(List<ClusterQuorum> results, long taken) {
        return new QuorumRun(queriedAt, taken, request, results, standalone, unplaced, complete, unknown);
    }

    /** Evaluates the request against the members' responses. */
    public static QuorumRun of(Instant queriedAt, long millis, Request request, QuorumPoll.Result polled) {
        Map<QuorumPoll.Polled, Set<Integer>> lost = new LinkedHashMap<>();
        List<String> unknown = new ArrayList<>();
        List<String> standalone = new ArrayList<>();
        List<QuorumPoll.Unplaced> unplaced = new ArrayList<>();
        for (String name : request.without()) {
            if (polled.standalone().contains(name) || removed(name, polled.clusters())) {
                standalone.add(name);
                continue;
            }
            Optional<QuorumPoll.Unplaced> unreachable = polled.unplaced().stream()
                    .filter(node -> node.node().equals(name))
                    .findFirst();
            if (unreachable.isPresent()) {
                unplaced.add(unreachable.get());
                continue;
            }
            List<QuorumPoll.Polled> fitting = fitting(name, polled.clusters());
            if (fitting.size() == 1) {
                fitting.get(0)
                        .state()
                        .idOf(name)
                        .ifPresent(id -> lost.computeIfAbsent(fitting.get(0), key -> new TreeSet<>())
                                .add(id));
            } else if (fitting.isEmpty()) {
                unknown.add("no responding cluster has a member named '%s'; known members: %s"
                        .formatted(
                                name,
                                polled.clusters().isEmpty()
                                        ? "none"
                                        : String.join(
                                                ", ",
                                                polled.clusters().stream()
                                                        .flatMap(cluster -> cluster.state().names().values().stream())
                                                        .toList())));
            } else {
                unknown.add("'%s' is a member of more than one cluster: %s; use its inventory name or --limit"
                        .formatted(
                                name,
                                String.join(
                                        ", ",
                                        fitting.stream()
                                                .map(QuorumPoll.Polled::name)
                                                .toList())));
            }
        }
        List<ClusterQuorum> results = new ArrayList<>();
        for (QuorumPoll.Polled cluster : polled.clusters()) {
            if (request.without().isEmpty() || lost.containsKey(cluster)) {
                results.add(decision(cluster, lost.getOrDefault(cluster, Set.of()), request, Map.of()));
            }
        }
        return new QuorumRun(
                queriedAt,
                millis,
                request,
                results,
                request.without().isEmpty() ? polled.standalone() : standalone,
                request.without().isEmpty() || lost.keySet().stream().anyMatch(QuorumRun::lacksOne)
                        ? polled.unplaced()
                        : unplaced,
                polled.unplaced().isEmpty(),
                unknown);
    }

    /** Whether corosync counts a member that was not queried; an unreachable node may be that member. */
    private static boolean lacksOne(QuorumPoll.Polled cluster) {
        return cluster.state().responding().stream()
                .flatMap(responder -> responder.sees().stream())
                .anyMatch(id -> cluster.state().queried(id).isEmpty());
    }

    /** Whether the node was removed from its cluster but still runs, and so has no vote to lose. */
    private static boolean removed(String name, List<QuorumPoll.Polled> clusters) {
        return clusters.stream()
                .flatMap(cluster -> cluster.state().former().stream())
                .anyMatch(former -> former.node().equals(name));
    }

    /** The inventory's name means one node; a member's own name may occur in several clusters. */
    private static List<QuorumPoll.Polled> fitting(String name, List<QuorumPoll.Polled> clusters) {
        List<QuorumPoll.Polled> byInventory =
                clusters.stream().filter(cluster -> has(cluster.state(), name)).toList();
        return byInventory.isEmpty()
                ? clusters.stream()
                        .filter(cluster -> cluster.state().idOf(name).isPresent())
                        .toList()
                : byInventory;
    }

    private static boolean has(ClusterState cluster, String name) {
        OptionalInt id = cluster.idOf(name);
        return id.isPresent() && cluster.queried().stream().anyMatch(view -> view.isCalled(name));
    }

    static ClusterQuorum decision(
            QuorumPoll.Polled cluster, Set<Integer> lost, Request request, Map<String, GuestStarts> starts) {
        QuorumDecision votes = QuorumAssessment.on(
                        cluster.state(),
                        new QuorumQuery(
                                lost,
                                request.allPresent(),
                                cluster.policy().get(PolicyKeys.CLUSTER_MIN_MARGIN),
                                request.isForMaintenance()
                                        ? 0
                                        : cluster.policy().get(PolicyKeys.CLUSTER_MIN_LINKS),
                                !request.isForMaintenance(),
                                cluster.policy().get(PolicyKeys.TIME_MAX_SKEW_MS)),
                        cluster.rejoin().ignoring(request.ignoredFaults(), hosts(cluster.state(), lost)))
                .noting(ignoredFaults(cluster.state(), request))
                .noting(slowLinks(cluster));
        Optional<Headroom> headroom =
                lost.isEmpty() ? Optional.empty() : Optional.of(headroom(cluster, lost, Optional.empty(), starts));
        QuorumDecision decision = headroom.map(guests -> request.guests()
                        ? votes.and(
                                guests.decision(),
                                guests.decision() == Decision.GO
                                                && guests.guests().isEmpty()
                                        ? List.of("no guests are running on the selected members")
                                        : guests.reasons(),
                                guests.next())
                        : guests.decision() == Decision.GO ? votes : votes.noting(guests.reasons()))
                .orElse(votes)
                .noting(headroom.map(placed -> placed.doubts(starts)).orElse(List.of()));
        return new ClusterQuorum(
                cluster,
                request.plan() ? decision.noting(beforeEach(cluster)) : decision,
                lost,
                request.plan() ? Optional.of(MaintenanceOrder.of(cluster.state())) : Optional.empty(),
                headroom,
                Optional.empty());
    }

    /** Returns the inventory names of those of the members that were queried. */
    private static List<String> hosts(ClusterState cluster, Set<Integer> ids) {
        return ids.stream()
                .flatMap(id -> cluster.queried(id).stream())
                .map(ClusterState.MemberView::node)
                .toList();
    }

    private static List<String> ignoredFaults(ClusterState cluster, Request request) {
        List<String> members = hosts(cluster, cluster.names().keySet());
        return request.ignoredFaults().stream()
                .filter(ignored -> members.contains(ignored.node()))
                .map(IgnoredFault::description)
                .toList();
    }

    /** A slow link is only a note: the votes are present. */
    private static List<String> slowLinks(QuorumPoll.Polled cluster) {
        int limit = cluster.policy().get(PolicyKeys.CLUSTER_MAX_LATENCY_MS);
        return cluster.links().values().stream()
                .flatMap(statistics -> statistics.slowerThan(limit).stream())
                .map(link -> link.number())
                .distinct()
                .sorted()
                .map(link -> "link %d has an average latency above %d ms: holdfast scan --checks cluster.latency"
                        .formatted(link, limit))
                .toList();
    }

    /** An order based on votes does not account for Ceph's recovery after each member returns. */
    private static List<String> beforeEach(QuorumPoll.Polled cluster) {
        return cluster.loads().values().stream()
                        .anyMatch(load ->
                                load.matches(known -> !known.cephDaemons().isEmpty()))
                ? List.of(
                        "members run Ceph, which must recover before the next member is taken down: check each member with --without")
                : List.of();
    }

    /** Places the guests of the lost members. Absent members run no guests and cannot accept any. */
    public static Headroom headroom(
            QuorumPoll.Polled cluster,
            Set<Integer> lost,
            Optional<Migration> migration,
            Map<String, GuestStarts> starts) {
        Map<String, Reading<MemberLoad>> going = new LinkedHashMap<>();
        Map<String, Reading<MemberLoad>> staying = new LinkedHashMap<>();
        Set<Integer> there = cluster.state()
                .referenceMember()
                .map(ClusterState.RespondingMember::sees)
                .orElse(Set.of());
        cluster.state().names().forEach((id, name) -> {
            if (there.contains(id)) {
                (lost.contains(id) ? going : staying)
                        .put(name, cluster.loads().getOrDefault(id, Reading.unknown("the member was not queried")));
            }
        });
        Map<String, String> excluded = new LinkedHashMap<>();
        switch (cluster.state().highAvailability()) {
            case Reading.Known<HighAvailability>(var ha) ->
                staying.keySet().stream()
                        .filter(ha::inMaintenance)
                        .forEach(name -> excluded.put(name, "in HA maintenance mode"));
            // Any of them may be in maintenance mode.
            case Reading.Unknown<HighAvailability>(var why) ->
                staying.replaceAll((name, load) -> new Reading.Unknown<>(why));
        }
        cluster.state().inTransition().forEach((id, state) -> {
            if (!lost.contains(id)) {
                excluded.put(cluster.state().names().getOrDefault(id, ""), state.description());
            }
        });
        for (int id : cluster.state().beingChanged()) {
            if (!lost.contains(id)) {
                excluded.putIfAbsent(cluster.state().names().getOrDefault(id, ""), "being changed by holdfast");
            }
        }
        return Headroom.of(going, staying, excluded, migration, starts);
    }
}
