package holdfast.output.report;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;
import static holdfast.output.report.json.JsonOutput.line;
import static holdfast.output.report.json.JsonOutput.lines;
import static holdfast.output.report.json.JsonOutput.word;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import holdfast.audit.query.AccessPoll;
import holdfast.audit.query.AccessRun;
import holdfast.audit.query.WhatIf;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.YamlWriter;
import holdfast.model.access.AccessDiff;
import holdfast.model.access.AccessImpact;
import holdfast.model.access.AccessList;
import holdfast.model.access.AccessMatrix;
import holdfast.model.access.ClusterAccess;
import holdfast.model.policy.AccessListFormat;
import holdfast.output.report.json.JsonOutput;
import holdfast.remote.probe.Reading;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Renders the output of {@code holdfast access} as {@code holdfast.access/1}. Fields may be added but are never
 * renamed. The JSON Schema is {@value #SCHEMA_RESOURCE}.
 */
public final class AccessReport {

    /** The schema name, used as the value of the {@code schema} field. */
    public static final String SCHEMA = "holdfast.access/1";

    /** The class path location of the JSON Schema. */
    public static final String SCHEMA_RESOURCE = "/holdfast/report/access-1.schema.json";

    private AccessReport() {}

    @JsonInclude(NON_ABSENT)
    private record Document(
            @JsonUnwrapped Head head,
            Optional<Record> question,
            Optional<String> decision,
            List<? extends Record> clusters) {}

    private record Head(
            String schema,
            String command,
            Instant askedAt,
            long durationMs,
            boolean complete,
            List<Unplaced> unplaced) {}

    private record Unplaced(String node, String error) {}

    private record ClusterJson(
            String name,
            Optional<String> id,
            boolean standalone,
            List<String> members,
            @Nullable String error,
            List<String> dissenters,
            List<String> notes) {}

    private record CanQuestion(String subject, String privilege, String path) {}

    private record CanAnswer(
            @JsonUnwrapped ClusterJson cluster,
            String decision,
            String because,
            List<String> reasons,
            @JsonInclude(NON_ABSENT) Optional<List<ImpactReport.AffectedJson>> impact) {}

    private record ImpactAnswer(@JsonUnwrapped ClusterJson cluster, List<ImpactReport.AffectedJson> impact) {}

    private record MatrixQuestion(
            List<String> subjects, List<String> paths, Optional<String> privilege, boolean effective) {}

    private record MatrixAnswer(@JsonUnwrapped ClusterJson cluster, boolean cut, List<RowJson> rows) {}

    private record RowJson(
            String subject,
            String kind,
            String state,
            String path,
            String role,
            boolean propagate,
            @Nullable String from,
            Collection<Integer> lines,
            List<String> groups,
            Optional<String> pool,
            String how,
            boolean administrative,
            List<String> privileges) {}

    private record DiffAnswer(
            @JsonUnwrapped ClusterJson cluster, Optional<String> list, List<DifferenceJson> differences) {}

    private record DifferenceJson(
            String kind,
            String what,
            String id,
            @Nullable String expected,
            @Nullable String actual,
            @Nullable Integer line,
            boolean administrative) {}

    /** Renders the results of one permission query, pretty-printed with a trailing newline. */
    public static String can(
            AccessRun run,
            AccessRun.AccessQuery query,
            List<AccessRun.AccessResult> results,
            List<AccessImpact> impacts) {
        List<CanAnswer> clusters = new ArrayList<>();
        for (int i = 0; i < results.size(); i++) {
            AccessRun.AccessResult result = results.get(i);
            clusters.add(new CanAnswer(
                    cluster(result.cluster(), result.notes()),
                    word(result.decision()),
                    line(result.because()),
                    lines(result.reasons()),
                    i < impacts.size() ? Optional.of(ImpactReport.json(impacts.get(i))) : Optional.empty()));
        }
        CanQuestion question = new CanQuestion(
                Clean.line(query.subject().toString(), TextSize.VALUE), query.privilege(), query.path());
        return JsonOutput.render(new Document(
                head(run, "can", run.complete()),
                Optional.of(question),
                Optional.of(word(run.decision(results))),
                clusters));
    }

    /** Renders who would gain and lose what as JSON. */
    public static String whatIf(WhatIf changed) {
        List<ImpactAnswer> clusters = new ArrayList<>();
        for (int i = 0; i < changed.impacts().size(); i++) {
            AccessPoll.OfCluster cluster = changed.run().polled().clusters().get(i);
            clusters.add(new ImpactAnswer(
                    cluster(cluster, AccessRun.notes(cluster)),
                    ImpactReport.json(changed.impacts().get(i))));
        }
        return withoutQuestion(changed.run(), "diff-if", clusters);
    }

    /** Renders an access matrix as JSON. */
    public static String matrix(AccessRun run, AccessRun.MatrixFilter wanted, List<AccessRun.Matrix> found) {
        // Rows with the same privileges share one list.
        Map<SortedSet<String>, List<String>> shared = new HashMap<>();
        List<MatrixAnswer> clusters = new ArrayList<>();
        for (AccessRun.Matrix one : found) {
            List<RowJson> rows = one.matrix().rows().stream()
                    .map(row -> row(row, shared.computeIfAbsent(row.privileges(), JsonOutput::lines)))
                    .toList();
            clusters.add(new MatrixAnswer(
                    cluster(one.cluster(), one.notes()), one.matrix().truncated(), rows));
        }
        boolean isComplete =
                run.complete() && found.stream().allMatch(one -> one.gaps().isEmpty());
        MatrixQuestion question = new MatrixQuestion(
                lines(wanted.subjects()), lines(wanted.paths()), wanted.privilege(), wanted.effective());
        return JsonOutput.render(
                new Document(head(run, "matrix", isComplete), Optional.of(question), Optional.empty(), clusters));
    }

    private static RowJson row(AccessMatrix.Row row, List<String> privileges) {
        return new RowJson(
                Clean.line(row.subject().toString(), TextSize.VALUE),
                row.subject().kind().label(),
                word(row.state()),
                row.path(),
                row.role(),
                row.propagate(),
                row.from().isEmpty() ? null : row.from(),
                row.lines(),
                lines(row.groups()),
                row.pool(),
                line(row.origin()),
                row.administrative(),
                privileges);
    }

    /** Renders an access matrix as CSV. */
    public static String matrixCsv(List<AccessRun.Matrix> found) {
        Csv csv = new Csv()
                .line(List.of(
                        "cluster",
                        "subject",
                        "kind",
                        "state",
                        "path",
                        "role",
                        "propagate",
                        "from",
                        "lines",
                        "groups",
                        "pool",
                        "how",
                        "administrative",
                        "privileges"));
        found.forEach(one -> one.matrix()
                .rows()
                .forEach(row -> csv.line(List.of(
                        one.cluster().name(),
                        row.subject().toString(),
                        row.subject().kind().label(),
                        word(row.state()),
                        row.path(),
                        row.role(),
                        String.valueOf(row.propagate()),
                        row.from(),
                        row.lines().stream().map(String::valueOf).collect(Collectors.joining(" ")),
                        String.join(" ", row.groups()),
                        row.pool().orElse(""),
                        row.origin(),
                        String.valueOf(row.administrative()),
                        String.join(" ", row.privileges())))));
        for (AccessRun.Matrix one : found) {
            for (String gap : one.gaps()) {
                csv.line(List.of(one.cluster().name(), "", "incomplete", "", "", "", "", "", "", "", "", gap, "", ""));
            }
        }
        return csv.toString();
    }

    /** Renders the differences from the access lists as JSON. */
    public static String diff(AccessRun run, List<AccessRun.Compared> found) {
        List<DiffAnswer> clusters = new ArrayList<>();
        for (AccessRun.Compared one : found) {
            clusters.add(new DiffAnswer(
                    cluster(one.cluster(), one.notes()),
                    one.list().map(list -> list.cluster().orElse("every cluster")),
                    one.differences().stream().map(AccessReport::difference).toList()));
        }
        return withoutQuestion(run, "diff", clusters);
    }

    private static DifferenceJson difference(AccessDiff.Difference difference) {
        return new DifferenceJson(
                difference.kind().label(),
                difference.what().label(),
                Clean.line(difference.id(), TextSize.PARAGRAPH),
                difference.expected().isEmpty() ? null : Clean.line(difference.expected(), TextSize.PARAGRAPH),
                difference.actual().isEmpty() ? null : Clean.line(difference.actual(), TextSize.PARAGRAPH),
                difference.line() == 0 ? null : difference.line(),
                difference.administrative());
    }

    /** Renders the differences from the access lists as CSV. */
    public static String diffCsv(List<AccessRun.Compared> found) {
        Csv csv = new Csv()
                .line(List.of("cluster", "kind", "what", "id", "expected", "actual", "line", "administrative"));
        found.forEach(one -> one.differences()
                .forEach(difference -> csv.line(List.of(
                        one.cluster().name(),
                        difference.kind().label(),
                        difference.what().label(),
                        difference.id(),
                        difference.expected(),
                        difference.actual(),
                        difference.line() == 0 ? "" : String.valueOf(difference.line()),
                        String.valueOf(difference.administrative())))));
        return csv.toString();
    }

    /** Renders access lists as a policy file in YAML or JSON. */
    public static String policy(AccessRun run, List<AccessList> lists, boolean json) {
        Map<String, Object> policy = Map.of(
                "access",
                Map.of("lists", lists.stream().map(AccessListFormat::plain).toList()));
        if (json) {
            return JsonOutput.render(policy);
        }
        return """
                # Access configuration exported by holdfast access export at %s.
                # Edit it to the desired state, then compare: holdfast access diff -i INVENTORY --policy THIS-FILE
                # Not included: comments, users' names and email addresses, pool members, realms, second factors.
                """.formatted(run.queriedAt().truncatedTo(ChronoUnit.SECONDS)) + YamlWriter.write(policy);
    }

    private static String withoutQuestion(AccessRun run, String command, List<? extends Record> clusters) {
        return JsonOutput.render(
                new Document(head(run, command, run.complete()), Optional.empty(), Optional.empty(), clusters));
    }

    private static Head head(AccessRun run, String command, boolean isComplete) {
        List<Unplaced> unplaced = new ArrayList<>();
        run.polled().unplaced().forEach((node, why) -> unplaced.add(new Unplaced(node, line(why))));
        return new Head(
                SCHEMA, command, run.queriedAt().truncatedTo(ChronoUnit.MILLIS), run.millis(), isComplete, unplaced);
    }

    private static ClusterJson cluster(AccessPoll.OfCluster cluster, List<String> notes) {
        return new ClusterJson(
                Clean.line(cluster.name(), TextSize.NAME),
                cluster.id(),
                cluster.standalone(),
                lines(cluster.members()),
                cluster.access() instanceof Reading.Unknown<ClusterAccess>(var why) ? line(why) : null,
                lines(cluster.divergentMembers()),
                lines(notes));
    }
}
