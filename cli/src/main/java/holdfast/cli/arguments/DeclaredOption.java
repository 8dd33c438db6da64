package holdfast.cli.arguments;

import holdfast.cli.arguments.Repeated.Hint;
import holdfast.cli.arguments.Repeated.Journal;
import java.lang.reflect.Field;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/** The names of an option, with its {@link Repeated} declaration. */
public record DeclaredOption(
        List<String> names, ValueKind kind, Journal journal, boolean isInTimer, Hint hint, List<String> unless) {
    /** Stands for a word that is not an option, such as a command or a host. */
    static final DeclaredOption NONE =
            new DeclaredOption(List.of(), ValueKind.TEXT, Journal.NO, false, Hint.FIX_AFTER_SCAN, List.of());

    public static DeclaredOption of(OptionSpec option) {
        return of(
                option.names(),
                option.userObject() instanceof Field field ? field.getAnnotation(Repeated.class) : null);
    }

    static DeclaredOption of(String[] names, @Nullable Repeated repeated) {
        return repeated == null
                ? new DeclaredOption(List.of(names), ValueKind.TEXT, Journal.NO, false, Hint.SAME_COMMAND, List.of())
                : new DeclaredOption(
                        List.of(names),
                        repeated.value(),
                        repeated.journal(),
                        repeated.timer(),
                        repeated.hint(),
                        List.of(repeated.unless()));
    }

    /** Returns the one-letter name if there is one, and otherwise the longest. The others are aliases from other tools. */
    public String name() {
        return names.stream()
                .filter(name -> !name.startsWith("--"))
                .findFirst()
                .orElseGet(() -> Collections.max(names, Comparator.comparingInt(String::length)));
    }

    public boolean isNamed(String name) {
        return names.contains(name);
    }
}
