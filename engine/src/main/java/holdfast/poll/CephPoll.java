package holdfast.poll;

import holdfast.inventory.Assignment;
import holdfast.node.NodeException;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.probe.Source;
import holdfast.proxmox.CephDaemons;
import holdfast.proxmox.CephStatus;
import holdfast.proxmox.MemberLoad;
import holdfast.quorum.Answer.Decision;
import holdfast.quorum.CephCondition;
import holdfast.quorum.CephLoss;
import holdfast.quorum.ClusterState;
import holdfast.session.RootSession;
import holdfast.session.Sessions;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Queries Ceph for whether its monitors have quorum and whether it can tolerate losing the selected members. Runs on a
 * remaining member, and only if nothing else already blocks the loss.
 */
public final class CephPoll {

    private final Sessions sessions;
    private final List<Assignment> nodes;

    /**
     * Creates a poll.
     *
     * @param nodes the nodes that were queried for quorum
     */
    public CephPoll(Sessions sessions, List<Assignment> nodes) {
        this.sessions = sessions;
        this.nodes = List.copyOf(nodes);
    }

    /** Returns the run with Ceph's results added. */
    public QuorumRun ask(QuorumRun run) {
        long start = System.nanoTime();
        List<QuorumRun.Answered> answers = new ArrayList<>();
        for (QuorumRun.Answered answered : run.clusters()) {
            answers.add(answered.decision() == Decision.NO_GO ? answered : ask(answered));
        }
        return run.with(answers, run.millis() + (System.nanoTime() - start) / 1_000_000);
    }

    private QuorumRun.Answered ask(QuorumRun.Answered answered) {
        List<MemberLoad> loads = answered.cluster().loads().keySet().stream()
                .flatMap(id -> load(answered, id).stream())
                .toList();
        if (loads.isEmpty()) {
            // The cluster may run Ceph even if no member reported its load.
            return answered.lost().isEmpty() || answered.cluster().loads().isEmpty()
                    ? answered
                    : answered.with(CephLoss.unknown("the members", "no member reported whether it runs Ceph daemons"));
        }
        // For a member that did not report its daemons, Ceph's own list is used.
        boolean losesDaemons = answered.lost().stream()
                .anyMatch(id -> load(answered, id)
                        .map(known -> !known.cephDaemons().isEmpty())
                        .orElseGet(() -> loads.stream().anyMatch(MemberLoad::hasCeph)));
        boolean hasMonitors = loads.stream()
                .anyMatch(load ->
                        load.cephConfigured() && load.cephDaemons().stream().anyMatch(name -> name.startsWith("mon.")));
        if (!losesDaemons && !hasMonitors) {
            return answered;
        }
        return asked(answered)
                .map(member -> ask(member, answered, losesDaemons))
                .orElseGet(() -> answered.with(
                        CephLoss.unknown("a member that runs Ceph", "no member that runs Ceph could be queried")));
    }

    private static Optional<MemberLoad> load(QuorumRun.Answered answered, int id) {
        return answered.cluster().loads().get(id) instanceof Reading.Known<MemberLoad>(var load)
                ? Optional.of(load)
                : Optional.empty();
    }

    /**
     * Chooses the member to query: a remaining one that runs daemons, then a remaining one with the configuration, then
     * one that is to be lost.
     */
    private Optional<Assignment> asked(QuorumRun.Answered answered) {
        List<Integer> order = new ArrayList<>();
        for (boolean lost : new boolean[] {false, true}) {
            for (boolean runs : new boolean[] {true, false}) {
                new TreeSet<>(answered.cluster().loads().keySet())
                        .stream()
                                .filter(id -> answered.lost().contains(id) == lost)
                                .filter(id -> load(answered, id)
                                        .filter(load ->
                                                runs ? !load.cephRunning().isEmpty() : load.hasCeph())
                                        .isPresent())
                                .forEach(order::add);
            }
        }
        return order.stream()
                .flatMap(id -> answered.cluster().state().asked(id).stream())
                .flatMap(view ->
                        nodes.stream().filter(node -> node.target().name().equals(view.node())))
                .findFirst();
    }

    private QuorumRun.Answered ask(Assignment asked, QuorumRun.Answered answered, boolean losesDaemons) {
        String node = asked.target().name();
        Reading<CephStatus> status;
        Optional<CephLoss> loss = Optional.empty();
        try (RootSession session = sessions.open(asked.target())) {
            Source source = session.read(Stream.concat(
                            CephStatus.PROBE.commands(), losesDaemons ? CephDaemons.BY_HOST.commands() : Stream.empty())
                    .toList());
            status = CephStatus.PROBE.read(source);
            if (losesDaemons && status instanceof Reading.Known<CephStatus>(var known)) {
                loss = Optional.of(
                        switch (CephDaemons.BY_HOST.read(source)) {
                            case Reading.Unknown<Map<String, CephDaemons>>(var why) -> CephLoss.unknown(node, why);
                            case Reading.Known<Map<String, CephDaemons>>(var all) ->
                                loss(session, node, answered, all, known);
                        });
            }
        } catch (NodeException e) {
            status = new Reading.Unknown<>(e.why());
        }
        if (losesDaemons && status instanceof Reading.Unknown<CephStatus>(var why)) {
            loss = Optional.of(CephLoss.unknown(node, why));
        }
        List<Reading<MemberLoad>> loads = answered.cluster().state().names().keySet().stream()
                .map(id -> answered.cluster().loads().getOrDefault(id, Reading.unknown("the member was not queried")))
                .toList();
        return loss.map(answered::with).orElse(answered).with(new CephCondition(node, status, loads));
    }

    /** Ceph needs up to a minute to notice that a daemon is gone, so daemons that are down elsewhere are part of the query. */
    private static CephLoss loss(
            RootSession session,
            String node,
            QuorumRun.Answered answered,
            Map<String, CephDaemons> byHost,
            CephStatus status)
            throws NodeException {
        ClusterState state = answered.cluster().state();
        CephDaemons none = new CephDaemons(Map.of());
        CephDaemons lost = none;
        CephDaemons down = none;
        for (Map.Entry<Integer, String> member : state.names().entrySet()) {
            CephDaemons listed = byHost.getOrDefault(CephDaemons.host(member.getValue()), none);
            Optional<MemberLoad> load = load(answered, member.getKey());
            if (answered.lost().contains(member.getKey())) {
                lost = lost.and(listed);
            } else if (state.inTransition().containsKey(member.getKey())
                    || (load.isEmpty() && state.unseen().contains(member.getValue()))) {
                down = down.and(listed);
            } else if (load.isPresent()) {
                down = down.and(listed.matching(load.get().cephStopped()::contains));
            }
        }
        Set<String> running = answered.lost().stream()
                .flatMap(id -> load(answered, id).stream())
                .flatMap(load -> load.cephRunning().stream())
                .collect(Collectors.toSet());
        return CephLoss.of(node, lost, down, running, words(session, lost.and(down.ofTypesIn(lost))), status);
    }

    /** Queries all daemon types at once, each for all members together. */
    private static Map<CephDaemons.Type, Reading<CephDaemons.Word>> words(RootSession session, CephDaemons lost)
            throws NodeException {
        Map<CephDaemons.Type, Reading<CephDaemons.Word>> words = new EnumMap<>(CephDaemons.Type.class);
        if (lost.ids().isEmpty()) {
            return words;
        }
        Map<CephDaemons.Type, Probe<CephDaemons.Word>> probes = new EnumMap<>(CephDaemons.Type.class);
        lost.ids().keySet().forEach(type -> probes.put(type, lost.okToStop(type)));
        Source source =
                session.read(probes.values().stream().flatMap(Probe::commands).toList());
        probes.forEach((type, probe) -> words.put(type, probe.read(source)));
        return words;
    }
}
