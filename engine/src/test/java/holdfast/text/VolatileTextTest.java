package holdfast.text;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import org.junit.jupiter.api.Test;

class VolatileTextTest {

    @Test
    void anotherMeasurementIsNoOtherStatement() {
        String today = "it expires in %s, on 2027-01-31".formatted(VolatileText.of("%d days", 43));
        String tomorrow = "it expires in %s, on 2027-01-31".formatted(VolatileText.of("%d days", 42));
        assertThat(VolatileText.shown(today)).isEqualTo("it expires in 43 days, on 2027-01-31");
        assertThat(VolatileText.comparisonText(today))
                .isEqualTo(VolatileText.comparisonText(tomorrow))
                .isNotEqualTo(VolatileText.comparisonText(today.replace("2027", "2028")));
    }

    /** Text that a node wrote must not take what stands around it out of the comparison. */
    @Test
    void marksOfANodeHideNothing() {
        Property.tries(1000).forAll(Gen.text(), Gen.text(), (before, after) -> {
            String hostile = "\ufdd0" + before + "\ufdd1" + after + "\ufdd0";
            String safe = VolatileText.plain(hostile);
            assertThat(safe).doesNotContain("\ufdd0", "\ufdd1");
            assertThat(VolatileText.comparisonText(safe)).isEqualTo(safe);
            assertThat(VolatileText.shown(VolatileText.text(hostile))).isEqualTo(safe);
        });
    }
}
