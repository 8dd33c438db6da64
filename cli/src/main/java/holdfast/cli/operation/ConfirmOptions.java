package holdfast.cli.operation;

import holdfast.cli.console.UsageError;
import picocli.CommandLine.Option;

/** {@code --check} and {@code --yes}, for a command whose help lists them next to each other. */
public final class ConfirmOptions {

    @Option(
            names = {"-C", "--check"},
            description = "Dry run: show the plan without changing anything")
    private boolean check;

    @Option(
            names = {"-y", "--yes"},
            description = "Skip the confirmation prompt")
    private boolean yes;

    public Confirmation confirmation() {
        return new Confirmation(check, yes);
    }

    /** Rejects these options when the command would show no plan. */
    public void rejectWithout(String option) {
        if (check || yes) {
            throw new UsageError("%s requires %s".formatted(check ? "--check" : "--yes", option));
        }
    }
}
