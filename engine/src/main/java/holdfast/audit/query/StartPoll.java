package holdfast.audit.query;

import holdfast.inventory.Assignment;
import holdfast.model.proxmox.GuestStarts;
import holdfast.model.quorum.Headroom;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Queries members for whether they can start guests. It loads Proxmox's Perl modules, so it is no part of a {@link QuorumPoll}.
 *
 * @param nodes the nodes that were queried for quorum
 */
public record StartPoll(Sessions sessions, List<Assignment> nodes) {
    private static final int FORKS = 16;

    /**
     * Queries one node.
     *
     * @param machines the machine versions of the VMs that run on other members
     */
    public static GuestStarts read(RootSession session, List<String> guests, Map<String, String> machines)
            throws NodeException {
        Probe<GuestStarts> probe = GuestStarts.probe(guests, machines);
        return switch (probe.read(session.read(probe.commands().toList()))) {
            case Reading.Known<GuestStarts>(var starts) -> starts;
            case Reading.Unknown<GuestStarts>(var why) -> GuestStarts.unread(guests, why);
        };
    }

    /** Returns the results of the members that remain, by their names in the cluster. */
    public Map<String, GuestStarts> onOthers(
            QuorumPoll.Polled cluster, Set<Integer> lost, List<String> guests, Map<String, String> machines)
            throws InterruptedException {
        List<Map.Entry<Integer, String>> others = cluster.state().names().entrySet().stream()
                .filter(member -> !lost.contains(member.getKey()))
                .toList();
        Map<String, GuestStarts> starts = new TreeMap<>();
        Parallel.map(
                        FORKS,
                        others,
                        member -> Map.entry(member.getValue(), on(cluster, member.getKey(), guests, machines)))
                .forEach(result -> starts.put(result.getKey(), result.getValue()));
        return starts;
    }

    /** Returns the run with a placement that also considers whether the guests can start, for {@code --guests}. */
    public QuorumRun query(QuorumRun run) throws InterruptedException {
        if (!run.request().guests()) {
            return run;
        }
        long start = System.nanoTime();
        List<QuorumRun.ClusterQuorum> results = new ArrayList<>();
        for (QuorumRun.ClusterQuorum result : run.clusters()) {
            List<String> guests = result.headroom().map(Headroom::guests).orElse(List.of());
            Map<String, String> machines = new HashMap<>();
            for (int id : result.lost()) {
                machines.putAll(on(result.cluster(), id, guests, Map.of()).machines());
            }
            Map<String, GuestStarts> starts = onOthers(result.cluster(), result.lost(), guests, machines);
            results.add(QuorumRun.decision(result.cluster(), result.lost(), run.request(), starts));
        }
        return run.with(results, run.millis() + (System.nanoTime() - start) / 1_000_000);
    }

    private GuestStarts on(QuorumPoll.Polled cluster, int id, List<String> guests, Map<String, String> machines) {
        // No guest is placed on a member that did not respond.
        Optional<Assignment> member = cluster.state()
                .queried(id)
                .filter(view -> view.state().isKnown())
                .flatMap(view -> nodes.stream()
                        .filter(node -> node.target().name().equals(view.node()))
                        .findFirst());
        if (member.isEmpty() || guests.isEmpty()) {
            return GuestStarts.NONE;
        }
        try (RootSession session = sessions.open(member.get().target())) {
            return read(session, guests, machines);
        } catch (NodeException e) {
            return GuestStarts.unread(guests, e.why());
        }
    }
}
