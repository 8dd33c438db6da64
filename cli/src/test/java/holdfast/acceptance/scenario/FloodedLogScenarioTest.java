package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The log lines of bots hide neither a login nor the failures of another client. */
@Tag("exhaustive")
final class FloodedLogScenarioTest extends Scenario {

    private static final String NO_RATE_LIMIT = "/etc/systemd/journald.conf.d/zz-acceptance.conf";
    private static final String EARLIER_FILES = "/var/tmp/holdfast-acceptance-journals";
    private static final String LIST_FILES = "find /var/log/journal /run/log/journal -name 'system@*' 2>/dev/null";

    private static final String FLOOD = """
            systemd-cat -t sshd perl -e '
                print "Accepted password for root from 192.0.2.41 port 4711 ssh2\\n";
                print "Failed password for root from 192.0.2.40 port 4711 ssh2\\n" for 1 .. 400;
                printf "Failed password for invalid user admin from 203.0.113.%d port 4711 ssh2\\n", $_ % 10 for 1 .. 430_000'
            """;

    @Test
    void loginAndFailuresBeforeAFloodAreFound() {
        Node node = cluster.first();
        cleanUp.restore(node, "systemctl restart systemd-journald", NO_RATE_LIMIT);
        node.sh("mkdir -p /etc/systemd/journald.conf.d");
        node.write(NO_RATE_LIMIT, "[Journal]\nRateLimitIntervalSec=0\nRateLimitBurst=0\n");
        node.sh("systemctl restart systemd-journald");
        // The flood gets its own journal files, so that it can be removed again.
        cleanUp.run(
                node,
                "[ -e %1$s ] || exit 0; journalctl --rotate; %2$s | grep -vxFf %1$s | xargs -r rm; rm %1$s"
                        .formatted(EARLIER_FILES, LIST_FILES));
        node.sh("journalctl --rotate; %s >%s || :".formatted(LIST_FILES, EARLIER_FILES));
        node.sh(FLOOD);
        node.sh("journalctl --sync");
        holdfast.usePolicy(WeakSshd.policy(cluster));

        String plan = holdfast.run(
                        "fix", "--check", "-l", node.name(), "--checks=host.admin-account,sshd.password-authentication")
                .out();
        assertThat(plan).contains("SSH login as root from 192.0.2.41").doesNotContain("ended early");

        JsonNode counted = holdfast.expect(0, "access", "failures", "-l", node.name(), "--format=json")
                .json()
                .at("/nodes/0");
        assertThat(counted.get("complete").asBoolean()).isTrue();
        assertThat(counted.get("failures").valueStream())
                .filteredOn(row -> row.get("address").asString("").equals("192.0.2.40"))
                .extracting(row -> row.get("count").asInt())
                .containsExactly(400);
    }
}
