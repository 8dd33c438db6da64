package holdfast.cli.options;

import holdfast.audit.result.Series;
import holdfast.base.problem.ProblemsException;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import java.util.List;
import java.util.Optional;

/** Finds the label of the project that a run belongs to. It is not stored with the run, so a new name applies to old runs. */
public final class ProjectName {

    private ProjectName() {}

    /** An error in the settings must not prevent the notification about it. */
    public static Optional<String> of(Series series, List<String> inventory) {
        try {
            return of(Settings.ofProcess(), series, inventory);
        } catch (ProblemsException e) {
            return Optional.empty();
        }
    }

    /** The series also finds the project for a colleague's run, whose inventory has another path. */
    public static Optional<String> of(Settings settings, Series series, List<String> inventory) {
        // A scan that has failed before it loaded the inventory has no series yet.
        boolean isOfSettings = series.fleet().isEmpty()
                || RunIdentity.seriesOf(settings).map(Series::fleet).equals(Optional.of(series.fleet()));
        if (isOfSettings) {
            return settings.ofOwnInventory(SettingKey.PROJECT_NAME).map(Setting::value);
        }
        // A stored relative path can lead to another project from here.
        return Settings.ofInventory(inventory, SettingKey.PROJECT_NAME)
                .filter(_ -> RunIdentity.seriesOf(inventory).fleet().equals(series.fleet()));
    }
}
