package holdfast.checks.ceph;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.finished;

import holdfast.audit.check.Severity;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Transcripts;
import org.junit.jupiter.api.Test;

final class CephHealthTest {

    private static FakeSource member(String state) {
        return new FakeSource().outputs("ceph.state", Transcripts.read("ceph-pve9/state-" + state + ".txt"));
    }

    @Test
    void healthyCephPassesAndNoCephIsSkipped() {
        bench(new CephHealth(), member("healthy"))
                .passes("HEALTH_OK, with 2 pools")
                .neverPassesUnread();
        bench(new CephHealth(), new FakeSource().outputs("ceph.state", absent("monitors") + finished()))
                .skips("no Ceph");
    }

    @Test
    void cephsOwnCodesAndUnsafePoolsFail() {
        bench(new CephHealth(), member("degraded"))
                .fails("")
                .showing("OSD_DOWN: 1 osds down")
                .showing("pool rbd has size 3 and min_size 1")
                .showing("pool .mgr has size 3 and min_size 3");
    }

    @Test
    void nooutFailsEvenIfItsWarningIsMuted() {
        bench(new CephHealth(), member("muted-noout")).fails("noout").advising("ceph osd unset noout");
    }

    @Test
    void stoppedMonitorsAreCriticalAndHungOnesUnknown() {
        bench(new CephHealth(), member("stopped"), member("stopped"), member("hung"))
                .failsAs(Severity.CRITICAL, "Ceph is down: 2 of 3 monitors");
        bench(new CephHealth(), member("stopped"), member("hung"), member("hung"))
                .isUnknown("Ceph did not respond");
    }

    @Test
    void oneMemberThatReachesCephIsEnough() {
        bench(new CephHealth(), member("hung"), member("healthy")).passesThoughUnread("HEALTH_OK");
    }

    @Test
    void erasureCodedPoolNeedsOneChunkMoreThanK() {
        bench(new CephHealth(), member("erasure-coded"))
                .fails("pool ec has size 3 and min_size 2, so it accepts writes without redundancy");
    }

    @Test
    void adviceUnsetsEveryFlag() {
        bench(new CephHealth(), flagged("noout,nobackfill,norebalance,norecover"))
                .fails("flag(s) set")
                .advising(
                        "ceph osd unset noout; ceph osd unset nobackfill; ceph osd unset norebalance; ceph osd unset norecover");
        bench(new CephHealth(), flagged("pauserd,pausewr,nodeep-scrub"))
                .fails("flag(s) set")
                .advising("done: ceph osd unset pause; ceph osd unset nodeep-scrub");
    }

    @Test
    void adviceUnsetsFlagsOfSingleOsds() {
        String state = Transcripts.read("ceph-pve9/state-degraded.txt").replace("OSDMAP_FLAGS", "OSD_FLAGS");
        bench(new CephHealth(), new FakeSource().outputs("ceph.state", state))
                .fails("OSD_FLAGS")
                .advising("ceph osd unset-group FLAGS NAME");
    }

    private static FakeSource flagged(String flags) {
        return new FakeSource()
                .outputs(
                        "ceph.state",
                        Transcripts.read("ceph-pve9/state-degraded.txt").replace("noout flag", flags + " flag"));
    }
}
