package holdfast.cli.history;

import holdfast.base.problem.ExitCode;
import holdfast.base.text.Durations;
import holdfast.base.text.Plural;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.DateOrDuration;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.options.StoreOptions;
import holdfast.output.store.Retention;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.output.store.StoredRun;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Removes old runs from the history database. */
@Command(
        name = "prune",
        sortOptions = false,
        description = {
            "Remove old runs and their data from the history.",
            "Approved runs, the latest run of each series, and the journals needed for undo are always retained."
        },
        footer = {
            "",
            "Examples:",
            "  holdfast history prune --keep 400d",
            "  holdfast history prune --keep-last 100 --yes"
        })
final class HistoryPruneCommand implements Callable<Integer> {

    private static final int MAX_DAYS = 999_999;

    @Option(
            names = "--keep",
            paramLabel = "DAYSd|DATE",
            description = "Retain runs up to this age, such as 365d, or since a day as YYYY-MM-DD")
    @NotRepeated
    @Nullable
    private String keep;

    @Option(
            names = "--keep-last",
            paramLabel = "N",
            description = "Retain the latest N runs of each series and command")
    @NotRepeated
    @Nullable
    private Integer keepLast;

    @Option(
            names = {"-y", "--yes"},
            description = "Skip the confirmation prompt")
    @NotRepeated
    private boolean yes;

    @Mixin
    private StoreOptions options;

    private final Environment environment;
    private final Terminal terminal;

    HistoryPruneCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() {
        Instant now = environment.now();
        Retention rule = rule(now);
        try {
            Optional<Store> existing = options.existing();
            if (existing.isEmpty()) {
                terminal.out()
                        .line("no runs are stored in %s", options.address().text());
                return ExitCode.OK;
            }
            try (Store store = existing.get()) {
                return prune(store, rule, now);
            }
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
    }

    private int prune(Store store, Retention rule, Instant now) throws StoreException {
        List<StoredRun> runs = store.pruner().prunable(rule);
        if (runs.isEmpty()) {
            terminal.out().line("nothing to remove");
            return ExitCode.OK;
        }
        terminal.out()
                .line(
                        "%s, from %s to %s",
                        Plural.count(runs.size(), "run will be removed", "runs will be removed"),
                        runs.getFirst().id(),
                        runs.getLast().id());
        if (!yes) {
            String answer;
            try {
                answer = terminal.readLine("Remove these runs? This cannot be undone. [y/N] ");
            } catch (UsageError e) {
                throw new UsageError(
                        "nothing was removed: cannot prompt for confirmation; use --yes to skip the prompt");
            }
            if (!answer.equalsIgnoreCase("y") && !answer.equalsIgnoreCase("yes")) {
                terminal.out().line("nothing was removed");
                return ExitCode.OK;
            }
        }
        int removed = store.pruner()
                .prune(rule, RunIdentity.attribution(environment, List.of()).operator(), now)
                .size();
        terminal.out().line(Plural.count(removed, "run removed", "runs removed"));
        return ExitCode.OK;
    }

    private Retention rule(Instant now) {
        if ((keep == null) == (keepLast == null)) {
            throw new UsageError("specify exactly one retention rule, such as --keep 365d or --keep-last 100");
        }
        if (keepLast != null) {
            if (keepLast < 1) {
                throw new UsageError("--keep-last must be at least 1, not %d".formatted(keepLast));
            }
            return new Retention.Last(keepLast);
        }
        // A number without the unit could be meant as a number of runs.
        String age = String.valueOf(keep);
        return Durations.parseDays(age, MAX_DAYS)
                .filter(days -> age.endsWith("d"))
                .map(now::minus)
                .or(() -> DateOrDuration.startOfDay(age)
                        .filter(start -> !start.plus(Duration.ofDays(1)).isAfter(now)))
                .map(Retention.Since::new)
                .orElseThrow(() -> new UsageError(
                        "--keep expects a number of days, such as 365d, or an earlier day as YYYY-MM-DD, not '%s'"
                                .formatted(age)));
    }
}
