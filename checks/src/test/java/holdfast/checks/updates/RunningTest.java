package holdfast.checks.updates;

import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import holdfast.checks.host.NextKernel;
import holdfast.remote.probe.Output;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RunningTest {

    private static final String MAP = "7f00-7f10 %s 00000000 fc:01 1234                       %s (deleted)\n";

    private static ScriptNode node(Path root) {
        ScriptNode node = new ScriptNode(root)
                .moving("boot|proc|var")
                .file("/proc/sys/kernel/hostname", "pve1\n")
                .file("/etc/hosts", "192.0.2.1 pve1\n")
                .file("/proc/1/mounts", "")
                .file("/boot/vmlinuz-6.8.12-9-pve", "kernel")
                .file("/boot/vmlinuz-6.8.12-11-pve", "kernel");
        return process(node, 1, "/init.scope", "");
    }

    private static ScriptNode process(ScriptNode node, int pid, String cgroup, String maps) {
        return node.file("/proc/%d/cgroup".formatted(pid), "0::" + cgroup + "\n")
                .file("/proc/%d/maps".formatted(pid), maps);
    }

    private static FakeSource read(ScriptNode node) {
        FakeSource source = AptNode.pve(9, "");
        Stream.concat(NextKernel.PROBE.commands(), Running.PROCESSES.commands())
                .filter(command -> !command.name().equals("node.facts"))
                .forEach(command -> source.gives(command.name(), node.run(command)));
        return source;
    }

    private static CheckBench check(ScriptNode node) {
        return bench(new Running(), read(node));
    }

    @Test
    void newerKernelFailsUnlessTheRunningOneIsPinned(@TempDir Path root) {
        ScriptNode node = node(root);
        check(node).passes("the running kernel 6.8.12-11-pve is selected").detectsMutations();
        check(node.file("/boot/vmlinuz-6.8.12-13-pve", "kernel"))
                .failsAs(Severity.MEDIUM, "6.8.12-11-pve is running, but 6.8.12-13-pve is selected");
        check(node.file("/etc/kernel/proxmox-boot-pin", "6.8.12-11-pve\n"))
                .passes("a pin on 6.8.12-11-pve keeps the newer kernel 6.8.12-13-pve from running");
        check(node.file("/etc/kernel/next-boot-pin", "6.8.12-9-pve\n")).fails("6.8.12-9-pve is pinned");
    }

    @Test
    void containersSessionsAndSharedMemoryAreIgnored(@TempDir Path root) {
        ScriptNode node = node(root);
        String library = MAP.formatted("r-xp", "/usr/lib/libssl.so.3");
        process(node, 2, "/lxc/100/ns/system.slice/cron.service", library);
        process(node, 3, "/user.slice/user-0.slice/user@0.service/init.scope", library);
        process(node, 4, "/system.slice/ssh.service", library).file("/proc/4/cmdline", "sshd: root@pts/0");
        process(node, 5, "/system.slice/docker-1.scope", library);
        process(
                node,
                6,
                "/system.slice/corosync.service",
                MAP.formatted("rwxs", "/dev/shm/qb-1")
                        + MAP.formatted("r-xp", "/memfd:jit")
                        + MAP.formatted("r--p", "/usr/lib/locale/locale-archive"));
        check(node).passes("no service or VM uses a deleted");

        process(node, 7, "/system.slice/ssh.service", library)
                .file("/proc/7/cmdline", "sshd: /usr/sbin/sshd [listener]");
        process(node, 8, "/system.slice/watchdog-mux.service", library);
        check(node)
                .failsAs(Severity.LOW, "2 services use deleted")
                .showing("ssh.service uses the deleted libssl.so.3")
                .advising("systemctl restart ssh.service")
                .notAdvising("restart ssh.service watchdog")
                .notAdvising("qm reboot");
    }

    @Test
    void updatedOpensslNeedsNoReboot(@TempDir Path root) {
        String rows = Stream.of(
                        "init.scope",
                        "pve-firewall.service",
                        "pve-ha-crm.service",
                        "pve-ha-lrm.service",
                        "systemd-logind.service")
                .map(unit -> "service " + unit + " libssl.so.3")
                .collect(Collectors.joining("\n"));
        bench(
                        new Running(),
                        read(node(root))
                                .outputs("updates.processes", "#: stale\n" + rows + "\n#= 0\n#: finished\n\n#= 0\n"))
                .fails("5 services use deleted")
                .advising("systemctl daemon-reexec")
                .advising("systemctl reload pve-firewall")
                .notAdvising("reboot");
    }

    @Test
    void vmsHaveTheirOwnAdvice(@TempDir Path root) {
        bench(new Running(), read(node(root)).outputs("updates.processes", AptNode.recorded("pve9-processes")))
                .fails("1 VM uses a replaced QEMU or library: 100")
                .advising("qm reboot");
    }

    @Test
    void fiveThousandVmsFitInTheOutput(@TempDir Path root) {
        ScriptNode node = node(root);
        for (int vm = 100; vm < 5100; vm++) {
            process(
                    node,
                    vm,
                    "/qemu.slice/%d.scope".formatted(vm),
                    MAP.formatted("r-xp", "/usr/bin/qemu-system-x86_64"));
        }
        check(node).fails("5000 VMs use");
    }

    @Test
    void unreadProcessesAreUnknownButHideNoKernel(@TempDir Path root) {
        ScriptNode node = node(root);
        Output hung = new Output(1, "", "timed out");
        bench(new Running(), read(node).gives("updates.processes", hung)).isUnknown("timed out");
        node.file("/boot/vmlinuz-6.8.12-13-pve", "kernel");
        bench(new Running(), read(node).gives("updates.processes", hung)).fails("is running, but");
    }

    @Test
    void pinIsNoFaultBesideAnother(@TempDir Path root) {
        ScriptNode node =
                process(node(root), 2, "/system.slice/chrony.service", MAP.formatted("r-xp", "/usr/lib/libc.so"));

        check(node.file("/boot/vmlinuz-6.8.12-13-pve", "kernel")
                        .file("/etc/kernel/proxmox-boot-pin", "6.8.12-11-pve\n"))
                .withSubjects("stale-service chrony.service")
                .showing("the newer kernel")
                .notAdvising("reboot");
    }
}
