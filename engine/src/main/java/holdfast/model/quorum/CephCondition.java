package holdfast.model.quorum;

import holdfast.model.proxmox.CephStatus;
import holdfast.model.proxmox.MemberLoad;
import holdfast.model.quorum.QuorumDecision.Decision;
import holdfast.remote.probe.Reading;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Whether Ceph works now, whichever members are about to be taken down.
 *
 * @param queriedOn the member on which Ceph was queried
 * @param status the response, or why there was none
 * @param loads what every member runs
 */
public record CephCondition(String queriedOn, Reading<CephStatus> status, Collection<Reading<MemberLoad>> loads) {

    public CephCondition {
        loads = List.copyOf(loads);
    }

    /** Warnings are notes. No response is a NO-GO if the stopped monitors explain it, and otherwise unknown. */
    public QuorumDecision addTo(QuorumDecision decision) {
        return switch (status) {
            case Reading.Known(var known) ->
                known.healthy() ? decision : decision.noting(List.of(describeHealth(known)));
            case Reading.Unknown(var why) -> noResponse(decision, why);
        };
    }

    private QuorumDecision noResponse(QuorumDecision decision, String why) {
        List<MemberLoad> known = loads.stream().flatMap(Reading::stream).toList();
        List<String> stopped = monitors(known.stream().flatMap(load -> load.cephStopped().stream()));
        List<String> running = monitors(known.stream().flatMap(load -> load.cephRunning().stream()));
        // A member that could not be read may run a monitor.
        if (!stopped.isEmpty() && stopped.size() >= running.size() + loads.size() - known.size()) {
            return decision.and(
                    Decision.NO_GO,
                    List.of("Ceph's monitors have no quorum; not running: " + QuorumAssessment.listed(stopped)),
                    List.of("on the nodes of these monitors: systemctl start ceph-mon.target"));
        }
        return decision.and(
                Decision.CANNOT_TELL,
                List.of("Ceph's status could not be read, so its monitors may have no quorum: " + why),
                List.of("on %s: ceph -s".formatted(queriedOn)));
    }

    private static List<String> monitors(Stream<String> daemons) {
        return daemons.filter(name -> name.startsWith("mon.")).sorted().toList();
    }

    private static String describeHealth(CephStatus status) {
        return "Ceph reports %s: %s".formatted(status.health(), QuorumAssessment.listed(status.warnings()));
    }
}
