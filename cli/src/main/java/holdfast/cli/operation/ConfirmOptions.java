package holdfast.cli.operation;

import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.UsageError;
import picocli.CommandLine.Option;

/** {@code --check} and {@code --yes}, for a command whose help lists them next to each other. */
public final class ConfirmOptions {

    @Option(
            names = {"-C", "--check"},
            description = "Dry run: show the plan without changing anything")
    @NotRepeated
    private boolean check;

    @Option(
            names = {"-y", "--yes"},
            description = "Skip the confirmation prompt")
    @NotRepeated
    private boolean yes;

    public Confirmation confirmation() {
        return new Confirmation(check, yes);
    }

    /** Rejects a dry run when the command would show no plan. */
    public void rejectCheckWithout(String option) {
        if (check) {
            throw new UsageError("--check requires " + option);
        }
    }
}
