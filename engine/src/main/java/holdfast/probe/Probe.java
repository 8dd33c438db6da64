package holdfast.probe;

import holdfast.memory.Memory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What to read on a node and how to understand it. A probe is data: the engine runs it, so a probe
 * that several checks share runs once, and a check can never touch a node by itself.
 *
 * @param <T> the understood value
 */
public sealed interface Probe<T> {

    /** Understands what came back; an exception in a parser is {@link Reading.Unknown}. */
    Reading<T> read(Source source);

    /** The commands that have to run for it. */
    Stream<ProbeCommand> commands();

    /** What the parsers of this probe and of its parts did not recognize; see {@link Partial}. */
    default Stream<String> unrecognized(Source source) {
        Stream<String> own = read(source) instanceof Reading.Known<T>(Partial partial)
                ? partial.unrecognized().stream()
                : Stream.empty();
        return switch (this) {
            case Both<?, ?, T> both ->
                Stream.of(both.first().unrecognized(source), both.second().unrecognized(source), own)
                        .flatMap(lines -> lines);
            case Attempt<?> attempt -> attempt.probe().unrecognized(source);
            default -> own;
        };
    }

    /** Its parts that need real logins. */
    default Stream<Logins<?>> logins() {
        return this instanceof Both<?, ?, T> both
                ? Stream.concat(both.first().logins(), both.second().logins())
                : Stream.empty();
    }

    /** A command with a parser that sees its output whatever the exit status was. */
    record Command<T>(ProbeCommand command, Function<Output, Reading<T>> parse) implements Probe<T> {
        @Override
        public Reading<T> read(Source source) {
            return source.once(this, () -> understood(source));
        }

        private Reading<T> understood(Source source) {
            return source.output(command).then(output -> {
                if (output.truncated()) {
                    return Reading.unknown("%s printed more than is kept", command.name());
                }
                try {
                    return parse.apply(output);
                } catch (RuntimeException | StackOverflowError e) {
                    return Reading.unknown("the output of %s was not understood: %s", command.name(), e);
                }
            });
        }

        @Override
        public Stream<ProbeCommand> commands() {
            return Stream.of(command);
        }
    }

    /** Two probes as one; unknown where either is. */
    record Both<A, B, T>(Probe<A> first, Probe<B> second, BiFunction<A, B, T> combine) implements Probe<T> {
        @Override
        public Reading<T> read(Source source) {
            return source.once(this, () -> understood(source));
        }

        private Reading<T> understood(Source source) {
            return first.read(source)
                    .then(a -> second.read(source).then(b -> {
                        try {
                            return Reading.known(combine.apply(a, b));
                        } catch (RuntimeException | StackOverflowError e) {
                            return Reading.unknown("what was read does not fit together: %s", e);
                        }
                    }));
        }

        @Override
        public Stream<ProbeCommand> commands() {
            return Stream.concat(first.commands(), second.commands()).distinct();
        }
    }

    /** A probe that may fail: its reading becomes the value, so that a check can judge the failure itself. */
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

    /** The node's clock against the controller's; needs no command of its own. */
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

    /** The controller's time of the visit. */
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

    /** How this run got into the node: a remedy must not close the door that it came in by. */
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
                return facts.read(source) instanceof Reading.Known<F>(var known) ? plan.apply(known) : List.of();
            } catch (RuntimeException | StackOverflowError e) {
                return List.of();
            }
        }
    }

    /** What earlier scans learned of the node's cluster. */
    record Remembered() implements Probe<Memory> {
        @Override
        public Reading<Memory> read(Source source) {
            return Reading.known(source.memory());
        }

        @Override
        public Stream<ProbeCommand> commands() {
            return Stream.empty();
        }
    }

    /** A command whose output is parsed only when it exits with 0. */
    static <T> Probe<T> command(String name, String command, Duration limit, Function<Output, T> parse) {
        // A record, so that two probes that were made of the same are equal.
        record IfOk<T>(String name, Function<Output, T> parse) implements Function<Output, Reading<T>> {
            @Override
            public Reading<T> apply(Output output) {
                return output.ok()
                        ? Reading.known(parse.apply(output))
                        : Reading.unknown("%s: %s", name, output.complaint());
            }
        }
        return any(name, command, limit, new IfOk<>(name, parse));
    }

    /** A command whose exit status the parser understands. */
    static <T> Probe<T> any(String name, String command, Duration limit, Function<Output, Reading<T>> parse) {
        return new Command<>(new ProbeCommand(name, command, limit), parse);
    }

    /** One whose last answer on the same machine is of use. */
    static <T> Probe<T> recalling(Probe<T> probe, Recall recall) {
        if (!(probe instanceof Command<T>(var asked, var parse))) {
            throw new IllegalArgumentException("only what a command answers is remembered");
        }
        return new Command<>(new ProbeCommand(asked.name(), asked.command(), asked.limit(), recall, ""), parse);
    }

    static <A, B, T> Probe<T> both(Probe<A> first, Probe<B> second, BiFunction<A, B, T> combine) {
        return new Both<>(first, second, combine);
    }

    static <T> Probe<Reading<T>> attempt(Probe<T> probe) {
        return new Attempt<>(probe);
    }
}
