package holdfast.output.report.json;

import holdfast.audit.result.PlanDocument;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.Value;
import holdfast.format.SavedPlanFormat;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Writes and reads {@code holdfast.plan/1}. The JSON Schema is {@value #SCHEMA_RESOURCE}. */
public final class PlanJson {

    public static final String SCHEMA = "holdfast.plan/1";
    public static final String SCHEMA_RESOURCE = "/holdfast/report/plan-1.schema.json";

    private PlanJson() {}

    public static String render(PlanDocument plan) {
        StringWriter text = new StringWriter();
        JsonContainer.write(text, /* lineBreaks= */ true, json -> write(json, plan));
        return text + "\n";
    }

    static void write(JsonObject json, PlanDocument plan) {
        json.put("schema", SCHEMA);
        json.put("run", plan.run());
        json.put("version", plan.version());
        plan.hosts().forEach(json.putArray("hosts")::add);
        plan.unread().forEach(json.putArray("unread")::add);
        plan.selection().ifPresent(selection -> write(json.putObject("selection"), selection));
        JsonArray targets = json.putArray("targets");
        plan.targets().forEach(target -> write(targets.addObject(), target));
        JsonArray refusals = json.putArray("refusals");
        for (PlanDocument.Refusal refusal : plan.refusals()) {
            JsonObject one = refusals.addObject();
            one.put("target", refusal.target());
            one.put("check", refusal.check());
            one.put("reason", refusal.reason());
        }
    }

    private static void write(JsonObject json, PlanDocument.Selection selection) {
        selection.limit().forEach(json.putArray("limit")::add);
        JsonArray clusters = json.putArray("clusters");
        selection
                .clusters()
                .forEach(members -> members.forEach(clusters.addObject().putArray("hosts")::add));
        selection.checks().ids().forEach(json.putArray("checks")::add);
        selection.checks().tags().forEach(json.putArray("tags")::add);
        selection.checks().skipTags().forEach(json.putArray("skipTags")::add);
        selection.checks().frameworks().forEach(json.putArray("frameworks")::add);
        selection.required().forEach(json.putArray("required")::add);
    }

    private static void write(JsonObject json, PlanDocument.Target target) {
        json.put("name", target.name());
        json.put("stage", target.stage());
        target.hosts().forEach(json.putArray("hosts")::add);
        json.put("policyDigest", target.policy());
        json.put("risk", target.risk());
        target.checks().forEach(json.putArray("checks")::add);
        JsonArray lines = json.putArray("lines");
        for (PlanDocument.Line line : target.lines()) {
            JsonObject one = lines.addObject();
            one.put("kind", line.kind().label());
            one.put("text", line.savedText());
            line.keys().forEach(one.putArray("keys")::add);
        }
    }

    /**
     * Reads a plan.
     *
     * @throws IllegalArgumentException with the reason why this is none
     */
    public static PlanDocument read(Value json) {
        String schema = text(json, "schema");
        if (!schema.equals(SCHEMA)) {
            throw new IllegalArgumentException(SavedPlanFormat.refusal(schema)
                    .orElse("its schema is '%s', and this version reads %s"
                            .formatted(Clean.line(schema, TextSize.NAME), SCHEMA)));
        }
        return new PlanDocument(
                text(json, "run"),
                text(json, "version"),
                texts(json, "hosts"),
                texts(json, "unread"),
                list(json, "targets", PlanJson::target),
                list(
                        json,
                        "refusals",
                        one -> new PlanDocument.Refusal(text(one, "target"), text(one, "check"), text(one, "reason"))),
                List.of(),
                SavedPlanFormat.recordsKeptClients(
                        text(json, "version"), optional(json, "selection").isPresent()),
                optional(json, "selection").map(PlanJson::selection));
    }

    private static PlanDocument.Selection selection(Value json) {
        return new PlanDocument.Selection(
                texts(json, "limit"),
                list(json, "clusters", cluster -> texts(cluster, "hosts")),
                new PlanDocument.Checks(
                        texts(json, "checks"), texts(json, "tags"), texts(json, "skipTags"), texts(json, "frameworks")),
                texts(json, "required"));
    }

    private static PlanDocument.Target target(Value json) {
        return new PlanDocument.Target(
                text(json, "name"),
                text(json, "stage"),
                texts(json, "hosts"),
                text(json, "policyDigest"),
                text(json, "risk"),
                texts(json, "checks"),
                list(json, "lines", PlanJson::line));
    }

    private static PlanDocument.Line line(Value json) {
        String kind = text(json, "kind");
        return new PlanDocument.Line(
                Stream.of(PlanDocument.Kind.values())
                        .filter(known -> known.label().equals(kind))
                        .findFirst()
                        .orElseThrow(() -> invalid(json, "kind")),
                text(json, "text"),
                texts(json, "keys"),
                /* isOwn= */ false,
                "");
    }

    private static String text(Value parent, String name) {
        return string(field(parent, name), name);
    }

    private static List<String> texts(Value parent, String name) {
        return list(parent, name, item -> string(item, name));
    }

    private static String string(Value value, String name) {
        if (value instanceof Value.Scalar scalar && scalar.kind() == Value.Kind.STRING) {
            return scalar.text();
        }
        throw invalid(value, name);
    }

    private static <T> List<T> list(Value parent, String name, Function<Value, T> item) {
        if (field(parent, name) instanceof Value.Sequence list) {
            return list.items().stream().map(item).toList();
        }
        throw invalid(parent, name);
    }

    private static Value field(Value parent, String name) {
        return optional(parent, name).orElseThrow(() -> invalid(parent, name));
    }

    private static Optional<Value> optional(Value parent, String name) {
        return parent instanceof Value.Mapping map ? map.get(name) : Optional.empty();
    }

    private static IllegalArgumentException invalid(Value near, String name) {
        return new IllegalArgumentException("the field '%s' near line %d is missing or invalid"
                .formatted(name, near.where().line()));
    }
}
