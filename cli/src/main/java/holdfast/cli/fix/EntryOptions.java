package holdfast.cli.fix;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.UsageError;
import holdfast.model.policy.GuardedEntry;
import holdfast.operation.fix.planning.EntryOverrides;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Option;

/** The options of {@code fix} that reverse another run's change of one entry on purpose. */
final class EntryOptions {
    @Option(
            names = "--remove-entry",
            paramLabel = "ENTRY",
            description =
                    "Remove this key or entry although a run has added it and this project has never had it; repeatable")
    @NotRepeated
    private List<String> removed = new ArrayList<>();

    @Option(
            names = {"--restore-key", "--restore-entry"},
            paramLabel = "ENTRY",
            description = "Restore this administrator key or entry although a run has removed it; repeatable")
    @NotRepeated
    private List<String> restored = new ArrayList<>();

    void validate() {
        validate("--remove-entry", removed);
        validate("--restore-key or --restore-entry", restored);
    }

    private static void validate(String option, List<String> names) {
        for (String name : names) {
            if (!GuardedEntry.isName(name)) {
                throw new UsageError(
                        "%s: '%s' is not a key's fingerprint or an entry; copy the SHA256:... or KEY=VALUE from the refusal"
                                .formatted(option, Clean.line(name, TextSize.NAME)));
            }
        }
    }

    EntryOverrides overrides() {
        return new EntryOverrides(Set.copyOf(removed), Set.copyOf(restored));
    }

    /** Returns the options that a saved plan requires again. */
    List<String> removals() {
        return removed.stream().sorted().map("--remove-entry="::concat).toList();
    }
}
