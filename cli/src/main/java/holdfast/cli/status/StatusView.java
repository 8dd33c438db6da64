package holdfast.cli.status;

import holdfast.audit.check.ConfigNotes;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Series;
import holdfast.audit.result.TrendPoint;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Sparkline;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import holdfast.cli.schedule.TimerState;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.RecordedMaintenance.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Prints a status on one screen: long lists are cut, and clean clusters are only counted. */
record StatusView(Terminal terminal, Status status) {

    private static final int ROWS = 5;
    private static final int NAMES = 3;

    void show(Optional<String> next) {
        rows("project", status.project().stream().toList());
        rows(
                "last scan",
                List.of(status.run()
                        .map(run -> "%s ago%s: %s of %s"
                                .formatted(
                                        Plural.duration(status.age().orElseThrow()),
                                        status.isStale() ? " (OUTDATED)" : "",
                                        run.command() + " " + run.id(),
                                        Plural.count(run.nodes().size(), "node")))
                        .orElse("none"
                                + (status.series().equals(Series.NONE) ? "" : " in series " + status.series()))));
        rows(
                "changed",
                status.changedSince().reversed().stream()
                        .map(run -> "%s %s changed %s after this scan, so its results may be outdated"
                                .formatted(run.started().command(), run.id(), Plural.list(run.changedNodes(), NAMES)))
                        .toList());
        rows(
                "newer scan",
                status.newer().stream()
                        .map(run -> "%s, %s ago, is in another series; use --series %s"
                                .formatted(
                                        run.id(),
                                        Plural.duration(Duration.between(run.finishedAt(), status.now())),
                                        Shell.word(Clean.line(
                                                run.context().series().text()))))
                        .toList());
        rows(
                "policy",
                status.policyErrors().stream().map("CANNOT BE LOADED: "::concat).toList());
        rows(
                "limit",
                status.limit().stream()
                        .map(pattern -> pattern + " (other hosts are not scanned; 'inventory list' names them)")
                        .toList());
        results();
        trend();
        rows(
                "kernel",
                status.pinnedKernels().entrySet().stream()
                        .map(pin -> Plural.list(pin.getValue(), NAMES) + ": "
                                + pin.getKey().describe())
                        .toList());
        List<String> waived = status.run().stream()
                .flatMap(run -> run.findings())
                .filter(finding -> finding.status() == Finding.Status.WAIVED && !finding.isWaivedAsOffline())
                .map(Finding::check)
                .distinct()
                .toList();
        rows(
                "offline",
                status.run().stream()
                        .flatMap(run -> run.nodes().stream())
                        .filter(NodeResult::isWaivedAsOffline)
                        .map(node -> node.name() + ": waived, and not checked")
                        .toList());
        rows("waived", waived.isEmpty() ? List.of() : List.of(Plural.list(waived, ROWS)));
        rows(
                "waivers",
                status.endingWaivers().stream()
                        .map(waiver -> "%s on %s %s %s (%s)"
                                .formatted(
                                        waiver.check(),
                                        Plural.list(waiver.nodes(), NAMES),
                                        waiver.expiredOn(status.today()) ? "EXPIRED after" : "is valid only until",
                                        waiver.expires(),
                                        waiver.owner()))
                        .distinct()
                        .toList());
        rows(
                "grants",
                status.work().grants().stream()
                        .map(grant -> "%s ends in %s: %s%s"
                                .formatted(
                                        grant.role().id(),
                                        Plural.duration(Duration.between(
                                                status.now(), grant.role().end())),
                                        grant.description(),
                                        grant.reason().isEmpty() ? "" : " (" + grant.reason() + ")"))
                        .toList());
        config();
        work();
        rows(
                "timer",
                status.timers().isEmpty()
                        ? List.of("none for this fleet on this machine")
                        : status.timers().stream().map(StatusView::timer).toList());
        scope();
        terminal.out()
                .line(
                        "%s%s%s",
                        Text.pad("next", 12),
                        status.policyErrors().isEmpty() ? "" : "correct the policy, then: ",
                        SafeText.uncut(next.orElse("nothing to do")));
    }

    private void config() {
        Map<ConfigNotes.Lacking, List<String>> partial = new TreeMap<>();
        List<String> routine = new ArrayList<>();
        status.configNotes().forEach((name, notes) -> {
            if (notes.isPartial()) {
                partial.computeIfAbsent(notes.lacking(), first -> new ArrayList<>())
                        .add(name);
            }
            if (!notes.accepted().isEmpty()) {
                routine.add(name + ": " + Plural.list(notes.accepted(), NAMES));
            }
        });
        List<String> baseline = new ArrayList<>();
        partial.forEach(
                (lacking, names) -> baseline.add("%s: %s; review the last scan, then use 'approve last --why REASON'"
                        .formatted(Plural.list(names, NAMES), lacking.text())));
        rows("baseline", baseline);
        rows("routine", routine);
    }

    private void work() {
        Map<Boolean, List<String>> running = status.work().unfinished().stream()
                .collect(Collectors.partitioningBy(
                        OpenWork.Unfinished::isRunning, Collectors.mapping(StatusView::run, Collectors.toList())));
        rows("running", running.getOrDefault(true, List.of()));
        rows("unfinished", running.getOrDefault(false, List.of()));
    }

    private static String run(OpenWork.Unfinished run) {
        return run.command() + " " + run.run()
                + (run.nodes().isEmpty() ? "" : " on " + Plural.list(run.nodes(), NAMES))
                + (run.state() == State.PAUSED ? " (paused)" : "")
                + (run.next().startsWith("maintain --abort ")
                        ? " (can only be aborted; --accept-changes ends it in any case)"
                        : "");
    }

    private void scope() {
        List<String> scope = new ArrayList<>(List.of(
                "only this machine's runs; for those of others, use 'history --from-nodes' and 'access grants'"));
        if (status.work().unfinished().stream()
                .anyMatch(run -> run.command().equals(MaintenanceState.COMMAND) && run.state() != State.RUNNING)) {
            scope.add(
                    "if another person has aborted a maintenance, 'history --from-nodes' lists their later maintain run; then abort it here too");
        }
        rows("scope", scope);
    }

    private void results() {
        List<Status.Group> groups = status.groups();
        List<Status.Group> open =
                groups.stream().filter(group -> !group.isClean()).toList();
        rows("open", open.stream().map(StatusView::result).toList());
        List<String> clean = groups.stream()
                .filter(Status.Group::isClean)
                .map(StatusView::name)
                .toList();
        rows("clean", clean.isEmpty() ? List.of() : List.of(Plural.list(clean, ROWS)));
    }

    private static String name(Status.Group group) {
        return (group.isCluster() ? "cluster " : "") + group.name();
    }

    private static String result(Status.Group group) {
        List<String> parts = new ArrayList<>();
        if (!group.unread().isEmpty()) {
            parts.add("could not be read");
        }
        if (group.failures() > 0) {
            parts.add(
                    "%s (%s)".formatted(Plural.count(group.failures(), "failure"), Plural.list(group.failed(), NAMES)));
        }
        if (group.unknownResults() > 0) {
            parts.add("%s (%s)"
                    .formatted(
                            Plural.count(group.unknownResults(), "unknown result"),
                            Plural.list(group.unknown(), NAMES)));
        }
        return name(group) + ": " + String.join(", ", parts);
    }

    private void trend() {
        // A node that could not be read has no failures, which is no improvement.
        int unread = status.trend().stream()
                .mapToInt(point -> point.counts().unreachable())
                .min()
                .orElse(0);
        List<Integer> failures = status.trend().stream()
                .filter(point -> point.counts().unreachable() == unread)
                .map(point -> point.counts().of(Finding.Status.FAIL))
                .toList();
        int runs = status.trend().size();
        if (failures.size() > 1) {
            rows(
                    "trend",
                    List.of("%sfrom %d to %s in the last %s%s"
                            .formatted(
                                    !terminal.unicode()
                                            ? ""
                                            : Sparkline.of(
                                                            failures.stream()
                                                                    .map(Integer::doubleValue)
                                                                    .toList(),
                                                            0,
                                                            Collections.max(failures),
                                                            true)
                                                    + " ",
                                    failures.getFirst(),
                                    Plural.count(failures.getLast(), "failure"),
                                    TrendPoint.count(
                                            runs,
                                            status.trend().stream()
                                                    .filter(TrendPoint::isFix)
                                                    .count()),
                                    runs == failures.size()
                                            ? ""
                                            : " (%d incomplete, not shown)".formatted(runs - failures.size()))));
        }
    }

    private static String timer(TimerState timer) {
        return "%s: %s%s; last run: %s%s"
                .formatted(
                        timer.name(),
                        timer.oldLimit()
                                .map(old -> "SCANS WITH THE OLD LIMIT " + old.pattern() + "; ")
                                .orElse(""),
                        timer.isActive() ? "next run " + timer.nextRun() : "NOT ACTIVE",
                        timer.lastRun().replaceFirst("^.* to ", ""),
                        timer.reason().map(why -> ": " + why).orElse(""));
    }

    private void rows(String label, List<String> rows) {
        for (int i = 0; i < Math.min(ROWS + 1, rows.size()); i++) {
            String row = i < ROWS
                    ? rows.get(i)
                    : "and %d more; use --format json to list them".formatted(rows.size() - ROWS);
            terminal.out().wrapped(Text.pad(i == 0 ? label : "", 12), row);
        }
    }
}
