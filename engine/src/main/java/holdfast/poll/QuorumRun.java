package holdfast.poll;

import holdfast.probe.Reading;
import holdfast.proxmox.HighAvailability;
import holdfast.proxmox.MemberLoad;
import holdfast.quorum.Answer;
import holdfast.quorum.Answer.Decision;
import holdfast.quorum.CephCondition;
import holdfast.quorum.CephLoss;
import holdfast.quorum.ClusterState;
import holdfast.quorum.Headroom;
import holdfast.quorum.Order;
import holdfast.quorum.Question;
import holdfast.quorum.QuorumAssessment;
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
 * What all clusters answered to one question.
 *
 * @param askedAt the controller's time
 * @param millis how long it took
 * @param request what was asked
 * @param clusters those that the question is about, in the order of their first members
 * @param standalone the nodes that are in no cluster
 * @param unplaced the nodes that did not answer, and that no cluster knows
 * @param complete whether every node answered that is not known to be a member of a cluster
 * @param unknown why there is no answer beside what the clusters say: names that nobody knows, or that mean two members
 */
public record QuorumRun(
        Instant askedAt,
        long millis,
        Request request,
        List<Answered> clusters,
        List<String> standalone,
        List<QuorumPoll.Unplaced> unplaced,
        boolean complete,
        List<String> unknown) {

    /**
     * @param without the members that are about to be lost, by their own names or the inventory's; empty for the plain
     *     question
     * @param allPresent whether every configured vote has to be there
     * @param plan whether an order for all members is wanted
     * @param guests whether the guests of those that are lost have to have a place elsewhere
     */
    public record Request(List<String> without, boolean allPresent, boolean plan, boolean guests) {
        public Request {
            without = List.copyOf(without);
        }
    }

    /**
     * One cluster's answer.
     *
     * @param lost ids of the members that are about to be lost
     * @param order the order for all members; empty where it was not asked for
     * @param headroom whether the guests of those that are lost have a place elsewhere; empty for the plain question
     * @param ceph whether Ceph can go on without them; empty where they run none of its daemons, or the loss is a
     *     NO-GO already
     */
    public record Answered(
            QuorumPoll.Polled cluster,
            Answer answer,
            Set<Integer> lost,
            Optional<Reading<Order>> order,
            Optional<Headroom> headroom,
            Optional<CephLoss> ceph) {
        public Answered {
            lost = Set.copyOf(lost);
        }

        /** The same with Ceph's word. */
        Answered with(CephLoss word) {
            return new Answered(
                    cluster,
                    answer.and(word.decision(), word.reasons(), word.next()).noting(word.notes()),
                    lost,
                    order,
                    headroom,
                    Optional.of(word));
        }

        /** The same with Ceph's overall state. */
        Answered with(CephCondition condition) {
            return new Answered(cluster, condition.addTo(answer), lost, order, headroom, ceph);
        }

        /** The answer, the order's included. */
        public Decision decision() {
            if (answer.decision() != Decision.GO || order.isEmpty()) {
                return answer.decision();
            }
            return switch (order.get()) {
                case Reading.Known<Order>(var known) -> known.possible() ? Decision.GO : Decision.NO_GO;
                case Reading.Unknown<Order> unknown -> Decision.CANNOT_TELL;
            };
        }
    }

    public QuorumRun {
        clusters = List.copyOf(clusters);
        standalone = List.copyOf(standalone);
        unplaced = List.copyOf(unplaced);
        unknown = List.copyOf(unknown);
    }

    /** The answer for all: what cannot be told outranks a NO-GO, and that a GO. */
    public Decision decision() {
        if (!unknown.isEmpty()
                || !unplaced.isEmpty()
                || clusters.stream().anyMatch(one -> one.decision() == Decision.CANNOT_TELL)) {
            return Decision.CANNOT_TELL;
        }
        return clusters.stream().anyMatch(one -> one.decision() == Decision.NO_GO) ? Decision.NO_GO : Decision.GO;
    }

    /** The exit code: 0 GO, 1 NO-GO, 3 cannot tell. */
    public int exitCode() {
        return switch (decision()) {
            case GO -> 0;
            case NO_GO -> 1;
            case CANNOT_TELL -> 3;
        };
    }

    /** The same, when other answers took their time. */
    QuorumRun with(List<Answered> answered, long taken) {
        return new QuorumRun(askedAt, taken, request, answered, standalone, unplaced, complete, unknown);
    }

    /** Answers from what the members said. */
    public static QuorumRun of(Instant askedAt, long millis, Request request, QuorumPoll.Result polled) {
        Map<QuorumPoll.Polled, Set<Integer>> lost = new LinkedHashMap<>();
        List<String> unknown = new ArrayList<>();
        List<String> standalone = new ArrayList<>();
        List<QuorumPoll.Unplaced> unplaced = new ArrayList<>();
        for (String name : request.without()) {
            if (polled.standalone().contains(name) || removed(name, polled.clusters())) {
                standalone.add(name);
                continue;
            }
            Optional<QuorumPoll.Unplaced> silent = polled.unplaced().stream()
                    .filter(node -> node.node().equals(name))
                    .findFirst();
            if (silent.isPresent()) {
                unplaced.add(silent.get());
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
                unknown.add("no cluster that answered has a member '%s'; they have: %s"
                        .formatted(
                                name,
                                polled.clusters().isEmpty()
                                        ? "none"
                                        : String.join(
                                                ", ",
                                                polled.clusters().stream()
                                                        .flatMap(cluster -> cluster.state().names().values().stream())
                                                        .limit(40)
                                                        .toList())));
            } else {
                unknown.add(
                        "'%s' is a member of more than one cluster: %s; name it as the inventory does, or use --limit"
                                .formatted(
                                        name,
                                        String.join(
                                                ", ",
                                                fitting.stream()
                                                        .map(QuorumPoll.Polled::name)
                                                        .toList())));
            }
        }
        List<Answered> answers = new ArrayList<>();
        for (QuorumPoll.Polled cluster : polled.clusters()) {
            if (request.without().isEmpty() || lost.containsKey(cluster)) {
                answers.add(answer(cluster, lost.getOrDefault(cluster, Set.of()), request));
            }
        }
        return new QuorumRun(
                askedAt,
                millis,
                request,
                answers,
                request.without().isEmpty() ? polled.standalone() : standalone,
                request.without().isEmpty() || lost.keySet().stream().anyMatch(QuorumRun::lacksOne)
                        ? polled.unplaced()
                        : unplaced,
                polled.unplaced().isEmpty(),
                unknown);
    }

    /** Whether corosync counts in a member that was not asked, as far as is known: a node that told nothing may be it. */
    private static boolean lacksOne(QuorumPoll.Polled cluster) {
        return cluster.state().responding().stream()
                .flatMap(responder -> responder.sees().stream())
                .anyMatch(id -> cluster.state().asked(id).isEmpty());
    }

    /** Whether it is a node that was removed from its cluster and still runs: there is no vote to lose with it. */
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
        return id.isPresent() && cluster.asked().stream().anyMatch(view -> view.isCalled(name));
    }

    private static Answered answer(QuorumPoll.Polled cluster, Set<Integer> lost, Request request) {
        Answer votes = QuorumAssessment.on(
                cluster.state(),
                new Question(
                        lost,
                        request.allPresent(),
                        cluster.policy().cluster().minMargin(),
                        cluster.policy().time().maxSkewMs()));
        Optional<Headroom> headroom = lost.isEmpty() ? Optional.empty() : Optional.of(headroom(cluster, lost));
        Answer answer = headroom.map(guests -> request.guests()
                        ? votes.and(
                                guests.decision(),
                                guests.decision() == Decision.GO
                                                && guests.guests().isEmpty()
                                        ? List.of("no guest runs there now")
                                        : guests.reasons(),
                                guests.next())
                        : guests.decision() == Decision.GO ? votes : votes.noting(guests.reasons()))
                .orElse(votes);
        return new Answered(
                cluster,
                request.plan() ? answer.noting(beforeEach(cluster)) : answer,
                lost,
                request.plan() ? Optional.of(Order.of(cluster.state())) : Optional.empty(),
                headroom,
                Optional.empty());
    }

    /** An order by votes says nothing of copies that Ceph makes anew after each member's return. */
    private static List<String> beforeEach(QuorumPoll.Polled cluster) {
        return cluster.loads().values().stream()
                        .anyMatch(load -> load instanceof Reading.Known<MemberLoad>(var known)
                                && !known.cephDaemons().isEmpty())
                ? List.of("members run Ceph, which has to be well again before the next one goes: --without asks it")
                : List.of();
    }

    /** Members that are not there carry nothing, and can take nothing over. */
    private static Headroom headroom(QuorumPoll.Polled cluster, Set<Integer> lost) {
        Map<String, Reading<MemberLoad>> going = new LinkedHashMap<>();
        Map<String, Reading<MemberLoad>> staying = new LinkedHashMap<>();
        Set<Integer> there = cluster.state()
                .referenceMember()
                .map(ClusterState.RespondingMember::sees)
                .orElse(Set.of());
        cluster.state().names().forEach((id, name) -> {
            if (there.contains(id)) {
                (lost.contains(id) ? going : staying)
                        .put(name, cluster.loads().getOrDefault(id, Reading.unknown("it was not asked")));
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
        return Headroom.of(going, staying, excluded);
    }
}
