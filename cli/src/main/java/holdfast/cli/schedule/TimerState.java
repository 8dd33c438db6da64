package holdfast.cli.schedule;

import holdfast.audit.result.Finding;
import holdfast.audit.result.Run;
import holdfast.base.problem.ProblemsException;
import holdfast.base.text.Plural;
import holdfast.cli.console.Environment;
import holdfast.cli.console.ProgramName;
import holdfast.cli.history.ProjectRuns;
import holdfast.cli.scan.LoggedProblems;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.output.schedule.Schedule;
import holdfast.output.store.RunFilter;
import holdfast.output.store.Store;
import holdfast.output.store.StoreAddress;
import holdfast.output.store.StoreException;
import holdfast.output.store.StoredRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The state of one schedule.
 *
 * @param nextRun empty if none is scheduled
 * @param lastRun its times and result
 * @param reason why the last run failed, as far as the timer's history or the journal shows it
 */
public record TimerState(
        String name,
        boolean isUserUnit,
        boolean isActive,
        boolean hasFailed,
        String nextRun,
        String lastRun,
        Optional<String> reason,
        Optional<OldLimit> oldLimit) {

    /**
     * A limit that the project has changed since the timer was installed.
     *
     * @param update the arguments of the command that installs the timer again
     */
    public record OldLimit(String pattern, String update) {}

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "EEE uuuu-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final int NAMES = 4;

    /** Reads a project's schedules, among the system's and this user's. Without a project, it reads all. */
    public static List<TimerState> of(Environment environment, Settings settings, Optional<ProjectRuns> project)
            throws IOException {
        List<TimerState> all = new ArrayList<>();
        Set<Path> directories = new HashSet<>();
        for (Systemd systemd : List.of(Systemd.of(false), Systemd.of(true))) {
            for (String name : directories.add(systemd.units()) ? systemd.schedules() : List.<String>of()) {
                InstalledService service = InstalledService.read(systemd.file(Schedule.service(name)));
                if (project.map(service::belongsTo).orElse(true)) {
                    all.add(read(systemd, name, environment, () -> settings));
                }
            }
        }
        return all;
    }

    static TimerState read(Systemd systemd, String name, Environment environment) throws IOException {
        return read(systemd, name, environment, Settings::ofProcess);
    }

    private static TimerState read(Systemd systemd, String name, Environment environment, Supplier<Settings> settings)
            throws IOException {
        Map<String, String> timer =
                systemd.properties(Schedule.timer(name), "ActiveState", "UnitFileState", "NextElapseUSecRealtime");
        Map<String, String> service = systemd.properties(
                Schedule.service(name),
                "ActiveState",
                "Result",
                "ExecMainStatus",
                "InvocationID",
                "ExecMainStartTimestamp",
                "ExecMainExitTimestamp");
        boolean hasFailed = "failed".equals(service.get("ActiveState"));
        InstalledService installed = InstalledService.read(systemd.file(Schedule.service(name)));
        return new TimerState(
                name,
                systemd.user(),
                "active".equals(timer.get("ActiveState")) && "enabled".equals(timer.get("UnitFileState")),
                hasFailed,
                timer.getOrDefault("NextElapseUSecRealtime", ""),
                last(service),
                hasFailed && "3".equals(service.get("ExecMainStatus"))
                        ? reason(installed.history(systemd, environment), service, environment)
                                .or(() -> logged(systemd, service))
                        : Optional.empty(),
                oldLimit(installed, InstalledTimer.read(systemd, name), settings));
    }

    private static Optional<OldLimit> oldLimit(
            InstalledService service, InstalledTimer timer, Supplier<Settings> settings) {
        try {
            return service.hasOldLimit(settings.get())
                    ? Optional.of(new OldLimit(
                            service.values(SettingKey.LIMIT).stream()
                                    .findFirst()
                                    .orElse("all"),
                            timer.installArguments()))
                    : Optional.empty();
        } catch (ProblemsException e) {
            // The commands report an error in the settings, which must not hide the timer.
            return Optional.empty();
        }
    }

    /** Returns the arguments of the command that shows this timer. */
    public String statusArguments() {
        return "schedule status" + (name.equals(ProjectTimers.DEFAULT_NAME) ? "" : " " + name)
                + (isUserUnit ? " --user-unit" : "");
    }

    private static String last(Map<String, String> service) {
        String began = service.getOrDefault("ExecMainStartTimestamp", "");
        if ("activating".equals(service.get("ActiveState"))) {
            return "running since " + (began.isEmpty() ? "now" : began);
        }
        String ended = service.getOrDefault("ExecMainExitTimestamp", "");
        return ended.isEmpty()
                ? "none since boot"
                : "%s to %s: %s"
                        .formatted(
                                began,
                                ended,
                                meaning(
                                        service.getOrDefault("Result", ""),
                                        service.getOrDefault("ExecMainStatus", "")));
    }

    /** Describes a scan's exit code. Those from 200 to 245 are systemd's own; see systemd.exec(5). */
    static String meaning(String result, String code) {
        if (result.equals("timeout")) {
            return "failed: exceeded --time-limit";
        }
        boolean isAcceptedByUnit = result.equals("success") && !code.matches("0|10");
        if (isAcceptedByUnit) {
            return "completed with exit code %s, which the unit accepts".formatted(code);
        }
        return switch (code) {
            case "0" -> result.equals("success") ? "passed (exit code 0)" : "failed: " + result;
            case "10" -> "completed with findings";
            case "1" -> "failed before the scan finished: Java did not start, or ended unexpectedly (exit code 1)";
            case "2" -> "failed before the scan: invalid arguments or files (exit code 2)";
            case "3" -> "failed after an incomplete scan (exit code 3)";
            case "203" -> "failed before the scan: systemd could not run the program (exit code 203)";
            case "217" ->
                "failed before the scan: systemd could not set up the user or a user namespace (exit code 217)";
            case "226" ->
                "failed before the scan: systemd could not set up the sandbox; a container needs nesting (exit code 226)";
            default ->
                code.matches("2[0-4]\\d")
                        ? "failed before the scan: systemd could not start it (exit code %s)".formatted(code)
                        : "failed: %s, exit code %s".formatted(result, code);
        };
    }

    /** Finds the scan that the service stored while it ran. Another user's history may be unreadable. */
    private static Optional<String> reason(String history, Map<String, String> service, Environment environment) {
        try {
            StoreAddress address = StoreAddress.of(history);
            if (!address.exists()) {
                return Optional.empty();
            }
            Instant began = TIME.parse(service.getOrDefault("ExecMainStartTimestamp", ""), Instant::from);
            Instant ended = TIME.parse(service.getOrDefault("ExecMainExitTimestamp", ""), Instant::from)
                    .plusSeconds(1);
            try (Store store = Store.open(address, environment.state())) {
                List<StoredRun> during = store
                        .list(RunFilter.ALL.ofCommand("scan").newest(200))
                        .stream()
                        .filter(run -> !run.startedAt().isBefore(began)
                                && !run.finishedAt().isAfter(ended))
                        .toList();
                return during.size() == 1
                        ? Optional.of(reason(store.read(during.getFirst().id())))
                        : Optional.empty();
            }
        } catch (StoreException | DateTimeParseException e) {
            return Optional.empty();
        }
    }

    /** Returns the unknown results and errors that the scan printed. A dynamic user's history cannot be opened. */
    private static Optional<String> logged(Systemd systemd, Map<String, String> service) {
        String invocation = service.getOrDefault("InvocationID", "");
        if (!invocation.matches("\\p{XDigit}{32}")) {
            return Optional.empty();
        }
        String output = systemd.asRoot(
                        "",
                        "journalctl",
                        "--no-pager",
                        "-q",
                        "-o",
                        "cat",
                        "-n",
                        "500",
                        "_SYSTEMD_INVOCATION_ID=" + invocation)
                .output();
        List<String> lines = LoggedProblems.in(output);
        return lines.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Plural.list(lines, 2) + "; complete output: journalctl _SYSTEMD_INVOCATION_ID=" + invocation);
    }

    private static String reason(Run run) {
        List<String> unknown = run.findings()
                .filter(finding -> finding.status() == Finding.Status.UNKNOWN)
                .map(Finding::check)
                .distinct()
                .toList();
        return "%s; see: %s report show %s"
                .formatted(
                        !run.missing().isEmpty()
                                ? Plural.list(run.missing(), NAMES) + " could not be read"
                                : !unknown.isEmpty()
                                        ? "unknown results of " + Plural.list(unknown, NAMES)
                                        : "all results are known, so a notification failed or a framework was not assessed",
                        ProgramName.asTyped(),
                        run.id());
    }
}
