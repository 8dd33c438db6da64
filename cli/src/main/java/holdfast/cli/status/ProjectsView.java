package holdfast.cli.status;

import holdfast.audit.result.Finding;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import holdfast.cli.schedule.TimerState;
import holdfast.model.policy.Waiver;
import java.util.ArrayList;
import java.util.List;

/**
 * Prints one line for each project.
 *
 * @param projects worst first
 */
record ProjectsView(Terminal terminal, List<ProjectStatus> projects) {

    private static final String NOTHING = "-";

    void show() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("PROJECT", "LAST SCAN", "RESULTS", "UNFINISHED", "TIMER", "WAIVERS"));
        projects.forEach(project -> rows.add(row(project)));
        Text.table(rows, Integer.MAX_VALUE).forEach(terminal.out()::line);
        for (ProjectStatus project : projects) {
            String prefix = Clean.line(project.name(), TextSize.NAME) + ": ";
            notes(project).forEach(note -> terminal.out().wrapped(prefix, note));
        }
        ProjectStatus worst = projects.getFirst();
        if (worst.condition() != ProjectStatus.Condition.CLEAN) {
            String directory = Shell.word(Clean.line(worst.directory().toString()));
            terminal.out().line("next: cd %s && %s status", SafeText.uncut(directory), ProgramName.asTyped());
        }
    }

    /** An ignored setting can be the reason why no scan was found. */
    private static List<String> notes(ProjectStatus project) {
        List<String> notes = new ArrayList<>(project.error().stream().toList());
        if (project.condition() == ProjectStatus.Condition.UNSCANNED) {
            notes.addAll(project.ignored());
        }
        project.status().stream()
                .flatMap(status -> status.policyErrors().stream().limit(1))
                .forEach(error -> notes.add("the policy cannot be loaded: " + error));
        return notes;
    }

    private static List<String> row(ProjectStatus project) {
        String name = Clean.line(project.name(), TextSize.NAME);
        return project.status()
                .map(status -> List.of(
                        name,
                        lastScan(status),
                        results(project, status),
                        unfinished(status),
                        timer(status),
                        waivers(status)))
                .orElse(List.of(name, "unknown", "CANNOT BE READ", NOTHING, NOTHING, NOTHING));
    }

    private static String lastScan(Status status) {
        boolean isOutdated = status.isStale() || !status.changedSince().isEmpty();
        return status.age()
                .map(age -> Plural.duration(age) + " ago" + (isOutdated ? " (OUTDATED)" : ""))
                .orElse("none here");
    }

    private static String results(ProjectStatus project, Status status) {
        if (status.run().isEmpty()) {
            return "unknown";
        }
        int unknown =
                status.groups().stream().mapToInt(Status.Group::unknownResults).sum();
        int unreachable = status.groups().stream()
                .mapToInt(group -> group.unread().size())
                .sum();
        List<String> parts = new ArrayList<>();
        project.worstSeverity()
                .ifPresent(worst -> parts.add("%d failed (worst: %s)".formatted(project.failures(), worst.label())));
        if (unreachable > 0) {
            parts.add(unreachable + " unreachable");
        }
        if (unknown > 0) {
            parts.add(unknown + " unknown");
        }
        int waived = status.run().orElseThrow().counts().of(Finding.Status.WAIVED);
        if (waived > 0) {
            parts.add(waived + " waived");
        }
        return parts.isEmpty() ? "clean" : String.join(", ", parts);
    }

    private static String unfinished(Status status) {
        List<String> commands = status.work().unfinished().stream()
                .map(run -> run.command() + (run.isRunning() ? " (running)" : ""))
                .distinct()
                .toList();
        return commands.isEmpty() ? NOTHING : String.join(", ", commands);
    }

    private static String timer(Status status) {
        List<TimerState> timers = status.timers();
        if (timers.isEmpty()) {
            return "none here";
        }
        if (timers.stream().anyMatch(TimerState::hasFailed)) {
            return "FAILED";
        }
        return timers.stream().allMatch(TimerState::isActive) ? "active" : "NOT ACTIVE";
    }

    private static String waivers(Status status) {
        List<Waiver> ending = status.endingWaivers();
        long expired = ending.stream()
                .filter(waiver -> waiver.expiredOn(status.today()))
                .count();
        if (expired > 0) {
            return expired + " EXPIRED";
        }
        return ending.isEmpty()
                ? NOTHING
                : "%d ending, from %s"
                        .formatted(ending.size(), ending.getFirst().expires());
    }
}
