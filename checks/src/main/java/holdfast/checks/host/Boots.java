package holdfast.checks.host;

import static holdfast.change.Remedy.refused;
import static holdfast.check.Verdict.fail;
import static holdfast.check.Verdict.notApplicable;
import static holdfast.check.Verdict.pass;
import static holdfast.check.Verdict.unknown;

import holdfast.change.Change;
import holdfast.change.Remedy;
import holdfast.check.Check;
import holdfast.check.CheckInfo;
import holdfast.check.FaultId;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.checks.host.Startup.Loader;
import holdfast.checks.host.Startup.Mount;
import holdfast.checks.host.Startup.NodeName;
import holdfast.policy.Policy;
import holdfast.probe.Partial;
import holdfast.probe.Probe;
import holdfast.proxmox.ServiceState;
import holdfast.text.Cidr;
import holdfast.text.Clean;
import holdfast.text.Plural;
import holdfast.text.Shell;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The configuration that the next boot reads has none of the known faults that keep a node down. */
@CheckInfo(
        title = "Kernel, host name, mounts, network and services are set up for the next boot",
        problem = "The node may not come back after a reboot",
        severity = Severity.HIGH,
        proxmoxOnly = false,
        tags = {"availability"},
        references = {
            "Proxmox VE Administration Guide, Host Bootloader",
            "pve-cluster src/pmxcfs/pmxcfs.c, pve-manager services/pvenetcommit.service",
            "fstab(5), systemd.mount(5)"
        })
public final class Boots implements Check.OfNode<Boots.Facts> {

    record Facts(Startup startup, Map<String, ServiceState> services) implements Partial {
        @Override
        public List<String> unrecognized() {
            return services.values().stream()
                    .filter(service -> !(SERVICES.contains(service.id())
                                    || service.id().matches("ssh\\.socket|proxmox-firewall\\.service"))
                            || !service.active().matches("(?:in)?active|(?:de)?activating|reloading|refreshing|failed")
                            || !(service.unitFile()
                                            .matches("(?:enabled|masked)(?:-runtime)?|disabled|static|generated|alias")
                                    || (service.unitFile().isEmpty() && !service.isActive())))
                    .map(service ->
                            "systemctl show: %s %s %s".formatted(service.id(), service.active(), service.unitFile()))
                    .sorted()
                    .toList();
        }
    }

    /** What a node of a cluster, or one of its own, is nothing without. */
    private static final List<String> SERVICES = List.of(
            "ssh.service",
            "networking.service",
            "pve-cluster.service",
            "corosync.service",
            "pvedaemon.service",
            "pveproxy.service",
            "pvestatd.service",
            "pve-firewall.service",
            "pve-guests.service");

    /**
     * To enable it would bring back its second name, sshd.service, and systemd 257 takes a service that runs for a stopped one
     * when it gets another name.
     */
    private static final String SSH = "systemctl add-wants -q multi-user.target ssh.service";

    /** Precedes the path of a file that corosync lacks. */
    private static final String MISSING = "missing ";

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(Startup.PROBE, ServiceState.PROBE, Facts::new);
    }

    @Override
    public Verdict judge(Facts facts, Policy policy) {
        Startup startup = facts.startup();
        KernelStart kernel = startup.isContainer()
                ? new KernelStart(List.of(), List.of(), "a container has its host's kernel")
                : KernelStart.of(startup);
        List<Obstacle> obstacles = Stream.of(
                        kernel.obstacles().stream(),
                        startup.isProxmox() ? name(startup.name()).stream() : Stream.<Obstacle>empty(),
                        startup.isProxmox() ? nextName(startup).stream() : Stream.<Obstacle>empty(),
                        startup.isProxmox() ? corosync(startup, facts.services()).stream() : Stream.<Obstacle>empty(),
                        startup.network().stream().flatMap(network -> network.obstacles(startup.name()).stream()),
                        // systemd leaves out devices in a container (systemd-fstab-generator(8)).
                        startup.isContainer() ? Stream.<Obstacle>empty() : mounts(startup.mounts()),
                        startup.isProxmox() && startup.isNetworkPending()
                                ? Stream.of(NETWORK)
                                : Stream.<Obstacle>empty(),
                        services(facts.services()))
                .flatMap(all -> all)
                .sorted(Comparator.comparing(Obstacle::severity).reversed())
                .toList();
        if (!obstacles.isEmpty()) {
            Obstacle worst = obstacles.get(0);
            return FaultId.addTo(
                            fail("%s%s", worst.words(), Plural.moreClauses(obstacles.size(), 1)),
                            obstacles.stream().map(Obstacle::id))
                    .severity(worst.severity())
                    .expected("no fault in the configuration for the next boot")
                    .actual(Plural.count(obstacles.size(), "fault"))
                    .evidence(obstacles.stream().map(Obstacle::words).toList())
                    .remedy(remedy(obstacles));
        }
        if (!kernel.unread().isEmpty()) {
            return unknown("%s", String.join("; ", kernel.unread()));
        }
        if (!startup.isContainer()
                && startup.network().filter(NetworkConfig::isEmpty).isPresent()) {
            return unknown("/etc/network/interfaces configures no address, and other network managers are not checked");
        }
        if (facts.services().get("ssh.service") == null) {
            return unknown("systemd says nothing of ssh.service");
        }
        if (!startup.isContainer() && startup.loader() instanceof Loader.Other) {
            return notApplicable(
                    "neither GRUB nor proxmox-boot-tool starts this machine, and other boot loaders are not judged");
        }
        return pass(
                "%s%s, and no fault was found in the configuration for the next boot",
                kernel.words(),
                startup.isProxmox() ? ", %s is %s".formatted(startup.name().text(), addresses(startup.name())) : "");
    }

    /** pmxcfs looks its node up and does not start without an address that others can reach. */
    private static Optional<Obstacle> name(NodeName name) {
        String text = Clean.line(name.text(), 64);
        if (name.addresses().stream().allMatch(Cidr::isLoopback)) {
            return Optional.of(new Obstacle(
                    FaultId.of("name-not-routable", text, addresses(name)),
                    "%s means %s, and pmxcfs does not start without an address that others can reach"
                            .formatted(text, name.addresses().isEmpty() ? "nothing" : addresses(name)),
                    Severity.HIGH,
                    hosts(text)));
        }
        if (name.addresses().stream().noneMatch(name.own()::contains)) {
            return Optional.of(new Obstacle(
                    FaultId.of("name-not-local", text, addresses(name)),
                    "%s means %s, which is no address of this node: the others would look for it there"
                            .formatted(text, addresses(name)),
                    Severity.MEDIUM,
                    hosts(text)));
        }
        return name.isSettled()
                ? Optional.empty()
                : Optional.of(new Obstacle(
                        FaultId.of("name-not-in-hosts", text),
                        "%s is not in /etc/hosts: while no name server answers, pmxcfs does not start".formatted(text),
                        Severity.MEDIUM,
                        hosts(text)));
    }

    private static Optional<Obstacle> nextName(Startup startup) {
        String name = Clean.line(startup.name().text(), 64);
        return startup.nextName().equals(startup.name().text())
                ? Optional.empty()
                : Optional.of(new Obstacle(
                        FaultId.of("hostname-differs", name, startup.nextName()),
                        "/etc/hostname has %s, but the node and its guests are registered as %s"
                                .formatted(
                                        startup.nextName().isEmpty()
                                                ? "no name"
                                                : "the name " + Clean.line(startup.nextName(), 64),
                                        name),
                        Severity.HIGH,
                        refused(
                                "the node may be in the middle of a rename",
                                "restore the name: hostnamectl set-hostname " + Shell.word(name))));
    }

    private static Optional<Obstacle> corosync(Startup startup, Map<String, ServiceState> services) {
        ServiceState service = services.get("corosync.service");
        return startup.corosync()
                .or(() -> Optional.of(MISSING + "/etc/corosync/corosync.conf")
                        .filter(any -> service != null && service.isActive()))
                .filter(state -> state.startsWith(MISSING))
                .map(state -> new Obstacle(
                        FaultId.of("corosync-file-missing", state.substring(MISSING.length())),
                        "%s is missing or too short, so corosync will not start"
                                .formatted(Clean.line(state.substring(MISSING.length()), 100)),
                        Severity.HIGH,
                        refused(
                                "the file must be the same as on the other members",
                                "copy the file from another member")));
    }

    private static Remedy hosts(String name) {
        return refused(
                "which of its addresses the cluster is to know the node by, only a person can tell",
                "have one line of /etc/hosts name it, with its own address: ADDRESS %s.DOMAIN %s".formatted(name, name),
                "look what it means then: getent ahosts " + name);
    }

    private static String addresses(NodeName name) {
        return name.addresses().stream().map(Cidr::shortest).sorted().collect(Collectors.joining(", "));
    }

    private static Stream<Obstacle> mounts(List<Mount> mounts) {
        return mounts.stream()
                .filter(Mount::isNeeded)
                .filter(mount -> mount.isMissing() || !mount.isMounted())
                .map(mount -> {
                    String place = Clean.line(mount.place(), 80);
                    return mount.isMissing()
                            ? new Obstacle(
                                    FaultId.of("device-missing", mount.device(), mount.place()),
                                    "/etc/fstab wants %s at %s, and it is not there: the start ends in a rescue shell"
                                            .formatted(Clean.line(mount.device(), 80), place),
                                    Severity.HIGH,
                                    refused(
                                            "whether it comes back, only a person can tell",
                                            "what there is: lsblk -f",
                                            "take the line out of /etc/fstab, or add nofail to its options"))
                            : new Obstacle(
                                    FaultId.of("not-mounted", mount.place()),
                                    "/etc/fstab wants something at %s, and nothing is mounted there: should that fail, the start ends in a rescue shell"
                                            .formatted(place),
                                    Severity.LOW,
                                    refused(
                                            "why it is not mounted, only a person can tell",
                                            "mount it, or add noauto or nofail to its options in /etc/fstab"));
                });
    }

    private static final Obstacle NETWORK = new Obstacle(
            FaultId.of("network-pending"),
            "other network settings wait in /etc/network/interfaces.new, and the next start takes them untried",
            Severity.MEDIUM,
            refused(
                    "which of the settings are right, only a person can tell",
                    "what would change: diff -u /etc/network/interfaces /etc/network/interfaces.new",
                    "apply them while you can look, in the web interface: node, System, Network, Apply Configuration",
                    "or drop them: rm /etc/network/interfaces.new"));

    private static Stream<Obstacle> services(Map<String, ServiceState> services) {
        ServiceState socket = services.get("ssh.socket");
        boolean socketStarts = socket != null && socket.unitFile().equals("enabled");
        return SERVICES.stream()
                .filter(name -> !(name.equals("ssh.service") && socketStarts))
                .flatMap(name -> Optional.ofNullable(services.get(name)).stream()
                        .flatMap(service -> service(name, service).stream()));
    }

    private static Optional<Obstacle> service(String name, ServiceState service) {
        if (service.isActive() && service.unitFile().equals("masked")) {
            return Optional.of(new Obstacle(
                    FaultId.of("service-masked", name),
                    "%s runs, but is masked: the next start leaves it out".formatted(name),
                    Severity.HIGH,
                    refused("somebody masked it, and may have had a reason", "systemctl unmask " + name)));
        }
        if (service.isActive() && service.unitFile().matches("disabled|enabled-runtime")) {
            return Optional.of(new Obstacle(
                    FaultId.of("service-disabled", name),
                    "%s runs, but is disabled: the next start leaves it out".formatted(name),
                    Severity.HIGH,
                    Remedy.steps(new Change.Run(
                            name.equals("ssh.service") ? SSH : "systemctl enable -q " + name,
                            "have %s started with the node".formatted(name),
                            "systemctl disable -q " + name,
                            List.of(),
                            Duration.ofSeconds(30)))));
        }
        return name.equals("networking.service") && service.active().equals("failed")
                ? Optional.of(new Obstacle(
                        FaultId.of("service-failed", name),
                        "networking.service failed when it was started: the network may not come up by itself",
                        Severity.MEDIUM,
                        refused(
                                "what failed has to be found out first",
                                "journalctl -b -u networking",
                                "ifreload -a --syntax-check")))
                : Optional.empty();
    }

    /** All of it, or nothing: a fix is proved by a check that passes. */
    private static Remedy remedy(List<Obstacle> obstacles) {
        List<Remedy.Refused> refused = obstacles.stream()
                .map(Obstacle::remedy)
                .filter(Remedy.Refused.class::isInstance)
                .map(Remedy.Refused.class::cast)
                .toList();
        if (!refused.isEmpty()) {
            return refused(
                    refused.get(0).why(),
                    obstacles.stream()
                            .flatMap(obstacle -> obstacle.remedy().advice().stream())
                            .distinct()
                            .toArray(String[]::new));
        }
        List<Remedy.Steps> steps = obstacles.stream()
                .map(Obstacle::remedy)
                .filter(Remedy.Steps.class::isInstance)
                .map(Remedy.Steps.class::cast)
                .toList();
        Remedy.Steps all = Remedy.steps(
                        steps.stream().flatMap(one -> one.changes().stream()).toArray(Change[]::new))
                .settlingWithin(Duration.ofSeconds(20));
        for (String note :
                steps.stream().flatMap(one -> one.notes().stream()).distinct().toList()) {
            all = all.noting("%s", note);
        }
        return all;
    }
}
