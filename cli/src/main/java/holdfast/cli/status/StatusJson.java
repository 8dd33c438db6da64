package holdfast.cli.status;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;

import com.fasterxml.jackson.annotation.JsonInclude;
import holdfast.audit.result.Finding;
import holdfast.cli.console.ProgramName;
import holdfast.output.report.json.JsonOutput;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** A status as {@code holdfast.status/1}. */
final class StatusJson {

    private StatusJson() {}

    private record Document(
            String schema,
            @JsonInclude(NON_ABSENT) Optional<String> project,
            String series,
            Optional<LastScan> lastScan,
            List<ChangingRunJson> changedSince,
            Optional<NewerScan> newerScan,
            List<GroupJson> groups,
            List<TrendJson> trend,
            List<PinnedKernel> pinnedKernels,
            List<WaiverJson> waivers,
            List<ConfigurationJson> configuration,
            List<GrantJson> grants,
            List<UnfinishedJson> unfinished,
            List<TimerJson> timers,
            @JsonInclude(NON_ABSENT) Optional<String> limit,
            Collection<String> policyErrors,
            Optional<String> next) {}

    private record LastScan(String run, String command, Instant finishedAt, long ageSeconds, boolean outdated) {}

    private record ChangingRunJson(String run, String command, Collection<String> nodes) {}

    private record NewerScan(String run, String series) {}

    private record GroupJson(
            String name,
            boolean cluster,
            int nodes,
            int failures,
            int unknown,
            Collection<String> failedChecks,
            Collection<String> unknownChecks,
            Collection<String> unreadNodes) {}

    private record TrendJson(String run, Instant at, int failures, int unknown) {}

    private record PinnedKernel(String running, String newer, Collection<String> nodes) {}

    private record WaiverJson(String check, String owner, LocalDate expires, List<String> nodes) {}

    private record ConfigurationJson(String name, boolean partialBaseline, Collection<String> routineChanges) {}

    private record GrantJson(String id, String description, String reason, String role, Instant endsAt) {}

    private record UnfinishedJson(String run, String command, String state, String next, Collection<String> nodes) {}

    private record TimerJson(
            String name,
            boolean userUnit,
            boolean active,
            boolean failed,
            String nextRun,
            String lastRun,
            Optional<String> oldLimit,
            Optional<String> reason) {}

    static String of(Status status, Optional<String> next) {
        return JsonOutput.render(document(status, next));
    }

    private record ProjectsDocument(String schema, List<ProjectJson> projects) {}

    private record ProjectJson(
            String name, String directory, String condition, Optional<String> error, Optional<Document> status) {}

    /** Returns several projects as {@code holdfast.projects/1}. */
    static String of(List<ProjectStatus> projects) {
        return JsonOutput.render(new ProjectsDocument("holdfast.projects/1", each(projects, StatusJson::project)));
    }

    private static ProjectJson project(ProjectStatus project) {
        Optional<Document> document = project.status()
                .map(status -> document(status, status.next().map(command -> ProgramName.asTyped() + " " + command)));
        return new ProjectJson(
                project.name(),
                project.directory().toString(),
                project.condition().label(),
                project.error(),
                document);
    }

    private static Document document(Status status, Optional<String> next) {
        return new Document(
                "holdfast.status/1",
                status.project(),
                status.series().text(),
                status.run()
                        .map(run -> new LastScan(
                                run.id(),
                                run.command(),
                                run.finishedAt(),
                                status.age().orElseThrow().toSeconds(),
                                status.isStale())),
                each(
                        status.changedSince(),
                        run -> new ChangingRunJson(run.id(), run.started().command(), run.changedNodes())),
                status.newer()
                        .map(run ->
                                new NewerScan(run.id(), run.context().series().text())),
                each(
                        status.groups(),
                        group -> new GroupJson(
                                group.name(),
                                group.isCluster(),
                                group.nodes(),
                                group.failures(),
                                group.unknownResults(),
                                group.failed(),
                                group.unknown(),
                                group.unread())),
                each(
                        status.trend(),
                        point -> new TrendJson(
                                point.run(),
                                point.at(),
                                point.counts().of(Finding.Status.FAIL),
                                point.counts().of(Finding.Status.UNKNOWN))),
                each(
                        status.pinnedKernels().entrySet(),
                        pin -> new PinnedKernel(
                                pin.getKey().running(), pin.getKey().newer(), pin.getValue())),
                each(
                        status.endingWaivers(),
                        waiver -> new WaiverJson(waiver.check(), waiver.owner(), waiver.expires(), waiver.nodes())),
                each(
                        status.configNotes().entrySet(),
                        notes -> new ConfigurationJson(
                                notes.getKey(),
                                notes.getValue().isPartial(),
                                notes.getValue().accepted())),
                each(
                        status.work().grants(),
                        grant -> new GrantJson(
                                grant.role().id(),
                                grant.description(),
                                grant.reason(),
                                grant.role().name(),
                                grant.role().end())),
                each(
                        status.work().unfinished(),
                        run -> new UnfinishedJson(
                                run.run(),
                                run.command(),
                                run.state().label(),
                                ProgramName.asTyped() + " " + run.next(),
                                run.nodes())),
                each(
                        status.timers(),
                        timer -> new TimerJson(
                                timer.name(),
                                timer.isUserUnit(),
                                timer.isActive(),
                                timer.hasFailed(),
                                timer.nextRun(),
                                timer.lastRun(),
                                timer.oldLimit().map(old -> old.pattern()),
                                timer.reason())),
                status.limit(),
                status.policyErrors(),
                next);
    }

    private static <T, R> List<R> each(Collection<T> items, Function<T, R> mapper) {
        return items.stream().map(mapper).toList();
    }
}
