package holdfast.checks;

import static holdfast.model.quorum.QuorumDecision.Decision.NO_GO;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The quorum gate and {@code cluster.config} on quorum options that only a start of corosync rejects. */
final class RejectedOptionsTest {

    private static final String ALL = "pve1 pve2 pve3";
    private static final String PROVIDER = "corosync_votequorum\n";

    private static String withDevice(String option) {
        return "$0%s: 1\ndevice {\nmodel: net\n}\n".formatted(option);
    }

    private static RecordedCluster written(String state, String option) {
        return new RecordedCluster("pve9/" + state)
                .edit(ALL, "cluster.files", PROVIDER, withDevice(option))
                .edit(ALL, "cluster.corosync-conf", PROVIDER, withDevice(option));
    }

    private static RecordedCluster reloaded(String option) {
        return written("healthy", option)
                .edit(
                        ALL,
                        "cluster.corosync",
                        PROVIDER,
                        "$0quorum.%s (u8) = 1\nquorum.device.model (str) = net\n".formatted(option));
    }

    @Test
    void reloadedFileIsNoGoAndIsCorrectedWithoutRestart() {
        RecordedCluster cluster = reloaded("two_node");

        assertThat(cluster.beforeRepair().decision()).isEqualTo(NO_GO);
        assertThat(cluster.beforeRepair().reasons()).anyMatch(why -> why.contains("two_node cannot be combined"));
        cluster.check()
                .fails("pve1, pve2, pve3 would not rejoin")
                .withSubjects("shared-file rejected")
                .advising("in that copy, remove two_node, and set config_version to 6")
                .notAdvising("systemctl restart");
    }

    @Test
    void withoutQuorumOneEditCorrectsSyntaxAndOptions() {
        written("invalid-no-quorum", "allow_downscale").check().advising("correct the error, remove allow_downscale");
    }

    @Test
    void newerLocalFileConcernsOnlyItsMember() {
        new RecordedCluster("pve9/newer-local")
                .edit("pve3", "cluster.corosync-conf", PROVIDER, withDevice("two_node"))
                .check()
                .fails("pve3 would not rejoin after a restart: corosync rejects /etc/corosync/corosync.conf")
                .advising("on pve3: cp /etc/pve/corosync.conf /etc/corosync/corosync.conf");
    }

    @Test
    void optionThatOutlivesReloadNeedsRestartForDevice() {
        reloaded("last_man_standing")
                .edit("pve2", "cluster.quorum", "Flags: +Quorate", "$0 LastManStanding")
                .check()
                .advising("on pve2, one at a time: systemctl restart corosync")
                .advising("enable --now corosync-qdevice");
    }

    @Test
    void lossOfQuorumThatRestsOnTwoNodeIsAnnounced() {
        reloaded("two_node")
                .without("pve2")
                .without("pve3")
                .edit("pve1", "cluster.quorum", "(Total votes: +|Quorum: +|Nodes: +)\\d", "$11")
                .edit("pve1", "cluster.quorum", "(?m)^ *(?:0x0*)?[23] +1 .*\n", "")
                .edit("pve1", "cluster.quorum", "Flags: +", "$0 2Node ")
                .check()
                .advising("without two_node, pve1 loses quorum");
    }
}
