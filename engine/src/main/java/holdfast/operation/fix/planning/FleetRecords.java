package holdfast.operation.fix.planning;

import holdfast.audit.result.ClusterResult;
import holdfast.audit.scan.Scan;
import holdfast.inventory.Assignment;
import holdfast.operation.access.AccessHistory;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The nodes' records for one fix. Those of the scanned nodes have arrived with the probes. A cluster member that is not
 * selected is read once, and only if a decision needs it.
 */
public final class FleetRecords {

    private final Sessions sessions;
    private final List<Assignment> unselected;
    private final Map<String, Scan.Seen> scanned = new LinkedHashMap<>();
    private final Map<String, ClusterResult> clusters = new HashMap<>();
    private final Map<String, Reading<AccessHistory>> histories = new ConcurrentHashMap<>();

    public FleetRecords(Scan.Result scan, Sessions sessions, List<Assignment> unselected) {
        this.sessions = sessions;
        this.unselected = unselected;
        scan.seen().forEach(seen -> scanned.put(seen.assignment().target().name(), seen));
        scan.clusters().forEach(cluster -> cluster.members().forEach(member -> clusters.put(member, cluster)));
    }

    Reading<AccessHistory> of(Assignment node) {
        String host = node.target().name();
        Reading<AccessHistory> history = histories.get(host);
        if (history == null) {
            Scan.Seen seen = scanned.get(host);
            history = seen == null ? read(node) : seen.source().then(AccessHistory.PROBE::read);
            histories.put(host, history);
        }
        return history;
    }

    /** As {@link #of(Assignment)}, for a caller that has logged in to the node anyway. */
    Reading<AccessHistory> of(Assignment node, RootSession session) throws NodeException {
        String host = node.target().name();
        if (!scanned.containsKey(host) && !histories.containsKey(host)) {
            histories.put(host, AccessHistory.read(session));
        }
        return of(node);
    }

    private Reading<AccessHistory> read(Assignment node) {
        try (RootSession session = sessions.open(node.target())) {
            return AccessHistory.read(session);
        } catch (NodeException e) {
            return new Reading.Unknown<>(e.why());
        }
    }

    /** Returns the nodes that the scan has reached. */
    List<Assignment> reached() {
        return scanned.values().stream()
                .filter(seen -> seen.source().isKnown())
                .map(Scan.Seen::assignment)
                .toList();
    }

    /** Returns the inventory entries of a scanned host's other members, by their names in the cluster. */
    Map<String, Optional<Assignment>> otherMembers(String host) {
        Map<String, Optional<Assignment>> members = members(host);
        members.values()
                .removeIf(member ->
                        member.filter(one -> one.target().name().equals(host)).isPresent());
        return members;
    }

    /** As {@link #otherMembers}, with the host itself. */
    Map<String, Optional<Assignment>> members(String host) {
        Map<String, Optional<Assignment>> members = new TreeMap<>();
        Scan.Seen own = scanned.get(host);
        if (own == null) {
            return members;
        }
        own.membership().ifKnown(membership -> {
            for (String member : membership.memberNames()) {
                List<String> addresses = membership.memberAddresses().getOrDefault(member, List.of());
                members.put(member, Assignment.ofMember(member, addresses, unselected));
            }
        });
        ClusterResult cluster = clusters.get(host);
        for (String selected : cluster == null ? List.<String>of() : cluster.members()) {
            Optional.ofNullable(scanned.get(selected))
                    .ifPresent(seen -> seen.membership()
                            .ifKnown(its -> members.put(its.nodeName(), Optional.of(seen.assignment()))));
        }
        members.put(own.membership().map(its -> its.nodeName()).orElse(host), Optional.of(own.assignment()));
        return members;
    }
}
