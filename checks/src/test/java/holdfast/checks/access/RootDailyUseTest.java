package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.compliant;
import static holdfast.checks.access.AccessFixture.log;
import static holdfast.checks.access.AccessFixture.use;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import holdfast.testkit.FakeSource;
import org.junit.jupiter.api.Test;

final class RootDailyUseTest {

    @Test
    void logWithoutRequestsIsSkipped() {
        bench(new RootDailyUse(), compliant().log("end\n").source()).skips("the access log has no requests");
    }

    @Test
    void dailyRootUseIsReportedWithAddresses() {
        bench(new RootDailyUse(), compliant().log(log("root@pam")).source())
                .failsAs(Severity.LOW, "the access log shows root@pam in use on 11 of 11 days, from 192.0.2.77")
                .advising("--groups admins && pveum passwd")
                .showing("2026-11-20: root@pam from 192.0.2.77");
        bench(
                        new RootDailyUse(),
                        compliant()
                                .log(log("alice@pve")
                                        .replace(
                                                "end\n",
                                                use("root@pam", "192.0.2.9", 20) + use("root@pam!t1", "::1", 21)
                                                        + "end\n"))
                                .source())
                .passes("root@pam in use on 1 of 11 days");
    }

    @Test
    void unreachableMemberDoesNotHideDailyRootUse() {
        FakeSource busy = compliant().member(1, 2).log(log("root@pam")).source();
        FakeSource unreachable =
                compliant().member(2, 2).source().unavailable("access.log", "the command timed out after 20 s");
        bench(new RootDailyUse(), busy, unreachable).fails("root@pam in use on 11 of 11 days");
        bench(new RootDailyUse(), compliant().member(1, 2).source(), unreachable)
                .isUnknown("the access log of pve2 (the command timed out after 20 s) could not be read");
    }

    @Test
    void daysAreNoSubjectsOfWaivers() {
        bench(new RootDailyUse(), compliant().log(log("root@pam")).source())
                .under("access: {root_days: 0}")
                .withSubjects("address 192.0.2.77");
    }
}
