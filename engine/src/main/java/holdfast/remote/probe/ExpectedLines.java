package holdfast.remote.probe;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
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
        Pattern expected = Pattern.compile(lines);
        return with(probe, name, output -> unexpected(name, output.stdout(), expected));
    }

    /**
     * For some {@link Sections} of an output. A section whose command failed is unrecognized, too; an absent one is not.
     *
     * @param lines by the name of the section
     */
    public static <T> Probe<T> of(Probe<T> probe, String name, Map<String, String> lines) {
        Map<String, Pattern> expected = new TreeMap<>();
        lines.forEach((section, regex) -> expected.put(section, Pattern.compile(regex)));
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

    private static Stream<String> unexpected(String where, String text, Pattern expected) {
        return text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !isExpected(line, expected))
                .map(line -> where + ": " + line);
    }

    /** A line that overflows the matcher's stack must not hide a failure that the parser found. */
    private static boolean isExpected(String line, Pattern expected) {
        try {
            return expected.matcher(line).matches();
        } catch (StackOverflowError e) {
            return false;
        }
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
