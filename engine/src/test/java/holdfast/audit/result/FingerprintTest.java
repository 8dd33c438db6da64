package holdfast.audit.result;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.audit.result.Finding.Status;
import java.util.List;
import org.junit.jupiter.api.Test;

class FingerprintTest {

    private static String of(Verdict.Fail fail) {
        return Fingerprint.of(Status.FAIL, Severity.HIGH, fail.identity());
    }

    @Test
    void dependsOnKeysAndValuesButNotOnWordingOrOrder() {
        String first = of(Verdict.fail("ports are open").comparedOn("port", 22, 8006));
        assertThat(of(Verdict.fail("other words")
                        .expected("none")
                        .actual("two")
                        .evidence(List.of("line 7"))
                        .comparedOn("port", List.of(8006, 22))))
                .isEqualTo(first);
        assertThat(of(Verdict.fail("ports are open").comparedOn("port", 22))).isNotEqualTo(first);
        assertThat(of(Verdict.fail("ports are open").comparedOn("redirect", 22, 8006)))
                .isNotEqualTo(first);
    }

    /** Changing this value causes drift for every user, unless the version changes too. */
    @Test
    void formatIsStable() {
        assertThat(Fingerprint.of(Status.FAIL, Severity.HIGH, List.of("port=22")))
                .isEqualTo("00000022977de861945a073fd54956a4");
    }

    @Test
    void containsVersionAndSeverity() {
        String current = Fingerprint.of(Status.FAIL, Severity.CRITICAL, List.of("a"));
        String older = Fingerprint.ofWording(Status.FAIL, Severity.CRITICAL, "a");
        assertThat(Fingerprint.severity(current)).contains(Severity.CRITICAL);
        assertThat(Fingerprint.severity(older)).isEmpty();
        assertThat(Fingerprint.areComparable(current, older)).isFalse();
        assertThat(Fingerprint.areComparable(current, Fingerprint.of(Status.PASS, Severity.LOW, List.of())))
                .isTrue();
        assertThat(Fingerprint.areComparable(
                        Fingerprint.ofParts(Status.FAIL, Severity.LOW, List.of(older, older)), older))
                .isTrue();
    }
}
