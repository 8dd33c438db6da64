package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.base.text.Shell;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An alert arrives, and says only what is true. */
@Tag("exhaustive")
final class AlertScenarioTest extends Scenario {

    private static final String CHECK = "sshd.max-auth-tries";
    private static final String DROP_IN = "/etc/ssh/sshd_config.d/00-holdfast-max-auth-tries.conf";
    private static final String WEAK = "/etc/ssh/sshd_config.d/00-acceptance.conf";

    private JsonNode notice(int exitCode, String history) {
        Path inbox = holdfast.files().write("inbox", "");
        String channel = "command=cat >" + Shell.word(inbox.toString());
        holdfast.expect(
                exitCode,
                "scan",
                "--checks=" + CHECK,
                "--limit=" + cluster.first().name(),
                "--notify=" + channel,
                "--store=" + history);
        return JsonMapper.shared().readTree(holdfast.files().read("inbox"));
    }

    private void allowTries(int tries) {
        cluster.first().sh("echo 'MaxAuthTries %d' >%s && systemctl reload ssh".formatted(tries, WEAK));
    }

    @Test
    void openFailureIsSentWithOrWithoutAHistory() {
        cleanUp.restore(cluster.first(), "systemctl reload ssh", WEAK);
        String history = holdfast.files().directory().resolve("history.db").toString();
        allowTries(20);

        JsonNode first = notice(1, history);
        assertThat(first.at("/events/0/check").asString()).isEqualTo(CHECK);
        assertThat(first.path("text").asString()).contains("holdfast scan -v --checks " + CHECK);
        assertThat(notice(1, history).isMissingNode()).isTrue();

        allowTries(3);
        assertThat(notice(0, history).at("/events/0/event").asString()).isEqualTo("ended");
        allowTries(20);
        assertThat(notice(1, history).required("id")).isNotEqualTo(first.required("id"));

        assertThat(notice(3, history + "/unusable.db").path("events").findValuesAsString("kind"))
                .containsExactlyInAnyOrder("failing", "run-failed");
    }

    @Test
    void driftClaimsALaterChangeOnlyAfterOne() {
        Node node = cluster.first();
        cleanUp.removeAdministrator(List.of(node));
        cleanUp.restore(node, "systemctl reload ssh", DROP_IN);
        holdfast.usePolicy(WeakSshd.policy(cluster).replace("sshd: {", "sshd: { max_auth_tries: 4,"));
        holdfast.scan("config.drift");
        assertThat(holdfast.runOffline("approve", "last", "--why", "acceptance").code())
                .isZero();
        holdfast.expect(0, "fix", "--yes", "-l", node.name(), "--store=none", "--checks=host.admin-account," + CHECK);

        assertThat(authorOfDropIn()).contains("last written by holdfast run");
        node.sh("sleep 1 && touch " + DROP_IN);
        assertThat(authorOfDropIn()).contains("last written by holdfast run");
        node.sh("echo 'MaxSessions 9' >>" + DROP_IN);
        assertThat(authorOfDropIn()).contains("and a later change");
    }

    private String authorOfDropIn() {
        for (JsonNode evidence : holdfast.scan("config.drift").json().findValues("evidence")) {
            for (JsonNode line : evidence) {
                if (line.asString().contains(DROP_IN)) {
                    return line.asString();
                }
            }
        }
        return "";
    }
}
