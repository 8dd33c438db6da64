package holdfast.checks.time;

import static holdfast.testkit.CheckBench.bench;

import holdfast.testkit.FakeSource;
import org.junit.jupiter.api.Test;

final class SkewTest {

    private static FakeSource at(double millis, double uncertainty) {
        return new FakeSource().clock(millis, uncertainty);
    }

    @Test
    void synchronizedMembersPass() {
        bench(new Skew(), at(10, 5), at(-20, 5), at(0, 2)).passes("3 members agree to within 30 ms (±10 ms)");
    }

    @Test
    void controllerClockDoesNotMatter() {
        bench(new Skew(), at(3_600_000, 5), at(3_600_010, 5)).passes("agree to within 10 ms");
    }

    @Test
    void skewBeyondUncertaintyFails() {
        bench(new Skew(), at(0, 10), at(700, 10), at(100, 5))
                .fails(
                        "the clocks of pve1 and pve2 are 700 ms apart (measured to ±20 ms), which exceeds the limit of 500 ms")
                .showing("pve2: +700 ms ± 10 ms relative to this machine")
                .advising("never step the clock of a running member")
                .isTheSameAfter(at(0, 10), at(900, 20), at(100, 5))
                .differsAfter(at(0, 10), at(100, 10), at(700, 5));
    }

    @Test
    void measurementNoiseIsNotAChange() {
        bench(new Skew(), at(0, 1), at(900, 1), at(3, 1)).fails("apart").isTheSameAfter(at(3, 1), at(900, 1), at(0, 1));
        bench(new Skew(), at(0, 1), at(900, 1)).fails("apart").isTheSameAfter(at(900, 1), at(0, 1));
    }

    @Test
    void policySetsLimit() {
        bench(new Skew(), at(0, 1), at(60, 1)).passes();
        bench(new Skew(), at(0, 1), at(60, 1))
                .under("time: { max_skew_ms: 50 }")
                .fails("60 ms apart");
    }

    @Test
    void excessWithinUncertaintyIsUnknown() {
        bench(new Skew(), at(0, 100), at(550, 100)).isUnknown("limits the accuracy to ±200 ms");
    }

    @Test
    void highLatencyIsUnknown() {
        bench(new Skew(), at(0, 300), at(20, 300))
                .isUnknown("too high to measure a clock skew of 500 ms: the accuracy is ±600 ms");
    }

    @Test
    void skewBelowLimitIsUnknownIfUncertaintyExceedsLimit() {
        bench(new Skew(), at(0, 150), at(450, 150)).isUnknown("±300 ms");
    }

    @Test
    void impreciseMemberDoesNotHideCertainSkew() {
        bench(new Skew(), at(0, 10), at(700, 10), at(750, 600)).fails("pve1 and pve2 are 700 ms apart");
    }

    @Test
    void impreciseMemberPreventsPass() {
        bench(new Skew(), at(0, 1), at(5, 600), at(10, 1)).isUnknown("too high to measure a clock skew of 500 ms");
    }

    @Test
    void unreadableClockIsUnknown() {
        bench(new Skew(), at(0, 1), at(1, 1), new FakeSource().clockUnread("not read"))
                .isUnknown("the clock of pve3 could not be read; the other clocks agree");
    }

    @Test
    void unreadableClockDoesNotHideSkew() {
        bench(new Skew(), at(0, 1), at(900, 1), new FakeSource().clockUnread("not read"))
                .fails("900 ms apart");
    }

    @Test
    void singleReadableClockIsUnknown() {
        bench(new Skew(), at(0, 1), new FakeSource().clockUnread("not read"))
                .isUnknown("the clocks of fewer than two members could be read");
    }

    @Test
    void singleMemberIsSkipped() {
        bench(new Skew(), at(0, 1)).skips("only one member of this cluster was scanned");
    }

    @Test
    void clocksAreNeverStepped() {
        bench(new Skew(), at(0, 10), at(700, 10)).refusesToFix("would make the time jump");
    }

    @Test
    void adviceCoversMembersThatAreSynchronizedToDifferentSources() {
        bench(new Skew(), at(0, 10), at(3000, 10))
                .advising("compare the time sources of pve1 and pve2: chronyc -n sources")
                .advising("comment out makestep");
    }
}
