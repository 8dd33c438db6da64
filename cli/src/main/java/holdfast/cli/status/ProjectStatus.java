package holdfast.cli.status;

import holdfast.audit.check.Severity;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Run;
import holdfast.base.problem.ProblemsException;
import holdfast.cli.console.Environment;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * One of several projects.
 *
 * @param directory relative to the working directory
 * @param status empty if there is an error
 * @param ignored what holdfast has ignored in its settings, such as the history of an untrusted project
 */
record ProjectStatus(Path directory, Optional<Status> status, Optional<String> error, List<String> ignored) {

    static final Comparator<ProjectStatus> WORST_FIRST = Comparator.comparing(ProjectStatus::condition)
            .thenComparing(project -> project.worstSeverity().orElse(Severity.LOW), Comparator.reverseOrder())
            .thenComparing(ProjectStatus::failures, Comparator.reverseOrder());

    /** The worst that is true of a project, worst first. */
    enum Condition {
        UNREADABLE,
        UNFINISHED,
        FAILING,
        UNSCANNED,
        INCOMPLETE,
        OUTDATED,
        /** A timer does not work, a waiver ends soon, or the policy has an error. */
        WARNING,
        CLEAN;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** An error in one project must not hide the others. */
    static ProjectStatus read(Environment environment, Path directory, StoreOptions store) throws IOException {
        try {
            Settings settings = Settings.in(directory);
            // The inventory of the user's own settings is that of another fleet.
            if (settings.get(SettingKey.INVENTORY)
                    .filter(own -> own.level() == Setting.Level.PROJECT)
                    .isEmpty()) {
                String why = settings.ignored().stream()
                        .findFirst()
                        .orElse("its settings name no inventory; add that setting, or run status in its directory");
                return failed(directory, why);
            }
            Status status = new StatusReader(environment, settings, store.under(settings), List.of())
                    .read(RunIdentity.seriesOf(settings));
            return new ProjectStatus(directory, Optional.of(status), Optional.empty(), settings.ignored());
        } catch (UsageError e) {
            return failed(directory, e.why());
        } catch (ProblemsException e) {
            return failed(directory, e.problems().getFirst().toString());
        }
    }

    private static ProjectStatus failed(Path directory, String why) {
        return new ProjectStatus(directory, Optional.empty(), Optional.of(why), List.of());
    }

    String name() {
        return status.flatMap(Status::project).orElse(directory.toString());
    }

    Condition condition() {
        return status.map(this::conditionOf).orElse(Condition.UNREADABLE);
    }

    private Condition conditionOf(Status known) {
        if (known.work().unfinished().stream().anyMatch(run -> !run.isRunning())) {
            return Condition.UNFINISHED;
        }
        if (known.run().isEmpty()) {
            return Condition.UNSCANNED;
        }
        if (failures() > 0) {
            return Condition.FAILING;
        }
        if (!known.groups().stream().allMatch(Status.Group::isClean)) {
            return Condition.INCOMPLETE;
        }
        if (known.isStale() || !known.changedSince().isEmpty()) {
            return Condition.OUTDATED;
        }
        boolean hasBrokenTimer = known.timers().stream().anyMatch(timer -> !timer.isActive() || timer.hasFailed());
        boolean needsAttention = hasBrokenTimer
                || !known.endingWaivers().isEmpty()
                || !known.policyErrors().isEmpty();
        return needsAttention ? Condition.WARNING : Condition.CLEAN;
    }

    int failures() {
        return status.stream()
                .flatMap(known -> known.groups().stream())
                .mapToInt(Status.Group::failures)
                .sum();
    }

    Optional<Severity> worstSeverity() {
        return status.flatMap(Status::run).stream()
                .flatMap(Run::findings)
                .filter(finding -> finding.status() == Finding.Status.FAIL)
                .map(Finding::severity)
                .max(Comparator.naturalOrder());
    }
}
