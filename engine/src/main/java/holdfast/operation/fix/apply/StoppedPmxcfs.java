package holdfast.operation.fix.apply;

import holdfast.base.text.Plural;
import holdfast.model.proxmox.PmxcfsMount;
import holdfast.operation.fix.node.NodeScript;
import holdfast.operation.fix.plan.Peers;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.RootSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Recognizes a cluster file system that stopped during a change. Logins and services then fail with unrelated errors. */
final class StoppedPmxcfs {

    private StoppedPmxcfs() {}

    /** Returns the cause and its repair, if pmxcfs has stopped on the executor or on another member since the plan. */
    static Optional<String> find(TargetPlan plan, RootSession session) throws NodeException {
        if (isUnmounted(plan, session)) {
            return Optional.of("/etc/pve is not mounted on %s; on that node, run 'systemctl start pve-cluster'"
                    .formatted(plan.executor().target().name()));
        }
        if (plan.peers().others().isEmpty()) {
            return Optional.empty();
        }
        Reading<Peers> now = Peers.membership(session).map(Peers::of);
        List<String> gone = new ArrayList<>();
        for (Peers.Peer peer : plan.peers().others()) {
            if (now.matches(
                    peers -> !peers.equals(Peers.NONE) && !peers.others().contains(peer))) {
                gone.add(peer.name());
            }
        }
        return gone.isEmpty()
                ? Optional.empty()
                : Optional.of("%s went offline; if /etc/pve is not mounted there, run 'systemctl start pve-cluster'"
                        .formatted(Plural.list(gone, 5)));
    }

    static boolean isUnmounted(TargetPlan plan, RootSession session) throws NodeException {
        boolean wasMounted = !plan.peers().equals(Peers.NONE);
        return wasMounted
                && session.query(
                                PmxcfsMount.FUNCTIONS + "is_unmounted /etc/pve/",
                                NodeScript.STEP_LIMIT,
                                NodeScript.OUTPUT_LIMIT)
                        .ok();
    }
}
