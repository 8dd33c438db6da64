package holdfast.model.fact;

import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The reader of one kind of fact: a Perl script that receives the subjects of all selected checks as its arguments, and
 * prints rows for each with the functions of {@code fact-rows.pl}.
 *
 * @param <S> the parsed output
 */
public final class FactProbe<S> {

    private final Probe.Command<S> all;
    private final BiFunction<S, List<String>, S> subset;

    /**
     * Creates a reader whose checks all see the entire output.
     *
     * @param command a result of {@link Perl#command}
     * @param parse runs once for each node
     */
    public FactProbe(String kind, String command, Duration limit, CacheMode recall, Function<Rows, S> parse) {
        this(kind, command, limit, recall, parse, (state, subjects) -> state);
    }

    /**
     * Creates a reader.
     *
     * @param subset see {@link Probe.Batch}
     */
    public FactProbe(
            String kind,
            String command,
            Duration limit,
            CacheMode recall,
            Function<Rows, S> parse,
            BiFunction<S, List<String>, S> subset) {
        this.subset = subset;
        String name = "fact." + kind;
        all = new Probe.Command<>(
                new ProbeCommand(name, command, limit, recall, ""),
                output -> output.ok()
                        ? Reading.known(parse.apply(Rows.parse(output.stdout())))
                        : Reading.unknown("%s: %s", name, output.errorMessage()));
    }

    private FactProbe(Probe.Command<S> all, BiFunction<S, List<String>, S> subset) {
        this.all = all;
        this.subset = subset;
    }

    /** Returns this reader with its sources, which a fact needs if a Java check of a default scan reads it. */
    public FactProbe<S> withSources(String markdown) {
        return new FactProbe<>(all.withSources(markdown), subset);
    }

    /** Creates a reader whose checks see only the rows of their own subjects. */
    public static FactProbe<Rows> bySubject(String kind, String command, Duration limit) {
        return new FactProbe<>(kind, command, limit, CacheMode.NOTHING, rows -> rows, Rows::only);
    }

    /** Returns a probe for these subjects. Its value may omit all others. */
    public Probe<S> reading(String... subjects) {
        return new Probe.Batch<>(all, List.of(subjects), subset);
    }
}
