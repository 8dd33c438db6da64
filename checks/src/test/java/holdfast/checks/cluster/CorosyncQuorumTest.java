package holdfast.checks.cluster;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.section;

import holdfast.audit.check.Severity;
import holdfast.remote.probe.Output;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Transcripts;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CorosyncQuorumTest {

    private static final String COUNT = Transcripts.read("quorate/corosync-quorumtool-s.stdout");
    private static final String MEMBERS = Transcripts.read("quorate/dot-members.stdout");

    private static String conf(int nodes, String quorum) {
        StringBuilder text = new StringBuilder("nodelist {\n");
        for (int i = 1; i <= nodes; i++) {
            text.append(
                    "  node {\n    name: cnode%d\n    nodeid: %d\n    quorum_votes: 1\n    ring0_addr: 172.29.77.1%d\n  }\n"
                            .formatted(i, i, i));
        }
        return text + "}\n\nquorum {\n  provider: corosync_votequorum\n" + quorum
                + "}\n\ntotem {\n  cluster_name: realcl\n  config_version: 3\n  version: 2\n}\n";
    }

    private static FakeSource member(int exit, String count, String members, String conf) {
        return new FakeSource()
                .gives("cluster.quorum", new Output(exit, count, ""))
                .outputs("cluster.members", members)
                .outputs("cluster.corosync-conf", section("corosync.conf", conf) + section("nodename", "cnode1"));
    }

    private static FakeSource quorate() {
        return member(0, COUNT, MEMBERS, conf(3, ""));
    }

    private static FakeSource withCount(String count) {
        return member(0, count, MEMBERS, conf(3, ""));
    }

    // ------------------------------------------------------------------ pass

    @ParameterizedTest
    @CsvSource({"quorate", "quorate-pve9"})
    void recordedQuorateClusterPasses(String state) {
        bench(
                        new CorosyncQuorum(),
                        member(
                                0,
                                Transcripts.read(state + "/corosync-quorumtool-s.stdout"),
                                Transcripts.read(state + "/dot-members.stdout"),
                                conf(3, "")))
                .passes("quorate, 3 of 3 votes, 2 needed");
    }

    @Test
    void everyMemberIsQueried() {
        bench(new CorosyncQuorum(), quorate(), quorate(), quorate())
                .passes("quorate, 3 of 3 votes")
                .neverPassesUnread();
    }

    /** proxmox.md 3.1: an extra column, an extra row with node ID 0, and addresses instead of names. */
    private static final String WITH_DEVICE = COUNT.replace("Nodes:            3", "Nodes:            2")
            .replace("Flags:            Quorate ", "Flags:            Quorate Qdevice ")
            .replaceFirst("(?s)    Nodeid      Votes Name.*", """
                        Nodeid      Votes    Qdevice Name
                    0x00000001          1    A,V,NMW 192.0.2.11 (local)
                    0x00000002          1    A,V,NMW 192.0.2.12
                    0x00000000          1            Qdevice
                    """);

    @Test
    void qdeviceVoteCounts() {
        bench(
                        new CorosyncQuorum(),
                        member(
                                0,
                                WITH_DEVICE,
                                MEMBERS,
                                conf(
                                        2,
                                        "  device {\n    model: net\n    votes: 1\n    net {\n      host: 192.0.2.9\n    }\n  }\n")))
                .passes("quorate, 3 of 3 votes, 2 needed, QDevice included");
    }

    /** Other checks report missing votes, lowered expected votes, partitions and a missing margin. */
    @Test
    void fragileQuorumPasses() {
        for (String state :
                List.of("one-member-down", "expected-lowered", "two-node", "device-ffsplit-qnetd-stopped")) {
            bench(new CorosyncQuorum(), MemberFixture.in(state).source()).passes("quorate, ");
        }
        bench(new CorosyncQuorum(), quorate(), withCount(COUNT.replace("1.d", "1.e")))
                .passes();
    }

    @Test
    void policyMayNotRequireQuorum() {
        bench(new CorosyncQuorum(), quorate())
                .under("cluster: { require_quorum: false }")
                .skips("the policy does not require quorum");
    }

    // ------------------------------------------------------------------ fail

    @Test
    void recordedMinorityFails() {
        bench(
                        new CorosyncQuorum(),
                        member(
                                2,
                                Transcripts.read("noquorum/corosync-quorumtool-s.stdout"),
                                Transcripts.read("noquorum/dot-members.stdout"),
                                conf(3, "")))
                .failsAs(
                        Severity.CRITICAL,
                        "the cluster has no quorum: 1 of 3 votes are present and 2 are needed; /etc/pve is read-only")
                .advising("do not run 'pvecm expected'")
                .advising("a removal without quorum")
                .refusesToFix("'pvecm expected': the cluster needs 1 more vote, which cnode2, cnode3 can provide");
    }

    @Test
    void recordedMinorityOnProxmox9Fails() {
        bench(
                        new CorosyncQuorum(),
                        member(
                                2,
                                Transcripts.read("noquorum-pve9/pvecm-status.stdout"),
                                Transcripts.read("noquorum-pve9/members.stdout"),
                                conf(3, "")))
                .fails("the cluster has no quorum: 1 of 3 votes are present and 2 are needed");
    }

    @Test
    void memberOutsideQuoratePartitionIsReported() {
        bench(
                        new CorosyncQuorum(),
                        quorate(),
                        quorate(),
                        member(
                                2,
                                Transcripts.read("noquorum/corosync-quorumtool-s.stdout"),
                                Transcripts.read("noquorum/dot-members.stdout"),
                                conf(3, "")))
                .fails("quorum is lost on pve3 but not on the other members");
    }

    @Test
    void enoughVotesFailWhileWaitForAllIsPending() {
        bench(new CorosyncQuorum(), MemberFixture.in("wait-for-all-waiting").source())
                .fails(
                        "2 of 3 votes are present and 2 are needed, and wait_for_all requires every member to have joined once");
    }

    @Test
    void pmxcfsWithoutQuorumFails() {
        bench(new CorosyncQuorum(), member(0, COUNT, Transcripts.read("corosync-stopped/members.stdout"), conf(3, "")))
                .fails("corosync is quorate, but pmxcfs on pve1 is not")
                .refusesToFix("pmxcfs on pve1 has not registered them");
    }

    // ------------------------------------------------------------------ unknown

    private static FakeSource corosyncStopped() {
        return quorate()
                .fails("cluster.quorum", 1, Transcripts.read("corosync-stopped/quorumtool.stderr"))
                .outputs("cluster.members", Transcripts.read("corosync-stopped/members.stdout"));
    }

    /** The node responded, and its own pmxcfs reports no quorum. */
    @Test
    void memberWithStoppedCorosyncHasNoQuorum() {
        bench(new CorosyncQuorum(), corosyncStopped())
                .failsAs(
                        Severity.CRITICAL,
                        "corosync is stopped on pve1, where quorum is lost and /etc/pve is read-only")
                .refusesToFix("corosync must be running on pve1");
        bench(new CorosyncQuorum(), quorate(), corosyncStopped(), corosyncStopped())
                .fails("corosync is stopped on pve2, pve3");
    }

    @Test
    void unresponsiveCorosyncIsNotTreatedAsStopped() {
        FakeSource unresponsive = quorate()
                .fails("cluster.quorum", 1, "Cannot initialize QUORUM service")
                .outputs("cluster.members", Transcripts.read("corosync-stopped/members.stdout"));
        bench(new CorosyncQuorum(), quorate(), quorate(), unresponsive)
                .isUnknown(
                        "no fault was found on the other members, but pve3 could not be queried (corosync is not responding");
        FakeSource hung = corosyncStopped().unavailable("cluster.members", "the command timed out after 6 s");
        bench(new CorosyncQuorum(), quorate(), quorate(), hung)
                .isUnknown(
                        "no fault was found on the other members, but pve3 could not be queried (corosync is not responding: Cannot");
    }

    @Test
    void unreachableMembersDoNotHideLostQuorum() {
        bench(
                        new CorosyncQuorum(),
                        corosyncStopped(),
                        MemberFixture.in("not-quorate").source())
                .fails("the cluster has no quorum: 1 of 3 votes are present");
    }

    @Test
    void stoppedPmxcfsIsUnknown() {
        bench(
                        new CorosyncQuorum(),
                        quorate().fails("cluster.members", 1, Transcripts.read("pmxcfs-stopped/cat-members.stderr")))
                .isUnknown(
                        "corosync is quorate, but pmxcfs on pve1 could not be queried: cluster.members: cat: /etc/pve/.members: No such file or directory");
    }

    @Test
    void hungPmxcfsIsUnknown() {
        bench(new CorosyncQuorum(), quorate().unavailable("cluster.members", "the command timed out after 6 s"))
                .isUnknown("pmxcfs on pve1 could not be queried: the command timed out after 6 s");
    }

    @Test
    void exitStatusContradictingOutputIsUnknown() {
        bench(new CorosyncQuorum(), member(2, COUNT, MEMBERS, conf(3, "")))
                .isUnknown("corosync-quorumtool reported Quorate: Yes but exited with status 2");
    }

    @Test
    void invalidConfigurationIsUnknown() {
        bench(new CorosyncQuorum(), member(0, COUNT, MEMBERS, "totem {\n  version: 2\n"))
                .isUnknown("corosync.conf ends inside the section totem");
    }

    @Test
    void nodeWithoutLocalConfigurationIsEvaluatedByVotes() {
        bench(
                        new CorosyncQuorum(),
                        quorate()
                                .outputs(
                                        "cluster.corosync-conf",
                                        absent("corosync.conf") + section("nodename", "cnode1")))
                .passes();
    }

    @Test
    void everyMemberWithoutQuorumIsNamed() {
        FakeSource behind = member(0, COUNT, Transcripts.read("corosync-stopped/members.stdout"), conf(3, ""));
        bench(new CorosyncQuorum(), behind, behind, corosyncStopped())
                .fails("pmxcfs on pve1, pve2")
                .fails("stopped on pve3");
        bench(
                        new CorosyncQuorum(),
                        corosyncStopped(),
                        member(
                                2,
                                Transcripts.read("noquorum/corosync-quorumtool-s.stdout"),
                                Transcripts.read("noquorum/dot-members.stdout"),
                                conf(3, "")))
                .advising("on pve1: systemctl start corosync");
    }

    @Test
    void nodeWithoutAnyRunningMemberIsLedToTheGuide() {
        bench(new CorosyncQuorum(), corosyncStopped())
                .advising("'A node has left its cluster' in docs/guides/recover.md");
    }
}
