package holdfast.operation.maintenance;

import holdfast.base.text.Shell;
import holdfast.model.proxmox.GuestConfig;
import holdfast.model.proxmox.MemberLoad;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.session.Controller;
import java.time.Duration;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads a {@link NodeStatus}. */
final class StatusProbe {

    private static final Pattern GUEST_FILE = Pattern.compile("/etc/pve/local/(qemu-server|lxc)/(\\d+)\\.conf");

    private StatusProbe() {}

    /** Returns a probe that also looks for the controller among the node and its guests. */
    static Probe<NodeStatus> of(Controller controller) {
        String script = Sections.SHELL
                + """
                units() { systemctl list-units --plain --no-legend "$@"; }
                ha() { for unit in pve-ha-lrm pve-ha-crm; do systemctl is-active --quiet $unit || echo $unit; done; }
                guests() { [ -z "$1" ] || grep -silE -e "$1" /etc/pve/local/qemu-server/*.conf /etc/pve/local/lxc/*.conf; }
                qnetd() { if systemctl is-active --quiet corosync-qnetd; then echo active; timeout 10 corosync-qnetd-tool -l; fi; }
                section boot cat /proc/sys/kernel/random/boot_id
                section host uname -n
                section system systemctl is-system-running
                section failed units --state=failed
                section jobs units 'holdfast-job-*'
                section ceph units --state=active,activating,reloading 'ceph-*@*'
                section ha ha
                section qnetd qnetd
                section pve test -d /etc/pve
                section reboot test -e /run/reboot-required
                section controller guests %s
                """.formatted(Shell.quote(String.join("|", controller.macAddresses())))
                + Sections.LAST;
        return Probe.both(
                Probe.command(
                        "maintenance.status",
                        script,
                        Duration.ofSeconds(20),
                        output -> Sections.parse(output.stdout()).finished()),
                Probe.attempt(MemberLoad.PROBE),
                (sections, load) -> status(sections, load, controller));
    }

    static NodeStatus status(Sections sections, Reading<MemberLoad> load, Controller controller) {
        boolean isProxmox = section(sections, "pve").ok();
        String bootId = sections.required("boot").strip();
        if (!bootId.matches("[0-9a-f-]{36}")) {
            throw new IllegalArgumentException("the boot ID is not valid");
        }
        return new NodeStatus(
                bootId,
                section(sections, "system").text().strip(),
                firstWords(sections.required("failed")),
                isProxmox
                        ? load.then(MemberLoad::guests).orThrow().stream()
                                .map(GuestConfig::id)
                                .collect(Collectors.toSet())
                        : Set.of(),
                isProxmox ? load.orThrow().cephRunning() : Set.of(),
                firstWords(sections.required("ceph")).stream()
                        .map(unit -> unit.replaceFirst("^ceph-(\\w+)@(.*)\\.service$", "$1.$2"))
                        .collect(Collectors.toSet()),
                firstWords(sections.required("jobs")).stream()
                        .map(unit -> unit.replaceAll("^holdfast-job-|\\.service$", ""))
                        .collect(Collectors.toSet()),
                firstWords(section(sections, "ha").text()),
                section(sections, "reboot").ok(),
                QuorumServer.parse(sections.required("qnetd")),
                controller.is(sections.required("host").strip(), bootId),
                GUEST_FILE
                        .matcher(section(sections, "controller").text())
                        .results()
                        .map(file -> (file.group(1).equals("lxc") ? "ct:" : "vm:") + file.group(2))
                        .collect(Collectors.toSet()));
    }

    /** For commands whose exit status is part of the result. */
    private static Sections.Section section(Sections sections, String name) {
        return sections.section(name)
                .orElseThrow(() -> new IllegalArgumentException("the output has no section " + name));
    }

    private static Set<String> firstWords(String text) {
        return text.lines()
                .filter(line -> !line.isBlank())
                .map(line -> line.strip().split(" ")[0])
                .collect(Collectors.toSet());
    }
}
