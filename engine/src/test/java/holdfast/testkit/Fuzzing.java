package holdfast.testkit;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Helpers for the {@code XFuzz} targets that {@code bench/fuzz} runs on generated input. A parser may reject input with
 * its own error message; any other exception is a bug.
 */
public final class Fuzzing {

    private Fuzzing() {}

    /** Returns the parser's result, or empty if it rejected the input. */
    public static <T> Optional<T> unlessRefused(Supplier<T> parser) {
        try {
            return Optional.of(parser.get());
        } catch (IllegalArgumentException e) {
            // The JDK also throws this exception, but its messages are not meaningful to users.
            if (e.getStackTrace().length > 0
                    && e.getStackTrace()[0].getClassName().startsWith("holdfast.")) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /**
     * Fails unless an invariant holds.
     *
     * @param invariant a description of the invariant, without the parsed input
     */
    public static void require(boolean holds, String invariant) {
        if (!holds) {
            throw new AssertionError("invariant violated: " + invariant);
        }
    }
}
