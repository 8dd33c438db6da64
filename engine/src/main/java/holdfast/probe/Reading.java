package holdfast.probe;

import com.google.errorprone.annotations.FormatMethod;
import java.util.function.Function;

/**
 * The result of a probe: a value, or the reason why there is none. Never null.
 *
 * @param <T> the parsed value
 */
public sealed interface Reading<T> {

    /** The output was collected and parsed. */
    record Known<T>(T value) implements Reading<T> {}

    /** There is no value; {@code why} is a message for the operator. */
    record Unknown<T>(String why) implements Reading<T> {}

    static <T> Reading<T> known(T value) {
        return new Known<>(value);
    }

    @FormatMethod
    static <T> Reading<T> unknown(String why, Object... args) {
        return new Unknown<>(why.formatted(args));
    }

    /** Maps a known value; an unknown reading keeps its reason. */
    default <U> Reading<U> then(Function<? super T, Reading<U>> next) {
        return switch (this) {
            case Known<T>(var value) -> next.apply(value);
            case Unknown<T>(var why) -> new Unknown<>(why);
        };
    }

    /** For a parser: returns the value, or throws an exception that makes the probe's reading unknown. */
    default T orThrow() {
        return switch (this) {
            case Known<T>(var value) -> value;
            case Unknown<T>(var why) -> throw new IllegalArgumentException(why);
        };
    }
}
