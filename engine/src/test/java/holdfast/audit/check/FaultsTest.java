package holdfast.audit.check;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.remedy.Advice;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FaultsTest {

    @Test
    void faultsAreMarkedOnlyIfTheFixCoversSome() {
        List<FaultMessage> two =
                List.of(new FaultMessage(FaultId.of("a"), "one"), new FaultMessage(FaultId.of("b"), "two"));
        Verdict.Fail mixed = Faults.of(two.stream(), FaultId.of("b")::equals);
        assertThat(mixed.because()).isEqualTo("one [manual fix]; two [fixable by holdfast]");
        assertThat(mixed.actual()).isEqualTo("one; two");
        assertThat(mixed.identity()).isEqualTo(Faults.of(two.stream()).identity());
        assertThat(Faults.of(two.stream(), id -> true).because()).isEqualTo("one; two");
    }

    @Test
    void manyFaultsOfOneKindDoNotHideAnotherKind() {
        Faults faults = new Faults();
        for (int guest = 0; guest < 50; guest++) {
            faults.add(FaultId.of("common", guest), "x".repeat(60) + guest, "step " + guest);
        }
        faults.add(FaultId.of("rare"), "rare fault", "rare step");
        Verdict.Fail fail = (Verdict.Fail) faults.failure("none").orElseThrow();
        assertThat(fail.because()).endsWith("; rare fault, and 41 more");
        assertThat(fail.actual()).contains("rare fault").hasSizeLessThan(400);
        assertThat(fail.advice()).map(Advice::toString).contains("rare step");
    }
}
