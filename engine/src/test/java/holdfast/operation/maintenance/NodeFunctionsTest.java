package holdfast.operation.maintenance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.node.NodeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs functions of {@code maintain.sh} with stand-ins for the programs that they query. */
class NodeFunctionsTest {

    /** Written from the source of Proxmox Backup Server, not recorded. */
    private static final String TASKS = """
            [{"node":"localhost","pid":901,"pstart":1,"starttime":1798326077,"upid":"UPID:pbs:","user":"root@pam",\
            "worker_id":"store:vm/100","worker_type":"backup"},\
            {"node":"localhost","pid":902,"pstart":1,"starttime":1798326078,"upid":"UPID:pbs:","user":"root@pam",\
            "worker_id":null,"worker_type":"termproxy"}]""";

    @TempDir
    private Path root;

    private void program(String name, String body) throws IOException {
        assertThat(Files.writeString(root.resolve(name), "#!/bin/sh\n" + body + "\n")
                        .toFile()
                        .setExecutable(true))
                .isTrue();
    }

    private String call(String function, String activeUnit) throws IOException {
        program("systemctl", "case \" $* \" in *' %s '*) ;; *) exit 3 ;; esac".formatted(activeUnit));
        String script = NodeShell.SCRIPT
                .replace("/etc/corosync", root.toString())
                .replace("/etc/pve", root + "/pve")
                .replace("/run/watchdog", root + "/watchdog")
                .replace("/var/lib/", root + "/")
                .replace("/sys/class/net", root.toString());
        Process shell = new ProcessBuilder("/bin/sh", "-c", "%s\nPATH=%s:$PATH\n%s".formatted(script, root, function))
                .redirectErrorStream(true)
                .start();
        return new String(shell.getInputStream().readAllBytes(), UTF_8);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            true  | System booted in EFI-mode but 'grub-efi-amd64' meta-package not installed!
            true  | Then reinstall GRUB with 'apt install --reinstall grub-efi-amd64'
            true  | WARN: /dev/disk/by-uuid/AB12-CD34 does not exist - clean '/etc/kernel/proxmox-boot-uuids'! - skipping
            true  | creation of mountpoint /var/tmp/espmounts/AB12-CD34 failed - skipping
            true  | umount of /dev/disk/by-uuid/AB12-CD34 failed - failure
            true  | No initrd-image /boot/initrd.img-6.8.12-9-pve found - skipping
            true  | No root= parameter in /etc/kernel/cmdline found!
            true  | E: bootctl is not available - make sure systemd-boot-tools is installed
            false | No /etc/kernel/proxmox-boot-uuids found, skipping ESP sync.
            false | Copying and configuring kernels on /dev/disk/by-uuid/AB12-CD34
            false | Setting up grub-efi-amd64 (2.12-9) ...
            """)
    void upgradeLogRepeatsEachBootLoaderWarningOnce(boolean isWarning, String line) throws IOException {
        Path log = Files.writeString(root.resolve("upgrade.log"), (line + "\r\n").repeat(2));
        assertThat(call("S=%s; upgrade_log".formatted(root), "none"))
                .isEqualTo("log %s\n%s".formatted(log, isWarning ? "message " + line + "\n" : ""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ovs-vswitchd | ovs-vsctl | echo vmbr0                          | openvswitch-switch
            ovs-vswitchd | ovs-vsctl | exit 1                              | openvswitch-switch
            ovs-vswitchd | ovs-vsctl | true                                |
            none         | ovs-vsctl | echo vmbr0                          |
            frr          | vtysh     | echo router openfabric 1            | frr
            frr          | vtysh     | echo ip route 10.0.0.0/8 10.1.1.1   | frr
            frr          | vtysh     | exit 1                              | frr
            frr          | vtysh     | echo frr version 10.3; echo end     |
            none         | vtysh     | echo router bgp 65000               |
            bird         | birdc     | true                                | bird2
            none         | ip        | echo tmpl src 10.0.0.1 dst 10.0.0.2 | strongswan-starter
            none         | ip        | echo 127.0.0.1 dev tun0 src 1.1.1.1 | tailscale
            none         | ip        | exit 2                              | tailscale
            none         | ip        | exit 2                              | libreswan
            none         | ip        | echo 127.0.0.1 dev eth0 src 1.1.1.1 |
            """)
    void networkServiceCountsOnlyIfItIsInUse(String unit, String program, String body, String expected)
            throws IOException {
        Files.writeString(root.resolve("corosync.conf"), "nodelist {\n node {\n  ring0_addr:127.0.0.1\n }\n}\n");
        Files.createFile(Files.createDirectory(root.resolve("tun0")).resolve("tun_flags"));
        Files.createFile(Files.createDirectory(root.resolve("eth0")).resolve("uevent"));
        Files.createFile(root.resolve("tun0/uevent"));
        program("ip", "echo 127.0.0.1 dev eth0 src 1.1.1.1");
        program(program, body);

        assertThat(Simulation.rows(call("network_packages", unit), "Network").keySet())
                .matches(packages -> expected == null ? packages.isEmpty() : packages.contains(expected));
    }

    @Test
    void backupServerTasksAreListedWithoutConsoles() throws IOException, NodeException {
        assertThat(call("backup_server_tasks", "none")).isEqualTo("[]\n");
        program("proxmox-backup-manager", "echo a warning >&2; echo '%s'".formatted(TASKS));

        assertThat(SshOperations.backupServerTasks("pbs", call("backup_server_tasks", "none")))
                .containsExactly("the Proxmox Backup Server task backup store:vm/100 is running on pbs");
    }

    @Test
    void runningBackupServerThatCannotBeQueriedIsNotIdle() throws IOException {
        program("proxmox-backup-manager", "echo connection refused >&2; exit 255");

        assertThat(call("backup_server_tasks", "proxmox-backup-proxy")).contains("failed: connection refused");
        assertThat(call("backup_server_tasks", "none")).isEqualTo("[]\n");
    }

    @Test
    void restartIsAdvisedWithQuorumUnlessOnlyOtherMembersAreArmed() throws IOException {
        program("sleep", "true");
        program("df", "echo; echo disk 1 1 500 1 /");
        program("touch", "echo touch: Input/output error; exit 1");
        Path members = Files.createDirectory(root.resolve("pve")).resolve(".members");
        Files.writeString(members, "\"quorate\": 0");
        assertThat(call("stop_if_unwritable", "none")).isEmpty();
        Files.writeString(members, "\"quorate\": 1");
        assertThat(call("stop_if_unwritable", "none"))
                .containsSubsequence("free space", "systemctl restart pve-cluster");
        Files.writeString(Files.createDirectory(root.resolve("pve/ha")).resolve("resources.cfg"), "vm: 100\n");
        assertThat(call("stop_if_unwritable", "none"))
                .contains("watchdog can reset")
                .doesNotContain("systemctl");
        Files.createDirectory(root.resolve("watchdog-mux.active"));
        assertThat(call("stop_if_unwritable", "none"))
                .containsSubsequence("free space", "do not delay", "systemctl restart pve-cluster");
    }

    @Test
    void failedUpgradeShowsItsLastAttemptAndTheRepair() throws IOException {
        program("systemd-run", "for last; do :; done; sh $last");
        Files.createFile(Files.createDirectories(root.resolve("dpkg/updates")).resolve("0001"));

        assertThat(call(
                        "start upgrade 'echo first'; start upgrade 'echo second; echo \"(Reading database\"'; result upgrade",
                        "list-units"))
                .contains("second", "run on the node: dpkg --configure -a")
                .doesNotContain("first", "Reading");
    }

    @Test
    void rebootIsDelayedByAServiceBecauseAReloadRestartsATimer() throws IOException {
        program("systemd-run", "while [ \"${1#--}\" != \"$1\" ]; do echo \"$1\"; shift; done; \"$@\"");
        program("sleep", "echo slept $1");

        String output = call("reboot_from \"$(cat /proc/sys/kernel/random/boot_id)\" && echo rebooted", "reboot");

        assertThat(output).endsWith("slept 2\nrebooted\n").doesNotContain("--on-");
    }
}
