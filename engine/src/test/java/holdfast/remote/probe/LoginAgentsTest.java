package holdfast.remote.probe;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoginAgentsTest {

    /** In the settings, ~ is a line break. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            7   | tailscaled                  | {"RunSSH": true, "WantRunning": true}      | Tailscale SSH
            7   | tailscaled                  | {"RunSSH": false, "WantRunning": true}     |
            7   | tailscaled                  | {"RunSSH": true, "WantRunning": false}     |
            7 1 | tailscaled                  | {"RunSSH": true, "WantRunning": true}      |
            7   | tailscaled                  | failed to connect                          | Tailscale (its preferences could not be read)
            7   | teleport start              | auth_service:~  enabled: no                | Teleport
            7   | teleport start              | ssh_service:~  pam:~    enabled: no        | Teleport
            7   | teleport start              | ssh_service:~  x: y~app_service:~  enabled: no | Teleport
            7   | teleport start              | ssh_service: # off~~  enabled: "no"        |
            7   | teleport start -c /missing  | ssh_service:~  enabled: false              | Teleport
            7   | teleport start --roles=node | ssh_service:~  enabled: false              | Teleport
            7   | teleport start --roles app  | version: v3                                |
            """)
    void onlyAnAgentThatAcceptsLoginsToTheNodeIsFound(
            String pids, String command, String settings, String found, @TempDir Path root) {
        String name = command.replaceFirst(" .*", "");
        Output output = new ScriptNode(root)
                .moving("proc")
                .file("/proc/7/comm", name + "\n")
                .file("/proc/7/status", "Name:\t%s\nNSpid:\t%s\n".formatted(name, pids))
                .file("/proc/7/cmdline", (command + " ").replace(' ', '\0'))
                .file("/etc/teleport.yaml", settings.replace('~', '\n') + "\n")
                .program("tailscale", "cat @ROOT@/etc/teleport.yaml")
                .run(new ProbeCommand(
                        "agents",
                        InlineScript.command("# requires: login-agents\nlogin_agents();"),
                        Duration.ofSeconds(9)));

        assertThat(output.ok()).isTrue();
        assertThat(output.stdout()).isEqualTo(found == null ? "" : "#: agents\n%s\n#= 0\n".formatted(found));
    }
}
