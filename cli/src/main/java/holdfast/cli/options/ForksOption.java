package holdfast.cli.options;

import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The limit on how many nodes are processed in parallel. */
public final class ForksOption {

    /** Includes unreachable nodes. The actual concurrency adapts during the run. */
    private static final int DEFAULT_READS = 500;

    private static final int DEFAULT_CHANGES = 50;

    @Option(
            names = {"-f", "--forks"},
            paramLabel = "N",
            description = "Connect to at most N nodes in parallel (default: automatic; 50 when making changes)",
            converter = Forks.class)
    private @Nullable Integer forks;

    /** Returns how many nodes may be read in parallel. */
    public int reads() {
        return given().orElse(DEFAULT_READS);
    }

    /** Returns how many clusters and standalone nodes may be changed in parallel. */
    public int changes() {
        return given().orElse(DEFAULT_CHANGES);
    }

    /** Returns the option for the journal. */
    public List<String> arguments() {
        return given().map(limit -> List.of("--forks", limit.toString())).orElse(List.of());
    }

    /** Uses the recorded limit unless the command line sets one. */
    public void unlessGiven(ForksOption recorded) {
        forks = forks == null ? recorded.forks : forks;
    }

    /** Returns the option's value, or else the configured one. */
    private Optional<Integer> given() {
        return Optional.ofNullable(forks)
                .or(() -> Settings.ofProcess().get(SettingKey.FORKS).map(setting -> Integer.valueOf(setting.value())));
    }
}
