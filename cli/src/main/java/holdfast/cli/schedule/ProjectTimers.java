package holdfast.cli.schedule;

import holdfast.base.problem.Problems;
import holdfast.cli.console.Environment;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.ProjectRuns;
import holdfast.cli.settings.Settings;
import holdfast.output.schedule.Schedule;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Keeps a project's timers apart from those of the other projects on this machine.
 *
 * @param project empty if the settings name no inventory
 */
record ProjectTimers(Systemd systemd, Optional<ProjectRuns> project) {

    static final String DEFAULT_NAME = "scan";

    /** Leaves room for the prefix and a number. */
    private static final int DIRECTORY_LENGTH = 30;

    /** Under sudo, the project's file belongs to another user. It is read anyway, because nothing that it names is run. */
    static ProjectTimers here(Systemd systemd, Environment environment) {
        return new ProjectTimers(systemd, ProjectRuns.of(settings()).or(() -> ProjectRuns.here(environment)));
    }

    private static Settings settings() {
        return Settings.forValidation(new Problems());
    }

    /** Whether this timer scans another fleet. That of a project that was moved or deleted does not. */
    boolean isForeign(String name) throws IOException {
        InstalledService service = service(name);
        return project.isPresent() && service.hasExistingInventory() && !service.belongsTo(project.get());
    }

    /** Returns the name for this project's timer: the default, unless another project has it or has had it. */
    String name() throws IOException {
        String derived = DEFAULT_NAME + "-" + directoryName();
        for (String own : own()) {
            if (own.matches(derived + "(-\\d+)?")) {
                return own;
            }
        }
        String name = DEFAULT_NAME;
        for (int number = 1; isForeign(name); number++) {
            name = number == 1 ? derived : derived + "-" + number;
        }
        return name;
    }

    /** Returns the timer that is meant if none is named. In a project, that is never the timer of another. */
    String nameToRemove() throws IOException {
        if (project.isEmpty() && settings().project().isEmpty()) {
            return DEFAULT_NAME;
        }
        List<String> own = own();
        if (own.size() == 1) {
            return own.getFirst();
        }
        if (own.contains(name())) {
            return name();
        }
        throw new UsageError(
                "this project has %s in %s, so nothing was removed; name the schedule, which 'holdfast schedule status' lists"
                        .formatted(own.isEmpty() ? "no timer" : "several timers", systemd.units()));
    }

    /** Refuses to replace the timer of another project. */
    void requireNotForeign(String name) throws IOException {
        if (isForeign(name)) {
            throw belongsToOther(name, service(name));
        }
    }

    static UsageError belongsToOther(String name, InstalledService service) {
        return new UsageError("%s belongs to another project, and scans %s; choose another --name"
                .formatted(Schedule.timer(name), String.join(", ", service.inventory())));
    }

    private List<String> own() throws IOException {
        List<String> names = new ArrayList<>();
        for (String name : systemd.schedules()) {
            if (project.isPresent() && service(name).belongsTo(project.get())) {
                names.add(name);
            }
        }
        return names;
    }

    private InstalledService service(String name) throws IOException {
        return InstalledService.read(systemd.file(Schedule.service(name)));
    }

    private String directoryName() {
        String name = project.flatMap(ProjectRuns::directory)
                .map(Path::getFileName)
                .map(Path::toString)
                .orElse("")
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9]+", "-")
                .replaceAll("^-|-$", "");
        return name.isEmpty() ? "project" : name.substring(0, Math.min(name.length(), DIRECTORY_LENGTH));
    }
}
