package holdfast.checks.host;

import static holdfast.audit.check.Verdict.notApplicable;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;
import static holdfast.remote.remedy.Remedy.refused;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.checks.host.Startup.Loader;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.ServiceState;
import holdfast.model.service.LoadFault;
import holdfast.model.service.NextLoad;
import holdfast.model.service.Service;
import holdfast.remote.probe.Partial;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the configuration for the next boot for known faults that would keep the node from starting. */
@CheckInfo(
        id = "host.boots",
        title = "Kernel, host name, mounts, network and services are set up for the next boot",
        problem = "The node may fail to start after a reboot",
        severity = Severity.HIGH,
        proxmoxOnly = false,
        tags = {"availability"},
        references = {
            "Proxmox VE Administration Guide, Host Bootloader",
            "pve-cluster src/pmxcfs/pmxcfs.c, pve-manager services/pvenetcommit.service",
            "fstab(5), systemd.mount(5)"
        })
public final class Boots implements Check.OfNode<Boots.Facts> {

    record Facts(Startup startup, Map<String, ServiceState> services, Reading<NextLoad> sshd) implements Partial {
        @Override
        public List<String> unrecognized() {
            return services.values().stream()
                    .filter(service -> !(SERVICES.contains(service.id())
                                    || service.id()
                                            .matches("ssh\\.socket|(?:proxmox-firewall|corosync-qdevice)\\.service"))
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

    /** The services that a cluster member or a standalone node depends on. */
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
     * Enabling the unit would restore its alias sshd.service, and systemd 257 treats a running service as stopped when
     * it gains an alias.
     */
    private static final String SSH = "systemctl add-wants -q multi-user.target ssh.service";

    /** Precedes the path of a file that corosync lacks. */
    private static final String MISSING = "missing ";

    /** The maintenance only warns of the faults with this key. */
    private static final String NOT_UPDATED = "boot-loader-not-updated";

    private static final String NO_LOADER_FIX = "holdfast does not install boot loaders";

    /** By the reason that the probe reports. */
    private static final Map<String, BootFault> STALE_LOADER = Map.of(
            "package",
            new BootFault(
                    FaultId.of(NOT_UPDATED, "grub-efi-amd64"),
                    "GRUB on the EFI system partition gets no updates, because grub-efi-amd64 is not installed",
                    Severity.LOW,
                    refused(
                            NO_LOADER_FIX,
                            "with /boot/efi mounted, install GRUB for UEFI: apt install grub-efi-amd64")),
            "fallback",
            new BootFault(
                    FaultId.of(NOT_UPDATED, "BOOTX64.efi"),
                    "the fallback boot loader /boot/efi/EFI/BOOT/BOOTX64.efi gets no updates",
                    Severity.LOW,
                    refused(
                            NO_LOADER_FIX,
                            "make the GRUB package update the fallback: echo 'grub-efi-amd64 grub2/force_efi_extra_removable boolean true' | debconf-set-selections",
                            "then install GRUB again: apt install --reinstall grub-efi-amd64")));

    @Override
    public Probe<Facts> probe(Policy policy) {
        Probe<Reading<NextLoad>> sshd = Probe.both(
                Probe.attempt(Service.SSHD.probe(policy)),
                new Probe.Login(),
                // Another host key does not lock the operator out.
                (output, login) -> output.then(known ->
                        NextLoad.of(Service.SSHD, known, new NextLoad.Clients(policy, login, Optional.empty()))));
        return Probe.both(
                Probe.both(Startup.PROBE, ServiceState.PROBE, Map::entry),
                sshd,
                (node, load) -> new Facts(node.getKey(), node.getValue(), load));
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        Startup startup = facts.startup();
        Reading<List<String>> updates = startup.host().isContainer() ? Reading.known(List.of()) : startup.grubUpdates();
        List<BootFault> stale = updates.stream()
                .flatMap(List::stream)
                .flatMap(reason -> Stream.ofNullable(STALE_LOADER.get(reason)))
                .toList();
        Verdict verdict = evaluate(facts, stale);
        if (verdict instanceof Verdict.Fail || verdict instanceof Verdict.Unknown) {
            return verdict;
        }
        if (updates instanceof Reading.Unknown<List<String>>(var why)) {
            return unknown(
                    "could not determine whether GRUB gets updates: %s; check that 'debconf-show grub-efi-amd64' works on the node",
                    why);
        }
        if (stale.isEmpty()) {
            return verdict;
        }
        // A maintenance only warns of this failure, so it must not hide an unknown result.
        List<String> unrecognized = Stream.concat(startup.unrecognized().stream(), facts.unrecognized().stream())
                .toList();
        return unrecognized.isEmpty() ? failure(List.of(), stale) : Verdict.unrecognized(unrecognized);
    }

    @Override
    public boolean fixMayChange(String subject) {
        return !subject.startsWith(NOT_UPDATED);
    }

    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        return evaluate(facts, List.of());
    }

    /** Evaluates everything but the boot loader's updates, whose faults are only added to a failure. */
    private static Verdict evaluate(Facts facts, List<BootFault> stale) {
        Startup startup = facts.startup();
        HostSetup host = startup.host();
        Reading<String> sshd = usesSshd(facts.services()) ? startup.sshd() : Reading.known("starts");
        KernelBoot kernel = host.isContainer()
                ? new KernelBoot(List.of(), List.of(), "a container uses its host's kernel")
                : KernelBoot.of(startup);
        List<BootFault> obstacles = Stream.of(
                        kernel.obstacles().stream(),
                        SetupFaults.ofName(host).stream(),
                        host.isProxmox() ? corosync(host, facts.services()).stream() : Stream.<BootFault>empty(),
                        SetupFaults.ofNetwork(host).stream(),
                        SetupFaults.ofMounts(host).stream(),
                        SetupFaults.ofPendingNetwork(host).stream(),
                        host.hasQuorumDevice() ? quorumDevice(facts.services()).stream() : Stream.<BootFault>empty(),
                        Stream.ofNullable(facts.services().get("proxmox-firewall.service"))
                                .filter(unit -> startup.needsNftables().matches(needed -> needed))
                                .flatMap(unit -> service(unit.id(), unit).stream()),
                        services(facts.services()),
                        sshd.stream().flatMap(state -> sshd(state, facts.services()).or(() -> lockout(facts)).stream()))
                .flatMap(all -> all)
                .sorted(Comparator.comparing(BootFault::severity).reversed())
                .toList();
        if (!obstacles.isEmpty()) {
            return failure(obstacles, stale);
        }
        if (sshd instanceof Reading.Unknown<String>(var why)) {
            return unknown("could not determine whether sshd would start: %s", why);
        }
        if (facts.sshd() instanceof Reading.Unknown<NextLoad>(var why)) {
            return unknown("could not determine whether sshd's files admit this login: %s", why);
        }
        if (startup.needsNftables() instanceof Reading.Unknown<Boolean>(var why)) {
            return unknown("proxmox-firewall.service is not enabled, and host.fw could not be read: %s", why);
        }
        if (!kernel.unread().isEmpty()) {
            return unknown("%s", String.join("; ", kernel.unread()));
        }
        if (!host.isContainer() && host.network().filter(NetworkConfig::isEmpty).isPresent()) {
            return unknown("/etc/network/interfaces configures no address, and other network managers are not checked");
        }
        if (facts.services().get("ssh.service") == null) {
            return unknown("systemd did not report the state of ssh.service");
        }
        if (!host.isContainer() && startup.loader() instanceof Loader.Other) {
            return notApplicable(
                    "this machine uses neither GRUB nor proxmox-boot-tool, and other boot loaders are not checked");
        }
        return pass(
                        "%s%s, and no fault was found in the configuration for the next boot",
                        kernel.summary(),
                        host.isProxmox()
                                ? ", %s resolves to %s"
                                        .formatted(host.name().text(), SetupFaults.addresses(host.name()))
                                : "")
                .evidence(kernel.summary(), "ls /boot; proxmox-boot-tool kernel list")
                .evidence("no required mount or interface is missing", "/etc/fstab; /etc/network/interfaces");
    }

    private static Verdict failure(List<BootFault> obstacles, List<BootFault> stale) {
        List<BootFault> all = Stream.concat(obstacles.stream(), stale.stream()).toList();
        Remedy remedy = remedy(obstacles.isEmpty() ? stale : obstacles);
        return Faults.of(
                        all.stream().map(fault -> new FaultMessage(fault.id(), fault.message())),
                        id -> all.stream()
                                .anyMatch(fault -> fault.id().equals(id) && fault.remedy() instanceof Remedy.Steps))
                .severity(all.getFirst().severity())
                .expected("no fault in the configuration for the next boot")
                .remedy(
                        stale.isEmpty()
                                ? remedy
                                : remedy.advising(
                                        Stream.concat(remedy.advice().stream(), remedy(stale).advice().stream())
                                                .distinct()
                                                .toList()));
    }

    /** A node can have another SSH server. */
    private static boolean usesSshd(Map<String, ServiceState> services) {
        return Stream.of("ssh.service", "ssh.socket")
                .flatMap(name -> Stream.ofNullable(services.get(name)))
                .anyMatch(unit -> unit.isActive() || unit.unitFile().equals("enabled"));
    }

    private static boolean hasSshSocket(Map<String, ServiceState> services) {
        ServiceState socket = services.get("ssh.socket");
        return socket != null && socket.unitFile().equals("enabled");
    }

    private static Optional<BootFault> sshd(String state, Map<String, ServiceState> services) {
        String detail = state.substring(state.indexOf(' ') + 1);
        if (state.equals("disabled")) {
            return sshd(
                    FaultId.of("sshd-not-to-be-run"),
                    "/etc/ssh/sshd_not_to_be_run exists",
                    "remove the file: rm /etc/ssh/sshd_not_to_be_run");
        }
        if (state.startsWith("invalid ")) {
            return sshd(
                    FaultId.of("sshd-config-invalid"),
                    Clean.line(detail, 350),
                    detail.contains("SSHD_OPTS")
                            ? "correct SSHD_OPTS in /etc/default/ssh before sshd is restarted"
                            : "correct the error before sshd is restarted, then test and load the configuration: sshd -t && systemctl reload ssh");
        }
        // With socket activation, systemd binds the addresses.
        return state.startsWith("unbound ") && !hasSshSocket(services)
                ? sshd(
                        FaultId.of("sshd-address-missing", List.of(detail.split(" "))),
                        "no ListenAddress is an address of this node (%s)".formatted(Clean.line(detail, 200)),
                        "correct ListenAddress before sshd is restarted; to find it: grep -ri ListenAddress /etc/ssh /etc/default/ssh")
                : Optional.empty();
    }

    private static Optional<BootFault> sshd(FaultId id, String cause, String advice) {
        return Optional.of(new BootFault(
                id,
                "sshd will not start at the next boot: " + cause,
                Severity.HIGH,
                refused("holdfast cannot determine which sshd settings were intended", advice)));
    }

    private static Optional<BootFault> lockout(Facts facts) {
        List<LoadFault> faults = facts.sshd().orElse(NextLoad.NOTHING).faults().stream()
                .filter(fault -> fault.kind() == LoadFault.Kind.CONTROLLER)
                .toList();
        if (faults.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new BootFault(
                FaultId.of("sshd-refuses-login"),
                String.join("; ", LoadFault.describe(faults)),
                Severity.HIGH,
                refused(
                        "the next reload of sshd would lock you out, and only you know which settings were intended",
                        LoadFault.corrections(faults).toArray(String[]::new))));
    }

    private static Optional<BootFault> corosync(HostSetup host, Map<String, ServiceState> services) {
        ServiceState service = services.get("corosync.service");
        return host.corosync()
                .or(() -> Optional.of(MISSING + "/etc/corosync/corosync.conf")
                        .filter(any -> service != null && service.isActive()))
                .filter(state -> state.startsWith(MISSING))
                .map(state -> new BootFault(
                        FaultId.of("corosync-file-missing", state.substring(MISSING.length())),
                        "%s is missing or too short, so corosync will not start"
                                .formatted(Clean.line(state.substring(MISSING.length()), 100)),
                        Severity.HIGH,
                        refused(
                                "the file must be identical to the one on the other members",
                                "copy the file from another member")));
    }

    private static Stream<BootFault> services(Map<String, ServiceState> services) {
        return SERVICES.stream()
                .filter(name -> !(name.equals("ssh.service") && hasSshSocket(services)))
                .flatMap(name -> Optional.ofNullable(services.get(name)).stream()
                        .flatMap(service -> service(name, service).stream()));
    }

    /** The cluster expects the QDevice's vote, so its client must start even if it is stopped now. */
    private static Optional<BootFault> quorumDevice(Map<String, ServiceState> services) {
        String name = "corosync-qdevice.service";
        return Optional.ofNullable(services.get(name))
                .flatMap(
                        client -> client.isActive() || client.unitFile().equals("enabled")
                                ? service(name, client)
                                : Optional.of(
                                        new BootFault(
                                                FaultId.of("service-disabled", name),
                                                "corosync.conf has a QDevice, but %s will not start at the next boot"
                                                        .formatted(name),
                                                Severity.HIGH,
                                                refused(
                                                        "the QDevice client may not be set up on this member",
                                                        "install and start the client: apt install corosync-qdevice && systemctl enable --now corosync-qdevice"))));
    }

    private static Optional<BootFault> service(String name, ServiceState service) {
        if (service.isActive() && service.unitFile().equals("masked")) {
            return Optional.of(new BootFault(
                    FaultId.of("service-masked", name),
                    "%s is running but masked, so it will not start at the next boot".formatted(name),
                    Severity.HIGH,
                    refused("the service may have been masked intentionally", "systemctl unmask " + name)));
        }
        if (service.isActive() && service.unitFile().matches("disabled|enabled-runtime")) {
            return Optional.of(new BootFault(
                    FaultId.of("service-disabled", name),
                    "%s is running but disabled, so it will not start at the next boot".formatted(name),
                    Severity.HIGH,
                    Remedy.steps(new Change.Run(
                                    name.equals("ssh.service") ? SSH : "systemctl enable -q " + name,
                                    "enable %s at boot".formatted(name),
                                    "systemctl disable -q " + name,
                                    List.of(),
                                    Duration.ofSeconds(30))
                            .declaring(Effect.unit(name)))));
        }
        return name.equals("networking.service") && service.active().equals("failed")
                ? Optional.of(new BootFault(
                        FaultId.of("service-failed", name),
                        "networking.service failed to start, so the network may stay down after a reboot",
                        Severity.MEDIUM,
                        refused(
                                "the cause of the failure must be found first",
                                "journalctl -b -u networking",
                                "ifreload -a --syntax-check")))
                : Optional.empty();
    }

    /** Fixes either all faults or none, because a fix is verified by a passing check. */
    private static Remedy remedy(List<BootFault> obstacles) {
        List<Remedy.Refused> refused = obstacles.stream()
                .map(BootFault::remedy)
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
                .map(BootFault::remedy)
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
