package holdfast.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The gates of {@code quorum} and {@code maintain} while another run of holdfast works on the cluster. */
@Tag("integration")
final class OwnWorkTest {

    private static final String LOCK = "/etc/pve/priv/holdfast-maintenance";
    private static final String RUN = "20270104T060627Z-0d8035";

    private final SimulatedCluster cluster;

    OwnWorkTest() throws IOException {
        cluster = SimulatedCluster.start(3);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Invocation run(int code, String line) {
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        words.addAll(List.of(
                "-i", cluster.inventory().toString(), "-F", cluster.sshConfig().toString()));
        Invocation result = Invocation.of(words.toArray(String[]::new));
        assertThat(result.code()).as(result.out() + result.err()).isEqualTo(code);
        return result;
    }

    private JsonNode quorum(int code, String options) {
        return run(code, "quorum --format json " + options).json().at("/clusters/0");
    }

    private void lock(String progress) {
        cluster.share(LOCK + "/holder", RUN + "\nann on desk\n").share(LOCK + "/progress", progress);
    }

    private void maintain(String step) {
        lock("{\"format\":2,\"member\":\"pve2\",\"step\":\"%s\",\"values\":{}}\n".formatted(step));
    }

    /** Leaves what a fix leaves while its timer is running. */
    private void change(SimulatedNode node, String vote) {
        String holder = "run=%s\noperator=bob\ncontroller=ci\nareas=sshd\ncommands=no\nvote=%s\ndeadline=%d\n"
                .formatted(RUN, vote, Instant.now().getEpochSecond() + 600);
        node.file("/var/lib/holdfast/lock", holder)
                .file(
                        "/var/lib/holdfast/%s/guard.1.pid".formatted(RUN),
                        ProcessHandle.current().pid() + "\n");
        cluster.share("/etc/pve/priv/holdfast-change-" + node.name(), holder);
    }

    @Test
    void drainedMemberCountsAsAbsentWithoutFurtherLogin() {
        maintain("noout");
        SimulatedNode other = cluster.node(1).record();

        JsonNode result = quorum(1, "--without pve3");

        assertThat(other.logins()).isOne();
        assertThat(result.at("/forecast/votes").asInt()).isOne();
        assertThat(result.at("/work/0/absent").asString()).isEqualTo("pve2");
        assertThat(result.get("reasons").toString()).contains(RUN, "ann on desk");
        assertThat(result.get("next").toString()).contains("holdfast maintain --resume " + RUN);
    }

    @Test
    void ownMaintenanceIsOnlyANoteAndOtherRulesStillApply() {
        maintain("run");

        JsonNode result = quorum(0, "--without pve2 --all-present");
        assertThat(result.at("/forecast/votes").asInt()).isEqualTo(2);
        assertThat(result.get("notes").toString()).contains(RUN);

        cluster.stopCorosync(cluster.node(3));
        quorum(1, "--without pve2");
    }

    @Test
    @Tag("exhaustive")
    void everyFormCountsTheMaintenance() {
        maintain("upgrade");

        assertThat(quorum(1, "--plan").at("/plan/steps").findValuesAsString("possible"))
                .containsExactly("true", "false", "false");
        assertThat(quorum(1, "-l pve1 --without pve3").get("reasons").toString())
                .contains(RUN);
        assertThat(quorum(1, "--all-present --wait 1s").get("reasons").toString())
                .contains(RUN);
    }

    @Test
    void invalidOrNewerProgressIsUnknown() {
        lock("garbage\n");
        assertThat(quorum(3, "--without pve3").get("next").toString()).contains("--abort " + RUN);

        lock("{\"format\":99,\"member\":\"pve2\",\"step\":\"done\",\"values\":{}}\n");
        assertThat(quorum(3, "--without pve3").get("reasons").toString()).contains("upgrade holdfast");

        lock("{\"format\":2,\"member\":\"pve9\",\"step\":\"run\",\"values\":{}}\n");
        assertThat(quorum(3, "--without pve3").get("reasons").toString()).contains("pve9");
    }

    @Test
    void pendingChangeCountsOnlyIfItCanCostTheVote() {
        change(cluster.node(2), "kept");
        quorum(0, "--without pve3");

        change(cluster.node(2), "risked");
        assertThat(quorum(1, "--without pve3").get("reasons").toString()).contains(RUN, "bob", "UTC");
        quorum(1, "-l pve1 --without pve3");
        quorum(0, "--without pve2 --all-present");
    }

    @Test
    @Tag("exhaustive")
    void endedChangeDoesNotCountAlthoughItsAnnouncementRemains() {
        change(cluster.node(2), "risked");
        cluster.node(2).file("/var/lib/holdfast/%s/outcome".formatted(RUN), "confirmed\n");

        assertThat(quorum(0, "--without pve3").has("work")).isFalse();
    }

    @Test
    void maintenanceIsRefusedByAChangeOnAnotherMemberAndByAnotherLock() {
        change(cluster.node(2), "kept");
        assertThat(run(1, "maintain -l pve1 --run true --check").out()).contains(RUN, "bob", "pve2", "UTC");

        maintain("noout");
        assertThat(run(1, "maintain -l pve1 --run true --check").out())
                .contains("ann on desk", "holdfast maintain --abort %s --from-nodes".formatted(RUN));
    }
}
