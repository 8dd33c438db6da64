package holdfast.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.JsonSchemas;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.output.report.FailedLoginsReport;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** {@code holdfast access failures}, and the checks that use the same counts, on log lines of sshd and pvedaemon. */
@Tag("integration")
final class AccessFailuresTest {

    private final StringBuilder journal = new StringBuilder();
    private long time = Instant.now().getEpochSecond() - 7000;
    private int process = 1000;

    /** Appends a line from a new process, a few seconds after the previous line. */
    private AccessFailuresTest line(String program, String text) {
        time += 5;
        journal.append("%d.123456 pve1 %s[%d]: %s\n".formatted(time, program, process++, text));
        return this;
    }

    private static Invocation run(SimulatedCluster cluster, String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of(
                "-i", cluster.inventory().toString(), "-F", cluster.sshConfig().toString()));
        return Invocation.of(all.toArray(String[]::new));
    }

    @Test
    void unknownUserNamesDoNotLeaveNode() throws IOException {
        line("sshd", "Failed password for invalid user hunter2 from 203.0.113.9 port 4711 ssh2");
        line("sshd", "Failed password for root from 198.51.100.1 port 1 ssh2 from 203.0.113.9 port 4712 ssh2");
        line("sshd-session", "Invalid user admin from 2001:db8::9 port 4713");
        line("sshd-session", "Connection closed by authenticating user ops 203.0.113.10 port 4714 [preauth]");
        line("pvedaemon", "authentication failure; rhost=::ffff:203.0.113.11 user=root@pam msg=invalid credentials");
        line(
                "pvedaemon",
                "authentication failure; rhost=::ffff:203.0.113.11 user=s3cret@pve msg=no such user ('s3cret@pve')");
        line("pveproxy", "authentication failure: invalid token value!");
        line("sshd", "Accepted publickey for ops from 192.0.2.7 port 4 ssh2: ED25519 SHA256:x");
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            cluster.node(1).file("/state/journal", journal.toString());
            Invocation failures = run(cluster, "access", "failures");
            assertThat(failures.code()).as(failures.out() + failures.err()).isZero();
            assertThat(failures.out().replaceAll(" +", " "))
                    .contains(
                            "203.0.113.9 (unknown user) SSH",
                            "2001:db8::9 (unknown user) SSH",
                            "203.0.113.10 ops SSH",
                            "203.0.113.11 root@pam web interface and API",
                            "? (unknown user) API token")
                    .doesNotContain("hunter2", "s3cret", "admin", "198.51.100.1", "192.0.2.7");
            Invocation json = run(cluster, "access", "failures", "--format", "json", "--since", "90m");
            assertThat(JsonSchemas.errors(FailedLoginsReport.SCHEMA_RESOURCE, json.out()))
                    .isEmpty();
        }
    }

    @Test
    void omittedRowsAreCounted() throws IOException {
        int addresses = 1200;
        for (int i = 0; i < addresses; i++) {
            line("sshd", "Failed password for root from 2001:db8::%x port 4711 ssh2".formatted(i + 1));
        }
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            cluster.node(1).file("/state/journal", journal.toString());
            JsonNode node = run(cluster, "access", "failures", "--format", "json")
                    .json()
                    .at("/nodes/0");
            assertThat(node.get("omitted").asInt())
                    .isPositive()
                    .isEqualTo(addresses - node.get("failures").size());
            assertThat(run(cluster, "access", "failures").out()).contains("and 1160 more with fewer failures");
        }
    }

    @Test
    void omittedRowsCountForTheirUser() throws IOException {
        for (int i = 0; i < 500; i++) {
            for (int attempt = 0; attempt < 2; attempt++) {
                line("sshd", "Failed password for invalid user x from 2001:db8::%x port 4 ssh2".formatted(i + 1));
            }
            line("sshd", "Failed password for root from 2001:db8:1::%x port 4 ssh2".formatted(i + 1));
        }
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            assertThat(authFailures(cluster)).startsWith("500 logins failed in the last 24 hours for root");
        }
    }

    @Test
    void searchThatReachesItsLimitIsIncomplete() throws IOException {
        line("sshd", "Failed password for root from 192.0.2.40 port 4 ssh2");
        // The simulated journal ignores the pattern, so these lines count for the limit.
        journal.repeat("x\n", 1_000_000);
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            assertThat(authFailures(cluster)).contains("ended early");
            Invocation failures = run(cluster, "access", "failures");
            assertThat(failures.code()).isEqualTo(3);
            assertThat(failures.out()).contains("incomplete pve1: the search of the journal ended early", "192.0.2.40");
        }
    }

    @Test
    void successfulLoginAfterBruteForceFailsCheck() throws IOException {
        for (int i = 0; i < 120; i++) {
            line("sshd", "Failed password for root from 203.0.113.9 port %d ssh2".formatted(20_000 + i));
        }
        line("sshd", "Accepted password for root from 203.0.113.9 port 4711 ssh2");
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            cluster.node(1).file("/state/journal", journal.toString());
            Invocation scan = run(
                    cluster, "scan", "--store", "none", "--checks", "logging.*,host.brute-force", "--format", "json");
            assertThat(scan.with("fail")).containsExactly("pve1 logging.auth-failures");
            assertThat(scan.message("pve1", "logging.auth-failures"))
                    .contains("root on pve1 from 203.0.113.9, after 100 failures within an hour");
            // The simulated node's firewall now blocks the address.
            assertThat(scan.message("pve1", "host.brute-force")).contains("is now blocked");
            assertThat(run(cluster, "access", "failures").out())
                    .contains("password accepted on pve1: root from 203.0.113.9");
        }
    }

    private String authFailures(SimulatedCluster cluster) throws IOException {
        cluster.node(1).file("/state/journal", journal.toString());
        return run(cluster, "scan", "--store", "none", "--checks", "logging.*", "--format", "json")
                .message("pve1", "logging.auth-failures");
    }

    private String ticket(String address, int length) {
        return "::ffff:%s - - [%s] \"POST /api2/extjs/access/ticket HTTP/1.1\" 200 %d\n"
                .formatted(
                        address,
                        DateTimeFormatter.ofPattern("dd/MM/uuuu:HH:mm:ss xx")
                                .format(Instant.ofEpochSecond(time).atZone(ZoneId.systemDefault())),
                        length);
    }

    @Test
    void webLoginAfterManyFailuresCountsOnlyFromSameAddress() throws IOException {
        for (int i = 0; i < 15; i++) {
            line("pvedaemon", "authentication failure; rhost=::ffff:203.0.113.9 user=root@pam msg=invalid credentials");
        }
        line("pvedaemon", "<root@pam> successful auth for user 'root@pam'");
        String log = "/var/log/pveproxy/access.log";
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            cluster.node(1).file(log, ticket("203.0.113.9", 77) + ticket("192.0.2.7", 780));
            assertThat(authFailures(cluster)).contains("at most 15 failed logins");

            // A console was opened.
            cluster.node(1).file(log, ticket("203.0.113.9", 77));
            assertThat(authFailures(cluster)).contains("at most 15 failed logins");

            cluster.node(1).file(log, ticket("203.0.113.9", 780));
            assertThat(authFailures(cluster)).contains("root@pam on pve1 from 203.0.113.9, after 15 failures");
        }
    }

    @Test
    void revokedTokensAreCountedAndUnknownFormatsAreReported() throws IOException {
        line("pveproxy", "authentication failure: no such token 'ticket' for user 'ci@pve'");
        line("pveproxy", "authentication failure: 401 permission denied - invalid PVE ticket");
        try (SimulatedCluster cluster = SimulatedCluster.start(1)) {
            assertThat(authFailures(cluster)).contains("at most 1 failed login ");

            line("sshd", "Failed password for hunter2 at 203.0.113.9");
            assertThat(authFailures(cluster))
                    .contains("unrecognized input", "sshd: Failed password")
                    .doesNotContain("hunter2");
        }
    }
}
