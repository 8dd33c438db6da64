package holdfast.checks.config;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Verdict;
import holdfast.base.text.Attribution;
import holdfast.model.proxmox.FileWrite;
import holdfast.model.record.NodeRecord;
import holdfast.remote.cached.AccessEvent;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.testkit.FakeSource;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class RunAuthorsTest {

    private static final String FIREWALL = "/etc/pve/firewall/cluster.fw";
    private static final String CRON = "/etc/crontab";
    private static final String FIRST = "20261122T045259Z-aaaaaa";
    private static final String SECOND = "20261122T055259Z-bbbbbb";
    private static final String USER = "user:ci@pve:1:0:::::\n";

    private final DriftBench node = new DriftBench(
            Map.of("pve1:/", "", FIREWALL, "[RULES]\n", "pve1:" + CRON, "approved\n", ConfigSnapshot.USERS, USER));

    private static NodeRecord run(String id, int secondsAfterApproval, NodeRecord.State state) {
        Instant time = FakeSource.NOW.plusSeconds(secondsAfterApproval);
        List<String> files = List.of(FIREWALL, CRON, ConfigSnapshot.USERS);
        return new NodeRecord(
                id,
                "",
                time,
                time,
                state,
                "fix",
                Attribution.of("alice"),
                "",
                "desk",
                Optional.empty(),
                List.of(),
                files,
                files);
    }

    @BeforeEach
    void recordTwoRuns() {
        node.mode = "report";
        node.runs = List.of(run(SECOND, 9, NodeRecord.State.CONFIRMED), run(FIRST, 5, NodeRecord.State.CONFIRMED));
    }

    private List<String> evidence() {
        return ((Verdict.Fail) node.verdict()).evidence();
    }

    private static String rule(String rule, String author) {
        return "firewall rule '%s' added to %s (%s)".formatted(rule, FIREWALL, author);
    }

    @Test
    void eachLineHasItsOwnAuthor() {
        node.writes = List.of(
                new FileWrite(FIRST, FIREWALL, "[RULES]\n", "[RULES]\none\n"),
                new FileWrite(SECOND, FIREWALL, "[RULES]\none\nmanual\n", "[RULES]\none\nmanual\ntwo\n"));
        node.append(FIREWALL, "one\nmanual\ntwo\nlater");

        assertThat(evidence())
                .contains(
                        rule("one", "written by holdfast run " + FIRST + " by alice"),
                        rule("manual", "author unknown"),
                        rule("two", "written by holdfast run " + SECOND + " by alice"),
                        rule("later", "author unknown"));
    }

    @Test
    void lineThatARunRemovedAgainHasNoAuthor() {
        node.writes = List.of(
                new FileWrite(FIRST, FIREWALL, "[RULES]\n", "[RULES]\none\n"),
                new FileWrite(SECOND, FIREWALL, "[RULES]\none\n", "[RULES]\n"));
        node.append(FIREWALL, "one");

        assertThat(evidence()).contains(rule("one", "author unknown"));
    }

    @Test
    void runThatWasRolledBackOrPrecedesTheApprovalIsNoAuthor() {
        node.writes = List.of(new FileWrite(FIRST, FIREWALL, "[RULES]\n", "[RULES]\none\n"));
        node.append(FIREWALL, "one");

        node.runs = List.of(run(FIRST, -5, NodeRecord.State.CONFIRMED));
        assertThat(evidence()).contains(rule("one", "author unknown"));
        node.runs = List.of(run(FIRST, 5, NodeRecord.State.ROLLED_BACK));
        assertThat(evidence()).contains(rule("one", "author unknown"));
    }

    @Test
    void entireFileHasAuthorsOnlyIfRunsMadeEveryChange() {
        FileWrite last = new FileWrite(SECOND, CRON, "one\n", "two\n");
        node.now.put("pve1:" + CRON, "two\n");

        node.writes = List.of(new FileWrite(FIRST, CRON, "approved\n", "one\n"), last);
        assertThat(node.fails())
                .endsWith("(written by holdfast runs %s by alice, %s by alice)".formatted(SECOND, FIRST));
        node.writes = List.of(new FileWrite(FIRST, CRON, "manual\n", "one\n"), last);
        assertThat(node.fails()).endsWith("(author unknown)");
        node.writes = List.of(new FileWrite(SECOND, CRON, "approved\n", "one\n"));
        assertThat(node.fails()).endsWith("(author unknown)");
    }

    @Test
    void runThatAddedATokenIsNotTheAuthorOfAUser() {
        AccessEvent.Access token = new AccessEvent.Access(AccessEvent.Type.TOKEN, "ci@pve!run");
        node.recorded = List.of(new AccessEvent(FIRST, ConfigChange.Kind.ACCESS, token, "", false));
        node.append(ConfigSnapshot.USERS, "token:ci@pve!run:0:1::\nuser:eve@pve:1:0:::::");

        assertThat(evidence())
                .contains("user eve@pve added (author unknown)")
                .anyMatch(line -> line.contains("ci@pve!run") && line.endsWith(FIRST + " by alice)"));
    }
}
