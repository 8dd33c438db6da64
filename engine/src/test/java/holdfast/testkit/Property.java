package holdfast.testkit;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;

/**
 * Runs assertions on generated samples: {@code Property.tries(300).forAll(Gen.text(), text -> ...)}. The seed is fixed
 * unless {@code -Dtest.seed=N} or {@code -Dtest.seed=random} is given. JUnit's {@code assumeTrue} skips one sample.
 */
public final class Property {

    private static final long SEED = seed(System.getProperty("test.seed"));

    /** A property that skips more samples than this for each one that it checks tests too little. */
    private static final int MAX_SKIP_RATIO = 5;

    public interface Body1<A> {
        void check(A a) throws Exception;
    }

    public interface Body2<A, B> {
        void check(A a, B b) throws Exception;
    }

    public interface Body3<A, B, C> {
        void check(A a, B b, C c) throws Exception;
    }

    private record Sample(List<?> values, Body body) {}

    private interface Body {
        void check() throws Exception;
    }

    private final int tries;
    private final long seed;

    Property(int tries, long seed) {
        this.tries = tries;
        this.seed = seed;
    }

    public static Property tries(int tries) {
        return new Property(tries, SEED);
    }

    static long seed(@Nullable String setting) {
        if (setting == null) {
            return 1;
        }
        if (setting.equals("random")) {
            return new Random().nextLong();
        }
        try {
            return Long.parseLong(setting);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("test.seed must be an integer or \"random\", not: " + setting, e);
        }
    }

    public <A> void forAll(Gen<A> first, Body1<A> body) {
        run(random -> {
            A a = first.next(random);
            return new Sample(List.of(a), () -> body.check(a));
        });
    }

    public <A, B> void forAll(Gen<A> first, Gen<B> second, Body2<A, B> body) {
        run(random -> {
            A a = first.next(random);
            B b = second.next(random);
            return new Sample(List.of(a, b), () -> body.check(a, b));
        });
    }

    public <A, B, C> void forAll(Gen<A> first, Gen<B> second, Gen<C> third, Body3<A, B, C> body) {
        run(random -> {
            A a = first.next(random);
            B b = second.next(random);
            C c = third.next(random);
            return new Sample(List.of(a, b, c), () -> body.check(a, b, c));
        });
    }

    private void run(Gen<Sample> samples) {
        Random random = new Random(seed);
        int skipped = 0;
        for (int number = 1; number <= tries; number++) {
            List<?> values = List.of();
            try {
                Sample sample = samples.next(random);
                values = sample.values();
                sample.body().check();
            } catch (TestAbortedException e) {
                skipped++;
            } catch (Exception | AssertionError | StackOverflowError e) {
                String sample = values.isEmpty() ? "(the generator failed)" : show(values);
                throw failure("Sample %d of %d failed: %s%n%s".formatted(number, tries, sample, e), e);
            }
        }
        if (skipped > MAX_SKIP_RATIO * (tries - skipped)) {
            throw failure("Assumptions skipped %d of %d samples".formatted(skipped, tries), null);
        }
    }

    private AssertionError failure(String message, @Nullable Throwable cause) {
        return new AssertionError(
                "%s%nTo repeat it, run this test with -Dtest.seed=%d".formatted(message, seed), cause);
    }

    /** Strings are shown as Java literals, so that a sample can be pasted into a test of its own. */
    private static String show(List<?> values) {
        return values.stream()
                .map(value -> value instanceof String text ? '"' + escape(text) + '"' : escape(value.toString()))
                .collect(Collectors.joining(", "));
    }

    private static String escape(String text) {
        return text.chars()
                .mapToObj(c -> switch (c) {
                    case '\n' -> "\\n";
                    case '\r' -> "\\r";
                    case '"', '\\' -> "\\" + (char) c;
                    default -> c >= ' ' && c <= '~' ? Character.toString(c) : "\\u%04x".formatted(c);
                })
                .collect(Collectors.joining());
    }
}
