package holdfast.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.problem.Problem;
import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.testkit.Gen;
import holdfast.testkit.Property;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ranges expand as in Ansible, and never beyond the limit. */
final class HostRangeTest {

    @ParameterizedTest
    @CsvSource({
        "pve[08:11].example.com, pve08.example.com pve09.example.com pve10.example.com pve11.example.com",
        "pve[1:3], pve1 pve2 pve3",
        "pve[:2], pve0 pve1 pve2",
        "pve[a:c], pvea pveb pvec",
        "pve[01:10:4], pve01 pve05 pve09",
        "r[1:2]n[a:b], r1na r1nb r2na r2nb",
        "pve1, pve1"
    })
    void rangeExpands(String pattern, String names) {
        assertThat(expand(pattern)).containsExactly(names.split(" "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "pve[1:] | f:1:4: the range [1:] has no end value: use a form such as [01:16]",
                "pve[3:1] | f:1:4: the range [3:1] has a start value greater than its end value",
                "pve[01:100] | f:1:4: the range [01:100] has leading zeros, so its start and end must have the same length, as in [01:16]",
                "pve[1:c] | f:1:4: the range [1:c] must use two numbers or two letters, as in [01:16] or [a:f]",
                "pve[1:9:0] | f:1:4: the range [1:9:0] requires a step of at least 1, as in [01:16:2]",
                "pve[1:10001] | f:1:4: the range [1:10001] expands to more than 10000 hosts",
                "a[1:101]b[1:101] | f:1:10: the range [1:101] expands to more than 10000 hosts",
            })
    void invalidRangeIsReported(String pattern, String message) {
        Problems problems = new Problems();

        assertThat(HostRange.expand(pattern, new SourceLocation("f", 1, 1), problems))
                .isEmpty();
        assertThat(problems.list()).extracting(Problem::toString).containsExactly(message);
    }

    @Test
    void rangeContainsEveryNumberFromStartToEnd() {
        Property.tries(1000).forAll(Gen.ints(0, 5000), Gen.ints(0, 5000), Gen.ints(1, 50), (from, size, step) -> {
            List<String> names = expand("n[%d:%d:%d]".formatted(from, from + size, step));

            assertThat(names).hasSize(size / step + 1).doesNotHaveDuplicates();
            assertThat(names.getFirst()).isEqualTo("n" + from);
            assertThat(names)
                    .allSatisfy(name -> assertThat((Integer.parseInt(name.substring(1)) - from) % step)
                            .isZero());
        });
    }

    @Test
    void leadingZerosArePreserved() {
        Property.tries(1000).forAll(Gen.ints(0, 99), Gen.ints(0, 99), (from, to) -> {
            Problems problems = new Problems();
            List<String> names =
                    HostRange.expand("n[%03d:%03d]".formatted(from, to), new SourceLocation("f", 1, 1), problems);

            assertThat(names).hasSize(Math.max(0, to - from + 1)).allMatch(name -> name.length() == 4);
            assertThat(problems.isEmpty()).isEqualTo(from <= to);
        });
    }

    @Test
    void expansionNeverThrowsOrExceedsLimit() {
        Property.tries(1000).forAll(Gen.text(), text -> {
            assertThat(HostRange.expand("x[" + text + "]", new SourceLocation("f", 1, 1), new Problems())
                            .size())
                    .isLessThanOrEqualTo(HostRange.MAX_HOSTS);
        });
    }

    @Test
    void largestNumbersDoNotOverflow() {
        assertThat(expand("n[999999990:999999999:999999999]")).containsExactly("n999999990");
    }

    private static List<String> expand(String pattern) {
        Problems problems = new Problems();
        List<String> names = HostRange.expand(pattern, new SourceLocation("f", 1, 1), problems);
        assertThat(problems.list()).isEmpty();
        return names;
    }
}
