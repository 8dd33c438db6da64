package holdfast.checks.updates;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.checks.host.NextKernel;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.PinnedKernel;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.FieldFlag;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Service;
import holdfast.remote.remedy.ServiceLoads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Checks that the kernel, the services and the VMs run the code that is installed. */
@CheckInfo(
        id = "updates.running",
        title = "The kernel, services and VMs run the installed versions",
        problem = "An installed update needs a reboot or restart",
        severity = Severity.MEDIUM,
        proxmoxOnly = false,
        since = 2,
        references = {"Proxmox VE Administration Guide, Host Bootloader", "proc_pid_maps(5)"},
        headlines = {
            @Headline(subject = "other-kernel", text = "A kernel update needs a reboot"),
            @Headline(subject = "stale-service", text = "An updated service needs a restart"),
            @Headline(subject = "stale-vms", text = "VMs need a restart after an update")
        })
public final class Running implements Check.OfNode<Running.Facts> {

    /**
     * A service or VM that maps a deleted file.
     *
     * @param name the unit, or the VM's id
     */
    record Stale(
            @FieldFlag(yes = "vm", no = "service") boolean isVm,
            @FieldSyntax("\\S+") String name,
            @FieldSyntax("\\S+") String file) {}

    record Facts(NextKernel kernel, Reading<List<Stale>> processes) {}

    /** Services whose restart affects neither guests nor the cluster. */
    private static final Pattern RESTARTABLE = Pattern.compile(
            "(?:ssh|cron|chrony|rsyslog|postfix(?:@-)?|fail2ban|smartmontools|rpcbind|rrdcached|zfs-zed|getty@tty\\d"
                    + "|systemd-(?:journald|udevd|timesyncd|logind)|pve(?:proxy|daemon|statd|fw-logger)|spiceproxy)\\.service");

    /** The units that need a command of their own, in order. The package pve-ha-manager restarts its services in the same way. */
    private static final List<Map.Entry<String, String>> OWN_STEPS = List.of(
            Map.entry("init.scope", "systemctl daemon-reexec"),
            Map.entry("pve-firewall.service", "systemctl reload pve-firewall"),
            Map.entry("pvescheduler.service", "systemctl reload pvescheduler"),
            Map.entry(
                    "pve-ha-lrm.service", "on one node at a time, and only with quorum: systemctl restart pve-ha-lrm"),
            Map.entry(
                    "pve-ha-crm.service", "on one node at a time, and only with quorum: systemctl restart pve-ha-crm"));

    /** A restart changes none of the inputs, so only an empty list is cached. */
    static final Probe<List<Stale>> PROCESSES = Probe.recalling(
            Probe.command(
                            "updates.processes",
                            Perl.command(PerlScript.beside(Running.class, "processes.pl")),
                            Duration.ofSeconds(20),
                            output -> parse(output.stdout()))
                    .withSources(
                            "The programs and libraries of running processes: `/proc/PID/exe` and `/proc/PID/maps`"),
            new CacheMode.Daily(output -> parse(output).isEmpty()).reusedByFix());

    static List<Stale> parse(String output) {
        return RowFormat.words(Stale.class)
                .all(Sections.parse(output).finished().required("stale"), "unrecognized line: %s");
    }

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(NextKernel.PROBE, Probe.attempt(PROCESSES), Facts::new);
    }

    @Override
    public boolean failsOnCachedOutput() {
        return false;
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        NextKernel kernel = facts.kernel();
        if (!kernel.isContainer() && kernel.running().isEmpty()) {
            return unknown("the version of the running kernel could not be read");
        }
        Optional<String> other = kernel.next().filter(next -> !kernel.isContainer() && !next.equals(kernel.running()));
        List<Stale> stale = facts.processes().orElse(List.of());
        if (other.isPresent() || !stale.isEmpty()) {
            Verdict.Fail failure = failure(kernel, other, stale);
            return kernel.outdatedPin()
                    .map(pin -> detail(pin).recordIn(failure).alsoEvidence(List.of(pin.describe())))
                    .orElse(failure);
        }
        if (facts.processes() instanceof Reading.Unknown<List<Stale>>(var why)) {
            return unknown("%s", why);
        }
        if (!kernel.isContainer() && kernel.next().isEmpty()) {
            return unknown("no kernel was found in /boot; see host.boots");
        }
        Verdict.Pass passed = pass(
                        "%s, and no service or VM uses a deleted program or library",
                        kernel.isContainer()
                                ? "a container uses its host's kernel"
                                : "the running kernel %s is selected for the next boot".formatted(kernel.running()))
                .evidence("no deleted program or library in a service or VM", "grep deleted /proc/*/maps")
                .evidence(
                        kernel.isContainer() ? "a container" : "kernel " + kernel.running(),
                        kernel.isContainer() ? "systemd-detect-virt" : "uname -r");
        return kernel.outdatedPin()
                .map(pin -> passed.and("; " + pin.describe()).withDetail(detail(pin)))
                .orElse(passed);
    }

    private static FaultId detail(PinnedKernel pin) {
        return FaultId.of(PinnedKernel.KEY, pin.running(), pin.newer());
    }

    private static Verdict.Fail failure(NextKernel kernel, Optional<String> other, List<Stale> stale) {
        List<String> services =
                stale.stream().filter(one -> !one.isVm()).map(Stale::name).toList();
        List<String> vms = stale.stream().filter(Stale::isVm).map(Stale::name).toList();
        List<String> faults = new ArrayList<>();
        List<FaultId> ids = new ArrayList<>();
        other.ifPresent(next -> {
            faults.add("kernel %s is running, but %s is %s for the next boot"
                    .formatted(kernel.running(), next, kernel.isPinned() ? "pinned" : "selected"));
            ids.add(FaultId.of("other-kernel", kernel.running(), next));
        });
        if (!services.isEmpty()) {
            faults.add("%s deleted programs or libraries: %s"
                    .formatted(
                            Plural.count(services.size(), "service uses", "services use"), Plural.list(services, 3)));
            services.forEach(service -> ids.add(FaultId.of("stale-service", service)));
        }
        if (!vms.isEmpty()) {
            faults.add("%s a replaced QEMU or library: %s"
                    .formatted(Plural.count(vms.size(), "VM uses", "VMs use"), Plural.list(vms, 5)));
            // Without ids: a migration is no drift.
            ids.add(FaultId.of("stale-vms"));
        }
        return FaultId.addTo(fail("%s", String.join("; ", faults)), ids.stream())
                .severity(other.isPresent() ? Severity.MEDIUM : Severity.LOW)
                .expected("the installed versions are running")
                .actual(other.isPresent() ? "kernel " + kernel.running() : "deleted files are in use")
                .evidence(stale.stream()
                        .map(one ->
                                "%s%s uses the deleted %s".formatted(one.isVm() ? "VM " : "", one.name(), one.file()))
                        .toList())
                .advice(advice(other.isPresent(), services, vms).toArray(CharSequence[]::new));
    }

    private static List<CharSequence> advice(boolean isOtherKernel, List<String> services, List<String> vms) {
        Advice reboot = Advice.holdfast("move the guests away and reboot the node", "maintain --reboot if-needed");
        if (isOtherKernel) {
            return List.of(reboot);
        }
        List<CharSequence> steps = new ArrayList<>();
        List<String> safe =
                services.stream().filter(RESTARTABLE.asMatchPredicate()).toList();
        if (!safe.isEmpty()) {
            steps.add(Advice.onNode("", "systemctl restart " + String.join(" ", safe))
                    .loading(safe.stream().map(Service::restartOf).reduce(ServiceLoads.NONE, ServiceLoads::and)));
        }
        List<String> disruptive = new ArrayList<>(services);
        disruptive.removeAll(safe);
        for (Map.Entry<String, String> own : OWN_STEPS) {
            if (disruptive.remove(own.getKey())) {
                steps.add(own.getValue());
            }
        }
        if (!vms.isEmpty()) {
            steps.add("a reboot inside a VM keeps its QEMU process, so migrate each VM or restart it: qm reboot VMID");
        }
        if (!disruptive.isEmpty()) {
            steps.add(reboot.prefixed(
                    "restarting %s can interrupt guests or the cluster, so ".formatted(Plural.list(disruptive, 3))));
        }
        return steps;
    }
}
