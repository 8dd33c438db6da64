package holdfast.remote.probe;

import com.google.errorprone.annotations.FormatMethod;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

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

    default boolean isKnown() {
        return this instanceof Known<T>;
    }

    /** Whether the value is known and meets the condition. */
    default boolean matches(Predicate<? super T> condition) {
        return this instanceof Known<T>(var value) && condition.test(value);
    }

    default void ifKnown(Consumer<? super T> action) {
        toOptional().ifPresent(action);
    }

    /** Converts a known value; an unknown reading keeps its reason. */
    default <U> Reading<U> map(Function<? super T, ? extends U> conversion) {
        return then(value -> new Known<>(conversion.apply(value)));
    }

    /** Like {@link #map}, for a step whose result can be unknown. */
    default <U> Reading<U> then(Function<? super T, Reading<U>> next) {
        return switch (this) {
            case Known<T>(var value) -> next.apply(value);
            case Unknown<T>(var why) -> new Unknown<>(why);
        };
    }

    /** Discards the reason of an unknown reading, so the caller must not derive a pass from the default. */
    default T orElse(T other) {
        return this instanceof Known<T>(var value) ? value : other;
    }

    default Optional<T> toOptional() {
        return this instanceof Known<T>(var value) ? Optional.of(value) : Optional.empty();
    }

    default Stream<T> stream() {
        return toOptional().stream();
    }

    /** For a parser: returns the value, or throws an exception that makes the probe's reading unknown. */
    default T orThrow() {
        return switch (this) {
            case Known<T>(var value) -> value;
            case Unknown<T>(var why) -> throw new IllegalArgumentException(why);
        };
    }
}
