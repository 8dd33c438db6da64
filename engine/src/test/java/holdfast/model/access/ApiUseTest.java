package holdfast.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.ApiUsageHistory.DateRange;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class ApiUseTest {

    private static final LocalDate FIRST = LocalDate.of(2026, 9, 1);

    private static LocalDate day(int number) {
        return FIRST.plusDays(number - 1);
    }

    private static AccessLog.Use use(String who, String address, int day) {
        return new AccessLog.Use(who, address, day(day), 3, 1);
    }

    /** Returns a member's log that starts on the given day. */
    private static AccessLog log(int since, boolean complete, AccessLog.Use... uses) {
        return new AccessLog(
                List.of(uses),
                List.of(),
                List.of(),
                new TreeSet<>(Set.of(day(since))),
                Optional.of(day(since)),
                complete,
                /* truncated= */ false);
    }

    private static ApiUsageHistory scan(ApiUsageHistory before, int today, AccessLog... members) {
        return new ApiUse(AccessLog.merge(List.of(members)), /* complete= */ true, Set.of("root@pam"), day(today))
                .after(before);
    }

    @Test
    void consecutiveScansAccumulateHistory() {
        ApiUsageHistory memory = scan(ApiUsageHistory.NONE, 8, log(1, false, use("ann@pve", "192.0.2.1", 3)));
        memory = scan(memory, 15, log(8, false, use("ann@pve", "192.0.2.2", 9), use("bob@pve", "192.0.2.2", 9)));
        memory = scan(memory, 22, log(15, false));
        assertThat(memory.coverage()).contains(new DateRange(day(1), day(22)));
        assertThat(memory.lastUse("ann@pve")).contains(day(9));
        assertThat(memory.usesOf("ann@pve"))
                .containsEntry("192.0.2.1", new DateRange(day(3), day(3)))
                .containsEntry("192.0.2.2", new DateRange(day(9), day(9)));
        assertThat(memory.found()).containsEntry("root@pam", new DateRange(day(8), day(22)));
    }

    @Test
    void gapBetweenScansResetsCoverage() {
        ApiUsageHistory memory = scan(ApiUsageHistory.NONE, 8, log(1, false, use("ann@pve", "192.0.2.1", 3)));
        memory = scan(memory, 20, log(13, false));
        assertThat(memory.coverage()).contains(new DateRange(day(13), day(20)));
        assertThat(memory.lastUse("ann@pve")).contains(day(3));
    }

    @Test
    void shortestLogDeterminesCoverageUnlessNodeIsNew() {
        assertThat(scan(ApiUsageHistory.NONE, 8, log(1, false), log(5, false)).coverage())
                .contains(new DateRange(day(5), day(8)));
        assertThat(scan(ApiUsageHistory.NONE, 8, log(1, false), log(5, true)).coverage())
                .contains(new DateRange(day(1), day(8)));
        ApiUsageHistory memory = scan(ApiUsageHistory.NONE, 8, log(1, false));
        assertThat(scan(memory, 15, log(8, false), log(14, true)).coverage()).contains(new DateRange(day(1), day(15)));
    }

    /** A log that starts again may have been truncated. */
    @Test
    void emptyLogsDoNotExtendCoverage() {
        AccessLog empty = new AccessLog(
                List.of(), List.of(), List.of(), new TreeSet<>(), Optional.empty(), /* complete= */ true, false);
        ApiUsageHistory memory = scan(scan(ApiUsageHistory.NONE, 1, empty), 30, empty);
        assertThat(scan(memory, 60, log(59, true)).coverage()).contains(new DateRange(day(59), day(60)));
    }

    @Test
    void recreatedAccountIsNew() {
        ApiUsageHistory memory = new ApiUse(log(1, false), /* complete= */ true, Set.of("root@pam", "ann@pve"), day(8))
                .after(scan(ApiUsageHistory.NONE, 1, log(1, false)));
        memory = scan(memory, 15, log(8, false));
        memory = new ApiUse(log(15, false), /* complete= */ true, Set.of("root@pam", "ann@pve"), day(22)).after(memory);
        assertThat(memory.newSince()).containsEntry("ann@pve", day(22));
        assertThat(memory.found()).containsEntry("root@pam", new DateRange(day(1), day(22)));
    }

    @Test
    void partialScanAddsUsesButNoCoverage() {
        ApiUsageHistory memory = scan(ApiUsageHistory.NONE, 8, log(1, false));
        memory = new ApiUse(log(8, false, use("ann@pve", "192.0.2.1", 9)), /* complete= */ false, Set.of(), day(10))
                .after(memory);
        assertThat(memory.coverage()).contains(new DateRange(day(1), day(8)));
        assertThat(memory.lastUse("ann@pve")).contains(day(9));
    }

    @Test
    void rejectedAndFutureRequestsAreNotUses() {
        ApiUsageHistory memory = scan(
                ApiUsageHistory.NONE,
                8,
                log(
                        1,
                        false,
                        new AccessLog.Use("ann@pve", "192.0.2.1", day(2), 4, 4),
                        new AccessLog.Use("-", "192.0.2.1", day(2), 4, 0),
                        use("bob@pve", "192.0.2.1", 4000)));
        assertThat(memory.used()).isEmpty();
    }

    @Test
    void accountCreatedLaterIsNew() {
        ApiUsageHistory memory = scan(ApiUsageHistory.NONE, 8, log(1, false));
        memory = new ApiUse(log(8, false), /* complete= */ true, Set.of("root@pam", "new@pve"), day(12)).after(memory);
        assertThat(memory.newSince()).doesNotContainKey("root@pam");
        assertThat(memory.newSince()).doesNotContainKey("gone@pve");
        assertThat(memory.newSince()).containsEntry("new@pve", day(12));
    }

    @Test
    void addressesAndFormerAccountsArePruned() {
        List<AccessLog.Use> uses = new ArrayList<>();
        for (int i = 1; i <= 100; i++) {
            uses.add(use("ann@pve", "2001:db8::" + i, i));
        }
        ApiUsageHistory memory = scan(ApiUsageHistory.NONE, 100, log(1, false, uses.toArray(AccessLog.Use[]::new)));
        assertThat(memory.usesOf("ann@pve")).hasSize(32).containsKeys("2001:db8::1", "2001:db8::100");
        assertThat(scan(memory, 600, log(599, false)).used()).isEmpty();
    }
}
