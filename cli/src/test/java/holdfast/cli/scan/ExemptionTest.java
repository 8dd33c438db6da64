package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.replay.Replay;
import holdfast.output.report.ReportFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ExemptionTest {

    @Test
    void exemptionIsNamedInEveryFormatAndIsNotNewlyFixed(@TempDir Path directory) throws IOException {
        Replay cluster = Replay.of(Replay.PVE9, directory).section("access.files", "factors", "");
        Path policy = Files.writeString(directory.resolve("policy.yml"), "profile: baseline\n");
        Path notices = directory.resolve("notices");
        String[] scan = {
            "scan",
            "--checks",
            "access.second-factor",
            "--policy",
            policy.toString(),
            "--since",
            "last",
            "--notify",
            "command=cat >" + notices
        };
        assertThat(cluster.run(scan).code()).isEqualTo(1);

        Files.writeString(policy, "access: { without_second_factor: [anna.admin@pve, root@pam] }\n");
        Invocation exempted = cluster.run(scan);
        assertThat(exempted.code()).isZero();
        assertThat(exempted.out().replaceAll("\\s+", " "))
                .contains(
                        "exempted: access.second-factor on cluster recorded (access.without_second_factor: anna.admin@pve, root@pam)",
                        "1 accepted")
                .doesNotContain("newly fixed");
        assertThat(notices)
                .content()
                .contains("exempted by policy (access.without_second_factor: anna.admin@pve, root@pam)");

        for (String format : ReportFormat.labels()) {
            String report = cluster.program()
                    .run("report", "show", "last", "--since", "last", "--format", format)
                    .out();
            assertThat(report)
                    .as(format)
                    .doesNotContainIgnoringCase("newly fixed")
                    .contains(
                            format.equals("prometheus")
                                    ? "holdfast_check_exempted{"
                                    : "access.without_second_factor: anna.admin@pve, root@pam");
            assertThat(format.startsWith("csv") || report.contains("baseline"))
                    .as("%s names the profile", format)
                    .isTrue();
        }
        assertThat(cluster.program().run("history", "verify").code()).isZero();
    }

    @Test
    void htmlReportOpensWithWhatToDo(@TempDir Path directory) {
        Replay cluster = Replay.of(Replay.PVE9, directory);
        cluster.run("scan");
        cluster.fault("pve1", "sshd.")
                .fault("pve2", "time.")
                .fault("pve2", "firewall.")
                .fault("pve2", "proxmox.services");
        String page = cluster.run("scan", "--format", "html").out();
        String summary = page.substring(page.indexOf("<div class=\"summary\">"), page.indexOf("<ul class=\"numbers\">"))
                .replace('\n', ' ');
        assertThat(summary)
                .contains("1 of 3 nodes complies with the policy", "5 open failures, up from 0 in the previous scan")
                .contains(
                        "The firewall service is not running",
                        "fixable by holdfast",
                        "SSH accepts passwords</a></td> <td>pve1")
                .doesNotContain("reachable from untrusted networks");
        assertThat(summary).containsSubsequence("What to do", "firewall", "time daemon", "State");
    }
}
