package holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/guides/tutorial.md as an ordinary user, with a simulated node and a stand-in for systemctl. */
@Tag("integration")
final class TutorialTest {

    private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");

    private static final String SYSTEMCTL = """
            #!/bin/sh
            case "$*" in
            *show*) printf '%s\\n' LoadState=loaded ActiveState=active UnitFileState=enabled NextElapseUSecRealtime=tomorrow Result=success ExecMainStatus=0 ;;
            esac
            """;

    private static final String SHELL = """
            export JAVA_TOOL_OPTIONS="-Dholdfast.systemctl=$HOME/systemctl -Dholdfast.units=$HOME/units"
            export HOLDFAST_NOTIFY="command=cat >>$HOME/notifications"
            mkdir -p fleet && cd fleet;\s""";

    @Test
    void commandsLeadToHardenedNodeAndTimer(@TempDir Path home) throws IOException, InterruptedException {
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            cluster.node(1)
                    .without("/etc/ssh/sshd_config.d/00-root.conf")
                    .without("/etc/pve/priv/tfa.cfg")
                    .without("/etc/pve/domains.cfg")
                    .file(
                            "/etc/ssh/sshd_config",
                            "Include sshd_config.d/*.conf\nPermitRootLogin yes\nKbdInteractiveAuthentication no\nUsePAM yes\n");
            cluster.node(1)
                    .file("/etc/pve/user.cfg", "user:root@pam:1:0::::::\n")
                    .file("/etc/pve/priv/token.cfg", "")
                    .file("/etc/pve/priv/shadow.cfg", "");
            OrdinaryUser.give(cluster.directory());
            Files.setPosixFilePermissions(
                    Files.writeString(home.resolve("systemctl"), SYSTEMCTL),
                    PosixFilePermissions.fromString("rwxr-xr-x"));
            // These options replace the prompts, and the parts that need a real machine.
            Map<String, List<String>> options = Map.of(
                    "init",
                    List.of(
                            "-F",
                            cluster.sshConfig().toString(),
                            "--known-hosts",
                            "known_hosts",
                            "--yes",
                            "--approve-access",
                            "--admin-user",
                            "anna",
                            "--trust"),
                    "fix",
                    List.of("--yes"),
                    "waive",
                    List.of("access.second-factor", "--until", "30d", "--why", "hardware keys are on order"),
                    "schedule install",
                    List.of("--user-unit", "--program", "/bin/true", "--approve"),
                    "schedule status",
                    List.of("--user-unit"));

            Map<String, Launched> runs = new LinkedHashMap<>();
            for (String line : commands()) {
                String name = line.replaceFirst("^(schedule \\w+|\\w+).*", "$1");
                Stream<String> words = WORD.matcher(line.replace("pve.example.com", "pve1"))
                        .results()
                        .map(word -> word.group(1) == null ? word.group() : word.group(1));
                Launched run = Launched.in(
                        home,
                        SHELL,
                        Stream.concat(words, options.getOrDefault(name, List.of()).stream())
                                .toArray(String[]::new));
                // Two-factor authentication is missing until it is waived.
                assertThat(run.code())
                        .as("%s%n%s", line, run.output())
                        .isEqualTo(name.equals("fix") || name.equals("scan") ? 1 : 0);
                runs.put(name, run);
            }

            assertThat(runs.keySet()).containsSubsequence("init", "fix", "scan", "waive", "schedule install", "notify");
            assertThat(home.resolve("fleet/fleet.yml")).content().doesNotContain("ansible_user");
            assertThat(home.resolve("fleet/holdfast.local.yml")).content().contains("user: anna");
            assertThat(home.resolve("units/holdfast-scan.service")).content().contains("--since approved", "--notify");
            assertThat(home.resolve("notifications")).content().contains("holdfast.notice/1");
            assertThat(home.resolve("fleet/fleet.html"))
                    .content()
                    .contains("2 failures on 1 of 1 node", "hardware keys are on order");
            // The simulated release is past its end of life, and the test creates no named administrator.
            assertThat(Objects.requireNonNull(runs.get("scan")).output())
                    .contains("updates.possible", "access.named-administrators")
                    .doesNotContain("config.drift");
        }
    }

    private static List<String> commands() throws IOException {
        return Files.readAllLines(Path.of("../docs/guides/tutorial.md")).stream()
                .filter(line -> line.startsWith("    holdfast ") || line.startsWith("$ holdfast "))
                .map(line -> line.split("holdfast ", 2)[1])
                .toList();
    }
}
