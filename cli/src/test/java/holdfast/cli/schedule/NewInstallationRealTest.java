package holdfast.cli.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.lab.container.ExecOutcome;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Takes a node with the facts of an installation from the ISO through the README's commands, as an ordinary user. */
@Tag("containers")
@Tag("exhaustive")
final class NewInstallationRealTest {

    @Test
    void readmeCommandsHardenTheNodeAndScheduleItsScan(@TempDir Path directory) throws IOException {
        try (RealCluster lab = Controller.start(2, Release.TRIXIE, directory)) {
            RealNode controller = lab.node("pve1");
            RealNode node = lab.node("pve2");
            node.resembleIsoInstallation();
            assertThat(node.exec("command -v sudo").exit()).isNotZero();
            controller.sh(
                    "install -d -o ops /home/ops/fleet && install -o ops -m 600 /dev/null /home/ops/.ssh/id_ed25519");
            controller.writeFile(
                    "/home/ops/.ssh/id_ed25519", Files.readString(lab.keys().privateKey()));
            controller.writeFile("/etc/ssh/ssh_known_hosts", Files.readString(lab.knownHosts()));
            List<String> commands = Files.readAllLines(Path.of("../README.md")).stream()
                    .filter(line -> line.startsWith("    holdfast "))
                    .map(line -> line.replaceAll("^ +holdfast | +#.*", "").replace("pve1.example.com", node.address()))
                    .toList();

            assertThat(run(controller, commands.get(0) + " -v").out().replaceAll("\\s+", " "))
                    .contains("apt has never fetched its package lists", "enabled without a subscription");
            // These options replace the prompts.
            ExecOutcome init = run(
                    controller,
                    commands.get(1)
                            + " --yes --trust --approve-access --admin-user anna --update-channel no-subscription"
                            + " --admin-network " + lab.subnet());
            // Without package lists, the pending updates are unknown.
            assertThat(init.exit()).as(init.out() + init.err()).isEqualTo(3);
            assertThat(node.exec("apt-get update -o Dir::State::lists=$(mktemp -d) 2>&1")
                            .out())
                    .contains("401  Unauthorized");
            ExecOutcome fix = run(controller, commands.get(2) + " --yes --time-factor 3");
            assertThat(node.sh("runuser -u anna -- sudo -n id -u; sshd -T | grep ^permitrootlogin; date +%z"))
                    .as(fix.out() + fix.err())
                    .isEqualTo("0\npermitrootlogin no\n-0300\n");
            node.sh("apt-get -qq update && grep -q no-subscription /etc/apt/sources.list.d/ceph.sources");

            TreeSet<String> remaining = new TreeSet<>();
            new JsonMapper()
                            .readTree(run(controller, "scan --time-factor 3 --format json")
                                    .out())
                            .findParents("check")
                            .stream()
                            .filter(finding ->
                                    finding.path("status").asString("").matches("fail|unknown"))
                            .forEach(finding ->
                                    remaining.add(finding.get("check").asString()));
            assertThat(remaining).noneMatch(check -> check.matches("(sshd|firewall)\\..*|updates.possible"));
            succeeds(controller, commands.get(3) + " --until 30d --why later " + String.join(" ", remaining));
            succeeds(controller, commands.get(4) + " --approve");
            assertThat(controller.sh("systemctl is-active holdfast-scan.timer")).isEqualTo("active\n");
        }
    }

    private static ExecOutcome run(RealNode controller, String command) {
        return controller.exec("cd /home/ops/fleet && runuser -u ops -- " + Controller.PROGRAM + " " + command);
    }

    private static void succeeds(RealNode controller, String command) {
        ExecOutcome outcome = run(controller, command);
        assertThat(outcome.exit())
                .as("%s%n%s%s", command, outcome.out(), outcome.err())
                .isZero();
    }
}
