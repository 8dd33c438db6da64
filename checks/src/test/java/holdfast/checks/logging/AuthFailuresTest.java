package holdfast.checks.logging;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;

import holdfast.audit.check.Severity;
import holdfast.testkit.FakeSource;
import holdfast.testkit.LogPathOutput;
import org.junit.jupiter.api.Test;

final class AuthFailuresTest {

    private static final String LOG = "access.failed-logins";

    private static FakeSource member(String failed, String broken) {
        return new FakeSource()
                .outputs(LogPathOutput.NAME, LogPathOutput.HEALTHY)
                .outputs(
                        LOG,
                        section("failed", failed)
                                + section("broken", broken)
                                + section("unstopped", "")
                                + section("since", "1795300000")
                                + section("left", "0")
                                + finished());
    }

    private static String row(String method, String user, String address, int count) {
        return "%s\t%s\t%s\t%d\t1795310000\t1795390000\n".formatted(method, user, address, count);
    }

    @Test
    void journalWithoutLoginsIsUnknownButHidesNoFailure() {
        bench(new AuthFailures(), member("", "").outputs(LogPathOutput.NAME, LogPathOutput.ONLY_WARNINGS))
                .isUnknown("MaxLevelStore=warning");
        bench(
                        new AuthFailures(),
                        member(row("token", "-", "-", 90), "").outputs(LogPathOutput.NAME, LogPathOutput.ONLY_WARNINGS))
                .fails("90 logins failed");
    }

    @Test
    void failuresWithinLimitPass() {
        bench(new AuthFailures(), member(row("ssh", "root", "192.0.2.7", 50), ""), member("", ""))
                .passes("at most 50 failed logins per address or user in the last 24 hours")
                .neverPassesUnread();
    }

    @Test
    void failuresAreSummedAcrossMembers() {
        bench(
                        new AuthFailures(),
                        member(row("ssh", "-", "203.0.113.9", 30), ""),
                        member(row("api", "root@pam", "203.0.113.9", 25), ""))
                .fails("55 logins failed in the last 24 hours from 203.0.113.9")
                .advising("holdfast access failures")
                .isTheSameAfter(
                        member(row("ssh", "-", "203.0.113.9", 40), ""),
                        member(row("api", "root@pam", "203.0.113.9", 25), ""));
    }

    @Test
    void failuresPerUserAndForTokensAreCounted() {
        bench(
                        new AuthFailures(),
                        member(row("ssh", "root", "203.0.113.9", 8) + row("ssh", "root", "203.0.113.10", 8), ""))
                .under("logging: { max_failed_logins: 10 }")
                .fails("16 logins failed in the last 24 hours for root");
        bench(new AuthFailures(), member(row("token", "-", "-", 90), ""))
                .fails("90 logins failed in the last 24 hours with an invalid or expired API token");
    }

    @Test
    void successfulLoginAfterManyFailuresIsCritical() {
        bench(new AuthFailures(), member("", "root\t203.0.113.9\t1795390000\t42"))
                .failsAs(Severity.CRITICAL, "root on pve1 from 203.0.113.9, after 42 failures within an hour");
    }

    @Test
    void unreachableMemberDoesNotHideFailure() {
        FakeSource unreachable = new FakeSource()
                .unavailable(LOG, "the node did not respond")
                .unavailable(LogPathOutput.NAME, "the node did not respond");
        bench(new AuthFailures(), member("", ""), unreachable).isUnknown("pve2: the node did not respond");
        bench(new AuthFailures(), member(row("ssh", "-", "203.0.113.9", 60), ""), unreachable)
                .fails("203.0.113.9");
    }

    @Test
    void adviceCoversOwnClientsAndSaysThatTheFindingRemains() {
        bench(new AuthFailures(), member(row("token", "-", "-", 90), ""))
                .fails("90 logins")
                .advising("correct its password or token")
                .advising("24 hours old");
        bench(new AuthFailures(), member("", "root\t203.0.113.9\t1795390000\t42"))
                .failsAs(Severity.CRITICAL, "root")
                .advising("24 hours old");
    }
}
