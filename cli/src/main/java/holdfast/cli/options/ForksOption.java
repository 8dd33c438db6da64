package holdfast.cli.options;

import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.arguments.SettingsAware;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The limit on how many nodes are processed in parallel. */
public final class ForksOption implements SettingsAware {

    /** Includes unreachable nodes. The actual concurrency adapts during the run. */
    private static final int DEFAULT_READS = 500;

    private static final int DEFAULT_CHANGES = 50;

    @Option(
            names = {"-f", "--forks"},
            paramLabel = "N",
            description = "Connect to at most N nodes in parallel (default: automatic; 50 when making changes)",
            converter = Forks.class)
    @Repeated(journal = Journal.RESUME, timer = true, hint = Hint.FIX_AFTER_SCAN)
    private @Nullable Integer forks;

    /** Returns how many nodes may be read in parallel. */
    public int reads() {
        return given().orElse(DEFAULT_READS);
    }

    /** Returns how many clusters and standalone nodes may be changed in parallel. */
    public int changes() {
        return given().orElse(DEFAULT_CHANGES);
    }

    @Override
    public Map<String, Optional<?>> valuesInEffect() {
        return Map.of("--forks", given());
    }

    /** Returns the option's value, or else the configured one. */
    private Optional<Integer> given() {
        return Optional.ofNullable(forks)
                .or(() -> Settings.ofProcess().get(SettingKey.FORKS).map(setting -> Integer.valueOf(setting.value())));
    }
}
