package holdfast.checks.cluster;

import static holdfast.checks.cluster.MemberFixture.hung;
import static holdfast.checks.cluster.MemberFixture.in;
import static holdfast.checks.cluster.MemberFixture.stopped;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import holdfast.testkit.FakeSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PartitionTest {

    private static FakeSource quorate(int id) {
        return in("quorate").as(id).source();
    }

    private static FakeSource twoOfThree(int id) {
        return in("one-member-down").as(id).source();
    }

    /** Returns pve3, isolated in its own ring. */
    private static FakeSource cutOff() {
        return in("not-quorate")
                .count(text -> text.replace("Node ID:          1", "Node ID:          3")
                        .replace("         1          1 pve1 (local)", "         3          1 pve3 (local)")
                        .replace("Ring ID:          1.", "Ring ID:          3."))
                .source();
    }

    // ------------------------------------------------------------------ pass

    @ParameterizedTest
    @ValueSource(strings = {"", "debian13/"})
    void membersWithSameViewPass(String release) {
        bench(
                        new Partition(),
                        in(release + "quorate").source(),
                        in(release + "quorate").as(2).source(),
                        in(release + "quorate").as(3).source())
                .passes("pve1, pve2, pve3 see the same 3 members (ring 1.")
                .neverPassesUnread();
    }

    @Test
    void memberSeenByOthersNeedNotBeQueried() {
        bench(new Partition(), quorate(1), quorate(2)).passes("pve1, pve2 see the same 3 members");
    }

    @Test
    void hungPmxcfsDoesNotAffectResult() {
        bench(new Partition(), hung(quorate(1)), quorate(2), quorate(3)).passes("see the same 3 members");
    }

    @Test
    void singleMemberClusterPasses() {
        bench(
                        new Partition(),
                        in("not-quorate")
                                .local(text -> text.replaceFirst("(?s)  node \\{\n    name: pve2.*?\\}\n", "")
                                        .replaceFirst("(?s)  node \\{\n    name: pve3.*?\\}\n", ""))
                                .source())
                .passes("pve1 is the only member");
    }

    // ------------------------------------------------------------------ fail

    @Test
    void isolatedMemberIsSeparatePartition() {
        bench(new Partition(), twoOfThree(1), twoOfThree(2), cutOff())
                .failsAs(
                        Severity.CRITICAL,
                        "members disagree on the cluster membership: pve1, pve2 see pve1, pve2 (ring 1.11); pve3 sees pve3 (ring 3.")
                .showing("pve3: not quorate, 1 of 3 votes, 2 needed, ring 3.")
                .advising("do not run 'pvecm expected'")
                .refusesToFix("holdfast does not force quorum")
                .refusesToFix("the corosync links between pve1, pve2, pve3 must be restored");
    }

    @Test
    void twoHalvesAreReported() {
        FakeSource other = in("two-node")
                .as(2)
                .count(text -> text.replace("Ring ID:          1.9", "Ring ID:          2.d")
                        .replace("Nodes:            2", "Nodes:            1")
                        .replace("Total votes:      2", "Total votes:      1")
                        .replace("         1          1 pve1\n", ""))
                .source();
        bench(new Partition(), in("two-node").source(), other)
                .fails("pve1 sees pve1, pve2 (ring 1.9); pve2 sees pve2 (ring 2.d)");
    }

    @Test
    void sameMembersInDifferentRingsFail() {
        bench(
                        new Partition(),
                        quorate(1),
                        in("quorate")
                                .as(2)
                                .count(text -> text.replace("1.d", "1.11"))
                                .source())
                .fails("(ring 1.d); pve2 sees pve1, pve2, pve3 (ring 1.11)");
    }

    @Test
    void unreachableMemberDoesNotHideSplit() {
        bench(new Partition(), twoOfThree(1), stopped(), cutOff()).fails("pve3 sees pve3");
    }

    // ------------------------------------------------------------------ unknown

    @Test
    void stoppedCorosyncIsUnknown() {
        bench(new Partition(), twoOfThree(1), twoOfThree(2), stopped())
                .isUnknown("pve3 could not be queried (corosync is not responding: Cannot initialize CMAP service)");
    }

    @Test
    void oneOfThreeViewsIsUnknown() {
        bench(new Partition(), quorate(1), stopped(), stopped()).isUnknown("pve2 could not be queried");
    }

    @Test
    void noReadableMemberIsUnknown() {
        bench(new Partition(), stopped())
                .isUnknown("no member reported its quorum state: pve1: corosync is not responding");
    }

    @Test
    void invisibleMemberMayBeSeparatePartition() {
        bench(new Partition(), twoOfThree(1), twoOfThree(2))
                .isUnknown(
                        "pve3 is not visible to the other members and could not be queried: either down or in a separate partition");
        bench(new Partition(), cutOff()).isUnknown("pve1, pve2 are not visible to the other members");
    }

    @Test
    void missingCorosyncConfIsUnknown() {
        bench(
                        new Partition(),
                        quorate(1)
                                .outputs("cluster.corosync-conf", "#: corosync.conf\n#= 44\n#: nodename\npve1\n#= 0\n"))
                .isUnknown("the list of members could not be read from any corosync.conf");
    }

    @Test
    void singleScannedMemberIsSkipped() {
        bench(new Partition(), quorate(1)).skips("only one member of this cluster was scanned");
    }
}
