package holdfast.cli.options;

import holdfast.audit.result.Series;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Selects a fleet in the history, for a command that contacts no node. */
public final class SeriesOptions {

    @Option(
            names = {"-i", "--inventory"},
            paramLabel = "SOURCE",
            description =
                    "Show the scans of this inventory (default: the inventory setting, or that of the latest scan)")
    @NotRepeated
    public List<String> sources = new ArrayList<>();

    @Option(
            names = "--series",
            paramLabel = "SERIES",
            description = "Show this series, as listed by 'holdfast history'")
    @NotRepeated
    private @Nullable String series;

    /** Whether the command line selects a fleet. */
    public boolean isGiven() {
        return !sources.isEmpty() || series != null;
    }

    /** Returns the inventory of the option or the settings. */
    public List<String> inventory() {
        return !sources.isEmpty()
                ? sources
                : Settings.ofProcess()
                        .get(SettingKey.INVENTORY)
                        .map(Setting::sources)
                        .orElse(List.of());
    }

    /** Returns the series of the options or the settings; empty if neither names one. */
    public Optional<Series> wanted() {
        return Optional.ofNullable(series)
                .map(Series::parse)
                .or(() ->
                        Optional.of(inventory()).filter(list -> !list.isEmpty()).map(RunIdentity::seriesOf));
    }
}
