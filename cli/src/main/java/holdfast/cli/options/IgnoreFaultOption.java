package holdfast.cli.options;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.UsageError;
import holdfast.model.quorum.IgnoredFault;
import java.util.List;
import picocli.CommandLine.Option;

/** The false alarms that the gates of {@code maintain} and {@code quorum} pass over. */
public final class IgnoreFaultOption {

    @Option(
            names = IgnoredFault.OPTION,
            paramLabel = "NODE=FAULT",
            description =
                    "Allow a reboot of NODE although this fault seems to prevent its boot, a login or its rejoin; the refusal prints the value (repeatable)")
    @NotRepeated
    private List<String> values = List.of();

    /** @throws UsageError if a value does not name both a node and a fault */
    public List<IgnoredFault> faults() {
        return values.stream().map(IgnoreFaultOption::parse).distinct().toList();
    }

    private static IgnoredFault parse(String value) {
        return IgnoredFault.parse(value)
                .orElseThrow(() ->
                        new UsageError("%s requires NODE=FAULT, but got '%s'; copy the option from the refusal"
                                .formatted(IgnoredFault.OPTION, Clean.line(value, TextSize.NAME))));
    }
}
