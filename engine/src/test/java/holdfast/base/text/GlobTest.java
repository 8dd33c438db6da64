package holdfast.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class GlobTest {

    private static final String TWO_CHARS = Character.toString(0x1f511);

    @Test
    void globMatchesLikeEquivalentRegex() {
        Gen<String> globs = Gen.of("a", ".", TWO_CHARS, "*", "?").joined(0, 7);
        Gen<String> names = Gen.of("a", ".", TWO_CHARS, "*").joined(0, 7);
        Property.tries(5000).forAll(globs, names, (glob, name) -> {
            String regex = glob.replace(".", "\\.").replace("?", ".").replace("*", ".*");
            assertThat(Glob.matches(glob, name)).as("%s against %s", glob, name).isEqualTo(name.matches(regex));
        });
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void manyWildcardsTerminate() {
        assertThat(Glob.matches("*".repeat(2000) + "x", "203.0.113.77")).isFalse();
    }
}
