package holdfast.cli.fix;

import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.fix.Serial;
import holdfast.fix.Share;
import holdfast.session.TimeFactor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The rollout options shared by {@code fix} and {@code undo}. */
final class FixOptions {

    /** Placeholder for an omitted cluster name. It is not a valid cluster name. */
    private static final String PROMPT_FOR_NAME = "?";

    @Option(
            names = {"-C", "--check"},
            description = "Dry run: show the plan without changing anything")
    boolean check;

    @Option(
            names = {"-D", "--diff"},
            description = "Show a diff for each file, and the exact commands")
    boolean diff;

    @Option(
            names = {"-y", "--yes"},
            description = "Skip the confirmation prompt")
    boolean yes;

    @Option(
            names = "--serial",
            paramLabel = "N|N%|LIST",
            description =
                    "Nodes per batch, such as 1,5,20%% (default: all; the first node always runs alone, and members of a cluster run one at a time)")
    String serial = "";

    @Option(
            names = "--max-fail",
            paramLabel = "N|N%",
            description = "Stop when more than this many nodes have failed (default: ${DEFAULT-VALUE})")
    String maxFail = "0";

    @Option(
            names = "--confirm-timeout",
            paramLabel = "SECONDS",
            description =
                    "Roll back a change that is not verified within this many seconds, 15 to 3600 (default: 60, multiplied by --time-factor up to 300)")
    @Nullable
    Integer confirmTimeout;

    @Option(
            names = "--ignore-quorum",
            paramLabel = "CLUSTER",
            arity = "0..1",
            fallbackValue = PROMPT_FOR_NAME,
            description =
                    "Change members of CLUSTER even if it has no quorum or would lose it without one node; prompts for the name if omitted (repeatable)")
    List<String> ignoreQuorum = new ArrayList<>();

    /** Whether the run changes only who has access, so that it needs quorum but puts no vote at risk. */
    boolean restartsNothing;

    /** Validates the options before any node is contacted. */
    void validate(Terminal terminal) {
        if (confirmTimeout != null && (confirmTimeout < 15 || confirmTimeout > 3600)) {
            throw new UsageError("--confirm-timeout must be 15 to 3600 seconds, not " + confirmTimeout);
        }
        batches();
        allowed();
        if (!check && !yes && !terminal.canPrompt()) {
            throw new UsageError(
                    "cannot prompt for confirmation: standard input is not a terminal; use --check to preview or --yes to apply the changes");
        }
    }

    Serial batches() {
        return serial.isEmpty() ? Serial.ALL : parsed("--serial", serial, Serial::parse);
    }

    Share allowed() {
        return parsed("--max-fail", maxFail, Share::parse);
    }

    /** The default stays short, because a change that locks the operator out lasts this long. */
    Duration confirm(TimeFactor factor) {
        return Duration.ofSeconds(Objects.requireNonNullElse(confirmTimeout, Math.min(60 * factor.value(), 300)));
    }

    /** Returns the clusters whose quorum check is overridden, prompting for the full name where it was omitted. */
    List<String> overrides(Terminal terminal) {
        List<String> names = new ArrayList<>();
        for (String name : ignoreQuorum) {
            names.add(
                    name.equals(PROMPT_FOR_NAME)
                            ? terminal.readLine(
                                    "Changing a cluster without quorum can break it. Type the cluster name to continue: ")
                            : name);
        }
        return names;
    }

    private static <T> T parsed(String option, String value, Function<String, T> parser) {
        try {
            return parser.apply(value);
        } catch (IllegalArgumentException e) {
            throw new UsageError("%s: %s".formatted(option, e.getMessage()));
        }
    }
}
