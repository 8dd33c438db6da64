package holdfast.cli.options;

import holdfast.audit.check.Severity;
import holdfast.base.problem.Problems;
import holdfast.cli.console.InvalidOptionValueException;
import holdfast.output.report.ReportFormat;
import holdfast.remote.node.ssh.config.HostKeys;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;

/**
 * Parses and completes an option value from a fixed set of case-insensitive words.
 *
 * @param <T> the parsed type
 */
public abstract class Choice<T> implements ITypeConverter<T>, Iterable<String> {

    private final Map<String, T> valuesByWord = new LinkedHashMap<>();

    /**
     * Creates the choice.
     *
     * @param word returns the lower-case word for a value
     */
    protected Choice(List<T> all, Function<T, String> word) {
        all.forEach(one -> valuesByWord.put(word.apply(one), one));
    }

    @Override
    public T convert(String value) {
        String word = value.toLowerCase(Locale.ROOT);
        T parsed = valuesByWord.get(word);
        if (parsed == null) {
            List<String> words = List.copyOf(valuesByWord.keySet());
            int last = words.size() - 1;
            throw new InvalidOptionValueException(
                    String.join(", ", words.subList(0, last)) + " or " + words.get(last),
                    value,
                    Problems.hint(value, words) + extraHint());
        }
        return parsed;
    }

    /** Returns an extra hint for an invalid value. */
    String extraHint() {
        return "";
    }

    @Override
    public final Iterator<String> iterator() {
        return List.copyOf(valuesByWord.keySet()).iterator();
    }

    /** A choice of plain strings. */
    public abstract static class OfWords extends Choice<String> {
        protected OfWords(String... words) {
            super(List.of(words), Function.identity());
        }

        /** An empty value, as from an unset shell variable, selects the default. */
        @Override
        public String convert(String value) {
            return value.isEmpty() ? value : super.convert(value);
        }
    }

    /** A choice of severities. */
    static final class OfSeverity extends Choice<Severity> {
        OfSeverity() {
            super(List.of(Severity.values()), Severity::label);
        }
    }

    /**
     * The format of standard output.
     *
     * @param report empty for console output
     */
    record Output(Optional<ReportFormat> report) {

        static final Output CONSOLE = new Output(Optional.empty());

        String word() {
            return report.map(ReportFormat::label).orElse("console");
        }
    }

    /** A choice of a report format or console output. */
    static final class OfOutput extends Choice<Output> {
        OfOutput() {
            super(
                    Stream.concat(
                                    Stream.of(Output.CONSOLE),
                                    Arrays.stream(ReportFormat.values()).map(format -> new Output(Optional.of(format))))
                            .toList(),
                    Output::word);
        }
    }

    /** A choice of how to handle unknown host keys. */
    static final class OfHostKeys extends Choice<HostKeys> {
        OfHostKeys() {
            super(List.of(HostKeys.values()), OfHostKeys::word);
        }

        @Override
        String extraHint() {
            return "; a changed host key is always rejected";
        }

        static String word(HostKeys mode) {
            return mode.name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
