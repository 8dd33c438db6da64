package holdfast.cli.operation;

import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.UsageError;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The optional reason for a change. The journal records it with the other arguments. */
public final class WhyOption {

    @Option(
            names = "--why",
            paramLabel = "TEXT",
            description = "Ticket number or reason, for the history and the audit archive")
    @NotRepeated
    private @Nullable String why;

    public void validate() {
        if (why != null && (why.isBlank() || why.length() > 200 || why.lines().count() > 1)) {
            throw new UsageError("--why must be one line of 1 to 200 characters, such as a ticket number");
        }
    }
}
