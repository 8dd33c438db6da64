package holdfast.model.netfilter;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Cidr;
import holdfast.remote.probe.InlineScript;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Sections;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TcpWrappersTest {

    /** A semicolon ends a line. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            sshd: 10.77.;                                  | sshd: ALL;              | 10.99.0.20   | refused
            sshd: 10.99.0.20;                              | sshd: ALL;              | 10.99.0.20   | admitted
            sshd: 10.99.0.20;                              | sshd: ALL;              | 10.99.0.0/24 | refused
            ALL: 10.77.0.0/255.255.0.0, \\; 10.99.0.0/24;  | ALL: ALL;               | 10.99.0.20   | admitted
            sshd: 10.99.0.20/32;                           | ALL:ALL;                | 10.99.0.20   | admitted
            sshd: 10.99.0.20/255.255.255.255;              | ALL:ALL;                | 10.99.0.20   | refused
            sshd: 10.99.0.20/24;                           | ALL:ALL;                | 10.99.0.20   | refused
            sshd: 10.99.0.20                               | ALL:ALL;                | 10.99.0.20   | refused
            sshd: 10.77.* :allow;sshd:ALL:spawn secret:deny; | ""                    | 10.99.0.20   | refused
            "" | ALL EXCEPT rpcbind: ALL EXCEPT 10. EXCEPT 10.99.0.20 # 10.1.1.1 old; | 10.99.0.20   | refused
            ""                                             | sshd-session: ALL;      | 10.99.0.20   | admitted
            ""                                             | ALL: PARANOID;          | 10.99.0.20   | unknown
            sshd: .example.com;                            | ALL: ALL;               | 10.99.0.20   | unknown
            sshd: 10.99.0.20 # backup server;              | SSHD: ALL;              | 10.99.0.20   | admitted
            sshd: 10.99.0.20 # backup server;              | SSHD: ALL;              | 10.99.0.21   | refused
            "" | sshd: 203.0.113.5 # ticket 4711 of 12.03.2024;  # secret: brute force; | 10.99.0.20 | admitted
            sshd: [fd00:7::]/64;                           | ALL: ALL;               | fd00:7::20   | admitted
            sshd: [fd00:7::]/64;                           | ALL: ALL;               | fd00:8::20   | refused
            """)
    void firstMatchingRuleDecides(String allow, String deny, String client, String result, @TempDir Path root) {
        String script = "# requires: sections tcp-wrappers\nsection('wrappers', tcp_wrappers());";
        String output = new ScriptNode(root)
                .file("/etc/hosts.allow", allow.replace(';', '\n'))
                .file("/etc/hosts.deny", deny.replace(';', '\n'))
                .run(new ProbeCommand("wrappers", InlineScript.command(script), Duration.ofSeconds(60)))
                .stdout();

        assertThat(output).doesNotContain("secret");
        assertThat(TcpWrappers.of(Sections.parse(output))
                        .refusal("sshd", Cidr.parse(client).orElseThrow())
                        .map(refused -> refused.isCertain() ? "refused" : "unknown")
                        .orElse("admitted"))
                .isEqualTo(result);
    }
}
