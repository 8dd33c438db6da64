package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The script that queries a node's sshd: anything it cannot determine makes the result unknown. */
@Tag("integration")
final class SshdScanTest {

    private static final String MATCH = "Match Group staff\n    PermitRootLogin no\n";

    private static final Map<String, Consumer<SimulatedNode>> FAULTS = Map.of(
            "ring1.invalid in corosync.conf does not resolve on this node",
            node -> node.file(
                    "/etc/corosync/corosync.conf",
                    node.read("/etc/corosync/corosync.conf")
                            .replaceFirst("ring0_addr: (\\S+)", "ring0_addr: $1\n    ring1_addr: ring1.invalid")),
            "/etc/pve/datacenter.cfg could not be read",
            node -> node.without("/etc/pve/datacenter.cfg").file("/etc/pve/datacenter.cfg/is-a-directory", ""),
            "the users cannot be listed",
            node -> node.file("/etc/ssh/sshd_config.d/staff.conf", MATCH).file("/bin/getent", "#!/bin/sh\nexit 1\n"),
            "when sshd last loaded its configuration",
            node -> node.without("/proc/uptime"));

    @Test
    void missingInformationMakesResultUnknown() throws IOException {
        for (Map.Entry<String, Consumer<SimulatedNode>> fault : FAULTS.entrySet()) {
            try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
                assertThat(rootLogin(cluster).with("pass")).containsExactly("pve1 sshd.root-login");

                fault.getValue().accept(cluster.node(1));

                Invocation run = rootLogin(cluster);
                assertThat(run.with("unknown")).as(fault.getKey()).containsExactly("pve1 sshd.root-login");
                assertThat(run.message("pve1", "sshd.root-login")).contains(fault.getKey());
            }
        }
    }

    @Test
    void expiringLoginIsNotedAndChangesNoExitCode() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            String[] options = {"--checks", "sshd.break-glass", "-u", "ops", "-b"};
            Invocation before = SimulatedScan.run(cluster, options);
            LocalDate day = LocalDate.now(ZoneOffset.UTC).plusDays(2);
            SimulatedNode node = cluster.node(2);
            node.file(
                    "/etc/shadow",
                    node.read("/etc/shadow").replaceFirst("(?m)^(ops:.*)::$", "$1:%d:".formatted(day.toEpochDay())));

            Invocation after = SimulatedScan.run(cluster, options);

            assertThat(before.err()).doesNotContain("chage");
            assertThat(after.err()).contains("pve2", day.toString(), "chage -E -1 ops");
            assertThat(after.code()).isEqualTo(before.code()).isZero();
        }
    }

    private static Invocation rootLogin(SimulatedCluster cluster) {
        return Invocation.of(
                "scan",
                "-i",
                cluster.inventory().toString(),
                "-F",
                cluster.sshConfig().toString(),
                "-l",
                "pve1",
                "--checks",
                "sshd.root-login",
                "--format",
                "json");
    }
}
