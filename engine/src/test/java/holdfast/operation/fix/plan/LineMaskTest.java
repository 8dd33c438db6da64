package holdfast.operation.fix.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LineMaskTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            /etc/x | SetEnv KEY=secret | SetEnv ***
            /etc/x | Environment=KEY=secret | Environment=***
            /etc/x | action = notify[token=secret] | action = ***
            /etc/x | action(type="omhttp" pwd="secret") | action(***
            /etc/x | Acquire::http::Proxy "http://secret"; | Acquire::http::Proxy ***
            /etc/x | `# secret` | `# ***`
            /etc/x | `AllowUsers ann # secret` | `AllowUsers ann # ***`
            /etc/x | server ntp.example.com key 7 | server ***
            /etc/x | PIN=1234 | PIN=***
            /etc/x | port=1; curl secret | port=***
            /etc/x | secret | ***
            /etc/x | user:secret | ***
            /etc/x | c2VjcmV0== | ***
            /etc/x | https://example.com/secret now | ***
            /etc/fail2ban/x | `  secret word` | `  ***`
            /etc/pve/firewall/cluster.fw | `IN ACCEPT -dport 22 #secret` | `IN ACCEPT -dport 22 # ***`
            /root/.ssh/authorized_keys | from="192.0.2.1",command="x secret" ssh-rsa AAAAB ann | from="192.0.2.1",command="***" ssh-rsa AAAAB ann
            """)
    void valueIsHidden(String path, String line, String shown) {
        assertThat(LineMask.apply(path, line)).isEqualTo(shown);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Match User ann Address 192.0.2.0/24,2001:db8::/32",
                "    PermitRootLogin prohibit-password",
                "PasswordAuthentication yes",
                "DenyUsers olddev",
                "Port 2222",
                "ignoreip = %(known/ignoreip)s 192.0.2.7",
                "keep=14",
                "/var/log/pveproxy/access.log {",
                "\tdaily",
                "[Service]",
                ""
            })
    void accessAndLimitsStayVisible(String line) {
        assertThat(LineMask.apply("/etc/x", line)).isEqualTo(line);
    }

    @Test
    void continuedValueHasNoKeyword() {
        assertThat(LineMask.apply("/etc/x", List.of("ExecStart=/bin/login \\", "  secret --quiet", "Nice=1")))
                .containsExactly("ExecStart=***", "  ***", "Nice=***");
    }

    @Test
    void editHidesUnchangedAndMovedLines() {
        Optional<String> before = Optional.of("SetEnv A=secret\nLogLevel QUIET\nBanner /secret\nUseDNS no\n");
        Optional<String> after = Optional.of("LogLevel INFO\nBanner /secret\nUseDNS no\nSetEnv A=secret\n");

        assertThat(new PlannedFile("/etc/x", "/etc/x", before, after, after, "", "0644", false).diff())
                .contains("-LogLevel QUIET", "+LogLevel INFO", " Banner ***", "+SetEnv ***")
                .noneMatch(line -> line.contains("secret"));
    }
}
