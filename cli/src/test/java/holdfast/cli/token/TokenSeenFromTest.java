package holdfast.cli.token;

import static holdfast.cli.token.TokenNodes.output;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.cli.Program;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The {@code token} subcommands that evaluate who called from where. */
final class TokenSeenFromTest extends OwnState {

    private static final String LOG = "/var/log/pveproxy/access.log";
    private static final String USER = "olga.operator@pve";

    private static String line(String who, String address) {
        return "::ffff:%s - %s [%s] \"GET /api2/json/version HTTP/1.1\" 200 63\n"
                .formatted(
                        address,
                        who,
                        DateTimeFormatter.ofPattern("dd/MM/uuuu:HH:mm:ss xx")
                                .format(Instant.now().atZone(ZoneOffset.UTC)));
    }

    @Test
    @Tag("integration")
    @Tag("exhaustive")
    void tokensFromLogsAndHistoryAreListedAndRevoked() throws IOException {
        TokenNodes.assumePerl();
        try (SimulatedCluster cluster = TokenNodes.start(2)) {
            for (String name : List.of("old", "new", "other")) {
                output(
                        cluster,
                        0,
                        TokenNodes.create(
                                USER + "!" + name,
                                "--secret-file",
                                directory.resolve(name).toString()));
            }
            cluster.node(1).file(LOG, line(USER + "!old", "192.0.2.7"));
            Program.of(cluster)
                    .run(Stream.concat(
                                    Stream.of("scan", "--checks", "access.unused-tokens"),
                                    TokenNodes.with(cluster).stream())
                            .toList());
            cluster.node(1).file(LOG, line(USER + "!other", "192.0.2.70"));
            cluster.node(2).file(LOG, line(USER + "!new", "192.0.2.7") + line(USER, "192.0.2.7"));

            assertThat(output(cluster, 0, "list", "--seen-from", "192.0.2.7"))
                    .contains("!old", "!new")
                    .doesNotContain("!other");
            assertThat(output(cluster, 0, "list", "--seen-from", "192.0.2.0/24", "--store", "none"))
                    .contains("2 tokens", "!other", "!new");
            assertThat(output(cluster, 3, "list", "--seen-from", "192.0.2.7", "-l", "pve1"))
                    .contains("pve2");
            assertThat(output(cluster, 3, "narrow", USER + "!other", "-l", "pve1"))
                    .contains("pve2");
            output(cluster, 3, "narrow", USER + "!old");

            output(cluster, 0, "revoke", "--seen-from", "192.0.2.7", "--check");
            Invocation declined = Program.of(cluster)
                    .answering(
                            List.of("no"),
                            Stream.concat(
                                            Stream.of("token", "revoke", USER + "!old"),
                                            TokenNodes.with(cluster).stream())
                                    .toArray(String[]::new));
            assertThat(declined.code()).isEqualTo(4);
            assertThat(output(cluster, 0, "revoke", "--seen-from", "192.0.2.7", "--yes", "--watch", "0"))
                    .contains("401", "pve1, pve2");
            assertThat(cluster.node(2).read("/etc/pve/user.cfg"))
                    .contains("!other")
                    .doesNotContain("!old", "!new");
            output(cluster, 0, "revoke", "--seen-from", "192.0.2.7", "--yes");
        }
    }

    @Test
    void revokeNeedsEitherTokenOrAddress() {
        assertThat(Invocation.of("token", "revoke").err()).contains("either a token");
        assertThat(Invocation.of("token", "revoke", "a@pve!ci", "--seen-from", "192.0.2.7")
                        .err())
                .contains("either a token");
        assertThat(Invocation.of("token", "list", "--seen-from", "ci.example").code())
                .isEqualTo(2);
    }
}
