package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.base.text.Shell;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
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
    void failureOfAnAddedCheckIsDriftUntilItIsApproved() {
        String check = "{id: site.%s, title: The file exists, severity: high, require: [{file: %s, exists: true}]}";
        Path checks = holdfast.files()
                .write("own/old.yml", check.formatted("old", "/etc/passwd"))
                .getParent();
        String baseline = holdfast.files().directory().resolve("baseline.yml").toString();
        List<String> scan = List.of("scan", "--checks=site.*", "--checks-dir=" + checks);
        String[] againstHistory = with(scan, "--since=approved", "--fail-on-drift");
        String[] againstFile = with(List.of(againstHistory), "--baseline=" + baseline, "--store=none");
        holdfast.expect(0, with(scan, "--propose-baseline=" + baseline));
        approve();

        holdfast.files().write("own/new.yml", check.formatted("new", "/etc/holdfast-acceptance-missing"));

        assertThat(holdfast.expect(1, againstHistory).out()).contains("newly failing  site.new");
        approve();
        holdfast.expect(0, againstHistory);
        assertThat(holdfast.expect(1, with(List.of(againstFile), "--propose-baseline=" + baseline))
                        .out())
                .contains("newly failing  site.new");
        holdfast.expect(0, againstFile);
    }

    private static String[] with(List<String> words, String... more) {
        return Stream.concat(words.stream(), Stream.of(more)).toArray(String[]::new);
    }

    private void approve() {
        assertThat(holdfast.runOffline("approve", "last", "--why", "acceptance").code())
                .isZero();
    }

    @Test
    void driftNamesARunOnlyForWhatItWrote() {
        cluster.assumeNoWatchdog();
        Node node = cluster.first();
        cleanUp.restoreFirewall();
        cleanUp.removeAdministrator(List.of(node));
        cleanUp.restore(node, "systemctl reload ssh", DROP_IN);
        holdfast.usePolicy(WeakSshd.policy(cluster).replace("sshd: {", "sshd: { max_auth_tries: 4,")
                + "firewall: { admin_networks: ['%s'] }".formatted(node.controllerAddress()));
        holdfast.scan("config.drift");
        approve();

        node.sh("mkdir -p /etc/pve/firewall");
        node.write("/etc/pve/firewall/cluster.fw", "[RULES]\n\nIN ACCEPT -source 192.0.2.9 -p tcp -dport 4711\n");
        holdfast.expect(0, "fix", "--yes", "--store=none", "--checks=firewall.enabled");
        holdfast.expect(0, "fix", "--yes", "-l", node.name(), "--store=none", "--checks=host.admin-account," + CHECK);
        node.sh("echo 'MaxSessions 9' >>" + DROP_IN);

        List<String> changes = holdfast.scan("config.drift").json().findValues("evidence").stream()
                .flatMap(JsonNode::valueStream)
                .map(JsonNode::asString)
                .toList();
        assertThat(first(changes, "4711")).endsWith("(author unknown)");
        assertThat(first(changes, "enable: 1")).contains("(written by holdfast run ");
        assertThat(first(changes, "MaxAuthTries 4")).contains("(written by holdfast run ");
        assertThat(first(changes, "MaxSessions 9")).endsWith("(author unknown)");
    }

    private static String first(List<String> lines, String text) {
        return lines.stream().filter(line -> line.contains(text)).findFirst().orElse("missing in " + lines);
    }
}
