package holdfast.checks.host;

import static holdfast.audit.check.Verdict.notApplicable;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;
import static holdfast.remote.remedy.Remedy.refused;

import holdfast.audit.check.BootFaultKind;
import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultEntry;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.UnreadParts;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.checks.host.Startup.Loader;
import holdfast.model.policy.Policy;
import holdfast.model.service.LoadFault;
import holdfast.model.service.NextLoad;
import holdfast.model.service.ServiceProbe;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import holdfast.remote.remedy.SshdService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the configuration for the next boot for faults that would keep the node from starting. */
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
            "fstab(5), systemd.mount(5), systemd-analyze(1)"
        },
        headlines = {
            @Headline(
                    subject = "boot-file-\\w+|no-kernel|kernel-missing|grub-without-initrd",
                    text = "The kernel for the next boot is incomplete"),
            @Headline(subject = "boot-partition-missing", text = "A boot partition is missing"),
            @Headline(subject = "boot-partition-stale", text = "A boot partition is out of date"),
            @Headline(subject = "grub-\\S+", text = "GRUB would boot the wrong entry"),
            @Headline(subject = "device-missing", text = "An entry of /etc/fstab can stop the next boot"),
            @Headline(
                    subject = "interface-\\S+|\\S*address-not-configured",
                    text = "The network would not start completely after a reboot"),
            @Headline(subject = "network-pending", text = "The next boot would apply untested network changes"),
            @Headline(subject = "name-\\S+", text = "The host name does not resolve locally to the node's address"),
            @Headline(subject = "hostname-differs", text = "The node would have another name after a reboot"),
            @Headline(subject = "corosync-file-missing", text = "Corosync would not start after a reboot"),
            @Headline(
                    subject = "sshd-refuses-login",
                    text = "The next reload of sshd, or a reboot, would lock you out"),
            @Headline(subject = "sshd-\\S+", text = "sshd would not start after a reboot"),
            @Headline(
                    subject = "service-\\S+|unit-cannot-start",
                    text = "A required service would not start after a reboot"),
            @Headline(
                    subject = "unit-ordering-cycle",
                    text = "An ordering cycle of systemd units can keep a service from starting"),
            @Headline(subject = "not-mounted", text = "An entry of /etc/fstab is not mounted"),
            @Headline(subject = "boot-loader-not-updated", text = "The boot loader gets no updates")
        })
public final class Boots implements Check.OfNode<Boots.Facts> {

    record Facts(Startup startup, BootUnits units, Reading<NextLoad> sshd, Reading<NextLoad> proxy) {}

    /** Precedes the path of a file that corosync lacks. */
    private static final String MISSING = "missing ";

    private static final String NO_LOADER_FIX = "holdfast does not install boot loaders";

    /** By the reason that the probe reports. */
    private static final Map<String, BootFault> STALE_LOADER = Map.of(
            "package",
            new BootFault(
                    BootFaultKind.BOOT_LOADER_NOT_UPDATED.id("grub-efi-amd64"),
                    "GRUB on the EFI system partition gets no updates, because grub-efi-amd64 is not installed",
                    Severity.LOW,
                    refused(
                            NO_LOADER_FIX,
                            "with /boot/efi mounted, install GRUB for UEFI: apt install grub-efi-amd64")),
            "fallback",
            new BootFault(
                    BootFaultKind.BOOT_LOADER_NOT_UPDATED.id("BOOTX64.efi"),
                    "the fallback boot loader /boot/efi/EFI/BOOT/BOOTX64.efi gets no updates",
                    Severity.LOW,
                    refused(
                            NO_LOADER_FIX,
                            "make the GRUB package update the fallback: echo 'grub-efi-amd64 grub2/force_efi_extra_removable boolean true' | debconf-set-selections",
                            "then install GRUB again: apt install --reinstall grub-efi-amd64")));

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                Probe.both(Startup.PROBE, BootUnits.PROBE, Map::entry),
                Probe.both(nextLoad(Service.SSHD, policy), nextLoad(Service.PVEPROXY, policy), Map::entry),
                (node, load) -> new Facts(node.getKey(), node.getValue(), load.getKey(), load.getValue()));
    }

    private static Probe<Reading<NextLoad>> nextLoad(Service service, Policy policy) {
        return Probe.both(
                Probe.attempt(ServiceProbe.of(service, policy)),
                new Probe.Login(),
                // Another host key does not lock the operator out.
                (output, login) -> output.then(
                        known -> NextLoad.of(service, known, new NextLoad.Clients(policy, login, Optional.empty()))));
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
        List<String> unread = new ArrayList<>(unread(facts));
        if (updates instanceof Reading.Unknown<List<String>>(var why)) {
            unread.add(
                    "could not determine whether GRUB gets updates: %s; check that 'debconf-show grub-efi-amd64' works on the node"
                            .formatted(why));
        }
        List<String> unrecognized = startup.unrecognized();
        if (verdict instanceof Verdict.Fail fail) {
            if (!unrecognized.isEmpty()) {
                unread.add(Verdict.unrecognized(unrecognized).because());
            }
            return UnreadParts.recordIn(fail, unread);
        }
        if (!unread.isEmpty()) {
            return unknown("%s", unread.getFirst());
        }
        if (stale.isEmpty()) {
            return verdict;
        }
        // A maintenance only warns of this failure, so it must not hide an unknown result.
        return unrecognized.isEmpty() ? failure(List.of(), stale) : Verdict.unrecognized(unrecognized);
    }

    @Override
    public boolean fixMayChange(String subject) {
        return !BootFaultKind.BOOT_LOADER_NOT_UPDATED
                .key()
                .equals(FaultEntry.ofSubject(subject).key());
    }

    @Override
    public Verdict evaluateFixed(Facts facts, Policy policy) {
        return evaluate(facts, List.of());
    }

    /** Evaluates everything but the boot loader's updates, whose faults are only added to a failure. */
    private static Verdict evaluate(Facts facts, List<BootFault> stale) {
        Startup startup = facts.startup();
        HostSetup host = startup.host();
        Reading<String> sshd = sshdState(facts);
        KernelBoot kernel = kernel(startup);
        ServiceFaults services =
                new ServiceFaults(facts.units(), host, startup.needsNftables().orElse(false));
        List<BootFault> obstacles = Stream.of(
                        kernel.obstacles().stream(),
                        SetupFaults.ofName(host).stream(),
                        host.isProxmox() ? corosync(host, facts.units()).stream() : Stream.<BootFault>empty(),
                        SetupFaults.ofNetwork(host).stream(),
                        SetupFaults.ofMounts(host).stream(),
                        SetupFaults.ofPendingNetwork(host).stream(),
                        services.all().stream().map(ServiceFaults.Found::fault),
                        proxy(facts).stream(),
                        sshd.stream().flatMap(state -> sshd(state, facts.units()).or(() -> lockout(facts)).stream()))
                .flatMap(all -> all)
                .sorted(Comparator.comparing(BootFault::severity).reversed())
                .toList();
        if (!obstacles.isEmpty()) {
            return failure(obstacles, stale);
        }
        List<String> unread = unread(facts);
        if (!unread.isEmpty()) {
            return unknown("%s", unread.getFirst());
        }

        if (!host.isContainer() && startup.loader() instanceof Loader.Other) {
            return notApplicable(
                    "this machine uses neither GRUB nor proxmox-boot-tool, and other boot loaders are not checked");
        }
        String examined = host.isContainer()
                ? "no interface is missing; the mounts of a container are not checked"
                : "no required mount or interface is missing";
        return pass(
                        "%s%s, and no fault was found in the configuration for the next boot",
                        kernel.summary(),
                        host.isProxmox()
                                ? ", %s resolves to %s"
                                        .formatted(host.name().text(), SetupFaults.addresses(host.name()))
                                : "")
                .evidence(kernel.summary(), "ls /boot; proxmox-boot-tool kernel list")
                .evidence(examined, "/etc/fstab; /etc/network/interfaces")
                .evidence("systemd would start the node's services", "systemd-analyze verify");
    }

    private static Reading<String> sshdState(Facts facts) {
        return usesSshd(facts.units()) ? facts.startup().sshd() : Reading.known("starts");
    }

    private static KernelBoot kernel(Startup startup) {
        return startup.host().isContainer()
                ? new KernelBoot(List.of(), List.of(), "a container uses its host's kernel")
                : KernelBoot.of(startup);
    }

    /** Describes each part of the next boot that could not be evaluated. */
    private static List<String> unread(Facts facts) {
        Startup startup = facts.startup();
        HostSetup host = startup.host();
        List<String> parts = new ArrayList<>();
        if (sshdState(facts) instanceof Reading.Unknown<String>(var why)) {
            parts.add("could not determine whether sshd would start: " + why);
        }
        if (facts.sshd() instanceof Reading.Unknown<NextLoad>(var why)) {
            parts.add("could not determine whether sshd's files admit this login: " + why);
        }
        if (facts.proxy() instanceof Reading.Unknown<NextLoad>(var why)) {
            parts.add("could not determine whether pveproxy accepts its files: " + why);
        }
        if (startup.needsNftables() instanceof Reading.Unknown<Boolean>(var why)) {
            parts.add("proxmox-firewall.service is not enabled, and host.fw could not be read: " + why);
        }
        List<String> ofKernel = kernel(startup).unread();
        if (!ofKernel.isEmpty()) {
            parts.add(String.join("; ", ofKernel));
        }
        if (!host.isContainer() && host.network().filter(NetworkConfig::isEmpty).isPresent()) {
            parts.add("/etc/network/interfaces configures no address, and other network managers are not checked");
        }
        return parts;
    }

    private static Verdict.Fail failure(List<BootFault> obstacles, List<BootFault> stale) {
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
    private static boolean usesSshd(BootUnits units) {
        return Stream.of(BootUnits.SSH, BootUnits.SSH_SOCKET)
                .map(units::service)
                .anyMatch(unit -> unit.isActive() || unit.unitFile().equals("enabled"));
    }

    private static Optional<BootFault> sshd(String state, BootUnits units) {
        String detail = state.substring(state.indexOf(' ') + 1);
        if (state.equals("disabled")) {
            return sshd(
                    BootFaultKind.SSHD_NOT_TO_BE_RUN.id(),
                    "/etc/ssh/sshd_not_to_be_run exists",
                    "remove the file: rm /etc/ssh/sshd_not_to_be_run");
        }
        if (state.startsWith("invalid ")) {
            return sshd(
                    BootFaultKind.SSHD_CONFIG_INVALID.id(),
                    Clean.line(detail, TextSize.SENTENCE),
                    detail.contains("SSHD_OPTS")
                            ? "correct SSHD_OPTS in /etc/default/ssh before sshd is restarted"
                            : SshdService.testAndRestart(
                                    "correct the error before sshd is restarted, then test and load the configuration"));
        }
        // With socket activation, systemd binds the addresses.
        if (units.service(BootUnits.SSH_SOCKET).startsAtBoot()) {
            return Optional.empty();
        }
        if (state.startsWith("late ")) {
            return sshd(
                    BootFaultKind.SSHD_ADDRESS_MISSING.id(List.of(detail.split(" "))),
                    "its only ListenAddress besides loopback (%s) belongs to a VPN, which can start after sshd"
                            .formatted(Clean.line(detail, TextSize.VALUE)),
                    Advice.onNode(
                            "let programs listen on an address before it exists",
                            "printf 'net.ipv%s.ip_nonlocal_bind = 1\\n' 4 6 > /etc/sysctl.d/90-nonlocal-bind.conf && sysctl -p /etc/sysctl.d/90-nonlocal-bind.conf"));
        }
        return state.startsWith("unbound ")
                ? sshd(
                        BootFaultKind.SSHD_ADDRESS_MISSING.id(List.of(detail.split(" "))),
                        "no ListenAddress is an address of this node (%s)"
                                .formatted(Clean.line(detail, TextSize.VALUE)),
                        "correct ListenAddress before sshd is restarted; to find it: grep -ri ListenAddress /etc/ssh /etc/default/ssh")
                : Optional.empty();
    }

    private static Optional<BootFault> sshd(FaultId id, String cause, CharSequence advice) {
        return Optional.of(new BootFault(
                id,
                "sshd will not start at the next boot: " + cause,
                Severity.HIGH,
                refused("holdfast cannot determine which sshd settings were intended", advice)));
    }

    private static Optional<BootFault> proxy(Facts facts) {
        List<LoadFault> faults = facts.proxy().orElse(NextLoad.NOTHING).faults().stream()
                .filter(LoadFault::affectsAll)
                .toList();
        if (faults.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new BootFault(
                BootFaultKind.PVEPROXY_CONFIG_INVALID.id(),
                String.join("; ", LoadFault.describe(faults)),
                Severity.HIGH,
                refused(
                        "holdfast cannot determine which pveproxy settings were intended",
                        LoadFault.corrections(faults).toArray(CharSequence[]::new))));
    }

    private static Optional<BootFault> lockout(Facts facts) {
        List<LoadFault> faults = facts.sshd().orElse(NextLoad.NOTHING).faults().stream()
                .filter(fault -> fault.kind() == LoadFault.Kind.CONTROLLER)
                .toList();
        if (faults.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new BootFault(
                BootFaultKind.SSHD_REFUSES_LOGIN.id(),
                String.join("; ", LoadFault.describe(faults)),
                Severity.HIGH,
                refused(
                        "the next reload of sshd would lock you out, and only you know which settings were intended",
                        LoadFault.corrections(faults).toArray(CharSequence[]::new))));
    }

    private static Optional<BootFault> corosync(HostSetup host, BootUnits units) {
        return host.corosync()
                .or(() -> Optional.of(MISSING + "/etc/corosync/corosync.conf")
                        .filter(any -> units.service(BootUnits.COROSYNC).isActive()))
                .filter(state -> state.startsWith(MISSING))
                .map(state -> new BootFault(
                        BootFaultKind.COROSYNC_FILE_MISSING.id(state.substring(MISSING.length())),
                        "%s is missing or too short, so corosync will not start"
                                .formatted(Clean.line(state.substring(MISSING.length()), TextSize.NAME)),
                        Severity.HIGH,
                        refused(
                                "the file must be identical to the one on the other members",
                                "copy the file from another member")));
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
                            .toArray(CharSequence[]::new));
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
