package holdfast.checks.cluster;

import static holdfast.checks.cluster.MemberFixture.hung;
import static holdfast.checks.cluster.MemberFixture.in;
import static holdfast.checks.cluster.MemberFixture.stopped;
import static holdfast.testkit.CheckBench.bench;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.model.proxmox.Quorum;
import holdfast.testkit.SectionOutput;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClusterVotesTest {

    // ------------------------------------------------------------------ pass

    @ParameterizedTest
    @CsvSource({
        "quorate, 3 of 3",
        "two-node, 2 of 2",
        "two-links, 3 of 3",
        "wait-for-all, 3 of 3",
        "auto-tie-breaker, 4 of 4"
    })
    void allVotesArePresent(String state, String votes) {
        bench(new ClusterVotes(), in(state).source(), in(state).as(2).source()).passes(votes + " votes are present");
        bench(new ClusterVotes(), in("debian13/" + state).source()).passes(votes + " votes are present");
    }

    @Test
    void qdeviceVotesAreIncluded() {
        bench(
                        new ClusterVotes(),
                        in("device-ffsplit").source(),
                        in("device-ffsplit-seen-by-2").source())
                .passes("3 of 3 votes are present, including the QDevice")
                .neverPassesUnread();
        bench(
                        new ClusterVotes(),
                        in("device-lms").source(),
                        in("device-lms-seen-by-3").source())
                .passes("5 of 5 votes are present, including the QDevice");
    }

    @Test
    void hungPmxcfsDoesNotAffectResult() {
        bench(new ClusterVotes(), hung(in("quorate").source())).passes("3 of 3 votes are present");
    }

    // ------------------------------------------------------------------ missing votes

    @Test
    void offlineMemberIsReported() {
        bench(
                        new ClusterVotes(),
                        in("one-member-down").source(),
                        in("one-member-down").as(2).source())
                .failsAs(Severity.HIGH, "only 2 of 3 votes are present: pve3 is missing")
                .advising("pvecm delnode NAME")
                .refusesToFix("holdfast does not force quorum with 'pvecm expected'")
                .refusesToFix("1 of the votes must be restored: pve3 is missing");
    }

    @Test
    void minorityReportsMissingMembers() {
        bench(new ClusterVotes(), in("not-quorate").source())
                .failsAs(Severity.HIGH, "only 1 of 3 votes are present: pve2, pve3 are missing")
                .advising("without quorum: holdfast checks cluster.votes")
                .notAdvising("pvecm delnode");
    }

    @Test
    void lastOfTwoMembersRestoresQuorumBeforeRemoval() {
        MemberFixture last = in("two-node-waits-for-all");

        bench(new ClusterVotes(), last.source())
                .advising("make sure that it is powered off")
                .advising("on pve1: pvecm expected 1 && sleep 10 && pvecm delnode pve2")
                .notAdvising("while the cluster is quorate");
        bench(new Margin(), last.source()).advising("restore quorum first").notAdvising("pvecm");
    }

    @Test
    void quorumIsNotForcedWhileMissingMemberIsUp() {
        bench(
                        new ClusterVotes(),
                        in("not-quorate").source(),
                        in("not-quorate").as(2).source())
                .advising("first reconnect the members that are up")
                .notAdvising("removal without quorum");
    }

    @Test
    void unreachableMemberDoesNotHideMissingVotes() {
        bench(
                        new ClusterVotes(),
                        in("one-member-down").source(),
                        in("one-member-down").as(2).source(),
                        stopped())
                .fails("only 2 of 3 votes are present: pve3 is missing");
    }

    @Test
    void qdeviceMissingOnSomeMembersFails() {
        bench(
                        new ClusterVotes(),
                        in("device-ffsplit-daemon-stopped-on-2").source(),
                        in("device-ffsplit-daemon-stopped").source())
                .failsAs(
                        Severity.HIGH,
                        "pve2 counts only 2 of 3 votes as present: the QDevice's vote is not counted on pve2 (client not registered)")
                .advising("on pve2, start the client: systemctl enable corosync-qdevice")
                .notAdvising("corosync-qnetd");
        bench(
                        new ClusterVotes(),
                        in("device-ffsplit-other-cut-off").source(),
                        in("device-ffsplit-cut-off").source())
                .fails("not counted on pve2 (client has no vote)");
    }

    @Test
    void unreachableQdeviceHostIsStarted() {
        bench(new ClusterVotes(), in("device-lms-qnetd-stopped").source())
                .advising("on the QDevice host, start the server: systemctl enable --now corosync-qnetd")
                .notAdvising("start the client");
    }

    @Test
    void memberWithoutQdeviceClientNeedsANewSetup() {
        bench(
                        new ClusterVotes(),
                        in("device-ffsplit-daemon-stopped-on-2").source(),
                        in("device-ffsplit-daemon-stopped").withoutDeviceClient())
                .advising("on pve2, install the client")
                .advising("pvecm qdevice remove")
                .advising("pvecm qdevice setup");
    }

    @Test
    void qdeviceIsOnlyRemovedAfterAThirdMemberHasJoined() {
        MemberFixture joined = in("device-lms-qnetd-stopped").map(text -> text.replace("= lms", "= ffsplit"));
        bench(new ClusterVotes(), joined.withoutDeviceClient())
                .advising("remove the QDevice on pve1: pvecm qdevice remove")
                .notAdvising("pvecm qdevice setup");
    }

    @Test
    void stoppedCorosyncIsStartedAndItsMemberIsNotRemoved() {
        bench(
                        new ClusterVotes(),
                        in("one-member-down").source(),
                        in("one-member-down").as(2).source(),
                        stopped())
                .advising("on pve3: systemctl start corosync")
                .notAdvising("delnode");
    }

    @Test
    void qdeviceMissingOnAllMembersFails() {
        bench(new ClusterVotes(), in("device-ffsplit-daemon-not-started").source())
                .fails("only 2 of 3 votes are present: the QDevice's vote is not counted on pve1");
        bench(new ClusterVotes(), in("device-lms-qnetd-stopped").source())
                .fails(
                        "only 3 of 5 votes are present: the QDevice's 2 votes are not counted on pve1 (client has no vote)");
    }

    @Test
    void memberWithFewerVotesThanConfiguredFails() {
        bench(
                        new ClusterVotes(),
                        in("quorate")
                                .count(text -> text.replace("         3          1 pve3", "         3          0 pve3")
                                        .replace("Total votes:      3", "Total votes:      2"))
                                .source())
                .fails("only 2 of 3 votes are present: all members are online, but have fewer votes than configured");
    }

    @Test
    void expectedVotesAboveConfiguredCountAsMissing() {
        bench(
                        new ClusterVotes(),
                        in("quorate")
                                .count(text -> text.replace("Expected votes:   3", "Expected votes:   4"))
                                .source())
                .fails("only 3 of 4 votes are present");
    }

    // ------------------------------------------------------------------ lowered expected votes

    @ParameterizedTest
    @CsvSource({"expected-lowered", "debian13/expected-lowered"})
    void forcedQuorumIsCritical(String state) {
        bench(new ClusterVotes(), in(state).source())
                .failsAs(
                        Severity.CRITICAL,
                        "corosync on pve1 expects 1 vote, but 3 are configured: 'pvecm expected' was used")
                .advising("pvecm expected 3")
                .showing("further fault: only 1 of 3 votes")
                .refusesToFix(
                        "3 votes are configured, and the expected vote count cannot be raised again until all of them are present");
    }

    @Test
    void forcedQuorumOnOneMemberIsCritical() {
        bench(new ClusterVotes(), in("quorate").source(), in("expected-lowered").source())
                .failsAs(Severity.CRITICAL, "corosync on pve2 expects 1 vote, but 3 are configured");
    }

    @Test
    void lastManStandingIsNotForcedQuorum() {
        bench(new ClusterVotes(), in("last-man-standing-after-a-loss").source())
                .failsAs(Severity.HIGH, "only 3 of 4 votes are present: pve4 is missing");
        bench(new ClusterVotes(), in("last-man-standing").source()).passes("4 of 4 votes are present");
    }

    /**
     * After a start, corosync expects only the members' votes until the QDevice and all members have been present
     * together.
     */
    @Test
    void memberStartedAloneIsNotForcedQuorum() {
        bench(
                        new ClusterVotes(),
                        in("device-ffsplit")
                                .count(text -> text.replace("Nodes:            2", "Nodes:            1")
                                        .replace("votes:   3", "votes:   2")
                                        .replace("expected: 3", "expected: 2")
                                        .replace("votes:      3", "votes:      2")
                                        .replaceFirst("         2 .*pve2\n", ""))
                                .source())
                .failsAs(Severity.HIGH, "only 2 of 3 votes are present: pve2 is missing");
    }

    // ------------------------------------------------------------------ unknown

    @Test
    void stoppedCorosyncIsUnknown() {
        bench(new ClusterVotes(), in("quorate").source(), stopped())
                .isUnknown("pve2 could not be queried (corosync is not responding: Cannot initialize CMAP service)");
        bench(new ClusterVotes(), stopped()).isUnknown("no member reported its quorum state");
    }

    @Test
    void oneOfThreeViewsIsUnknown() {
        bench(new ClusterVotes(), in("quorate").source(), stopped(), stopped()).isUnknown("pve2 could not be queried");
    }

    @Test
    void unreadableRunningConfigurationIsUnknown() {
        bench(
                        new ClusterVotes(),
                        in("quorate")
                                .source()
                                .outputs(
                                        "cluster.corosync",
                                        SectionOutput.section(
                                                        "map",
                                                        "Failed to initialize the cmap API. Error CS_ERR_LIBRARY\n",
                                                        1)
                                                + SectionOutput.finished()))
                .isUnknown(
                        "the running corosync configuration could not be read on pve1 (map: Failed to initialize the cmap API");
    }

    /** The flag and the row are those of Proxmox VE 9.2 after {@code pvecm qdevice remove}. */
    @Test
    void removedQdeviceIsNotMentioned() {
        MemberFixture removed = in("quorate")
                .count(text -> text.replaceFirst("(Flags: +Quorate)", "$1 Qdevice")
                        + "         0          0            Qdevice (votes 0)\n");
        bench(new ClusterVotes(), removed.source()).passes("3 of 3 votes are present");
        assertThat(MemberProbes.votes(Quorum.PROBE.read(removed.source()).orThrow()))
                .isEqualTo("3 of 3 votes, 2 needed");
    }

    @Test
    void lowExpectedVotesInTheConfigurationFail() {
        bench(
                        new ClusterVotes(),
                        in("quorate")
                                .map(text -> "quorum.expected_votes (u32) = 1\n" + text)
                                .source())
                .fails("expected_votes on pve1 is below")
                .advising("in that copy, remove expected_votes")
                .advising("on pve1, test the copy");
    }
}
