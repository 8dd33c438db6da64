package holdfast.model.netfilter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.remote.probe.InlineScript;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Sections;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the part of {@code rules.pl} that precedes the kernel's state, with pveproxy as www-data (33). */
final class ProxyStateTest {

    @ParameterizedTest
    @CsvSource({
        "rw-r--r--, 0, 9999999999, ''",
        "rw-r-----, 33, 9999999999, ''",
        "rw-r-----, 0, 9999999999, unreadable pveproxy",
        "rw-------, 33, 9999999999, unreadable pveproxy",
        "rw-r--r--, 0, 1, stale pveproxy"
    })
    void accessListIsReadAsTheUserOfTheProxy(String mode, int group, long loaded, String state, @TempDir Path root)
            throws IOException {
        assumeTrue(Files.getAttribute(root, "unix:uid").equals(0), "only root can change its user");
        ScriptNode node = new ScriptNode(root)
                .moving("proc")
                .file("/etc/default/pveproxy", "DENY_FROM=all\n")
                .file("/proc/7/status", "Uid:\t33\t33\nGid:\t33\t33\n")
                .program("ss", "echo 'tcp LISTEN 0 9 *:8006 *:* users:((\"pveproxy worker\",pid=7,fd=6))'")
                .program("systemctl", "echo StateChangeTimestamp=@" + loaded);
        for (String directory : List.of("", "etc", "etc/default")) {
            Files.setPosixFilePermissions(root.resolve(directory), PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        Path file = root.resolve("etc/default/pveproxy");
        Files.setAttribute(file, "unix:gid", group);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
        String script = KernelRules.SCRIPT.body();
        String command = InlineScript.command(script.substring(0, script.indexOf("command_section(\"addresses\"")));

        String output = node.run(new ProbeCommand("rules", command, Duration.ofSeconds(9)))
                .stdout();

        assertThat(Sections.parse(output).text("proxy-states").orThrow().strip())
                .isEqualTo(state);
    }
}
