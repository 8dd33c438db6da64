package holdfast.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class GlobTest {

    private static final String TWO_CHARS = Character.toString(0x1f511);

    @Property(tries = 5000, seed = "20")
    void globsMatchAsARegularExpressionWould(@ForAll Random random) {
        String glob = some(random, "a", ".", TWO_CHARS, "*", "?");
        String name = some(random, "a", ".", TWO_CHARS, "*");
        String regex = glob.replace(".", "\\.").replace("?", ".").replace("*", ".*");
        assertThat(Glob.matches(glob, name)).as("%s against %s", glob, name).isEqualTo(name.matches(regex));
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void manyStarsComeToAnEnd() {
        assertThat(Glob.matches("*".repeat(2000) + "x", "203.0.113.77")).isFalse();
    }

    private static String some(Random random, String... letters) {
        return random.ints(random.nextInt(8), 0, letters.length)
                .mapToObj(index -> letters[index])
                .collect(Collectors.joining());
    }
}
