package holdfast.audit.baseline;

import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.result.Finding;
import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.YamlParts;
import holdfast.format.StoredFormat;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the text of {@link BaselineWriter}. A file can have been merged or edited by hand, so nothing in it is ignored. */
public final class BaselineReader {

    /** The limit of a file in bytes. A scan with a larger one could exceed the program's default memory. */
    public static final int MAX_LENGTH = 64 << 20;

    static final int VERSION = StoredFormat.BASELINE.version();

    private static final String NO_BASELINE =
            "this is not a baseline file, which starts with \"format\" and \"checks\"";
    private static final String REPAIR = "; restore the file from Git, or delete it and approve a scan";

    private final Problems problems;
    private final Map<String, ApprovedFleet.Node> nodes = new HashMap<>();
    private final List<ApprovedFleet.Cluster> clusters = new ArrayList<>();
    private final Map<String, ApprovedFleet.Config> configsByLabel = new HashMap<>();

    /** Most results are the same on many nodes, which share one instance. */
    private final Map<ApprovedResult, ApprovedResult> distinctResults = new HashMap<>();

    private Set<String> checks = Set.of();
    private Map<String, String> returnedAccess = Map.of();
    private @Nullable SourceLocation start;
    private boolean hasFormat;

    private BaselineReader(Problems problems) {
        this.problems = problems;
    }

    /** Returns the content. It is empty if the text is blank, and after a problem. */
    public static Optional<ApprovedFleet> read(String file, Reader text, Problems problems) throws IOException {
        int before = problems.size();
        BaselineReader reader = new BaselineReader(problems);
        YamlParts.read(file, text, problems, reader::part);
        if (reader.start != null && !reader.hasFormat && problems.size() == before) {
            problems.add(reader.start, NO_BASELINE);
        }
        return reader.hasFormat && problems.size() == before ? Optional.of(reader.fleet()) : Optional.empty();
    }

    private ApprovedFleet fleet() {
        return new ApprovedFleet(checks, nodes, clusters, List.copyOf(configsByLabel.values()), returnedAccess);
    }

    /** A tool that sorts the keys leaves "checks" at the start, and moves "format" to the middle of the file. */
    private void part(Value part) {
        if (start == null) {
            start = part.where();
            if (!(part instanceof Value.Mapping map) || map.get("checks").isEmpty()) {
                problems.add(start, NO_BASELINE);
                return;
            }
        }
        Value.Mapping entries = mapping(part);
        if (entries.get("format").map(this::isSupported).orElse(true)) {
            entries.entries().forEach((key, entry) -> {
                switch (key) {
                    case "format" -> hasFormat = true;
                    case "checks" -> checks = Set.copyOf(texts(Optional.of(entry.value())));
                    case "returned access" -> returnedAccess = values(Optional.of(entry.value()), this::text);
                    default -> section(key, entry);
                }
            });
        }
    }

    private boolean isSupported(Value version) {
        Optional<String> refusal =
                version instanceof Value.Scalar format && format.text().matches("[1-9]\\d{0,8}")
                        ? StoredFormat.BASELINE.refusal(Long.parseLong(format.text()))
                        : Optional.of(NO_BASELINE);
        refusal.ifPresent(why -> problems.add(version.where(), why));
        return refusal.isEmpty();
    }

    private void section(String key, Value.Entry entry) {
        String kind = key.split(" ", 2)[0];
        String name = key.substring(Math.min(key.length(), kind.length() + 1));
        switch (name.isEmpty() ? "" : kind) {
            case "node" -> nodes.put(name, node(fields(entry.value(), "hostname", "cluster", "results")));
            case "cluster" -> clusters.add(cluster(fields(entry.value(), "name", "id", "members", "results")));
            case "configuration" ->
                configsByLabel.put(
                        name, config(fields(entry.value(), "key", "hosts", "changed entries", "removed entries")));
            case "item" -> item(name, entry);
            default -> damaged(entry.where(), "unknown key " + quoted(key));
        }
    }

    private ApprovedFleet.Node node(Value.Mapping fields) {
        return new ApprovedFleet.Node(
                fields.get("hostname").map(this::text), fields.get("cluster").map(this::text), results(fields));
    }

    private Map<String, ApprovedResult> results(Value.Mapping fields) {
        return Map.copyOf(values(
                required(fields, "results"),
                value -> distinctResults.computeIfAbsent(result(value), Function.identity())));
    }

    private ApprovedFleet.Cluster cluster(Value.Mapping fields) {
        return new ApprovedFleet.Cluster(
                requiredText(fields, "name"),
                fields.get("id").map(this::text),
                Set.copyOf(texts(required(fields, "members"))),
                results(fields));
    }

    private ApprovedFleet.Config config(Value.Mapping fields) {
        Map<String, Optional<String>> entries =
                values(fields.get("changed entries"), value -> Optional.of(text(value)));
        texts(fields.get("removed entries")).forEach(entry -> entries.put(entry, Optional.empty()));
        return new ApprovedFleet.Config(
                requiredText(fields, "key"), Set.copyOf(texts(required(fields, "hosts"))), new HashMap<>(), entries);
    }

    private void item(String labelAndName, Value.Entry entry) {
        String[] parts = labelAndName.split(" ", 2);
        ApprovedFleet.Config config = configsByLabel.get(parts[0]);
        if (config == null || parts.length == 1) {
            damaged(entry.where(), "this item does not follow the key " + quoted("configuration " + parts[0]));
        } else {
            config.items().put(parts[1].intern(), text(entry.value()));
        }
    }

    private ApprovedResult result(Value value) {
        if (value instanceof Value.Scalar scalar) {
            String[] words = scalar.text().split(" ", 2);
            List<Finding.Status> statuses = List.of(Finding.Status.PASS, Finding.Status.SKIP, Finding.Status.UNKNOWN);
            return new ApprovedResult(
                    choice(value, words[0], statuses, Finding.Status::label),
                    words.length == 1
                            ? Optional.empty()
                            : Optional.of(choice(value, words[1], List.of(SkipReason.values()), SkipReason::id)),
                    Optional.empty());
        }
        Value.Mapping fields = fields(value, "status", "severity", "faults", "details", "fingerprint");
        List<Finding.Status> statuses = List.of(Finding.Status.FAIL, Finding.Status.WAIVED);
        String fingerprint = requiredText(fields, "fingerprint");
        if (!fingerprint.matches("[0-9a-f]{32}")) {
            damaged(value.where(), "a fingerprint has 32 hexadecimal digits");
        }
        return new ApprovedResult(
                choice(value, requiredText(fields, "status"), statuses, Finding.Status::label),
                Optional.empty(),
                Optional.of(new ApprovedResult.Failure(
                        choice(value, requiredText(fields, "severity"), List.of(Severity.values()), Severity::label),
                        texts(required(fields, "faults")),
                        texts(fields.get("details")),
                        fingerprint)));
    }

    /** After a problem, the result is arbitrary. The same holds for the methods below. */
    private <T> T choice(Value where, String word, List<T> choices, Function<T, String> label) {
        for (T choice : choices) {
            if (label.apply(choice).equals(word)) {
                return choice;
            }
        }
        String labels = String.join(", ", choices.stream().map(label).toList());
        damaged(where.where(), "expected one of %s, but found %s".formatted(labels, quoted(word)));
        return choices.getFirst();
    }

    private Value.Mapping fields(Value value, String... names) {
        Value.Mapping map = mapping(value);
        map.entries().forEach((key, entry) -> {
            if (!List.of(names).contains(key)) {
                damaged(entry.where(), "unknown key " + quoted(key));
            }
        });
        return map;
    }

    private Value.Mapping mapping(Value value) {
        if (value instanceof Value.Mapping map) {
            return map;
        }
        damaged(value.where(), "expected a map, but found " + value.what());
        return new Value.Mapping(value.where(), Map.of());
    }

    private Optional<Value> required(Value.Mapping fields, String name) {
        if (fields.get(name).isEmpty()) {
            damaged(fields.where(), "the key %s is missing".formatted(quoted(name)));
        }
        return fields.get(name);
    }

    private String requiredText(Value.Mapping fields, String name) {
        return required(fields, name).map(this::text).orElse("");
    }

    private <T> Map<String, T> values(Optional<Value> map, Function<Value, T> reader) {
        Map<String, T> values = new HashMap<>();
        map.ifPresent(value -> mapping(value)
                .entries()
                .forEach((key, entry) -> values.put(key.intern(), reader.apply(entry.value()))));
        return values;
    }

    private List<String> texts(Optional<Value> list) {
        if (list.orElse(null) instanceof Value.Sequence sequence) {
            return sequence.items().stream().map(this::text).toList();
        }
        list.ifPresent(value -> damaged(value.where(), "expected a list, but found " + value.what()));
        return List.of();
    }

    private String text(Value value) {
        if (value instanceof Value.Scalar scalar) {
            // A command can read the same file again, or a proposal beside it. All of them then share their texts.
            return scalar.text().intern();
        }
        damaged(value.where(), "expected text, but found " + value.what());
        return "";
    }

    private void damaged(SourceLocation where, String what) {
        problems.add(where, what + REPAIR);
    }

    private static String quoted(String text) {
        return "\"" + Clean.line(text, TextSize.NAME) + "\"";
    }
}
