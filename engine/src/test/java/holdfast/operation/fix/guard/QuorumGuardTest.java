package holdfast.operation.fix.guard;

import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.proxmox.Quorum;
import holdfast.operation.fix.plan.QuorumImpact;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Reading;
import holdfast.testkit.FakeSource;
import holdfast.testkit.RecordedMember;
import org.junit.jupiter.api.Test;

/**
 * Whether a member can be changed, based on recordings of real corosync in each state. An unknown state always blocks.
 */
final class QuorumGuardTest {

    private static final String STANDALONE = "{\n\"nodename\": \"pve1\",\n\"version\": 0\n}\n";

    private static FakeSource standalone() {
        return new FakeSource()
                .outputs("cluster.corosync-conf", absent("corosync.conf") + section("nodename", "pve1"))
                .outputs("node.system-state", "running\n")
                .outputs("cluster.members", STANDALONE)
                .fails("cluster.quorum", 1, "Cannot initialize CMAP service")
                .fails("cluster.corosync", 1, "Cannot initialize CMAP service")
                .fails("cluster.files", 1, "no");
    }

    @Test
    void runningCorosyncImpliesClusterEvenWithoutFiles() {
        FakeSource source = RecordedMember.of("one-member-down", "pve1")
                .outputs("cluster.corosync-conf", absent("corosync.conf") + section("nodename", "pve1"))
                .fails("cluster.members", 124, "")
                .fails("cluster.files", 124, "");
        assertThat(QuorumGuard.blocked(source, QuorumImpact.MEMBER).orElse("open"))
                .contains("/etc/pve is not responding");
    }

    private static String blockReason(String state, String member) {
        return QuorumGuard.blocked(RecordedMember.of(state, member), QuorumImpact.MEMBER)
                .orElse("open");
    }

    @Test
    void standaloneNodeIsNeverBlocked() {
        assertThat(QuorumGuard.blocked(standalone(), QuorumImpact.MEMBER)).isEmpty();
        assertThat(QuorumGuard.cluster(standalone())).isEmpty();
    }

    @Test
    void threeOfThreeCanLoseOneButTwoOfThreeCannot() {
        assertThat(blockReason("quorate", "pve1")).isEqualTo("open");
        assertThat(blockReason("quorate-seen-by-2", "pve2")).isEqualTo("open");
        assertThat(blockReason("debian13/quorate", "pve1")).isEqualTo("open");
        assertThat(QuorumGuard.cluster(RecordedMember.of("quorate", "pve1"))).contains("lab");
        assertThat(blockReason("one-member-down", "pve1"))
                .isEqualTo("the cluster would lose quorum without this node: 1 of 3 votes would remain, 2 are needed");
    }

    @Test
    void minorityPartitionIsBlocked() {
        assertThat(blockReason("not-quorate", "pve1")).isEqualTo("not quorate: 1 of 3 votes, 2 needed");
        assertThat(blockReason("wait-for-all-waiting", "pve1"))
                .isEqualTo(
                        "not quorate: 2 of 3 votes, 2 needed; wait_for_all: no quorum until all members have been seen once");
    }

    @Test
    void forcedQuorumIsBlocked() {
        assertThat(blockReason("expected-lowered", "pve1"))
                .contains("expects 1 vote, but 3 are configured", "pvecm expected");
    }

    @Test
    void twoNodesCanLoseOneOnlyIfConfigured() {
        assertThat(blockReason("two-node", "pve1")).isEqualTo("open");
        assertThat(blockReason("two-node-waits-for-all", "pve1")).contains("not quorate");
    }

    @Test
    void qdeviceVoteCountsOnlyIfRemainingMembersHaveIt() {
        assertThat(blockReason("device-ffsplit", "pve1")).isEqualTo("open");
        assertThat(blockReason("device-lms", "pve1")).isEqualTo("open");
        assertThat(blockReason("device-ffsplit-qnetd-stopped", "pve1"))
                .contains("1 of 3 votes would remain, 2 are needed", "pve2 does not count the QDevice's vote");
        assertThat(blockReason("device-ffsplit-daemon-not-started", "pve1")).contains("1 of 3 votes would remain");
        // pve1 would keep the QDevice's vote; pve2 would not.
        assertThat(blockReason("device-ffsplit-daemon-stopped", "pve2")).isEqualTo("open");
        assertThat(blockReason("device-ffsplit-daemon-stopped-on-2", "pve1")).contains("pve2 does not count");
        assertThat(blockReason("device-ffsplit-cut-off", "pve2")).isEqualTo("open");
        assertThat(blockReason("device-ffsplit-other-cut-off", "pve1")).contains("pve2 does not count");
    }

    @Test
    void tieBreakerAndLastManStandingAllowChange() {
        assertThat(blockReason("auto-tie-breaker", "pve1")).isEqualTo("open");
        assertThat(blockReason("last-man-standing-after-a-loss", "pve1")).isEqualTo("open");
    }

    @Test
    void plainWriteNeedsNoSpareVote() {
        assertThat(blockReason("one-member-down", "pve1")).isNotEqualTo("open");
        assertThat(QuorumGuard.blocked(RecordedMember.of("one-member-down", "pve1"), QuorumImpact.NOTHING))
                .isEmpty();
        assertThat(QuorumGuard.blocked(RecordedMember.of("not-quorate", "pve1"), QuorumImpact.NOTHING))
                .isPresent();
        assertThat(QuorumGuard.blocked(RecordedMember.of("expected-lowered", "pve1"), QuorumImpact.NOTHING))
                .isPresent();
        assertThat(QuorumGuard.blocked(RecordedMember.of("corosync-stopped", "pve1"), QuorumImpact.NOTHING))
                .isPresent();
        assertThat(QuorumGuard.blocked(
                        RecordedMember.of("quorate", "pve1").unavailable("cluster.members", "it took too long"),
                        QuorumImpact.NOTHING))
                .isPresent();
    }

    /** Both of the two members are needed: sshd can be reloaded, but no change may risk losing a member. */
    @Test
    void reloadNeedsNoSpareVoteIfAllMembersAreOnline() {
        String conf = "nodelist {\n node {\n name: a\n nodeid: 1\n }\n node {\n name: b\n nodeid: 2\n }\n}\n";
        FakeSource two = new FakeSource()
                .outputs("cluster.corosync-conf", section("corosync.conf", conf) + section("nodename", "a"))
                .outputs(
                        "cluster.members",
                        "{\n\"nodename\": \"a\",\n\"version\": 3,\n\"cluster\": { \"name\": \"c\", \"version\": 0, \"nodes\": 2, \"quorate\": 1 },\n\"nodelist\": {\n  \"a\": { \"id\": 1, \"online\": 1}\n  }\n}\n")
                .outputs("node.system-state", "running\n")
                .outputs("cluster.peer-states", finished())
                .outputs("cluster.quorum", """
                        Nodes:            2
                        Ring ID:          1.5
                        Quorate:          Yes
                        Expected votes:   2
                        Highest expected: 2
                        Total votes:      2
                        Quorum:           2
                        Flags:            Quorate\s

                            Nodeid      Votes Name
                                 1          1 a (local)
                                 2          1 b
                        """)
                .outputs("cluster.corosync", section("map", """
                                        nodelist.local_node_pos (u32) = 0
                                        nodelist.node.0.name (str) = a
                                        nodelist.node.0.nodeid (u32) = 1
                                        nodelist.node.1.name (str) = b
                                        nodelist.node.1.nodeid (u32) = 2
                                        """) + section("links", "none", 1) + finished())
                .outputs("cluster.files", section("corosync.conf", conf) + finished());
        assertThat(QuorumGuard.blocked(two, QuorumImpact.SERVICE)).isEmpty();
        assertThat(QuorumGuard.blocked(two, QuorumImpact.MEMBER).orElse("open")).contains("1 of 2 votes would remain");
        FakeSource degraded = RecordedMember.of("one-member-down", "pve1");
        assertThat(QuorumGuard.blocked(degraded, QuorumImpact.SERVICE).orElse("open"))
                .contains("1 of 3 votes would remain");
    }

    @Test
    void unknownStateBlocks() {
        assertThat(QuorumGuard.blocked(
                                RecordedMember.of("quorate", "pve1")
                                        .unavailable("cluster.corosync-conf", "it took too long"),
                                QuorumImpact.MEMBER)
                        .orElseThrow())
                .contains("could not determine whether this node is in a cluster: ", "it took too long");
        assertThat(blockReason("corosync-stopped", "pve1"))
                .contains("could not determine whether the cluster has quorum: ");
        assertThat(QuorumGuard.blocked(
                                RecordedMember.of("quorate", "pve1")
                                        .unavailable("cluster.corosync", "it took too long"),
                                QuorumImpact.MEMBER)
                        .orElseThrow())
                .contains("could not determine whether the cluster would keep quorum: it took too long");
    }

    @Test
    void hungOrLaggingClusterFileSystemBlocks() {
        assertThat(QuorumGuard.blocked(
                                RecordedMember.of("quorate", "pve1").unavailable("cluster.members", "it took too long"),
                                QuorumImpact.MEMBER)
                        .orElseThrow())
                .contains("/etc/pve is not responding (it took too long)");
        FakeSource lagging = RecordedMember.of("quorate", "pve1");
        String members = ((Reading.Known<Output>) lagging.output(holdfast.model.proxmox.Membership.PROBE
                        .commands()
                        .skip(1)
                        .findFirst()
                        .orElseThrow()))
                .value()
                .stdout();
        assertThat(QuorumGuard.blocked(
                                lagging.outputs("cluster.members", members.replace("\"quorate\": 1", "\"quorate\": 0")),
                                QuorumImpact.MEMBER)
                        .orElseThrow())
                .contains("corosync has quorum, but pmxcfs does not");
    }

    @Test
    void unmarkedLocalVoteIsNotGuessed() {
        FakeSource source = RecordedMember.of("quorate", "pve1");
        Output output = ((Reading.Known<Output>)
                        source.output(Quorum.PROBE.commands().findFirst().orElseThrow()))
                .value();
        assertThat(QuorumGuard.blocked(
                                source.outputs("cluster.quorum", output.stdout().replace(" (local)", "")),
                                QuorumImpact.MEMBER)
                        .orElseThrow())
                .contains("corosync did not identify this node's vote");
    }

    @Test
    void peerThatIsShuttingDownOrBootingCountsAsAbsent() {
        for (QuorumImpact risk : new QuorumImpact[] {QuorumImpact.MEMBER, QuorumImpact.SERVICE}) {
            assertThat(QuorumGuard.blocked(withPeer("Authorized use only\nstopping\n", 1), risk)
                            .orElse("open"))
                    .endsWith("1 of 3 votes would remain, 2 are needed; pve3 is shutting down and counts as absent");
            assertThat(QuorumGuard.blocked(withPeer("starting\n", 1), risk)).isPresent();
            assertThat(QuorumGuard.blocked(withPeer("degraded\n", 1), risk)).isEmpty();
            assertThat(QuorumGuard.blocked(withPeer("Host key verification failed.\n", 255), risk))
                    .isEmpty();
        }
        assertThat(QuorumGuard.blocked(withPeer("stopping\n", 1), QuorumImpact.NOTHING))
                .isEmpty();
    }

    private static FakeSource withPeer(String output, int exit) {
        return RecordedMember.of("quorate", "pve1")
                .outputs(
                        "cluster.peer-states",
                        section("peer pve2", "running\n") + section("peer pve3", output, exit) + finished());
    }

    @Test
    void nodeThatIsShuttingDownIsNotChanged() {
        FakeSource source =
                RecordedMember.of("quorate", "pve1").gives("node.system-state", new Output(1, "stopping\n", ""));
        assertThat(QuorumGuard.blocked(source, QuorumImpact.SERVICE)).contains("this node is shutting down");
    }
}
