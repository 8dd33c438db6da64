package holdfast.check;

import com.google.errorprone.annotations.FormatMethod;
import holdfast.change.Change;
import holdfast.change.Remedy;
import holdfast.text.Clean;
import holdfast.text.VolatileText;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a check says of one node or cluster. Each case carries the sentence that the operator reads. A text may hold
 * what {@link VolatileText#of} made; the accessors give it as a person reads it.
 */
public sealed interface Verdict {

    /** Starts the message of a check that is skipped because it has too little history. */
    String COLLECTING = "collecting data";

    String because();

    /** The node does what the policy wants. */
    record Pass(String because) implements Verdict {
        @Override
        public String because() {
            return VolatileText.shown(because);
        }

        /** The same, and more behind it. */
        public Pass and(String more) {
            return new Pass(because + more);
        }
    }

    /**
     * The node does not do what the policy wants.
     *
     * @param because what is wrong, where, in one sentence
     * @param expected what the policy wants
     * @param actual what the node does
     * @param evidence what was read, line by line
     * @param severity where it differs from the check's own
     * @param advice what a person can do where there is no remedy, in order; may be empty
     * @param remedy what a fix would do about it; empty where no fix exists
     * @param identity the {@code key=value} entries from {@link #comparedOn}, sorted
     */
    record Fail(
            String because,
            String expected,
            String actual,
            List<String> evidence,
            Optional<Severity> severity,
            List<String> advice,
            Optional<Remedy> remedy,
            List<String> identity)
            implements Verdict {
        public Fail {
            evidence = List.copyOf(evidence);
            advice = List.copyOf(advice);
            identity = identity.stream().distinct().sorted().toList();
        }

        @Override
        public String because() {
            return VolatileText.shown(because);
        }

        @Override
        public String expected() {
            return VolatileText.shown(expected);
        }

        @Override
        public String actual() {
            return VolatileText.shown(actual);
        }

        @Override
        public List<String> evidence() {
            return evidence.stream().map(VolatileText::shown).toList();
        }

        public Fail expected(String wanted) {
            return new Fail(because, wanted, actual, evidence, severity, advice, remedy, identity);
        }

        public Fail actual(String found) {
            return new Fail(because, expected, found, evidence, severity, advice, remedy, identity);
        }

        public Fail evidence(List<String> lines) {
            return new Fail(because, expected, actual, lines, severity, advice, remedy, identity);
        }

        /**
         * Adds to what identifies this failure across runs: a later run reports drift if the keys or values differ.
         * They must not depend on wording, line numbers or measurements. Their order does not matter.
         *
         * @param key the kind of fault, in kebab case
         * @param values names, ids or settings that have this fault; a collection counts as its elements
         */
        public Fail comparedOn(String key, Object... values) {
            Stream<String> entries = Stream.of(values)
                    .flatMap(value -> value instanceof Collection<?> all ? all.stream() : Stream.of(value))
                    .map(value -> key + "=" + value);
            List<String> all = Stream.concat(identity.stream(), values.length == 0 ? Stream.of(key) : entries)
                    .toList();
            return new Fail(because, expected, actual, evidence, severity, advice, remedy, all);
        }

        /** The same with more lines of evidence behind those it has. */
        public Fail alsoEvidence(List<String> lines) {
            return evidence(Stream.concat(evidence.stream(), lines.stream()).toList());
        }

        public Fail severity(Severity other) {
            return new Fail(because, expected, actual, evidence, Optional.of(other), advice, remedy, identity);
        }

        public Fail remedy(Remedy fix) {
            return new Fail(because, expected, actual, evidence, severity, advice, Optional.of(fix), identity);
        }

        /** The files of the remedy that are rendered from templates: what a scan shows of it. */
        public List<Change.WriteFile> snippets() {
            return remedy.map(Remedy::written).orElse(List.of());
        }

        /** Where there is a remedy, what it would do: a plan and an advice never differ. */
        @Override
        public List<String> advice() {
            return remedy.map(Remedy::advice).filter(steps -> !steps.isEmpty()).orElse(advice);
        }

        /** What a person can do where there is no remedy. */
        public Fail advice(String... steps) {
            return new Fail(because, expected, actual, evidence, severity, List.of(steps), remedy, identity);
        }
    }

    /** The question makes no sense on this node, such as quorum on a node without a cluster. */
    record NotApplicable(String because) implements Verdict {
        @Override
        public String because() {
            return VolatileText.shown(because);
        }
    }

    /**
     * The result could not be determined. It counts as neither a pass nor a failure.
     *
     * @param evidence the input that was not recognized, line by line
     */
    record Unknown(String because, List<String> evidence) implements Verdict {
        public Unknown {
            evidence = List.copyOf(evidence);
        }

        public Unknown(String because) {
            this(because, List.of());
        }

        @Override
        public String because() {
            return VolatileText.shown(because);
        }

        public Unknown evidence(List<String> lines) {
            return new Unknown(because, lines);
        }
    }

    /** The result for input that was not recognized; {@code lines} is not empty. */
    static Unknown unrecognized(List<String> lines) {
        String more = lines.size() == 1 ? "" : " (and %d more)".formatted(lines.size() - 1);
        return new Unknown("unrecognized input: " + Clean.line(lines.getFirst(), 200) + more, lines);
    }

    @FormatMethod
    static Pass pass(String because, Object... args) {
        return new Pass(because.formatted(args));
    }

    @FormatMethod
    static Fail fail(String because, Object... args) {
        return new Fail(
                because.formatted(args), "", "", List.of(), Optional.empty(), List.of(), Optional.empty(), List.of());
    }

    @FormatMethod
    static NotApplicable notApplicable(String because, Object... args) {
        return new NotApplicable(because.formatted(args));
    }

    @FormatMethod
    static Unknown unknown(String because, Object... args) {
        return new Unknown(because.formatted(args));
    }
}
