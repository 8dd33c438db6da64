package holdfast.testkit;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Generates the samples of a {@link Property}. Numbers and sizes are often at their limits. A lambda combines several
 * generators: {@code random -> new Point(xs.next(random), ys.next(random))}.
 */
@FunctionalInterface
public interface Gen<T> {

    T next(Random random);

    default <R> Gen<R> map(Function<? super T, ? extends R> function) {
        return random -> function.apply(next(random));
    }

    default <R> Gen<R> flatMap(Function<? super T, Gen<R>> function) {
        return random -> function.apply(next(random)).next(random);
    }

    default Gen<T> filter(Predicate<? super T> wanted) {
        return random -> {
            for (int i = 0; i < 10_000; i++) {
                T value = next(random);
                if (wanted.test(value)) {
                    return value;
                }
            }
            throw new IllegalStateException("The filter rejected 10000 values in a row");
        };
    }

    default Gen<List<T>> list(int minSize, int maxSize) {
        return random -> {
            List<T> list = new ArrayList<>();
            for (int left = size(random, minSize, maxSize); left > 0; left--) {
                list.add(next(random));
            }
            return list;
        };
    }

    /** Concatenations of {@code min} to {@code max} values. */
    default Gen<String> joined(int min, int max) {
        return list(min, max).map(parts -> {
            StringBuilder text = new StringBuilder();
            parts.forEach(text::append);
            return text.toString();
        });
    }

    @SafeVarargs
    static <T> Gen<T> of(T... values) {
        return random -> values[random.nextInt(values.length)];
    }

    static <T> Gen<T> from(List<T> values) {
        return random -> values.get(random.nextInt(values.size()));
    }

    /** Uses each generator equally often. Name one twice to double its share. */
    @SafeVarargs
    static <T> Gen<T> oneOf(Gen<? extends T>... generators) {
        return random -> generators[random.nextInt(generators.length)].next(random);
    }

    /** Lists of distinct elements in random order. */
    static <T extends Comparable<T>> Gen<List<T>> distinct(Collection<T> values, int minSize, int maxSize) {
        // Sorted, because the iteration order of a set can differ between runs.
        List<T> sorted = values.stream().sorted().toList();
        return random -> {
            List<T> shuffled = new ArrayList<>(sorted);
            Collections.shuffle(shuffled, random);
            return List.copyOf(shuffled.subList(0, size(random, minSize, maxSize)));
        };
    }

    static Gen<Boolean> booleans() {
        return Random::nextBoolean;
    }

    static Gen<Long> longs() {
        return random -> random.nextInt(50) == 0
                ? of(Long.MIN_VALUE, -1L, 0L, 1L, Long.MAX_VALUE).next(random)
                : random.nextLong();
    }

    static Gen<Integer> ints() {
        return ints(Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    /** Both limits are inclusive. */
    static Gen<Integer> ints(int min, int max) {
        return random -> {
            long value = switch (random.nextInt(10)) {
                case 0 ->
                    of(min + 0L, min + 1L, -1L, 0L, 1L, max - 1L, max + 0L).next(random);
                case 1, 2 -> random.nextLong(-100, 101);
                default -> random.nextLong(min, max + 1L);
            };
            return (int) (value >= min && value <= max ? value : random.nextLong(min, max + 1L));
        };
    }

    /** Any UTF-16 code unit, with extra weight on ASCII and on characters that parsers and terminals treat specially. */
    static Gen<Character> chars() {
        Gen<Character> any = chars('\0', '\uffff');
        return oneOf(any, any, chars('\0', '\u007f'), chars(" \0\t\n\r\u001b\u0085\u00a0\u2028\u202e\ufeff"));
    }

    static Gen<Character> chars(char first, char last) {
        return ints(first, last).map(code -> (char) code.intValue());
    }

    static Gen<Character> chars(String alphabet) {
        return random -> alphabet.charAt(random.nextInt(alphabet.length()));
    }

    static Gen<String> text() {
        return text(255);
    }

    /** Any string, including the empty one and strings with unpaired surrogates. */
    static Gen<String> text(int maxLength) {
        return oneOf(chars().joined(0, maxLength), chars('\0', '\uffff').joined(0, maxLength));
    }

    /** One size in ten is the minimum and one in twenty the maximum. In a wide range, most sizes are small. */
    private static int size(Random random, int min, int max) {
        return switch (random.nextInt(20)) {
            case 0, 1 -> min;
            case 2 -> max;
            case 3 -> Math.min(min + 1, max);
            case 4, 5, 6 -> random.nextInt(min, max + 1);
            default -> random.nextInt(min, Math.min(min + 32, max) + 1);
        };
    }
}
