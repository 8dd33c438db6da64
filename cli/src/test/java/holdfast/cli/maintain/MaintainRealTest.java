package holdfast.cli.maintain;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.lab.container.SharedCluster;
import holdfast.remote.probe.ScriptFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Maintenance with the real apt, systemd and corosync. */
@Tag("containers")
class MaintainRealTest {

    private static final String PUBLISH = ScriptFile.beside(MaintainRealTest.class, "publish.sh");
    private static final String LOCK = "/etc/pve/priv/holdfast-maintenance";

    @TempDir
    private Path directory;

    private Invocation run(RealCluster cluster, String command, String... more) throws IOException {
        Path inventory = Files.writeString(directory.resolve("fleet.yml"), cluster.inventory("ops"));
        Path config = Files.writeString(
                directory.resolve("ssh_config"),
                "Host *\n  UserKnownHostsFile %s\n  IdentityAgent none\n".formatted(cluster.knownHosts()));
        // Clock measurements are imprecise under load.
        Path policy = Files.writeString(directory.resolve("policy.yml"), "time: { max_skew_ms: 20000 }\n");
        List<String> words = new ArrayList<>(
                List.of(command, "-i", inventory.toString(), "-F", config.toString(), "--policy", policy.toString()));
        words.addAll(List.of(more));
        return Program.in(directory.resolve("state")).run(words);
    }

    private static Invocation expect(int code, Invocation run) {
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(code);
        return run;
    }

    @Test
    void failedUpgradeKeepsFixesOutUntilItIsResumed() throws IOException {
        try (RealCluster cluster = RealCluster.standalone(1, Release.BOOKWORM)) {
            RealNode node = cluster.nodes().getFirst();
            node.sh(
                    PUBLISH
                            + "install_example; publish example 2 '' '[ -e /run/repaired ] || { echo broken script; exit 1; }'");
            String state = "find /var/lib/apt /var/lib/holdfast /var/tmp -type f 2>&1 | sort";
            String before = node.sh(state);
            assertThat(expect(0, run(cluster, "maintain", "--upgrade", "--check"))
                            .out())
                    .contains("1 package: example", "An upgrade cannot be undone");
            assertThat(node.sh(state)).isEqualTo(before);

            Path notice = directory.resolve("notice.json");
            Path receiver = Files.writeString(directory.resolve("receiver"), "#!/bin/sh\ncat >" + notice + "\n");
            assertThat(receiver.toFile().setExecutable(true)).isTrue();
            Invocation failed = expect(
                    4,
                    run(
                            cluster,
                            "maintain",
                            "--upgrade",
                            "--yes",
                            "--format",
                            "json",
                            "--notify",
                            "command=" + receiver));
            String id = failed.json().get("run").asString();
            assertThat(failed.err())
                    .contains(
                            "stopped at step upgrade",
                            "example is not fully installed",
                            "the maintenance lock",
                            "maintain --resume " + id);
            assertThat(notice).content().contains("holdfast: maintenance stopped", id);
            assertThat(expect(1, run(cluster, "fix", "--checks", "sshd.crypto", "--yes"))
                            .out())
                    .contains("maintain --abort " + id);
            assertThat(expect(1, run(cluster, "maintain", "--run", "true", "--yes"))
                            .out())
                    .contains("run " + id, "maintenance lock")
                    .doesNotContain("to continue");

            node.sh("touch /run/repaired");
            String resumed = expect(0, failed.program().run("maintain", "--resume", "last", "--yes", "-v"))
                    .out();
            assertThat(resumed).contains("example 1 -> 2", "/etc/example.conf.dpkg-dist", "(run " + id + ")");

            assertThat(node.sh("dpkg-query -W -f '${Status} ${Version} ' example; cat /etc/example.conf; [ ! -e %s ]"
                                    .formatted(LOCK))
                            .strip())
                    .isEqualTo("install ok installed 2 modified");
            assertThat(expect(0, run(cluster, "maintain", "--upgrade", "--yes")).out())
                    .contains("nothing to do");
            assertThat(expect(0, failed.program().run("history", id)).out())
                    .contains("pve1: applied", "continued", "upgrade 1 package", "nothing to undo")
                    .doesNotContain("\nchecks");
            expect(0, failed.program().run("history", "verify"));
        }
    }

    /** Runs the command that an earlier one has printed after this label. */
    private static Invocation follow(Invocation earlier, String label) {
        String line = earlier.out()
                .lines()
                .filter(one -> one.startsWith(label))
                .findFirst()
                .orElseThrow();
        List<String> words =
                List.of(line.substring(line.indexOf(" maintain ") + 1).split(" "));
        return earlier.program().run(words);
    }

    @Test
    @Tag("exhaustive")
    void printedCommandsEndRunWithDeadOsdAndRebootAfterUpgradeInPlace() throws IOException {
        try (RealCluster cluster = RealCluster.standalone(1, Release.TRIXIE)) {
            RealNode node = cluster.nodes().getFirst();
            node.sh(PUBLISH + "install_example; publish example 2 '' 'touch /run/reboot-required'");

            Path notice = directory.resolve("notice.json");
            Invocation upgraded = expect(
                    0,
                    run(cluster, "maintain", "--upgrade", "--in-place", "--yes", "--notify", "command=cat >" + notice));

            assertThat(notice).content().contains("reboot needed: pve1");
            assertThat(upgraded.out())
                    .contains("pve1: done", "needed: ", "maintain --reboot if-needed --unmovable shutdown -l pve1 -i ");
            assertThat(expect(0, run(cluster, "maintain", "--upgrade", "--in-place", "--yes"))
                            .out())
                    .contains("nothing to do", "to reboot");

            node.sh(ScriptFile.beside(MaintainRealTest.class, "osd.sh"));
            Invocation paused = expect(6, run(cluster, "maintain", "--pause", "drained", "--yes"));
            node.sh("systemctl stop ceph-osd@0");

            Invocation stopped = expect(4, follow(paused, "to continue:"));
            Invocation refused = expect(4, follow(stopped, "to abort:"));
            assertThat(List.of(stopped.out(), refused.out()))
                    .allMatch(out -> out.contains("systemctl status ceph-osd@0"));
            assertThat(refused.program().run("status").out()).contains("unfinished");
            assertThat(expect(0, follow(refused, "to end the run")).out())
                    .contains("pve1: aborted", "osd.0 is not running");
            assertThat(refused.program().run("status").out()).doesNotContain("unfinished");
            node.sh("[ ! -e %s ]".formatted(LOCK));
        }
    }

    @Test
    @Tag("exhaustive")
    void pausedNodeMustHaveItsBridgePortAgain() throws IOException {
        try (RealCluster cluster = RealCluster.standalone(1, Release.TRIXIE)) {
            RealNode node = cluster.nodes().getFirst();
            node.sh("""
                    ip link add guests type bridge && ip link add uplink type veth peer name switch
                    ip link set uplink master guests
                    for link in guests uplink switch; do ip link set $link up; done
                    printf 'iface guests inet manual\\n\\tbridge-ports uplink\\n' >>/etc/network/interfaces
                    """);
            Invocation paused = expect(6, run(cluster, "maintain", "--pause", "drained", "--deadline", "1h", "--yes"));
            assertThat(paused.out())
                    .contains("pve1: paused", "the maintenance lock", "maintain --resume", "No node is started after");

            node.sh("ip link set uplink nomaster");
            assertThat(expect(4, paused.program().run("maintain", "--resume", "last", "--yes", "--wait", "1s"))
                            .out())
                    .contains("the interface uplink is no longer a port of guests", "--accept-changes")
                    .doesNotContain("No node is started after");
            Invocation accepted = expect(
                    0,
                    paused.program()
                            .run(
                                    "maintain",
                                    "--resume",
                                    "last",
                                    "--yes",
                                    "--accept-changes",
                                    "--wait",
                                    "3m",
                                    "--format",
                                    "json"));
            assertThat(accepted.json().at("/nodes/0/differences/0").asString()).contains("uplink");
        }
    }

    @Test
    @Tag("exhaustive")
    void harmfulUpgradesAreRefused() throws IOException {
        try (RealCluster cluster = RealCluster.standalone(1, Release.TRIXIE)) {
            RealNode node = cluster.nodes().getFirst();
            node.sh(PUBLISH + "install_example; publish pve-manager 10.0.1");
            assertThat(expect(1, run(cluster, "maintain", "--upgrade", "--yes")).out())
                    .contains("pve-manager");
            node.sh(PUBLISH + "publish example 2 'Conflicts: sudo'; apt-mark auto sudo");
            assertThat(expect(1, run(cluster, "maintain", "--upgrade", "--yes")).out())
                    .contains("sudo");
            node.sh(PUBLISH + "publish example 2 'Conflicts: sqlite3'; apt-mark auto sqlite3");
            assertThat(expect(1, run(cluster, "maintain", "--upgrade", "--yes")).out())
                    .contains("--allow-removal sqlite3");
            node.sh("apt-mark hold example");
            assertThat(expect(0, run(cluster, "maintain", "--upgrade", "--yes")).out())
                    .contains("example");
            node.sh("echo 'deb [trusted=yes] http://127.0.0.1:9/ ./' >/etc/apt/sources.list.d/updates.list");
            assertThat(expect(1, run(cluster, "maintain", "--upgrade", "--yes")).out())
                    .contains("apt-get update");
        }
    }

    @Test
    @Tag("exhaustive")
    void commandRunsOnEachMemberAndAbortReleasesLock() throws IOException {
        RealCluster cluster = SharedCluster.hardened(Release.BOOKWORM);
        // Container nodes have no ha-manager.
        cluster.onEveryNode(node -> node.sh("systemctl stop pve-ha-crm"));
        cluster.node("pve1").sh(": >/etc/pve/ha/resources.cfg; rm -f /etc/pve/ha/manager_status");
        Path log = directory.resolve("log");
        String command = "echo $HOLDFAST_NODE $HOLDFAST_CLUSTER >>%s; [ $(wc -l <%s) = 1 ]".formatted(log, log);
        Invocation failed =
                expect(4, run(cluster, "maintain", "--run", command, "--yes", "--format", "json", "--time-factor=3"));
        assertThat(Files.readAllLines(log))
                .hasSize(2)
                .doesNotHaveDuplicates()
                .allMatch(line -> line.matches("pve\\d lab"));
        cluster.node("pve3").sh("test -s %s/holder".formatted(LOCK));

        String id = failed.json().get("run").asString();
        expect(0, failed.program().run("maintain", "--abort", id, "--yes"));
        cluster.node("pve3").sh("test ! -e " + LOCK);
        expect(2, failed.program().run("maintain", "--resume", id, "--yes"));

        cluster.node("pve3").stopCorosync();
        assertThat(expect(1, run(cluster, "maintain", "-l", "pve1", "--run", command, "--yes", "--time-factor=3"))
                        .out())
                .contains("pve3");
        assertThat(Files.readAllLines(log)).hasSize(2);
    }
}
