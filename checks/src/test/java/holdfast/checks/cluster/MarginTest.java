package holdfast.checks.cluster;

import static holdfast.checks.cluster.MemberFixture.hung;
import static holdfast.checks.cluster.MemberFixture.in;
import static holdfast.checks.cluster.MemberFixture.stopped;
import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;

import holdfast.audit.check.Severity;
import holdfast.testkit.FakeSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MarginTest {

    /** A two-node cluster as Proxmox VE creates it, without two_node. */
    private static final MemberFixture TWO = in("two-node")
            .count(text -> text.replace("Quorum:           1", "Quorum:           2")
                    .replace("2Node Quorate WaitForAll", "Quorate"))
            .configured(
                    text -> text.replaceFirst("  two_node: 1\n", ""),
                    text -> text.replaceFirst("quorum.two_node .*\n", ""));

    /** pve1 has three votes. */
    private static final MemberFixture HEAVY = in("quorate")
            .count(text -> text.replace("         1          1 pve1", "         1          3 pve1")
                    .replace("votes:   3", "votes:   5")
                    .replace("expected: 3", "expected: 5")
                    .replace("votes:      3", "votes:      5")
                    .replace("Quorum:           2", "Quorum:           3"))
            .configured(
                    text -> text.replaceFirst("quorum_votes: 1", "quorum_votes: 3"),
                    text -> text.replace("node.0.quorum_votes (u32) = 1", "node.0.quorum_votes (u32) = 3"));

    /** Returns pve2 with a running corosync-qnetd, and with this result of resolving the QDevice host. */
    private static FakeSource withQnetd(String resolved, int status) {
        MemberFixture member = in("device-ffsplit-seen-by-2");
        return member.source()
                .outputs(
                        "cluster.corosync",
                        section("map", member.map())
                                + section("links", member.links())
                                + section("qnetd-host", resolved + "        STREAM arbiter.example", status)
                                + section("qnetd-addresses", """
                                        2: vmbr0    inet 192.0.2.200/24 scope global vmbr0
                                        2: vmbr0    inet6 fd81::42/64 scope global nodad
                                        """)
                                + finished());
    }

    @Test
    void qdeviceInAVmOfAMemberIsLostWithIt() {
        bench(new Margin(), withVms("/etc/pve/qemu-server/105.conf", 0)).fails("the QDevice runs on pve2");
        bench(new Margin(), withVms("", 0)).passes();
        bench(new Margin(), withVms("", 1)).isUnknown("the addresses of the VMs");
    }

    private static FakeSource withVms(String matching, int status) {
        MemberFixture member = in("device-ffsplit-seen-by-2");
        return member.source()
                .outputs(
                        "cluster.corosync",
                        section("map", member.map())
                                + section("links", member.links())
                                + section("qnetd-vms", matching, status)
                                + finished());
    }

    // ------------------------------------------------------------------ pass

    @Test
    void threeMembersCanLoseOne() {
        bench(new Margin(), in("quorate").source(), in("quorate").as(2).source())
                .passes("3 of 3 votes, 2 needed; spare votes: 1")
                .neverPassesUnread();
    }

    @Test
    void twoMembersWithQdeviceCanLoseOne() {
        bench(
                        new Margin(),
                        in("device-ffsplit").source(),
                        in("device-ffsplit-seen-by-2").source())
                .passes("3 of 3 votes, 2 needed, QDevice included; spare votes: 1");
    }

    @Test
    void qdeviceIsRemovedBeforeAnotherMemberJoins() {
        bench(
                        new Margin(),
                        in("device-ffsplit").source(),
                        in("device-ffsplit-seen-by-2").source())
                .under("cluster: { min_margin: 2 }")
                .fails("the policy requires 2")
                .advising("pvecm qdevice remove")
                .advising("pvecm add");
    }

    @Test
    void qnetdThatServesAnotherClusterIsNoFault() {
        bench(new Margin(), in("device-ffsplit").source(), withQnetd("192.0.2.20", 0))
                .passes("QDevice included; spare votes: 1");
    }

    @Test
    void policyMayRequireNoMargin() {
        bench(new Margin(), TWO.source())
                .under("cluster: { min_margin: 0 }")
                .passes("2 of 2 votes, 2 needed; spare votes: none");
        bench(new Margin(), HEAVY.source()).under("cluster: { min_margin: 0 }").passes("spare votes: 2");
    }

    @Test
    void hungPmxcfsDoesNotAffectResult() {
        bench(new Margin(), hung(in("quorate").source())).passes();
    }

    // ------------------------------------------------------------------ fail

    @Test
    void twoMembersHaveNoSpareVotes() {
        bench(new Margin(), TWO.source(), TWO.as(2).source())
                .failsAs(
                        Severity.MEDIUM,
                        "the cluster is quorate but has 0 spare votes, and the policy requires 1: 2 of 2 votes, 2 needed")
                .advising("on the QDevice host: apt install corosync-qnetd")
                .advising("/root/.ssh/id_rsa.pub of pve1")
                .advising("on every member: apt install corosync-qdevice")
                .advising("pvecm qdevice setup")
                .notAdvising("restore the missing votes")
                .refusesToFix("holdfast does not force quorum")
                .refusesToFix("another member or a QDevice is needed to gain 1 more spare vote");
    }

    @Test
    void twoNodeOptionFailsWhateverMarginIsRequired() {
        bench(new Margin(), in("two-node").source(), in("two-node").as(2).source())
                .fails("two_node is set: if the network between the members fails, both stay quorate")
                .advising("remove two_node")
                .advising("pvecm qdevice setup");
        bench(new Margin(), in("two-node").source())
                .under("cluster: { min_margin: 0 }")
                .fails("two_node is set");
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.200", "fd81::42", "127.0.1.1"})
    void qdeviceOnAnyAddressOfMemberIsNoSpareVote(String address) {
        bench(new Margin(), in("device-ffsplit").source(), withQnetd(address, 0))
                .fails("has 0 spare votes")
                .fails("the QDevice runs on pve2")
                .advising("pvecm qdevice remove");
    }

    @Test
    void qdeviceOnLinkAddressIsRecognizedWithoutQueryingItsMember() {
        bench(
                        new Margin(),
                        in("device-ffsplit")
                                .map(text -> text.replace("192.0.2.20", "192.0.2.12"))
                                .source())
                .fails("the QDevice runs on pve2");
    }

    @Test
    void threeMembersWithOneDownHaveNoSpareVotes() {
        bench(new Margin(), in("one-member-down").source())
                .fails(
                        "the cluster is quorate but has 0 spare votes, and the policy requires 1: 2 of 3 votes, 2 needed")
                .advising("see cluster.votes");
    }

    @Test
    void policyMayRequireLargerMargin() {
        bench(new Margin(), in("quorate").source())
                .under("cluster: { min_margin: 2 }")
                .fails("has 1 spare vote, and the policy requires 2")
                .advising("pvecm add")
                .notAdvising("qdevice");
        bench(new Margin(), in("two-node").source())
                .under("cluster: { min_margin: 2 }")
                .fails("has 1 spare vote");
    }

    @Test
    void lowestVoteCountDecides() {
        bench(
                        new Margin(),
                        in("device-ffsplit-daemon-stopped-on-2").source(),
                        in("device-ffsplit-daemon-stopped").source())
                .fails("has 0 spare votes");
    }

    @Test
    void memberWithMoreVotesThanMarginIsSinglePointOfFailure() {
        bench(new Margin(), HEAVY.source(), HEAVY.as(2).source())
                .failsAs(
                        Severity.MEDIUM,
                        "5 of 5 votes, 3 needed, but the cluster would lose quorum if pve1 (3 votes) alone failed: 2 of 5 votes would remain, 3 are needed")
                .advising("set quorum_votes to 1 for every node")
                .refusesToFix("an administrator must decide how many votes each member gets");
    }

    /** 4 members and an lms device with 3 votes; two members down: 2 + 3 of 7, and 4 are needed. */
    @Test
    void qdeviceWithMoreVotesThanMarginIsSinglePointOfFailure() {
        bench(
                        new Margin(),
                        in("device-lms")
                                .count(text -> text.replace("Nodes:            3", "Nodes:            2")
                                        .replace("votes:      5", "votes:      4")
                                        .replaceFirst("         3 .*pve3\n", ""))
                                .source())
                .fails(
                        "4 of 5 votes, 3 needed, QDevice included, but the cluster would lose quorum if the QDevice (2 votes) alone failed: 2 of 5 votes would remain, 3 are needed");
    }

    @Test
    void clusterWithoutQuorumHasNoSpareVotes() {
        bench(new Margin(), in("not-quorate").source())
                .fails("the cluster has no quorum, and therefore no spare votes: 1 of 3 votes, 2 needed");
        bench(new Margin(), in("wait-for-all-waiting").source())
                .under("cluster: { min_margin: 0 }")
                .fails("the cluster has no quorum, and therefore no spare votes: 2 of 3 votes, 2 needed");
    }

    // ------------------------------------------------------------------ unknown

    @Test
    void unreachableMemberMakesResultUnknown() {
        bench(new Margin(), in("quorate").source(), stopped()).isUnknown("pve2 could not be queried");
        bench(new Margin(), stopped()).isUnknown("no member reported its quorum state");
    }

    @Test
    void unresolvedQdeviceHostOnMemberWithQnetdIsUnknown() {
        bench(new Margin(), in("device-ffsplit").source(), withQnetd("", 2))
                .isUnknown("could not determine whether the QDevice runs on pve2");
    }

    @Test
    void unreadableRunningConfigurationIsUnknown() {
        bench(new Margin(), in("quorate").source().unavailable("cluster.corosync", "the probe returned no result"))
                .isUnknown(
                        "the running corosync configuration could not be read on pve1 (the probe returned no result)");
    }
}
