package holdfast.audit.query;

import holdfast.inventory.Assignment;
import holdfast.model.proxmox.CephDaemons;
import holdfast.model.proxmox.CephStatus;
import holdfast.model.proxmox.MemberLoad;
import holdfast.model.quorum.CephCondition;
import holdfast.model.quorum.CephLoss;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.QuorumDecision.Decision;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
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
    public QuorumRun query(QuorumRun run) {
        long start = System.nanoTime();
        List<QuorumRun.ClusterQuorum> results = new ArrayList<>();
        for (QuorumRun.ClusterQuorum result : run.clusters()) {
            results.add(result.decision() == Decision.NO_GO ? result : query(result));
        }
        return run.with(results, run.millis() + (System.nanoTime() - start) / 1_000_000);
    }

    private QuorumRun.ClusterQuorum query(QuorumRun.ClusterQuorum result) {
        List<MemberLoad> loads = result.cluster().loads().keySet().stream()
                .flatMap(id -> load(result, id).stream())
                .toList();
        if (loads.isEmpty()) {
            // The cluster may run Ceph even if no member reported its load.
            return result.lost().isEmpty() || result.cluster().loads().isEmpty()
                    ? result
                    : result.with(CephLoss.unknown("the members", "no member reported whether it runs Ceph daemons"));
        }
        // For a member that did not report its daemons, Ceph's own list is used.
        boolean losesDaemons = result.lost().stream()
                .anyMatch(id -> load(result, id)
                        .map(known -> !known.cephDaemons().isEmpty())
                        .orElseGet(() -> loads.stream().anyMatch(MemberLoad::hasCeph)));
        boolean hasMonitors = loads.stream()
                .anyMatch(load ->
                        load.cephConfigured() && load.cephDaemons().stream().anyMatch(name -> name.startsWith("mon.")));
        if (!losesDaemons && !hasMonitors) {
            return result;
        }
        return queryNode(result)
                .map(member -> query(member, result, losesDaemons))
                .orElseGet(() -> result.with(
                        CephLoss.unknown("a member that runs Ceph", "no member that runs Ceph could be queried")));
    }

    private static Optional<MemberLoad> load(QuorumRun.ClusterQuorum result, int id) {
        return Optional.ofNullable(result.cluster().loads().get(id)).flatMap(Reading::toOptional);
    }

    /**
     * Chooses the member to query: a remaining one that runs daemons, then a remaining one with the configuration, then
     * one that is to be lost.
     */
    private Optional<Assignment> queryNode(QuorumRun.ClusterQuorum result) {
        List<Integer> order = new ArrayList<>();
        for (boolean lost : new boolean[] {false, true}) {
            for (boolean runs : new boolean[] {true, false}) {
                new TreeSet<>(result.cluster().loads().keySet())
                        .stream()
                                .filter(id -> result.lost().contains(id) == lost)
                                .filter(id -> load(result, id)
                                        .filter(load ->
                                                runs ? !load.cephRunning().isEmpty() : load.hasCeph())
                                        .isPresent())
                                .forEach(order::add);
            }
        }
        return order.stream()
                .flatMap(id -> result.cluster().state().queried(id).stream())
                .flatMap(view ->
                        nodes.stream().filter(node -> node.target().name().equals(view.node())))
                .findFirst();
    }

    private QuorumRun.ClusterQuorum query(Assignment queryNode, QuorumRun.ClusterQuorum result, boolean losesDaemons) {
        String node = queryNode.target().name();
        Reading<CephStatus> status;
        Optional<CephLoss> loss = Optional.empty();
        try (RootSession session = sessions.open(queryNode.target())) {
            Source source = session.read(Stream.concat(
                            CephStatus.PROBE.commands(), losesDaemons ? CephDaemons.BY_HOST.commands() : Stream.empty())
                    .toList());
            status = CephStatus.PROBE.read(source);
            if (losesDaemons && status instanceof Reading.Known<CephStatus>(var known)) {
                loss = Optional.of(
                        switch (CephDaemons.BY_HOST.read(source)) {
                            case Reading.Unknown<Map<String, CephDaemons>>(var why) -> CephLoss.unknown(node, why);
                            case Reading.Known<Map<String, CephDaemons>>(var all) ->
                                loss(session, node, result, all, known);
                        });
            }
        } catch (NodeException e) {
            status = new Reading.Unknown<>(e.why());
        }
        if (losesDaemons && status instanceof Reading.Unknown<CephStatus>(var why)) {
            loss = Optional.of(CephLoss.unknown(node, why));
        }
        List<Reading<MemberLoad>> loads = result.cluster().state().names().keySet().stream()
                .map(id -> result.cluster().loads().getOrDefault(id, Reading.unknown("the member was not queried")))
                .toList();
        return loss.map(result::with).orElse(result).with(new CephCondition(node, status, loads));
    }

    /** Ceph needs up to a minute to notice that a daemon is gone, so daemons that are down elsewhere are part of the query. */
    private static CephLoss loss(
            RootSession session,
            String node,
            QuorumRun.ClusterQuorum result,
            Map<String, CephDaemons> byHost,
            CephStatus status)
            throws NodeException {
        ClusterState state = result.cluster().state();
        CephDaemons none = new CephDaemons(Map.of());
        CephDaemons lost = none;
        CephDaemons down = none;
        for (Map.Entry<Integer, String> member : state.names().entrySet()) {
            CephDaemons listed = byHost.getOrDefault(CephDaemons.host(member.getValue()), none);
            Optional<MemberLoad> load = load(result, member.getKey());
            if (result.lost().contains(member.getKey())) {
                lost = lost.and(listed);
            } else if (state.countedAsAbsent().contains(member.getKey())
                    || (load.isEmpty() && state.unseen().contains(member.getValue()))) {
                down = down.and(listed);
            } else if (load.isPresent()) {
                down = down.and(listed.matching(load.get().cephStopped()::contains));
            }
        }
        Set<String> running = result.lost().stream()
                .flatMap(id -> load(result, id).stream())
                .flatMap(load -> load.cephRunning().stream())
                .collect(Collectors.toSet());
        return CephLoss.of(node, lost, down, running, okToStop(session, lost.and(down.ofTypesIn(lost))), status);
    }

    /** Queries all daemon types at once, each for all members together. */
    private static Map<CephDaemons.Type, Reading<CephDaemons.OkToStop>> okToStop(RootSession session, CephDaemons lost)
            throws NodeException {
        Map<CephDaemons.Type, Reading<CephDaemons.OkToStop>> okToStop = new EnumMap<>(CephDaemons.Type.class);
        if (lost.ids().isEmpty()) {
            return okToStop;
        }
        Map<CephDaemons.Type, Probe<CephDaemons.OkToStop>> probes = new EnumMap<>(CephDaemons.Type.class);
        lost.ids().keySet().forEach(type -> probes.put(type, lost.okToStop(type)));
        Source source =
                session.read(probes.values().stream().flatMap(Probe::commands).toList());
        probes.forEach((type, probe) -> okToStop.put(type, probe.read(source)));
        return okToStop;
    }
}
