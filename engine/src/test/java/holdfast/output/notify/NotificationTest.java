package holdfast.output.notify;

import static holdfast.audit.scan.Runs.cluster;
import static holdfast.audit.scan.Runs.finding;
import static holdfast.audit.scan.Runs.node;
import static holdfast.audit.scan.Runs.run;
import static holdfast.audit.scan.Runs.unreachable;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import holdfast.audit.check.Severity;
import holdfast.audit.result.Basis;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Finding.Status;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.audit.result.WaiverReview;
import holdfast.audit.scan.Runs;
import holdfast.model.policy.Waiver;
import holdfast.output.report.FrameworkSamples;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NotificationTest {

    private static final Set<Topic> ALL = EnumSet.allOf(Topic.class);

    private static Finding root(Status status) {
        return finding("sshd.root-login", Severity.CRITICAL, status, "root can log in");
    }

    private static Finding time(Status status) {
        return finding("time.skew", Severity.MEDIUM, status, "the clocks are apart");
    }

    private static Run day(int day, NodeResult... nodes) {
        return run(day, List.of(nodes));
    }

    private static List<String> words(Notification notification) {
        return notification.events().stream()
                .map(event -> event.subject().displayName() + " " + event.description() + " " + event.check())
                .map(String::strip)
                .toList();
    }

    private static Notification first(Run run) {
        return Notification.of(run, Map.of(), Optional.empty(), Optional::empty, ALL);
    }

    private static Notification next(Run run, Notification before) {
        return Notification.of(run, before.conditions(), Optional.empty(), Optional::empty, ALL);
    }

    @Test
    void newChannelGetsTheOpenFailuresWithinItsTopics() {
        Run run = day(
                0,
                node("pve1", root(Status.FAIL), time(Status.FAIL)),
                node("pve2", root(Status.WAIVED), time(Status.UNKNOWN)),
                unreachable("pve3"));

        assertThat(words(first(run)))
                .containsExactly("pve1 failing sshd.root-login", "pve3 unreachable", "pve1 failing time.skew");
        assertThat(words(Notification.of(run, Map.of(), Optional.empty(), Optional::empty, Set.of(Topic.CRITICAL))))
                .containsExactly("pve1 failing sshd.root-login");
    }

    @Test
    void firstRunIsComparedWithBaselineIfPresent() {
        Run approved = day(0, node("pve1", root(Status.FAIL), time(Status.PASS)));
        Notification notification = Notification.of(
                day(1, node("pve1", root(Status.FAIL), time(Status.FAIL))),
                Map.of(),
                Optional.of(approved),
                Optional::empty,
                ALL);
        assertThat(words(notification)).containsExactly("pve1 newly failing time.skew");
    }

    @Test
    void notifiesOnlyOfStatusAndSeverityAcrossFingerprintVersions() {
        Run older = day(0, node("pve1", Runs.inVersion1(time(Status.FAIL)), Runs.inVersion1(root(Status.PASS))));
        Function<Run, Notification> upgrade =
                run -> Notification.of(run, first(older).conditions(), Optional.empty(), () -> Optional.of(older), ALL);
        Notification unchanged = upgrade.apply(day(1, node("pve1", time(Status.FAIL), root(Status.PASS))));
        assertThat(unchanged.events()).isEmpty();

        Finding severe = finding("time.skew", Severity.HIGH, Status.FAIL, "the clocks are apart");
        assertThat(upgrade.apply(day(1, node("pve1", severe, root(Status.FAIL))))
                        .events())
                .extracting(Notification.Event::check, Notification.Event::change)
                .containsExactly(
                        tuple("sshd.root-login", Notification.Change.BEGAN),
                        tuple("time.skew", Notification.Change.CHANGED));

        Finding different = finding("time.skew", Severity.MEDIUM, Status.FAIL, "another fault");
        assertThat(next(day(2, node("pve1", different, root(Status.PASS))), unchanged)
                        .events())
                .as("the stored state has the current version after one run")
                .hasSize(1);
    }

    @Test
    void changesThatWereNotRecordedCountAsReceived() {
        String unrecorded = FailureState.of(finding("config.drift", Severity.HIGH, Status.FAIL, "/a changed"));
        String now = "fingerprint\nc first";

        assertThat(FailureState.changes(FailureState.withoutUnsent(now, unrecorded)))
                .containsExactly("first");
        assertThat(FailureState.changes(FailureState.withoutUnsent(now, "fingerprint")))
                .isEmpty();
    }

    @Test
    void unchangedStateIsNotNotifiedTwice() {
        Notification one = first(day(0, node("pve1", root(Status.FAIL), time(Status.PASS))));
        Notification two = next(day(1, node("pve1", root(Status.FAIL), time(Status.PASS))), one);
        assertThat(two.events()).isEmpty();
        assertThat(two.conditions()).isEqualTo(one.conditions());
    }

    @Test
    void newChangedAndFixedFailuresAreEachNotifiedOnce() {
        Notification zero = first(day(0, node("pve1", time(Status.PASS))));
        Notification began = next(day(1, node("pve1", time(Status.FAIL))), zero);
        assertThat(words(began)).containsExactly("pve1 newly failing time.skew");
        Run otherwise = day(2, node("pve1", finding("time.skew", Severity.MEDIUM, Status.FAIL, "far apart")));
        Notification changed = next(otherwise, began);
        assertThat(words(changed)).containsExactly("pve1 changed time.skew");
        Notification ended = next(day(3, node("pve1", time(Status.PASS))), changed);
        assertThat(words(ended)).containsExactly("pve1 no longer failing time.skew");
        assertThat(words(next(day(4, node("pve1", time(Status.FAIL))), ended)))
                .containsExactly("pve1 newly failing time.skew");
    }

    /** An undelivered event is not stored as sent, so the next run sends it. */
    @Test
    void undeliveredEventIsSentByNextRun() {
        Notification zero = first(day(0, node("pve1", time(Status.PASS))));
        Notification lost = next(day(1, node("pve1", time(Status.FAIL))), zero);
        assertThat(lost.events()).isNotEmpty();
        assertThat(words(next(day(2, node("pve1", time(Status.FAIL))), zero)))
                .containsExactly("pve1 newly failing time.skew");
    }

    /** Only the outage and the recovery are notified. The node's old failures are neither new nor fixed in between. */
    @Test
    void temporaryOutageDoesNotRepeatOldFailures() {
        Notification zero = first(day(0, node("pve1", root(Status.FAIL), time(Status.FAIL))));
        Notification down = next(day(1, unreachable("pve1", "sshd.root-login", "time.skew")), zero);
        assertThat(words(down)).containsExactly("pve1 unreachable");
        Notification stillDown = next(day(2, unreachable("pve1", "sshd.root-login", "time.skew")), down);
        assertThat(stillDown.events()).isEmpty();
        Notification up = next(day(3, node("pve1", root(Status.FAIL), time(Status.FAIL))), stillDown);
        assertThat(words(up)).containsExactly("pve1 reachable again");
    }

    @Test
    void temporarilyUnknownCheckIsNotReportedAsFixed() {
        Notification zero = first(day(0, node("pve1", time(Status.FAIL))));
        Notification unknown = next(day(1, node("pve1", time(Status.UNKNOWN))), zero);
        assertThat(words(unknown)).containsExactly("pve1 now unknown time.skew");
        Notification again = next(day(2, node("pve1", time(Status.FAIL))), unknown);
        assertThat(words(again)).containsExactly("pve1 no longer unknown time.skew");
    }

    @Test
    void removedNodeIsNotifiedOnceAndItsFailuresAreDropped() {
        Notification zero = first(day(0, node("pve1", time(Status.FAIL)), node("pve2", time(Status.FAIL))));
        Notification gone = next(day(1, node("pve1", time(Status.FAIL))), zero);
        assertThat(words(gone)).containsExactly("pve2 removed");
        assertThat(gone.conditions().keySet()).noneMatch(key -> key.contains("pve2"));
        assertThat(words(next(day(2, node("pve1", time(Status.FAIL)), node("pve3", time(Status.PASS))), gone)))
                .containsExactly("pve3 new");
    }

    /** The cluster name is unknown while all members are unreachable. */
    @Test
    void unreachableClusterIsNotRemoved() {
        Finding votes = finding("cluster.votes", Severity.HIGH, Status.FAIL, "a vote is missing");
        Run up = run(0, List.of(node("pve1", time(Status.PASS))), cluster("lab", "aa", List.of("pve1"), votes));
        Notification zero = first(up);
        Notification down = next(day(1, unreachable("pve1", "time.skew")), zero);
        assertThat(words(down)).containsExactly("pve1 unreachable");
        Run back = run(2, List.of(node("pve1", time(Status.PASS))), cluster("lab", "aa", List.of("pve1"), votes));
        assertThat(words(next(back, down))).containsExactly("pve1 reachable again");
    }

    @Test
    void onlySelectedTopicsAreNotified() {
        Notification zero = first(day(0, node("pve1", root(Status.PASS), time(Status.PASS))));
        Run worse = day(1, node("pve1", root(Status.FAIL), time(Status.FAIL)));
        assertThat(words(Notification.of(
                        worse, zero.conditions(), Optional.empty(), Optional::empty, EnumSet.of(Topic.CRITICAL))))
                .containsExactly("pve1 newly failing sshd.root-login");
        assertThat(words(Notification.of(
                        worse, zero.conditions(), Optional.empty(), Optional::empty, EnumSet.of(Topic.FAILURE))))
                .isEmpty();
    }

    @Test
    void expiredWaiverIsNotifiedOnceWithOwner() {
        Run run = day(0, node("pve1", time(Status.FAIL)))
                .withWaivers(List.of(new WaiverReview(
                        Runs.waiver("time.skew", "2026-10-31"),
                        WaiverReview.State.EXPIRED,
                        1,
                        "expired after 2026-10-31")));
        Notification notification = first(run);
        assertThat(words(notification))
                .containsExactly("pve1 failing time.skew", "waiver time.skew for * waiver expired");
        assertThat(notification.events().get(1).message()).contains("by ops");
        assertThat(next(run, notification).events()).isEmpty();
    }

    @Test
    void failedRunIsNotifiedOnceUntilRunSucceeds() {
        Notification zero = first(day(0, node("pve1", time(Status.PASS))));
        Notification failed = Notification.ofFailure("no inventory", zero.conditions(), ALL);
        assertThat(words(failed)).containsExactly("run run failed");
        assertThat(Notification.ofFailure("no inventory", failed.conditions(), ALL)
                        .events())
                .isEmpty();
        Notification through = next(day(1, node("pve1", time(Status.PASS))), failed);
        assertThat(words(through)).containsExactly("run run succeeded again");
    }

    /** A run that fails before the first notification does not establish the state of the fleet. */
    @Test
    void firstSuccessfulRunAfterFailureCountsAsFirst() {
        Notification failed = Notification.ofFailure("no inventory", Map.of(), ALL);
        Notification through = next(day(1, node("pve1", time(Status.FAIL))), failed);
        assertThat(words(through)).containsExactly("pve1 failing time.skew", "run run succeeded again");
    }

    /** The check still fails, so it must not be reported as fixed. */
    @Test
    void waivedFailureIsNotReportedAsFixed() {
        Notification failing = first(day(0, node("pve1", root(Status.FAIL))));
        Notification waived = next(day(1, node("pve1", root(Status.WAIVED))), failing);
        assertThat(words(waived)).containsExactly("pve1 waived sshd.root-login");
        assertThat(waived.events().get(0).message()).contains("ops", "2027-01-31", "until the move");
        assertThat(next(day(2, node("pve1", root(Status.WAIVED))), waived).events())
                .isEmpty();
    }

    @Test
    void twoExpiredWaiversForSameFindingAreNotifiedOnce() {
        WaiverReview old = new WaiverReview(
                Runs.waiver("time.skew", "2025-01-01"), WaiverReview.State.EXPIRED, 1, "expired after 2025-01-01");
        WaiverReview late = new WaiverReview(
                Runs.waiver("time.skew", "2026-02-01"), WaiverReview.State.EXPIRED, 1, "expired after 2026-02-01");
        Run run = day(0, node("pve1", time(Status.FAIL)));
        Notification one = first(run.withWaivers(List.of(old, late)));
        assertThat(words(one)).containsOnlyOnce("waiver time.skew for * waiver expired");
        assertThat(next(run.withWaivers(List.of(late, old)), one).events()).isEmpty();
    }

    @Test
    void nextRunResendsOnlyUndeliveredEvents() {
        Notification zero = first(day(0, node("pve1", root(Status.PASS), time(Status.PASS))));
        Run worse = day(1, node("pve1", root(Status.FAIL), time(Status.PASS)));
        Notification lost = next(worse, zero);
        Notification again =
                Notification.of(worse, lost.withoutEvents(zero.conditions()), Optional.empty(), Optional::empty, ALL);
        assertThat(words(again)).containsExactly("pve1 newly failing sshd.root-login");
        // If the very first notification was lost, failures that began since then are still reported.
        Notification firstLost = first(worse);
        Run more = day(2, node("pve1", root(Status.FAIL), time(Status.FAIL)));
        assertThat(words(Notification.of(
                        more, firstLost.withoutEvents(Map.of()), Optional.empty(), Optional::empty, ALL)))
                .containsExactly("pve1 newly failing sshd.root-login", "pve1 newly failing time.skew");
    }

    @Test
    void newFailurePrecedesAWaiverInTheSubjectAndTheText() {
        Notification before = first(day(0, node("pve1", root(Status.FAIL), time(Status.PASS))));
        Notification after = next(day(1, node("pve1", root(Status.WAIVED), time(Status.FAIL))), before);

        assertThat(Notice.of("first", Series.parse("s"), Optional.empty(), "desk", Optional.empty(), after, Runs.START)
                        .text())
                .startsWith("holdfast: MEDIUM newly failing: time.skew on pve1 (also 1 waived)\n\n- MEDIUM pve1");
    }

    private static String text(Notification notification) {
        return Notice.of(
                        "first",
                        Series.parse("s"),
                        Optional.empty(),
                        "desk",
                        Optional.empty(),
                        notification,
                        Runs.START)
                .text();
    }

    private static Run twoFaults(Waiver... waivers) {
        return day(
                0,
                node(
                        "pve1",
                        FrameworkSamples.with(
                                root(Status.FAIL), Basis.of(List.of("ann", "bob"), List.of(), List.of(waivers)))));
    }

    @Test
    void partialWaiverAndItsRemovalAreEachNotifiedOnce() {
        Run partly = twoFaults(
                new Waiver("sshd.root-login", List.of("*"), "later", "ops", LocalDate.of(2099, 1, 1), List.of("ann")));
        Notification open = first(twoFaults());
        Notification waived = next(partly, open);
        Notification removed = next(twoFaults(), waived);

        assertThat(text(waived))
                .startsWith("holdfast: partly waived: sshd.root-login on pve1\n")
                .contains("ann, by ops until 2099-01-01: later; still failing: bob");
        assertThat(waived.events().getFirst().topics()).containsExactly(Topic.DRIFT);
        assertThat(waived.withoutEvents(open.conditions())).isEqualTo(open.conditions());
        assertThat(next(partly, waived).events()).isEmpty();
        assertThat(text(removed)).contains("CRITICAL pve1: changed: sshd.root-login: no longer waived: ann");
        assertThat(next(twoFaults(), removed).events()).isEmpty();
    }

    private static NodeResult manyFailures(String name, String value) {
        return node(
                name,
                IntStream.range(0, 21)
                        .mapToObj(i -> FrameworkSamples.with(
                                finding("site.c" + i, Severity.LOW, Status.FAIL, value),
                                Basis.of(List.of(value), List.of(), List.of())))
                        .toArray(Finding[]::new));
    }

    @Test
    void textAboutManyChecksHasTheOldAndNewValues() {
        Notification before = first(day(0, manyFailures("pve1", "a"), manyFailures("pve2", "a")));

        assertThat(text(next(day(1, manyFailures("pve1", "b"), manyFailures("pve2", "b")), before)))
                .contains("pve1, pve2: changed: site.c0: was: a; now: b");
        assertThat(text(next(day(1, manyFailures("pve1", "b"), manyFailures("pve2", "c")), before)))
                .contains("pve1, pve2: changed: site.c0: on pve1: was: a; now: b");
    }

    private static Run rootUsed(String... details) {
        return day(
                0,
                node(
                        "pve1",
                        FrameworkSamples.with(
                                time(Status.FAIL),
                                Basis.of(List.of("address 192.0.2.7"), List.of(details), List.of()))));
    }

    @Test
    void eachFurtherDayOfAFaultIsNotifiedOnce() {
        Notification upgraded = next(rootUsed("last-day 2026-11-20"), first(rootUsed()));
        assertThat(upgraded.events()).isEmpty();
        Notification again = next(rootUsed("last-day 2026-11-21"), upgraded);
        assertThat(again.events())
                .singleElement()
                .matches(event -> event.isWorse() && event.message().contains("2026-11-21"));
        assertThat(next(rootUsed("last-day 2026-11-21"), again).events()).isEmpty();
    }

    @Test
    void approvalExplainsOnlyARecoveryOfTheConfiguration() {
        Finding unchanged = finding("config.drift", Severity.MEDIUM, Status.PASS, "unchanged");
        Run changed = day(
                0, node("pve1", finding("config.drift", Severity.MEDIUM, Status.FAIL, "changed"), time(Status.FAIL)));
        Run later = day(1, node("pve1", unchanged, time(Status.FAIL)));
        List<Notification.Event> events = next(later, first(changed)).events();
        assertThat(ConfigEvents.areRecoveries(events, later)).isTrue();
        assertThat(ConfigEvents.wereOpenIn(events, changed)).isTrue();
        assertThat(ConfigEvents.wereOpenIn(events, later)).isFalse();
        Run repaired = day(1, node("pve1", unchanged, time(Status.PASS)));
        assertThat(ConfigEvents.areRecoveries(next(repaired, first(changed)).events(), repaired))
                .isFalse();
    }

    private static Run withWaiver(int day, int daysLeft, WaiverReview.State state) {
        Run run = day(day, node("pve1", time(Status.PASS)));
        String expires = LocalDate.ofInstant(run.startedAt(), ZoneOffset.UTC)
                .plusDays(daysLeft)
                .toString();
        return run.withWaivers(List.of(new WaiverReview(Runs.waiver("time.skew", expires), state, 1, "")));
    }

    @Test
    void waiverGetsOneReminderAWeekBeforeEachEnd() {
        Notification early = first(withWaiver(0, 8, WaiverReview.State.USED));
        assertThat(early.events()).isEmpty();
        Notification reminded = next(withWaiver(1, 7, WaiverReview.State.USED), early);
        assertThat(words(reminded)).containsExactly("waiver time.skew for * expires soon");
        assertThat(WaiverReminders.renewals(reminded.events(), withWaiver(1, 7, WaiverReview.State.USED)))
                .singleElement()
                .asString()
                .startsWith("holdfast waive time.skew --until 30d --why ");
        Notification unknown = next(withWaiver(2, 6, WaiverReview.State.UNTOLD), reminded);
        Notification again = next(withWaiver(3, 5, WaiverReview.State.USED), unknown);
        Notification renewed = next(withWaiver(4, 30, WaiverReview.State.USED), again);
        assertThat(List.of(unknown, again, renewed))
                .allMatch(later -> later.events().isEmpty());
        assertThat(next(withWaiver(28, 6, WaiverReview.State.USED), renewed).events())
                .hasSize(1);
        assertThat(next(withWaiver(1, 7, WaiverReview.State.UNNEEDED), early).events())
                .isEmpty();
    }
}
