package holdfast.checks.logging;

import static holdfast.testkit.Answers.finished;
import static holdfast.testkit.Answers.section;
import static holdfast.testkit.CheckBench.bench;

import holdfast.check.Severity;
import holdfast.testkit.FakeSource;
import org.junit.jupiter.api.Test;

final class AuthFailuresTest {

    private static final String LOG = "access.failed-logins";

    private static FakeSource told(String failed, String broken) {
        return new FakeSource()
                .answers(
                        LOG,
                        section("failed", failed)
                                + section("broken", broken)
                                + section("unstopped", "")
                                + section("since", "1795300000")
                                + section("left", "0")
                                + finished());
    }

    private static String row(String door, String user, String address, int count) {
        return "%s\t%s\t%s\t%d\t1795310000\t1795390000\n".formatted(door, user, address, count);
    }

    @Test
    void failuresWithinLimitPass() {
        bench(new AuthFailures(), told(row("ssh", "root", "192.0.2.7", 50), ""), told("", ""))
                .passes("at most 50 failed logins from any one address or for any one user in the last 24 hours")
                .neverPassesUnread();
    }

    @Test
    void failuresAreSummedAcrossMembers() {
        bench(
                        new AuthFailures(),
                        told(row("ssh", "-", "203.0.113.9", 30), ""),
                        told(row("api", "root@pam", "203.0.113.9", 25), ""))
                .fails("55 logins failed in the last 24 hours from 203.0.113.9")
                .advising("holdfast access failures")
                .isTheSameAfter(
                        told(row("ssh", "-", "203.0.113.9", 40), ""),
                        told(row("api", "root@pam", "203.0.113.9", 25), ""));
    }

    @Test
    void failuresPerUserAndForTokensAreCounted() {
        bench(
                        new AuthFailures(),
                        told(row("ssh", "root", "203.0.113.9", 8) + row("ssh", "root", "203.0.113.10", 8), ""))
                .under("logging: { max_failed_logins: 10 }")
                .fails("16 logins failed in the last 24 hours for root");
        bench(new AuthFailures(), told(row("token", "-", "-", 90), ""))
                .fails("90 logins failed in the last 24 hours with an invalid or expired API token");
    }

    @Test
    void successfulLoginAfterManyFailuresIsCritical() {
        bench(new AuthFailures(), told("", "root\t203.0.113.9\t1795390000\t42"))
                .failsAs(Severity.CRITICAL, "root on pve1 from 203.0.113.9, after 42 failures within an hour");
    }

    @Test
    void unreachableMemberDoesNotHideFailure() {
        FakeSource silent = new FakeSource().silent(LOG, "the node did not respond");
        bench(new AuthFailures(), told("", ""), silent).cannotTell("pve2: the node did not respond");
        bench(new AuthFailures(), told(row("ssh", "-", "203.0.113.9", 60), ""), silent)
                .fails("203.0.113.9");
    }
}
