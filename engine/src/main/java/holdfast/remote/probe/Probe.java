package holdfast.remote.probe;

import holdfast.base.text.Reasons;
import holdfast.remote.cached.ApiUsageHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Describes what to read on a node and how to parse it. The engine runs probes, so a probe that several checks share
 * runs once, and a check never accesses a node directly.
 *
 * @param <T> the parsed value
 */
public sealed interface Probe<T> {

    /** Parses the output. An exception in a parser results in {@link Reading.Unknown}. */
    Reading<T> read(Source source);

    /** Returns the commands that the probe needs. */
    Stream<ProbeCommand> commands();

    /** What the parsers of this probe and of its parts did not recognize; see {@link Partial}. */
    default List<String> unrecognized(Source source) {
        if (this instanceof Attempt<?> attempt) {
            return attempt.probe().unrecognized(source);
        }
        List<String> lines = new ArrayList<>();
        if (this instanceof Both<?, ?, T> both) {
            lines.addAll(both.first().unrecognized(source));
            lines.addAll(both.second().unrecognized(source));
        }
        if (read(source) instanceof Reading.Known<T>(Partial partial)) {
            lines.addAll(partial.unrecognized());
        }
        return lines;
    }

    /** Returns the probes that determine this probe's value. Nodes with equal inputs share their findings. */
    default Stream<Probe<?>> inputs() {
        return switch (this) {
            case Attempt<?> attempt -> attempt.probe().inputs();
            case Both<?, ?, ?> both ->
                Stream.concat(both.first().inputs(), both.second().inputs());
            case Several<?> several
            when !several.parts().isEmpty() -> several.parts().stream().flatMap(Probe::inputs);
            default -> Stream.of(this);
        };
    }

    /** Returns the parts that need real logins. */
    default Stream<Logins<?>> logins() {
        return this instanceof Both<?, ?, T> both
                ? Stream.concat(both.first().logins(), both.second().logins())
                : Stream.empty();
    }

    /** Returns the parts that run on the controller. */
    default Stream<Local<?>> locals() {
        return this instanceof Both<?, ?, T> both
                ? Stream.concat(both.first().locals(), both.second().locals())
                : Stream.empty();
    }

    /** A command whose parser receives the output regardless of the exit status. */
    record Command<T>(ProbeCommand command, Function<Output, Reading<T>> parse) implements Probe<T> {

        /** Returns this probe with the main files and commands that it reads, which {@code holdfast checks ID} shows. */
        public Command<T> withSources(String markdown) {
            return new Command<>(command.withSources(markdown), parse);
        }

        @Override
        public Reading<T> read(Source source) {
            return source.once(this, () -> parsed(source));
        }

        private Reading<T> parsed(Source source) {
            return source.output(command).then(output -> {
                if (output.truncated()) {
                    return Reading.unknown(
                            "the output of %s exceeded the size limit; shorten the unusually large file or list on the node, or waive the check",
                            command.name());
                }
                try {
                    return parse.apply(output);
                } catch (RuntimeException | StackOverflowError e) {
                    return Reading.unknown("failed to parse the output of %s: %s", command.name(), Reasons.ofParser(e));
                }
            });
        }

        @Override
        public Stream<ProbeCommand> commands() {
            return Stream.of(command);
        }
    }

    /**
     * One check's subjects in a Perl command that reads those of all checks at once; see {@link ProbeCommand#merge}.
     *
     * @param all the same instance for all checks, so that its output is parsed once
     * @param subset reduces the value to what concerns the subjects. A finding is reused if this is equal
     */
    record Batch<T>(Command<T> all, List<String> subjects, BiFunction<T, List<String>, T> subset) implements Probe<T> {
        public Batch {
            subjects = List.copyOf(subjects);
        }

        @Override
        public Reading<T> read(Source source) {
            Reading<T> whole = all.read(source);
            return whole.map(value -> subset.apply(value, subjects));
        }

        @Override
        public Stream<ProbeCommand> commands() {
            return Stream.of(all.command().reading(subjects));
        }
    }

    /**
     * Any number of probes, which {@code value} reads as it needs them, so that each can be unknown on its own.
     *
     * @param value reads nothing but the parts, unless there are none; see {@link #inputs}
     */
    record Several<T>(List<Probe<?>> parts, Function<Source, T> value) implements Probe<T> {
        public Several {
            parts = List.copyOf(parts);
        }

        @Override
        public Reading<T> read(Source source) {
            return Reading.known(value.apply(source));
        }

        @Override
        public Stream<ProbeCommand> commands() {
            return parts.stream().flatMap(Probe::commands).distinct();
        }
    }

    /**
     * A small part of a command's value. Nodes are compared by this part, because the rest of their output differs.
     *
     * @param part returns a value with {@code equals}
     */
    record Excerpt<W, T>(Probe<W> probe, Function<W, T> part) implements Probe<T> {
        @Override
        public Reading<T> read(Source source) {
            return source.once(this, () -> probe.read(source).map(value -> part.apply(value)));
        }

        @Override
        public Stream<ProbeCommand> commands() {
            return probe.commands();
        }
    }

    /** Two probes combined; unknown if either is. */
    record Both<A, B, T>(Probe<A> first, Probe<B> second, BiFunction<A, B, T> combine) implements Probe<T> {
        @Override
        public Reading<T> read(Source source) {
            return source.once(this, () -> parsed(source));
        }

        private Reading<T> parsed(Source source) {
            return first.read(source)
                    .then(a -> second.read(source).then(b -> {
                        try {
                            return Reading.known(combine.apply(a, b));
                        } catch (RuntimeException | StackOverflowError e) {
                            return Reading.unknown("the collected data is inconsistent: %s", Reasons.ofParser(e));
                        }
                    }));
        }

        @Override
        public Stream<ProbeCommand> commands() {
            return Stream.concat(first.commands(), second.commands()).distinct();
        }
    }

    /** A probe that may fail: its reading becomes the value, so that a check can evaluate the failure. */
    record Attempt<T>(Probe<T> probe) implements Probe<Reading<T>> {
        @Override
        public Reading<Reading<T>> read(Source source) {
            return Reading.known(probe.read(source));
        }

        @Override
        public Stream<ProbeCommand> commands() {
            return probe.commands();
        }
    }

    /** The offset of the node's clock from the controller's; needs no command. */
    record Clock() implements Probe<ClockOffset> {
        @Override
        public Reading<ClockOffset> read(Source source) {
            return source.clock();
        }

        @Override
        public Stream<ProbeCommand> commands() {
            return Stream.empty();
        }
    }

    /** The controller's time of collection. */
    record Now() implements Probe<Instant> {
        @Override
        public Reading<Instant> read(Source source) {
            return Reading.known(source.now());
        }

        @Override
        public Stream<ProbeCommand> commands() {
            return Stream.empty();
        }
    }

    /** How this run logged in: a fix must not disable that login method. */
    record Login() implements Probe<LoginUsed> {
        @Override
        public Reading<LoginUsed> read(Source source) {
            return Reading.known(source.login());
        }

        @Override
        public Stream<ProbeCommand> commands() {
            return Stream.empty();
        }
    }

    /**
     * The results of real logins, by user. A scan plans them from another probe's value, and tries those that it has a key for.
     */
    record Logins<F>(Probe<F> facts, Function<F, List<LoginTest>> plan)
            implements Probe<Map<String, LoginTest.Result>> {
        @Override
        public Reading<Map<String, LoginTest.Result>> read(Source source) {
            return Reading.known(source.loginResults());
        }

        @Override
        public Stream<ProbeCommand> commands() {
            return facts.commands();
        }

        @Override
        public Stream<Logins<?>> logins() {
            return Stream.of(this);
        }

        /** None where the facts are unknown or incomplete; the check reports that. */
        public List<LoginTest> tests(Source source) {
            try {
                return facts.read(source).map(plan).orElse(List.of());
            } catch (RuntimeException | StackOverflowError e) {
                return List.of();
            }
        }
    }

    /**
     * The exit status of a command that a scan runs on the controller, after it has read the node.
     *
     * @param plan derives the command's environment variables from the facts; empty if it is not to run
     */
    record Local<F>(ProbeCommand command, Probe<F> facts, Function<F, Optional<Map<String, String>>> plan)
            implements Probe<Reading<Integer>> {
        @Override
        public Reading<Reading<Integer>> read(Source source) {
            return Reading.known(source.output(command).map(output -> output.exit()));
        }

        @Override
        public Stream<ProbeCommand> commands() {
            return facts.commands();
        }

        @Override
        public Stream<Local<?>> locals() {
            return Stream.of(this);
        }

        public Optional<Map<String, String>> variables(Source source) {
            return facts.read(source).toOptional().flatMap(plan);
        }
    }

    /**
     * A probe's values on the members of the node's cluster, as far as this run has read them. A node is first evaluated
     * without any, and again with them unless it has passed.
     */
    record Members<T>(Probe<T> probe) implements Probe<List<T>> {
        @Override
        public Reading<List<T>> read(Source source) {
            return Reading.known(source.members().stream()
                    .flatMap(member -> probe.read(member).stream())
                    .toList());
        }

        @Override
        public Stream<ProbeCommand> commands() {
            return probe.commands();
        }
    }

    /** What earlier scans recorded about the node's cluster. */
    record Remembered() implements Probe<ApiUsageHistory> {
        @Override
        public Reading<ApiUsageHistory> read(Source source) {
            return Reading.known(source.memory());
        }

        @Override
        public Stream<ProbeCommand> commands() {
            return Stream.empty();
        }
    }

    /** A command whose output is parsed only when it exits with 0. */
    static <T> Command<T> command(String name, String command, Duration limit, Function<Output, T> parse) {
        // A record, so that two probes built from the same arguments are equal.
        record IfOk<T>(String name, Function<Output, T> parse) implements Function<Output, Reading<T>> {
            @Override
            public Reading<T> apply(Output output) {
                return output.ok()
                        ? Reading.known(parse.apply(output))
                        : Reading.unknown("%s: %s", name, output.errorMessage());
            }
        }
        return any(name, command, limit, new IfOk<>(name, parse));
    }

    /** A command whose parser interprets the exit status. */
    static <T> Command<T> any(String name, String command, Duration limit, Function<Output, Reading<T>> parse) {
        return new Command<>(new ProbeCommand(name, command, limit), parse);
    }

    /** Returns a probe that can reuse its previous output from the same machine. */
    static <T> Probe<T> recalling(Command<T> probe, CacheMode recall) {
        return new Command<>(probe.command().recalling(recall), probe.parse());
    }

    static <A, B, T> Probe<T> both(Probe<A> first, Probe<B> second, BiFunction<A, B, T> combine) {
        return new Both<>(first, second, combine);
    }

    static <T> Probe<Reading<T>> attempt(Probe<T> probe) {
        return new Attempt<>(probe);
    }

    /** Derives another value from the same output. */
    default <U> Probe<U> map(Function<T, U> derive) {
        return both(this, constant(""), (value, _) -> derive.apply(value));
    }

    /** Returns a probe that runs nothing on the node. */
    static <T> Probe<T> constant(T value) {
        return both(new Login(), new Login(), (one, other) -> value);
    }
}
