package holdfast.checks.host;

import static holdfast.remote.remedy.Remedy.refused;

import holdfast.audit.check.BootFaultKind;
import holdfast.audit.check.Severity;
import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.checks.host.HostSetup.Mount;
import holdfast.checks.host.HostSetup.NodeName;
import holdfast.model.proxmox.PmxcfsDiagnosis;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the faults in the host name, mounts and network of a node's next boot. */
final class SetupFaults {

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_NAME_LENGTH = 64;

    private SetupFaults() {}

    static List<BootFault> ofName(HostSetup host) {
        return host.isProxmox()
                ? Stream.concat(name(host.name()).stream(), nextName(host).stream())
                        .toList()
                : List.of();
    }

    static List<BootFault> ofNetwork(HostSetup host) {
        return host.network()
                .map(network -> network.obstacles(host.name(), host.rings()))
                .orElse(List.of());
    }

    /** systemd skips devices in a container (systemd-fstab-generator(8)). */
    static List<BootFault> ofMounts(HostSetup host) {
        return host.isContainer() ? List.of() : mounts(host.mounts()).toList();
    }

    static List<BootFault> ofPendingNetwork(HostSetup host) {
        return host.isProxmox() && host.isNetworkPending() ? List.of(NETWORK) : List.of();
    }

    /** pmxcfs resolves the node's name, and does not start without a non-loopback address. */
    private static Optional<BootFault> name(NodeName name) {
        String text = Clean.line(name.text(), FINGERPRINT_NAME_LENGTH);
        if (name.addresses().stream().allMatch(Cidr::isLoopback)) {
            return Optional.of(new BootFault(
                    BootFaultKind.NAME_NOT_ROUTABLE.id(text, addresses(name)),
                    "the host name %s resolves to %s, and pmxcfs does not start without a non-loopback address"
                            .formatted(text, name.addresses().isEmpty() ? "no address" : addresses(name)),
                    Severity.HIGH,
                    hosts(text)));
        }
        if (name.addresses().stream().noneMatch(name.own()::contains)) {
            return Optional.of(new BootFault(
                    BootFaultKind.NAME_NOT_LOCAL.id(text, addresses(name)),
                    "the host name %s resolves to %s, which is not an address of this node: other members would connect to the wrong address"
                            .formatted(text, addresses(name)),
                    Severity.MEDIUM,
                    hosts(text)));
        }
        return name.resolvesLocally()
                ? Optional.empty()
                : Optional.of(new BootFault(
                        BootFaultKind.NAME_NOT_IN_HOSTS.id(text),
                        "the host name %s is not in /etc/hosts, so pmxcfs cannot start while DNS is unavailable"
                                .formatted(text),
                        Severity.MEDIUM,
                        hosts(text)));
    }

    private static Optional<BootFault> nextName(HostSetup host) {
        String name = Clean.line(host.name().text(), FINGERPRINT_NAME_LENGTH);
        return host.nextName().equals(host.name().text())
                ? Optional.empty()
                : Optional.of(new BootFault(
                        BootFaultKind.HOSTNAME_DIFFERS.id(name, host.nextName()),
                        "/etc/hostname contains %s, but the node and its guests are registered as %s"
                                .formatted(
                                        host.nextName().isEmpty()
                                                ? "no name"
                                                : "the name " + Clean.line(host.nextName(), TextSize.NAME),
                                        name),
                        Severity.HIGH,
                        refused(
                                "the node may be in the middle of a rename",
                                "restore the name: hostnamectl set-hostname " + Shell.word(name))));
    }

    private static Remedy hosts(String name) {
        return refused(
                "holdfast cannot determine which of the node's addresses the cluster should use",
                "make this the only line for that name in /etc/hosts, with the node's own address: ADDRESS %s.DOMAIN %s"
                        .formatted(name, name),
                "then verify that the name resolves: getent ahosts " + name,
                "then, if pve-cluster has failed, start it: " + PmxcfsDiagnosis.RESTART);
    }

    static String addresses(NodeName name) {
        return name.addresses().stream().map(Cidr::shortest).sorted().collect(Collectors.joining(", "));
    }

    private static Stream<BootFault> mounts(List<Mount> mounts) {
        return mounts.stream()
                .filter(Mount::isNeeded)
                .filter(mount -> mount.isMissing() || !mount.isMounted())
                .map(mount -> {
                    String place = Clean.line(mount.mountPoint(), TextSize.NAME);
                    return mount.isMissing()
                            ? new BootFault(
                                    BootFaultKind.DEVICE_MISSING.id(mount.device(), mount.mountPoint()),
                                    "/etc/fstab mounts %s at %s, but the device is missing: the next boot will end in emergency mode"
                                            .formatted(Clean.line(mount.device(), TextSize.NAME), place),
                                    Severity.HIGH,
                                    refused(
                                            "holdfast cannot determine whether the device is only temporarily missing",
                                            "list the existing devices: lsblk -f",
                                            "remove the line from /etc/fstab, or add nofail to its options"))
                            : new BootFault(
                                    BootFaultKind.NOT_MOUNTED.id(mount.mountPoint()),
                                    "/etc/fstab lists %s, but it is not mounted: if the mount fails, the next boot will end in emergency mode"
                                            .formatted(place),
                                    Severity.LOW,
                                    refused(
                                            "holdfast cannot determine why the file system is not mounted",
                                            "mount the file system, or add noauto or nofail to its options in /etc/fstab"));
                });
    }

    private static final BootFault NETWORK = new BootFault(
            BootFaultKind.NETWORK_PENDING.id(),
            "/etc/network/interfaces.new contains pending network changes, which the next boot will apply untested",
            Severity.MEDIUM,
            refused(
                    "holdfast cannot determine which network settings are correct",
                    "review the changes: diff -u /etc/network/interfaces /etc/network/interfaces.new",
                    "apply the changes now in the web interface, under the node's System > Network > Apply Configuration",
                    Advice.or("discard the changes: rm /etc/network/interfaces.new")));
}
