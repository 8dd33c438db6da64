package holdfast.cli.arguments;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One option with its value, or one other word of a command line.
 *
 * @param words its spelling on the command line
 */
public record Argument(DeclaredOption option, Optional<String> value, List<String> words) {
    static Argument plain(String word) {
        return new Argument(DeclaredOption.NONE, Optional.empty(), List.of(word));
    }

    static Argument of(DeclaredOption option, Optional<String> value) {
        return new Argument(
                option,
                value,
                Stream.concat(Stream.of(option.name()), value.stream()).toList());
    }

    public boolean isOption() {
        return !option.equals(DeclaredOption.NONE);
    }

    boolean isSecret() {
        return value.filter(option.kind()::isSecret).isPresent();
    }
}
