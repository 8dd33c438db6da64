package holdfast.output.report;

import holdfast.audit.query.AccessPoll;
import holdfast.audit.query.AccessRun;
import holdfast.audit.query.WhatIf;
import holdfast.base.text.Clean;
import holdfast.base.yaml.YamlWriter;
import holdfast.model.access.AccessImpact;
import holdfast.model.access.AccessList;
import holdfast.model.access.AccessMatrix;
import holdfast.model.access.ClusterAccess;
import holdfast.model.policy.AccessListFormat;
import holdfast.remote.probe.Reading;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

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

    /** Renders the results of one permission query, pretty-printed with a trailing newline. */
    public static String can(
            AccessRun run,
            AccessRun.AccessQuery query,
            List<AccessRun.AccessResult> results,
            List<AccessImpact> impacts) {
        ObjectNode root = root(run, "can");
        ObjectNode queryJson = root.putObject("question");
        queryJson.put("subject", Clean.line(query.subject().toString(), 300));
        queryJson.put("privilege", query.privilege());
        queryJson.put("path", query.path());
        root.put("decision", word(run.decision(results)));
        ArrayNode clusters = root.putArray("clusters");
        results.forEach(result -> {
            ObjectNode json = cluster(clusters, result.cluster(), result.notes());
            json.put("decision", word(result.decision()));
            json.put("because", Clean.line(result.because(), 1000));
            strings(json.putArray("reasons"), result.reasons());
        });
        for (int i = 0; i < impacts.size(); i++) {
            ImpactReport.put((ObjectNode) clusters.get(i), impacts.get(i));
        }
        return rendered(root);
    }

    /** Renders who would gain and lose what as JSON. */
    public static String whatIf(WhatIf changed) {
        ObjectNode root = root(changed.run(), "diff-if");
        ArrayNode clusters = root.putArray("clusters");
        for (int i = 0; i < changed.impacts().size(); i++) {
            AccessPoll.OfCluster cluster = changed.run().polled().clusters().get(i);
            ImpactReport.put(
                    cluster(clusters, cluster, AccessRun.notes(cluster)),
                    changed.impacts().get(i));
        }
        return rendered(root);
    }

    /** Renders an access matrix as JSON. */
    public static String matrix(AccessRun run, AccessRun.MatrixFilter wanted, List<AccessRun.Matrix> found) {
        ObjectNode root = root(run, "matrix");
        ObjectNode queryJson = root.putObject("question");
        strings(queryJson.putArray("subjects"), wanted.subjects());
        strings(queryJson.putArray("paths"), wanted.paths());
        queryJson.put("privilege", wanted.privilege().orElse(null));
        queryJson.put("effective", wanted.effective());
        root.put(
                "complete",
                run.complete() && found.stream().allMatch(one -> one.gaps().isEmpty()));
        ArrayNode clusters = root.putArray("clusters");
        found.forEach(one -> {
            ObjectNode json = cluster(clusters, one.cluster(), one.notes());
            json.put("cut", one.matrix().truncated());
            ArrayNode rows = json.putArray("rows");
            // Rows with the same privileges share one array.
            Map<SortedSet<String>, ArrayNode> privileges = new HashMap<>();
            one.matrix().rows().forEach(row -> {
                ObjectNode each = rows.addObject();
                row(each, row);
                each.set("privileges", privileges.computeIfAbsent(row.privileges(), held -> {
                    ArrayNode array = JsonMapper.shared().createArrayNode();
                    strings(array, List.copyOf(held));
                    return array;
                }));
            });
        });
        return rendered(root);
    }

    private static void row(ObjectNode json, AccessMatrix.Row row) {
        json.put("subject", Clean.line(row.subject().toString(), 300));
        json.put("kind", row.subject().kind().label());
        json.put("state", word(row.state()));
        json.put("path", row.path());
        json.put("role", row.role());
        json.put("propagate", row.propagate());
        json.put("from", row.from().isEmpty() ? null : row.from());
        ArrayNode lines = json.putArray("lines");
        row.lines().forEach(lines::add);
        strings(json.putArray("groups"), row.groups());
        json.put("pool", row.pool().orElse(null));
        json.put("how", Clean.line(row.origin(), 1000));
        json.put("administrative", row.administrative());
    }

    private static String word(AccessMatrix.State state) {
        return state.name().toLowerCase(Locale.ROOT).replace('_', '-');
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
        ObjectNode root = root(run, "diff");
        ArrayNode clusters = root.putArray("clusters");
        found.forEach(one -> {
            ObjectNode json = cluster(clusters, one.cluster(), one.notes());
            json.put(
                    "list",
                    one.list()
                            .map(list -> list.cluster().orElse("every cluster"))
                            .orElse(null));
            ArrayNode differences = json.putArray("differences");
            one.differences().forEach(difference -> {
                ObjectNode each = differences.addObject();
                each.put("kind", difference.kind().label());
                each.put("what", difference.what().label());
                each.put("id", Clean.line(difference.id(), 1500));
                each.put("expected", difference.expected().isEmpty() ? null : Clean.line(difference.expected(), 4000));
                each.put("actual", difference.actual().isEmpty() ? null : Clean.line(difference.actual(), 4000));
                if (difference.line() == 0) {
                    each.putNull("line");
                } else {
                    each.put("line", difference.line());
                }
                each.put("administrative", difference.administrative());
            });
        });
        return rendered(root);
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
            return JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(policy) + "\n";
        }
        return """
                # Access configuration exported by holdfast access export at %s.
                # Edit it to the desired state, then compare: holdfast access diff -i INVENTORY --policy THIS-FILE
                # Not included: comments, users' names and email addresses, pool members, realms, second factors.
                """.formatted(run.queriedAt().truncatedTo(ChronoUnit.SECONDS)) + YamlWriter.write(policy);
    }

    private static String word(AccessRun.Decision decision) {
        return decision.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static ObjectNode root(AccessRun run, String command) {
        ObjectNode root = JsonMapper.shared().createObjectNode();
        root.put("schema", SCHEMA);
        root.put("command", command);
        root.put("askedAt", run.queriedAt().truncatedTo(ChronoUnit.MILLIS).toString());
        root.put("durationMs", run.millis());
        root.put("complete", run.complete());
        ArrayNode unreachable = root.putArray("unplaced");
        run.polled().unplaced().forEach((node, why) -> {
            ObjectNode json = unreachable.addObject();
            json.put("node", node);
            json.put("error", Clean.line(why, 1000));
        });
        return root;
    }

    private static ObjectNode cluster(ArrayNode clusters, AccessPoll.OfCluster cluster, List<String> notes) {
        ObjectNode json = clusters.addObject();
        json.put("name", Clean.line(cluster.name(), 100));
        json.put("id", cluster.id().orElse(null));
        json.put("standalone", cluster.standalone());
        strings(json.putArray("members"), cluster.members());
        json.put(
                "error",
                cluster.access() instanceof Reading.Unknown<ClusterAccess>(var why) ? Clean.line(why, 1000) : null);
        strings(json.putArray("dissenters"), cluster.divergentMembers());
        strings(json.putArray("notes"), notes);
        return json;
    }

    private static void strings(ArrayNode array, List<String> texts) {
        texts.forEach(text -> array.add(Clean.line(text, 1000)));
    }

    private static String rendered(ObjectNode root) {
        return JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(root) + "\n";
    }
}
