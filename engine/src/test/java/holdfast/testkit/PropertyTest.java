package holdfast.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class PropertyTest {

    private static <T> List<T> samples(Gen<T> generator, long seed) {
        List<T> samples = new ArrayList<>();
        new Property(1000, seed).forAll(generator, samples::add);
        return samples;
    }

    @Test
    void falsePropertyFailsWithSampleAndSeed() {
        assertThatThrownBy(() -> new Property(100, 42)
                        .forAll(
                                Gen.of("a\n\"\u001b"),
                                Gen.ints(0, 9),
                                (text, number) -> assertThat(number).isNotEqualTo(7)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("of 100 failed: \"a\\n\\\"\\u001b\", 7")
                .hasMessageEndingWith("-Dtest.seed=42")
                .hasCauseInstanceOf(AssertionError.class);
    }

    @Test
    void exceptionInBodyOrGeneratorFailsWithSeed() {
        assertThatThrownBy(() -> new Property(1, 5).forAll(Gen.of(1), Gen.of(2), Gen.of(3), (a, b, c) -> {
                    throw new IOException("disk full");
                }))
                .hasMessageContainingAll("failed: 1, 2, 3", "disk full", "-Dtest.seed=5");
        assertThatThrownBy(() -> samples(Gen.ints().filter(number -> false), 5))
                .hasMessageContainingAll("the generator failed", "The filter rejected", "-Dtest.seed=5");
    }

    @Test
    void seedDeterminesSamples() {
        assertThat(samples(Gen.text(), 3))
                .hasSize(1000)
                .isEqualTo(samples(Gen.text(), 3))
                .isNotEqualTo(samples(Gen.text(), 4));
    }

    @Test
    void seedIsFixedUnlessOverridden() {
        assertThat(Property.seed(null)).isEqualTo(1);
        assertThat(Property.seed("-17")).isEqualTo(-17);
        assertThat(Property.seed("random")).isNotEqualTo(Property.seed("random"));
        assertThatThrownBy(() -> Property.seed("any")).hasMessageContaining("test.seed must be an integer");
    }

    @Test
    void assumptionSkipsOneSampleButNotNearlyAll() {
        List<Boolean> checked = new ArrayList<>();
        new Property(100, 1).forAll(Gen.booleans(), flag -> {
            assumeTrue(flag);
            checked.add(flag);
        });
        assertThat(checked).hasSizeBetween(30, 70).containsOnly(true);
        assertThatThrownBy(() -> new Property(100, 1).forAll(Gen.ints(0, 99), number -> assumeTrue(number == 50)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("Assumptions skipped");
    }

    @Test
    void generatorsReachTheirLimitsAndStayWithinThem() {
        assertThat(samples(Gen.ints(), 1)).contains(Integer.MIN_VALUE, -1, 0, 1, Integer.MAX_VALUE);
        assertThat(samples(Gen.longs(), 1)).contains(Long.MIN_VALUE, 0L, Long.MAX_VALUE);
        assertThat(samples(Gen.ints(5, 1_000_000), 1))
                .contains(5, 1_000_000)
                .allMatch(number -> number >= 5 && number <= 1_000_000);
        assertThat(samples(Gen.chars(), 1)).contains('\0', ' ', '\n', '\uffff').anyMatch(Character::isSurrogate);
        assertThat(samples(Gen.text().map(String::length), 1))
                .contains(0, 1, 255)
                .allMatch(length -> length <= 255);
        assertThat(Set.copyOf(samples(Gen.chars("ab").joined(1, 2), 1)))
                .containsExactlyInAnyOrder("a", "b", "aa", "ab", "ba", "bb");
        assertThat(Set.copyOf(samples(Gen.distinct(Set.of(1, 2), 1, 2), 1)))
                .containsExactlyInAnyOrder(List.of(1), List.of(2), List.of(1, 2), List.of(2, 1));
    }
}
