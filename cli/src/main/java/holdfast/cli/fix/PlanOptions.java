package holdfast.cli.fix;

import holdfast.base.text.Clean;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.arguments.ValueKind;
import holdfast.cli.console.Notices;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.UsageError;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code fix} for a review and for CI: the saved plan, and the exit codes about changes. */
final class PlanOptions {

    @Option(names = "--out", paramLabel = "FILE", description = "Save the plan of a dry run, for --plan")
    @NotRepeated
    @Nullable
    Path out;

    @Option(
            names = "--plan",
            paramLabel = "FILE",
            description =
                    "Plan again for the hosts and checks of this saved plan, and change nothing if the result differs; -l narrows it")
    @Repeated(value = ValueKind.FILE, journal = Journal.RECORD)
    @Nullable
    Path plan;

    @Option(
            names = "--detailed-exitcode",
            description =
                    "Let the exit code describe only the changes: 0 none or all applied, 6 pending, 1 refused; 3, 4 and 5 as below")
    @NotRepeated
    boolean isDetailed;

    /** From this file, holdfast-job learns that it has to end with a warning. */
    @Option(names = "--warnings-out", hidden = true, description = "Write the closing warnings to this file")
    @NotRepeated
    private @Nullable Path warningsFile;

    void report(List<String> warnings, Notices notices) {
        if (warningsFile == null) {
            warnings.forEach(warning -> notices.error("warning: " + warning));
        } else {
            String text = warnings.stream().map(line -> Clean.line(line) + "\n").collect(Collectors.joining());
            new OutputFile("--warnings-out", warningsFile).write(text, /* replace= */ true);
        }
    }

    /** Whether this run saves or applies a plan. The two runs may have checkouts that are then discarded. */
    boolean hasSavedPlan() {
        return out != null || plan != null;
    }

    /** Validates the options before any node is contacted. */
    void validate(boolean isDryRun, boolean resumes) {
        if (out != null && (!isDryRun || plan != null)) {
            throw new UsageError("--out saves the plan of a dry run; use it with --check and without --plan");
        }
        if (plan != null && resumes) {
            throw new UsageError("--plan already skips the work that is done; omit --resume");
        }
        if (out != null) {
            new OutputFile("--out", out).check(/* replace= */ true);
        }
    }
}
