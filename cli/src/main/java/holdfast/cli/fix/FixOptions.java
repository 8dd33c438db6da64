package holdfast.cli.fix;

import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.console.Operator;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.operation.Confirmation;
import holdfast.cli.operation.FleetContext;
import holdfast.cli.operation.JournaledRun;
import holdfast.cli.operation.WhyOption;
import holdfast.operation.fix.apply.Rollout;
import holdfast.operation.fix.apply.Serial;
import holdfast.operation.fix.apply.Share;
import holdfast.operation.fix.guard.OutsideLogins;
import holdfast.remote.session.TimeFactor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The rollout options shared by {@code fix} and {@code undo}. */
final class FixOptions {

    /** Placeholder for an omitted cluster name. It is not a valid cluster name. */
    private static final String PROMPT_FOR_NAME = "?";

    @Option(
            names = {"-C", "--check"},
            description = "Dry run: show the plan without changing anything")
    @NotRepeated
    private boolean check;

    @Option(
            names = {"-D", "--diff"},
            description = "Show a diff for each file, and the exact commands")
    @NotRepeated
    boolean diff;

    @Option(
            names = {"-y", "--yes"},
            description = "Skip the confirmation prompt")
    @NotRepeated
    private boolean yes;

    @Mixin
    private WhyOption why = new WhyOption();

    @Option(
            names = "--serial",
            paramLabel = "N|N%|LIST",
            description =
                    "Nodes or clusters per batch, such as 1,5,20%% (default: all; the first node always runs alone, and members of a cluster run one at a time)")
    @Repeated(journal = Journal.RESUME)
    private String serial = "";

    @Option(
            names = "--max-fail",
            paramLabel = "N|N%",
            description = "Stop when more than this many nodes have failed (default: 0)")
    @Repeated(journal = Journal.RESUME)
    private @Nullable String maxFail;

    @Option(
            names = "--confirm-timeout",
            paramLabel = "SECONDS",
            description =
                    "Roll back a change that is not verified within this many seconds, 15 to 3600 (default: 60, multiplied by --time-factor up to 300; 300 for your own new login when holdfast runs on a node)")
    @NotRepeated
    @Nullable
    Integer confirmTimeout;

    @Option(
            names = "--ignore-quorum",
            paramLabel = "CLUSTER",
            arity = "0..1",
            fallbackValue = PROMPT_FOR_NAME,
            description =
                    "Change members of CLUSTER even if it has no quorum or would lose it without one node; prompts for the name if omitted (repeatable)")
    @NotRepeated
    private List<String> ignoreQuorum = new ArrayList<>();

    @Option(
            names = "--console-only",
            description =
                    "When holdfast runs on a node: allow changes that end your SSH or web access from outside the cluster, and do not wait for your new login")
    @NotRepeated
    boolean isConsoleOnly;

    /** Validates the options before any node is contacted. */
    void validate(Terminal terminal) {
        if (confirmTimeout != null && (confirmTimeout < 15 || confirmTimeout > 3600)) {
            throw new UsageError("--confirm-timeout must be 15 to 3600 seconds, not " + confirmTimeout);
        }
        why.validate();
        batches();
        allowed();
        confirmation().requireTerminal(terminal, "apply the changes");
    }

    Confirmation confirmation() {
        return new Confirmation(check, yes);
    }

    /**
     * Returns the settings of a rollout. The last three parameters are as in {@link Rollout.Settings}.
     */
    Rollout.Settings rollout(
            JournaledRun run, int forks, List<String> overrides, boolean clustersFirst, boolean restartsNothing) {
        return new Rollout.Settings(
                run.id(),
                Operator.name(),
                Operator.machine(),
                batches(),
                allowed(),
                forks,
                timer(run.fleet().sessions().factor()),
                overrides,
                clustersFirst,
                restartsNothing);
    }

    private Serial batches() {
        return serial.isEmpty() ? Serial.ALL : parsed("--serial", serial, Serial::parse);
    }

    private Share allowed() {
        return parsed("--max-fail", maxFail == null ? "0" : maxFail, Share::parse);
    }

    Duration timer(TimeFactor factor) {
        return confirmTimeout == null ? ChangeOperation.defaultTimer(factor) : Duration.ofSeconds(confirmTimeout);
    }

    /** Returns the terminal's part in verifying the operator's login. */
    OperatorConsole operatorConsole(FleetContext fleet, OutsideLogins outside) {
        return new OperatorConsole(
                fleet, outside, confirmation(), Duration.ofSeconds(confirmTimeout == null ? 300 : confirmTimeout));
    }

    /** Returns the clusters whose quorum check is overridden, prompting for the full name where it was omitted. */
    List<String> overrides(Terminal terminal) {
        List<String> names = new ArrayList<>();
        for (String name : ignoreQuorum) {
            names.add(
                    name.equals(PROMPT_FOR_NAME)
                            ? terminal.readLine(
                                    "With --ignore-quorum, a failed change can leave the cluster without quorum. Type the cluster name to continue: ")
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
