package holdfast.checks.host;

import holdfast.audit.check.BootFaultKind;
import holdfast.audit.check.Severity;
import holdfast.model.quorum.HostObstacles;
import holdfast.remote.probe.Probe;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The faults of {@code host.boots} that keep a member out of its cluster and are quick to read, for the warnings of
 * {@code holdfast quorum}. The kernel, the boot loader and sshd's configuration are left out. Before a reboot, that
 * command runs the complete check instead.
 */
public final class RejoinObstacles {

    public static final Probe<HostObstacles> PROBE = Probe.both(HostSetup.PROBE, BootUnits.PROBE, RejoinObstacles::of);

    /** A member rejoins without its other services. */
    private static final List<String> CLUSTER_SERVICES =
            List.of(BootUnits.NETWORKING, BootUnits.PVE_CLUSTER, BootUnits.COROSYNC);

    private RejoinObstacles() {}

    private static HostObstacles of(HostSetup host, BootUnits units) {
        List<BootFault> fatal = fatalFaults(host);
        boolean isCertain = !fatal.isEmpty();
        List<String> warnings = new ArrayList<>();
        for (ServiceFaults.Found found : new ServiceFaults(units, host, /* needsNftables= */ false).all()) {
            if (found.services().stream().anyMatch(CLUSTER_SERVICES::contains)) {
                fatal.add(found.fault());
                isCertain |= found.isCertain();
            } else {
                warnings.add(found.fault().message());
            }
        }
        return new HostObstacles(
                fatal.stream().map(BootFault::message).toList(), warnings, host.unrecognized(), isCertain);
    }

    private static List<BootFault> fatalFaults(HostSetup host) {
        List<BootFault> faults = new ArrayList<>(SetupFaults.ofName(host));
        faults.addAll(SetupFaults.ofMounts(host));
        faults.removeIf(fault -> fault.severity() != Severity.HIGH);
        List<BootFault> network = networkFaults(host);
        faults.addAll(network);
        if (!network.isEmpty()) {
            faults.addAll(SetupFaults.ofPendingNetwork(host));
        }
        return faults;
    }

    /** corosync joins over any one link. An address that the node lacks even now is a fault of corosync.conf or of a link. */
    private static List<BootFault> networkFaults(HostSetup host) {
        Map<String, String> links = new LinkedHashMap<>(host.rings());
        links.values().removeIf(HostSetup.NO_INTERFACE::equals);
        List<BootFault> faults = new ArrayList<>();
        host.network().ifPresent(network -> faults.addAll(network.obstacles(host.name(), links)));
        boolean losesAll = faults.stream().filter(RejoinObstacles::isAboutLink).count() == links.size();
        faults.removeIf(fault -> isAboutLink(fault) ? !losesAll : fault.severity() != Severity.HIGH);
        return faults;
    }

    private static boolean isAboutLink(BootFault fault) {
        return fault.id().key().equals(BootFaultKind.COROSYNC_ADDRESS_NOT_CONFIGURED.key());
    }
}
