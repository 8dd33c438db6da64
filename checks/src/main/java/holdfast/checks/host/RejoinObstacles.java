package holdfast.checks.host;

import holdfast.audit.check.Severity;
import holdfast.model.proxmox.ServiceState;
import holdfast.model.quorum.HostObstacles;
import holdfast.remote.probe.Probe;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The faults of {@code host.boots} that keep a member out of its cluster and are quick to read, for {@code holdfast
 * quorum}. The kernel, the boot loader and sshd are left out.
 */
public final class RejoinObstacles {

    public static final Probe<HostObstacles> PROBE =
            Probe.both(HostSetup.PROBE, ServiceState.PROBE, RejoinObstacles::of);

    private static final String NETWORKING = "networking.service";

    /** Other services start corosync and pve-cluster, so these two fail to start only if they are masked. */
    private static final List<String> SERVICES = List.of(NETWORKING, "pve-cluster.service", "corosync.service");

    private RejoinObstacles() {}

    private static HostObstacles of(HostSetup host, Map<String, ServiceState> services) {
        List<String> reasons = new ArrayList<>();
        Set<String> steps = new LinkedHashSet<>();
        for (BootFault fault : fatalFaults(host)) {
            reasons.add(fault.message());
            steps.addAll(fault.remedy().advice());
        }
        for (String name : SERVICES) {
            ServiceState service = services.get(name);
            // Another network manager may have replaced networking.service.
            if (service == null || (name.equals(NETWORKING) && !service.isActive())) {
                continue;
            }
            if (service.unitFile().equals("masked")) {
                reasons.add(name + " is masked");
                steps.add("unmask the service: systemctl unmask " + name);
            } else if (name.equals(NETWORKING) && service.unitFile().equals("disabled")) {
                reasons.add(name + " is disabled");
                steps.add("enable the service: systemctl enable " + name);
            }
        }
        return new HostObstacles(reasons, List.copyOf(steps), host.unrecognized());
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
        return fault.id().key().equals(NetworkConfig.NO_LINK_ADDRESS);
    }
}
