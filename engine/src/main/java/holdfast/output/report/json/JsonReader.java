package holdfast.output.report.json;

import holdfast.audit.check.AdviceReader;
import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.result.AppliedChange;
import holdfast.audit.result.Basis;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.DataGap;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Resolution;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.audit.result.Shard;
import holdfast.audit.result.WaiverReview;
import holdfast.base.text.Attribution;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.Json;
import holdfast.format.history.FindingUpgrade;
import holdfast.format.history.HeaderUpgrade;
import holdfast.inventory.discovery.InventoryComparison;
import holdfast.model.policy.PolicySummary;
import holdfast.model.policy.Waiver;
import holdfast.model.proxmox.NodeFacts;
import holdfast.remote.node.Phase;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Reads the reports and stored runs that {@link JsonReport} wrote, after {@code holdfast.format} has upgraded them.
 * Reports do not contain remedies, so the findings have none; everything else is restored.
 */
public final class JsonReader {

    /** Reads one value from the middle of a stream. */
    private static final ObjectReader VALUES =
            JsonMapper.shared().reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private JsonReader() {}

    /** Thrown if the input is not a valid report. The message gives the reason and the location. */
    public static final class InvalidReportException extends Exception {
        private static final long serialVersionUID = 1L;

        InvalidReportException(String message) {
            super(message);
        }

        /** Returns the message, never null. */
        public String why() {
            return String.valueOf(getMessage());
        }
    }

    /** Reads reports incrementally. Equal findings are shared across all reports. */
    public static final class BatchReader {

        /** Other fields are not needed for the run, and are skipped whatever their size. */
        private static final Set<String> FIELDS = Set.of("schema", "run", "nodes", "clusters", "waivers", "discovery");

        private final Map<Finding, Finding> findings = new HashMap<>();

        /**
         * Reads the run in a report.
         *
         * @throws InvalidReportException if the input is not JSON, has another schema or lacks a required field
         * @throws IOException if reading fails
         */
        public Run run(Reader text) throws InvalidReportException, IOException {
            ObjectNode head = JsonMapper.shared().createObjectNode();
            List<NodeResult> nodes = new ArrayList<>();
            List<ClusterResult> clusters = new ArrayList<>();
            Optional<InvalidFieldException> missing = Optional.empty();
            try (JsonParser parser = JsonMapper.shared().createParser(text)) {
                if (parser.nextToken() == JsonToken.START_OBJECT) {
                    for (String field = parser.nextName(); field != null; field = parser.nextName()) {
                        boolean list = parser.nextToken() == JsonToken.START_ARRAY;
                        try {
                            if (list && field.equals("nodes")) {
                                each(parser, field, value -> nodes.add(shared(node(value))));
                            } else if (list && field.equals("clusters")) {
                                each(parser, field, value -> clusters.add(shared(cluster(value))));
                            } else if (FIELDS.contains(field)) {
                                head.set(field, cleaned(VALUES.readTree(parser)));
                                continue;
                            } else {
                                parser.skipChildren();
                                continue;
                            }
                        } catch (InvalidFieldException e) {
                            // Defer this error: invalid JSON or a wrong schema is reported first.
                            missing = missing.or(() -> Optional.of(e));
                        }
                        head.putArray(field);
                    }
                    if (parser.nextToken() != null) {
                        throw new InvalidReportException(
                                "invalid JSON: unexpected content after the end of the document");
                    }
                } else {
                    parser.skipChildren();
                }
            } catch (JacksonIOException e) {
                throw e.getCause();
            } catch (StreamConstraintsException e) {
                // The library's message names one of its methods.
                throw new InvalidReportException("a value is too long or nested too deeply");
            } catch (JacksonException e) {
                throw new InvalidReportException("invalid JSON: " + Clean.line(Json.explain(e), TextSize.VALUE));
            }
            String schema = head.path("schema").asString("");
            if (!schema.equals(JsonReport.SCHEMA)) {
                throw new InvalidReportException(
                        schema.isEmpty()
                                ? "the 'schema' field is missing"
                                : "unsupported schema %s (expected %s)"
                                        .formatted(Clean.line(schema, TextSize.NAME), JsonReport.SCHEMA));
            }
            try {
                if (missing.isPresent()) {
                    throw missing.get();
                }
                return JsonReader.run(new Value(head, "")).with(nodes, clusters);
            } catch (InvalidFieldException e) {
                throw new InvalidReportException(e.getMessage());
            }
        }

        /** Consumes the entire array, even if an element is invalid. */
        private static void each(JsonParser parser, String field, Consumer<Value> consumer) {
            Optional<InvalidFieldException> missing = Optional.empty();
            for (int i = 0; parser.nextToken() != JsonToken.END_ARRAY; i++) {
                try {
                    if (missing.isEmpty()) {
                        consumer.accept(new Value(cleaned(VALUES.readTree(parser)), "%s[%d]".formatted(field, i)));
                    } else {
                        parser.skipChildren();
                    }
                } catch (InvalidFieldException e) {
                    missing = Optional.of(e);
                }
            }
            if (missing.isPresent()) {
                throw missing.get();
            }
        }

        private NodeResult shared(NodeResult node) {
            return node.withFindings(shared(node.findings()));
        }

        private ClusterResult shared(ClusterResult cluster) {
            return cluster.withFindings(shared(cluster.findings()));
        }

        private List<Finding> shared(List<Finding> several) {
            return several.stream()
                    .map(finding -> {
                        Finding first = findings.putIfAbsent(finding, finding);
                        return first == null ? finding : first;
                    })
                    .toList();
        }
    }

    /**
     * Reads the run in a single report.
     *
     * @throws InvalidReportException see {@link BatchReader#run}
     */
    public static Run run(String text) throws InvalidReportException {
        try {
            return new BatchReader().run(new StringReader(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sanitizes all strings, because a report is as untrusted as node output. */
    private static JsonNode cleaned(JsonNode json) {
        if (json.isString()) {
            return StringNode.valueOf(Clean.block(json.asString()));
        }
        if (json instanceof ObjectNode object) {
            object.properties().forEach(field -> field.setValue(cleaned(field.getValue())));
        } else if (json instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, cleaned(array.get(i)));
            }
        }
        return json;
    }

    /** Parses a finding as written by {@link JsonReport}. */
    public static Finding finding(String text) throws InvalidReportException {
        try {
            return finding(new Value(JsonMapper.shared().readTree(text), ""));
        } catch (JacksonException | InvalidFieldException e) {
            throw new InvalidReportException("not a valid finding: " + e.getMessage());
        }
    }

    static Run run(Value root) {
        if (root.json() instanceof ObjectNode stored) {
            HeaderUpgrade.apply(stored);
        }
        Value run = root.at("run");
        Run read = new Run(
                        run.text("id"),
                        run.text("command"),
                        run.instant("startedAt"),
                        run.instant("finishedAt"),
                        new Run.Context(
                                run.text("version"),
                                new Attribution(
                                        run.text("operator"),
                                        run.optional("user").map(Value::text).orElse(run.text("operator")),
                                        run.optional("commit").map(Value::text),
                                        run.optional("job").map(Value::text)),
                                run.text("controller"),
                                run.texts("inventory"),
                                run.text("policyDigest"),
                                run.at("selection").text("limit"),
                                Series.parse(run.text("series")),
                                run.at("selection")
                                        .optional("shard")
                                        .flatMap(label -> Shard.of(
                                                label.text(),
                                                Math.toIntExact(
                                                        run.at("selection").number("hosts"))))
                                        .map(shard -> shard.withRound(run.at("selection")
                                                .optional("round")
                                                .map(Value::text)
                                                .orElse(""))),
                                run.optional("profiles").isPresent()
                                        ? new PolicySummary(
                                                run.texts("profiles"),
                                                run.texts("exemptions"),
                                                optionalTexts(run, "frameworks"),
                                                editions(run),
                                                optionalTexts(run, "requirementDigests"))
                                        : PolicySummary.NOT_RECORDED),
                        run.at("selection").texts("checks"),
                        root.list("nodes", JsonReader::node),
                        root.list("clusters", JsonReader::cluster))
                .withWaivers(root.list("waivers", JsonReader::review));
        return root.optional("discovery")
                .map(JsonReader::discovery)
                .map(read::withDiscovery)
                .orElse(read);
    }

    private static Map<String, String> editions(Value run) {
        Map<String, String> editions = new HashMap<>();
        for (String framework : optionalTexts(run, "frameworks")) {
            run.optional("frameworkEditions")
                    .flatMap(all -> all.optional(framework))
                    .ifPresent(edition -> editions.put(framework, edition.text()));
        }
        return editions;
    }

    static NodeResult node(Value node) {
        return new NodeResult(
                node.text("name"),
                node.text("address"),
                node.optional("cluster").map(Value::text),
                node.constant("status", NodeResult.State.values(), NodeResult.State::label),
                node.optional("error")
                        .map(error -> new NodeResult.NodeError(
                                error.constant("phase", Phase.values(), Phase::label), error.text("message"))),
                facts(node.at("facts")),
                node.number("durationMs"),
                node.list("findings", JsonReader::finding),
                node.list("changes", JsonReader::change),
                optionalTexts(node, "groups"));
    }

    private static Optional<NodeFacts> facts(Value facts) {
        return facts.optional("hostname")
                .map(hostname -> new NodeFacts(
                        hostname.text(),
                        facts.optional("os").map(Value::text).orElse(""),
                        facts.optional("kernel").map(Value::text).orElse(""),
                        facts.optional("pveVersion")
                                .map(version -> Map.of("pve-manager", version.text()))
                                .orElse(Map.of())));
    }

    static ClusterResult cluster(Value cluster) {
        return new ClusterResult(
                cluster.text("name"),
                cluster.optional("id").map(Value::text),
                new ClusterResult.Lineage(
                        cluster.optional("caKey").map(Value::text),
                        cluster.optional("earlierIds").isPresent() ? cluster.texts("earlierIds") : List.of()),
                cluster.texts("members"),
                cluster.optional("quorate")
                        .map(quorate -> new ClusterResult.Count(
                                quorate.bool(),
                                Math.toIntExact(cluster.number("votes")),
                                Math.toIntExact(cluster.number("expected")),
                                Math.toIntExact(cluster.number("quorum")),
                                Math.toIntExact(cluster.number("margin")))),
                cluster.list("findings", JsonReader::finding),
                cluster.list("changes", JsonReader::change));
    }

    static Finding finding(Value finding) {
        if (finding.json() instanceof ObjectNode stored) {
            FindingUpgrade.apply(stored);
        }
        return new Finding(
                finding.text("check"),
                finding.text("title"),
                finding.constant("severity", Severity.values(), Severity::label),
                finding.constant("status", Finding.Status.values(), Finding.Status::label),
                finding.text("message"),
                observation(finding),
                repair(finding),
                finding.optional("waiver").map(JsonReader::waiver),
                finding.text("fingerprint"),
                basis(finding));
    }

    private static Finding.Observation observation(Value finding) {
        return new Finding.Observation(
                finding.optional("expected").map(Value::text).orElse(""),
                finding.optional("actual").map(Value::text).orElse(""),
                finding.texts("evidence"));
    }

    private static Finding.Repair repair(Value finding) {
        Optional<Finding.Triage> triage = finding.optional("resolution")
                .map(present -> new Finding.Triage(
                        finding.constant("resolution", Resolution.values(), Resolution::label),
                        optionalTexts(finding, "causes"),
                        finding.optional("refusal").map(Value::text).orElse("")));
        return new Finding.Repair(
                optionalTexts(finding, "advice").stream()
                        .map(AdviceReader::ofStoredRun)
                        .toList(),
                finding.optional("snippet").map(JsonReader::file),
                Optional.empty(),
                finding.at("fixable").bool(),
                triage);
    }

    private static Basis basis(Value finding) {
        return new Basis(
                finding.optional("reason")
                        .map(present -> finding.constant("reason", SkipReason.values(), SkipReason::id)),
                finding.optional("exemption").map(Value::text),
                optionalTexts(finding, "subjects"),
                optionalTexts(finding, "details"),
                finding.optional("waivedBy").isPresent() ? finding.list("waivedBy", JsonReader::waiver) : List.of(),
                finding.optional("gap")
                        .map(gap -> new DataGap(
                                gap.at("timedOut").bool(),
                                Math.toIntExact(gap.number("membersRead")),
                                Math.toIntExact(gap.number("membersTotal")),
                                gap.texts("concerns")))
                        .orElse(DataGap.NONE),
                finding.optional("basisRecorded").map(Value::bool).orElse(true));
    }

    private static List<String> optionalTexts(Value object, String field) {
        return object.optional(field).isPresent() ? object.texts(field) : List.of();
    }

    private static Finding.RenderedFile file(Value file) {
        return new Finding.RenderedFile(
                file.text("path"),
                file.text("content"),
                file.optional("others").isPresent() ? file.list("others", JsonReader::file) : List.of());
    }

    private static AppliedChange change(Value change) {
        return new AppliedChange(
                AppliedChange.parseChecks(change.text("check")),
                change.text("target"),
                change.text("action"),
                change.text("diff"),
                change.constant("state", AppliedChange.State.values(), AppliedChange.State::label),
                change.text("message"));
    }

    private static Waiver waiver(Value waiver) {
        return new Waiver(
                waiver.text("check"),
                waiver.texts("nodes"),
                waiver.text("reason"),
                waiver.text("owner"),
                waiver.date("expires"),
                optionalTexts(waiver, "subjects"));
    }

    private static WaiverReview review(Value review) {
        return new WaiverReview(
                waiver(review),
                review.constant("state", WaiverReview.State.values(), WaiverReview.State::label),
                Math.toIntExact(review.number("findings")),
                review.text("message"));
    }

    private static InventoryComparison discovery(Value found) {
        return new InventoryComparison(
                Math.toIntExact(found.number("clusters")),
                found.list(
                        "notInInventory",
                        member -> new InventoryComparison.NotInInventory(
                                member.text("cluster"),
                                member.optional("clusterId").map(Value::text),
                                member.text("member"),
                                member.texts("addresses"),
                                member.texts("toldBy"))),
                found.list(
                        "notInCluster",
                        host -> new InventoryComparison.NotInCluster(
                                host.text("node"),
                                host.constant(
                                        "reason",
                                        InventoryComparison.Reason.values(),
                                        InventoryComparison.Reason::label),
                                host.text("cluster"),
                                host.text("message"))),
                found.list(
                        "notTold", host -> new InventoryComparison.Unknown(host.text("node"), host.text("message"))));
    }

    // ------------------------------------------------------------------ values

    static final class InvalidFieldException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        InvalidFieldException(String where, String what) {
            super("%s is not %s".formatted(where.isEmpty() ? "the document" : Clean.line(where, TextSize.VALUE), what));
        }

        @Override
        public String getMessage() {
            return String.valueOf(super.getMessage());
        }
    }

    /**
     * A JSON value and its location.
     *
     * @param parent the object or list that contains it
     * @param field its name in that object, or its path if it has no parent
     * @param index its position in that list; otherwise -1
     */
    record Value(JsonNode json, @Nullable Value parent, String field, int index) {

        Value(JsonNode json, String where) {
            this(json, null, where, -1);
        }

        /** Returns the path, such as {@code nodes[3].name}. Only an error needs it. */
        private String where() {
            String above = parent == null ? "" : parent.where();
            if (index >= 0) {
                return above + "[" + index + "]";
            }
            return above.isEmpty() ? field : above + "." + field;
        }

        Value at(String field) {
            JsonNode found = json.path(field);
            Value value = new Value(found, this, field, -1);
            if (found.isMissingNode() || found.isNull()) {
                throw new InvalidFieldException(value.where(), "present");
            }
            return value;
        }

        Optional<Value> optional(String field) {
            JsonNode found = json.path(field);
            return found.isMissingNode() || found.isNull()
                    ? Optional.empty()
                    : Optional.of(new Value(found, this, field, -1));
        }

        String text() {
            if (!json.isString()) {
                throw new InvalidFieldException(where(), "a string");
            }
            // The findings of a fleet repeat most of their texts, also where they are not equal.
            return json.asString().intern();
        }

        String text(String field) {
            return at(field).text();
        }

        boolean bool() {
            if (!json.isBoolean()) {
                throw new InvalidFieldException(where(), "true or false");
            }
            return json.asBoolean();
        }

        long number(String field) {
            Value value = at(field);
            if (!value.json.isIntegralNumber() || !value.json.canConvertToInt()) {
                throw new InvalidFieldException(value.where(), "an integer");
            }
            return value.json.asLong();
        }

        Instant instant(String field) {
            Value value = at(field);
            try {
                return Instant.parse(value.text());
            } catch (DateTimeException e) {
                throw new InvalidFieldException(value.where(), "an RFC 3339 timestamp");
            }
        }

        LocalDate date(String field) {
            Value value = at(field);
            try {
                return LocalDate.parse(value.text());
            } catch (DateTimeException e) {
                throw new InvalidFieldException(value.where(), "a valid date");
            }
        }

        <E> E constant(String field, E[] values, Function<E, String> label) {
            Value value = at(field);
            for (E one : values) {
                if (label.apply(one).equals(value.text())) {
                    return one;
                }
            }
            throw new InvalidFieldException(value.where(), "one of the allowed values");
        }

        <T> List<T> list(String field, Function<Value, T> each) {
            Value value = at(field);
            if (!value.json.isArray()) {
                throw new InvalidFieldException(value.where(), "a list");
            }
            List<T> all = new ArrayList<>(value.json.size());
            for (int i = 0; i < value.json.size(); i++) {
                all.add(each.apply(new Value(value.json.get(i), value, "", i)));
            }
            return all;
        }

        List<String> texts(String field) {
            return list(field, Value::text);
        }
    }
}
