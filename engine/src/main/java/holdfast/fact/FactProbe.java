package holdfast.fact;

import holdfast.probe.CacheMode;
import holdfast.probe.Perl;
import holdfast.probe.Probe;
import holdfast.probe.ProbeCommand;
import holdfast.probe.Reading;
import holdfast.probe.ScriptFile;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * The reader of one kind of fact: a Perl script that receives the subjects of all selected checks as its arguments, and
 * prints rows for each with the functions of {@code rows.pl}.
 *
 * @param <S> the parsed output
 */
public final class FactProbe<S> {

    private static final String ROWS = ScriptFile.beside(FactProbe.class, "rows.pl");

    private final Probe.Command<S> all;

    /**
     * Creates a reader.
     *
     * @param parse runs once for each node
     */
    public FactProbe(String kind, String script, Duration limit, Function<Rows, S> parse) {
        this(kind, script, limit, CacheMode.NOTHING, parse);
    }

    /** Creates a reader whose output can be reused. */
    public FactProbe(String kind, String script, Duration limit, CacheMode recall, Function<Rows, S> parse) {
        String name = "fact." + kind;
        all = new Probe.Command<>(
                new ProbeCommand(name, Perl.command(ROWS + script), limit, recall, ""),
                output -> output.ok()
                        ? Reading.known(parse.apply(Rows.parse(output.stdout())))
                        : Reading.unknown("%s: %s", name, output.errorMessage()));
    }

    /** Returns a probe whose value covers at least these subjects. */
    public Probe<S> reading(String... subjects) {
        return new Probe.Batch<>(all, List.of(subjects));
    }
}
