package holdfast.model.record;

import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.record.PendingChange.State;
import holdfast.remote.probe.Reading;
import holdfast.testkit.FakeSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class NodeWorkTest {

    private static final String RUN = "20261122T045259Z-a1b2c3";
    private static final String OTHER_RUN = "20261122T050000Z-d4e5f6";
    private static final String HOLDER = "operator=ci\nperson=eve\ncontroller=desk\nrun=" + RUN + "\n";
    private static final String OF_SSHD = HOLDER + "areas=sshd\ncommands=no\nshared=no\nvote=kept\n";

    private static FakeSource member(String name, int quorate, int isFirstOnline) {
        String members = """
                {"nodename": "%s", "version": 3, "cluster": {"name": "c", "version": 3, "nodes": 2, "quorate": %d},
                 "nodelist": {"pve1": {"id": 1, "online": %d, "ip": "192.0.2.1"}, "pve2": {"id": 2, "online": 1, "ip": "192.0.2.2"}}}
                """.formatted(name, quorate, isFirstOnline);
        return new FakeSource()
                .outputs("cluster.members", members)
                .outputs("cluster.corosync-conf", absent("corosync.conf") + section("nodename", name))
                .outputs("holdfast.node-lock", finished())
                .outputs("holdfast.cluster-locks", finished());
    }

    private static NodeWork locked(String holder, String state, long secondsLeft) {
        String timer = section("deadline", (5000 + secondsLeft) + " 9000") + section("uptime", "5000");
        String lock = section("holder", holder) + section("state", state) + timer + finished();
        return NodeWork.PROBE
                .read(member("pve1", 1, 1).outputs("holdfast.node-lock", lock))
                .orThrow();
    }

    private static NodeWork announcedTo(FakeSource reader, long secondsLeft) {
        long deadline = FakeSource.NOW.getEpochSecond() + secondsLeft;
        String announcement = section("change pve1", OF_SSHD + "deadline=" + deadline);
        return NodeWork.PROBE
                .read(reader.outputs("holdfast.cluster-locks", announcement + finished()))
                .orThrow();
    }

    @Test
    void pendingChangeNamesItsRunItsOperatorAndItsDeadline() {
        PendingChange change = locked(HOLDER.replace(RUN, RUN + "-account"), "waiting", 90)
                .obstacleFor(OTHER_RUN)
                .orElseThrow();

        assertThat(change.explanation())
                .isEqualTo(
                        "run %s by eve on desk has an unconfirmed change on pve1, which is rolled back by 2026-11-22 00:01:40 UTC unless that run confirms it; try again after that, or if it was interrupted, see 'holdfast status' on its machine"
                                .formatted(RUN));
    }

    @Test
    void stalledChangeAdvisesTheUndoOfItsRunAndTheScriptOfItsStage() {
        PendingChange change = locked(HOLDER.replace(RUN, RUN + "-account"), "stalled", 0)
                .own()
                .orElseThrow();

        assertThat(change.advice())
                .contains(
                        "'holdfast undo %s'".formatted(RUN), "sh /var/lib/holdfast/%s-account/rollback".formatted(RUN));
    }

    @ParameterizedTest
    @ValueSource(strings = {"finished", "abandoned"})
    void lockOfARunThatHasNothingToRollBackIsNoPendingChange(String state) {
        assertThat(locked(HOLDER, state, 0).own()).isEmpty();
    }

    @Test
    void runIsNoObstacleForItself() {
        assertThat(locked(HOLDER, "waiting", 90).obstacleFor(RUN)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "waiting, 90, true",
        "waiting, -5, false",
        "rolling-back, 90, false",
        "stalled, 90, false",
        "invalid, 90, false"
    })
    void onlyARunningTimerBlocksTheOtherMembers(String state, long secondsLeft, boolean blocks) {
        NodeWork work = locked(HOLDER, state, secondsLeft);

        assertThat(work.obstacleFor(OTHER_RUN).orElseThrow().blocksCluster()).isEqualTo(blocks);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 60, true", "1, 0, 60, false", "0, 1, 60, false", "1, 1, -1, false"})
    void announcementBlocksOnlyWithQuorumAndBeforeItsDeadline(
            int quorate, int isOnline, long secondsLeft, boolean blocks) {
        NodeWork work = announcedTo(member("pve2", quorate, isOnline), secondsLeft);

        assertThat(work.obstacleFor(OTHER_RUN).isPresent()).isEqualTo(blocks);
    }

    @Test
    void memberThatWasReadOverridesItsAnnouncement() {
        NodeWork first = announcedTo(member("pve1", 1, 1), 60);
        NodeWork second = announcedTo(member("pve2", 1, 1), 60);

        assertThat(NodeWork.pendingAmong(List.of(second))).hasSize(1);
        assertThat(NodeWork.pendingAmong(List.of(second, first))).isEmpty();
    }

    @Test
    void changeThatDeclaresNothingAffectsEveryResultAndTheVote() {
        PendingChange change = locked(HOLDER, "waiting", 90).own().orElseThrow();

        assertThat(change.affects("pve1", "time.skew")).isTrue();
        assertThat(change.reach().risksVote()).isTrue();
        assertThat(change.affects("pve2", "time.skew")).isFalse();
    }

    @Test
    void changeOfSshdLeavesUnrelatedResultsKnown() {
        PendingChange change = locked(OF_SSHD, "waiting", 90).own().orElseThrow();

        assertThat(List.of("sshd.crypto", "cluster.member-login", "config.drift", "cis.sshd-banner", "mine.check"))
                .allMatch(check -> change.affects("pve1", check));
        assertThat(List.of("time.skew", "certificate.expiry")).noneMatch(check -> change.affects("pve1", check));
    }

    @ParameterizedTest
    @CsvSource({
        "waiting, access, no, access.tokens, true",
        "waiting, '', no, host.admin-account, false",
        "waiting, '', no, sshd.authorized-keys, false",
        "waiting, '', yes, sshd.authorized-keys, true",
        "rolling-back, firewall, no, firewall.enabled, true",
        "rolling-back, firewall, no, time.skew, false",
        "rolling-back, '', no, firewall.enabled, true",
        "stalled, firewall, no, firewall.enabled, false"
    })
    void sharedChangeHidesOnlySomeResultsOfTheOtherMembers(
            String state, String areas, String editsKeys, String check, boolean isHidden) {
        String holder = HOLDER + "areas=%s\nshared=yes\nkeys=%s\n".formatted(areas, editsKeys);

        assertThat(locked(holder, state, 90).own().orElseThrow().affects("pve2", check))
                .isEqualTo(isHidden);
    }

    @Test
    void rollbackThatWaitsDoesNotHideItsCause() {
        PendingChange change = locked(HOLDER, "rolling-back", 0).own().orElseThrow();

        assertThat(change.affects("pve1", "cluster.filesystem")).isFalse();
        assertThat(change.affectsCluster("cluster.quorum")).isFalse();
        assertThat(change.affects("pve1", "firewall.enabled")).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1, true", "0, false"})
    void unreadAnnouncementsMatterOnlyWithQuorum(int quorate, boolean matters) {
        FakeSource source = member("pve1", quorate, 1).unavailable("holdfast.cluster-locks", "timed out");

        assertThat(NodeWork.PROBE.read(source).orThrow().unread().isPresent()).isEqualTo(matters);
    }

    @Test
    void changeThatBeginsDuringTheCollectionIsPending() {
        String twice = finished() + section("holder", HOLDER) + section("state", "waiting") + finished();

        assertThat(NodeWork.PROBE
                        .read(member("pve1", 1, 1).outputs("holdfast.node-lock", twice))
                        .orThrow()
                        .own())
                .isPresent();
    }

    @Test
    void hungClusterFileSystemDoesNotHideTheNodesOwnLock() {
        String lock = section("holder", HOLDER) + section("state", "stalled") + finished();
        FakeSource source = member("pve1", 1, 1)
                .outputs("holdfast.node-lock", lock)
                .unavailable("holdfast.cluster-locks", "timed out")
                .unavailable("cluster.members", "timed out");

        assertThat(NodeWork.PROBE.read(source).orThrow().own().map(PendingChange::state))
                .contains(State.STALLED);
    }

    @Test
    void truncatedOrUnrecognizedLockIsUnknown() {
        String unrecognized = section("holder", HOLDER) + section("state", "zzqx") + finished();

        for (String output : List.of("", section("holder", HOLDER), unrecognized)) {
            assertThat(NodeWork.PROBE.read(member("pve1", 1, 1).outputs("holdfast.node-lock", output)))
                    .isInstanceOf(Reading.Unknown.class);
        }
    }

    @Test
    void textOfALockIsCleaned() {
        PendingChange change = locked("operator=\u001b[2Jeve\nrun=$(reboot)\n", "stalled", 0)
                .own()
                .orElseThrow();

        assertThat(change.explanation()).doesNotContain("\u001b", "reboot");
    }
}
