package holdfast.remote.probe;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Declares which lines a parser knows. All others are reported as {@link Partial#unrecognized}; blank lines never are. */
public final class ExpectedLines {

    private record Unexpected(List<String> unrecognized) implements Partial {}

    private ExpectedLines() {}

    /**
     * For an output without sections.
     *
     * @param name of one of the probe's commands
     * @param lines matches each expected line, without its leading and trailing whitespace
     */
    public static <T> Probe<T> of(Probe<T> probe, String name, String lines) {
        Predicate<String> expected = matching(lines);
        return with(probe, name, output -> unexpected(name, output.stdout(), expected));
    }

    /**
     * For some {@link Sections} of an output. A section whose command failed is unrecognized, too; an absent one is not.
     *
     * @param lines by the name of the section
     */
    public static <T> Probe<T> of(Probe<T> probe, String name, Map<String, String> lines) {
        Map<String, Predicate<String>> expected = new TreeMap<>();
        lines.forEach((section, regex) -> expected.put(section, matching(regex)));
        return inSections(probe, name, expected);
    }

    /** For one section of an output, whose lines must have this format. */
    public static <T> Probe<T> of(Probe<T> probe, String name, String section, RowFormat<?> format) {
        return inSections(
                probe, name, Map.of(section, line -> format.parse(line).isPresent()));
    }

    private static <T> Probe<T> inSections(Probe<T> probe, String name, Map<String, Predicate<String>> expected) {
        return with(probe, name, output -> {
            Sections sections = Sections.parse(output.stdout());
            return expected.entrySet().stream()
                    .filter(entry -> sections.section(entry.getKey()).isPresent())
                    .flatMap(entry -> switch (sections.file(entry.getKey())) {
                        case Reading.Known<Optional<String>>(var text) ->
                            unexpected(name + ", " + entry.getKey(), text.orElse(""), entry.getValue());
                        case Reading.Unknown<Optional<String>>(var why) -> Stream.of(name + ", " + why);
                    });
        });
    }

    private static Stream<String> unexpected(String where, String text, Predicate<String> expected) {
        return text.lines()
                .filter(line -> !line.isBlank() && !expected.test(line))
                .map(line -> where + ": " + line.strip());
    }

    /** A line that overflows the matcher's stack must not hide a failure that the parser found. */
    private static Predicate<String> matching(String regex) {
        Pattern expected = Pattern.compile(regex);
        return line -> {
            try {
                return expected.matcher(line.strip()).matches();
            } catch (StackOverflowError e) {
                return false;
            }
        };
    }

    private static <T> Probe<T> with(Probe<T> probe, String name, Function<Output, Stream<String>> unexpected) {
        ProbeCommand command = probe.commands()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the probe has no command " + name));
        Probe<Unexpected> lines = new Probe.Command<>(
                command,
                output -> Reading.known(
                        new Unexpected(output.ok() ? unexpected.apply(output).toList() : List.of())));
        return Probe.both(probe, Probe.attempt(lines), (value, ignored) -> value);
    }
}
