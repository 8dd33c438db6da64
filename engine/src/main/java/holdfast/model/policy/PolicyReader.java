package holdfast.model.policy;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Entry;
import holdfast.base.yaml.Value.Kind;
import holdfast.base.yaml.Value.Mapping;
import holdfast.base.yaml.Value.Scalar;
import holdfast.base.yaml.Value.Sequence;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads one layer of a policy into settings by path and reports all errors in it. */
final class PolicyReader {

    /** A validated value. */
    record Setting(Object value, SourceLocation where) {}

    private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d{0,8})");
    private static final Pattern CHECK = Pattern.compile("[a-z0-9.*?-]{1,80}");
    private static final Pattern NODE = Pattern.compile("[A-Za-z0-9_*?][A-Za-z0-9_.:*?-]{0,252}");
    private static final Pattern DATE = Pattern.compile("\\d{4}-\\d{2}-\\d{2}");

    private static final Pattern FINAL_LINE_BREAKS = Pattern.compile("(?<!\\n)\\n++\\z");

    private static final Set<String> TOP_LEVEL_NAMES = PolicyKeys.all().stream()
            .map(key -> key.section().isEmpty() ? key.name() : key.section())
            .collect(Collectors.toCollection(LinkedHashSet::new));

    private static final String VARIABLE = "vars.";

    private final String prefix;
    private final Problems problems;

    private PolicyReader(String prefix, Problems problems) {
        this.prefix = prefix;
        this.problems = problems;
    }

    /**
     * Reads one layer.
     *
     * @param prefix the prefix of keys in messages: empty or {@code holdfast.}
     */
    static Map<String, Setting> read(Value layer, String prefix, Problems problems) {
        return new PolicyReader(prefix, problems).layer(layer);
    }

    /** Returns the valid part of one key's value. */
    static Optional<Object> valueOf(PolicyKey<?> key, Value value) {
        return new PolicyReader("", new Problems()).read(key.path(), key.syntax(), value);
    }

    static Optional<Waiver> waiverOf(Mapping item) {
        return new PolicyReader("", new Problems()).waiver(item);
    }

    private Map<String, Setting> layer(Value layer) {
        Map<String, Setting> settings = new LinkedHashMap<>();
        if (layer.isNull()) {
            return settings;
        }
        if (!(layer instanceof Mapping top)) {
            problems.add(
                    layer.where(),
                    (prefix.isEmpty() ? "a policy" : "holdfast") + " must be a map with keys such as 'sshd', not "
                            + layer.what());
            return settings;
        }
        top.entries().forEach((name, entry) -> {
            if (!TOP_LEVEL_NAMES.contains(name)) {
                unknown(entry, "", name, TOP_LEVEL_NAMES);
            } else {
                PolicyKeys.find(name)
                        .ifPresentOrElse(
                                key -> setting(key, entry, settings), () -> section(name, entry.value(), settings));
            }
        });
        return settings;
    }

    private void section(String section, Value value, Map<String, Setting> settings) {
        if (value.isNull()) {
            return;
        }
        if (!(value instanceof Mapping map)) {
            problems.add(
                    value.where(),
                    prefix + section + " must be a map with " + String.join(", ", namesIn(section)) + ", not "
                            + value.what());
            return;
        }
        map.entries()
                .forEach((name, entry) -> PolicyKeys.find(section + "." + name)
                        .ifPresentOrElse(
                                key -> setting(key, entry, settings),
                                () -> unknown(entry, section + ".", name, namesIn(section))));
    }

    private static List<String> namesIn(String section) {
        return PolicyKeys.all().stream()
                .filter(key -> key.section().equals(section))
                .map(PolicyKey::name)
                .toList();
    }

    private void unknown(Entry entry, String section, String name, java.util.Collection<String> names) {
        String suggestion = Problems.didYouMean(name, names)
                .map(right -> "did you mean " + right + "?")
                .or(() -> PolicyKeys.all().stream()
                        .filter(key -> key.name().equals(name))
                        .findFirst()
                        .map(key -> "did you mean " + prefix + key.path() + "?"))
                .orElseGet(() -> "valid keys are " + String.join(", ", names));
        problems.add(entry.where(), "unknown key " + prefix + section + name + "; " + suggestion);
    }

    private void setting(PolicyKey<?> key, Entry entry, Map<String, Setting> settings) {
        Value value = entry.value();
        read(key.path(), key.syntax(), value).ifPresent(right -> {
            if (key.syntax() instanceof ValueSyntax.Variables && right instanceof Map<?, ?> variables) {
                // One setting for each variable, so that a layer overrides only the ones that it names.
                variables.forEach((name, values) -> settings.put(VARIABLE + name, new Setting(values, value.where())));
            } else {
                settings.put(key.path(), new Setting(right, value.where()));
            }
        });
    }

    /** Returns the value if it is valid; otherwise reports the error. */
    private Optional<Object> read(String path, ValueSyntax type, Value value) {
        Optional<Object> read = switch (type) {
            case ValueSyntax.Choice(List<String> words) -> choice(words, value).map(word -> word);
            case ValueSyntax.Flag() -> flag(value).map(flag -> flag);
            case ValueSyntax.IntegerRange(int min, int max) ->
                integer(value, min, max).map(number -> number);
            case ValueSyntax.One(ItemFormat item) ->
                value instanceof Scalar scalar
                                && scalar.kind() != Kind.VAULT
                                && item.validationError(scalar.text()).isEmpty()
                        ? Optional.of(scalar.text())
                        : Optional.empty();
            case ValueSyntax.CaFilePath() -> {
                if (!(value instanceof Scalar scalar) || scalar.kind() == Kind.VAULT || scalar.isNull()) {
                    yield Optional.empty();
                }
                try {
                    yield Optional.of(CaFile.read(scalar.text(), value.where().file()));
                } catch (CaFile.InvalidCaFileException e) {
                    problems.add(value.where(), prefix + path + ": " + Clean.line(e.why(), TextSize.VALUE));
                    yield Optional.of(CaFile.NONE);
                }
            }
            case ValueSyntax.ListOf(ItemFormat item) -> list(path, type, item, value);
            case ValueSyntax.Maps maps -> maps(path, maps, value);
            case ValueSyntax.Variables() ->
                value instanceof Mapping map ? Optional.of(PolicyVariables.read(map, problems)) : Optional.empty();
            case ValueSyntax.Waivers() -> waivers(value);
        };
        if (read.isEmpty() && (value instanceof Scalar || !(isList(type) && value instanceof Sequence))) {
            problems.add(value.where(), prefix + path + " must be " + type.expected() + ", not " + shown(value));
        }
        return read;
    }

    private static boolean isList(ValueSyntax type) {
        return type instanceof ValueSyntax.ListOf
                || type instanceof ValueSyntax.Maps
                || type instanceof ValueSyntax.Waivers;
    }

    /** Returns the validated fields of each valid map; empty if {@code value} is not a list. */
    private Optional<Object> maps(String path, ValueSyntax.Maps type, Value value) {
        if (!(value instanceof Sequence sequence)) {
            return Optional.empty();
        }
        List<Map<String, Object>> all = new ArrayList<>();
        List<String> names = type.fields().stream().map(ValueSyntax.Field::name).toList();
        for (Value element : sequence.items()) {
            if (!(element instanceof Mapping map)) {
                problems.add(
                        element.where(),
                        prefix + path + ": " + type.one() + " must be a map with " + String.join(", ", names) + ", not "
                                + shown(element));
                continue;
            }
            int before = problems.size();
            map.entries().forEach((name, entry) -> {
                if (!names.contains(name)) {
                    unknown(entry, path + ".", name, names);
                }
            });
            Map<String, Object> fields = new LinkedHashMap<>();
            for (ValueSyntax.Field field : type.fields()) {
                Optional<Value> given = map.get(field.name()).filter(item -> !item.isNull());
                if (given.isPresent()) {
                    read(path + "." + field.name(), field.type(), given.get())
                            .ifPresent(right -> fields.put(field.name(), right));
                } else if (field.required()) {
                    problems.add(
                            map.where(),
                            prefix + path + ": " + type.one() + " is missing the required field '" + field.name()
                                    + "'");
                }
            }
            if (problems.size() == before) {
                all.add(fields);
            }
        }
        return Optional.of(List.copyOf(all));
    }

    private static String shown(Value value) {
        return value instanceof Scalar scalar && scalar.kind() != Kind.VAULT && !scalar.isNull()
                ? "\"" + Clean.line(scalar.text(), TextSize.NAME) + "\""
                : value.what();
    }

    private static Optional<String> choice(List<String> words, Value value) {
        if (words.contains("yes")) {
            Optional<Boolean> flag = flag(value);
            if (flag.isPresent()) {
                return Optional.of(flag.get() ? "yes" : "no");
            }
        }
        return value instanceof Scalar scalar && words.contains(scalar.text())
                ? Optional.of(scalar.text())
                : Optional.empty();
    }

    private static Optional<Boolean> flag(Value value) {
        return value instanceof Scalar scalar && scalar.kind() != Kind.VAULT
                ? switch (scalar.text().toLowerCase(Locale.ROOT)) {
                    case "true", "yes", "on" -> Optional.of(true);
                    case "false", "no", "off" -> Optional.of(false);
                    default -> Optional.empty();
                }
                : Optional.empty();
    }

    private static Optional<Integer> integer(Value value, int min, int max) {
        return value instanceof Scalar scalar && NUMBER.matcher(scalar.text()).matches()
                ? Optional.of(Integer.parseInt(scalar.text())).filter(number -> number >= min && number <= max)
                : Optional.empty();
    }

    /** Returns the valid items and reports the others; empty if {@code value} is not a list. */
    private Optional<Object> list(String path, ValueSyntax type, ItemFormat item, Value value) {
        if (!(value instanceof Sequence sequence)) {
            return Optional.empty();
        }
        Set<String> items = new LinkedHashSet<>();
        for (Value element : sequence.items()) {
            if (!(element instanceof Scalar scalar) || scalar.kind() == Kind.VAULT || scalar.isNull()) {
                problems.add(
                        element.where(),
                        prefix + path + " must be " + type.expected() + "; this item is " + element.what());
                continue;
            }
            Optional<String> error = item.validationError(scalar.text());
            if (error.isPresent()) {
                problems.add(scalar.where(), prefix + path + ": " + Clean.line(error.get(), TextSize.VALUE));
            } else if (!items.add(scalar.text())) {
                problems.add(scalar.where(), prefix + path + ": " + scalar.text() + " is listed twice");
            }
        }
        return Optional.of(List.copyOf(items));
    }

    private Optional<Object> waivers(Value value) {
        if (!(value instanceof Sequence sequence)) {
            return Optional.empty();
        }
        List<Waiver> waivers = new ArrayList<>();
        for (Value element : sequence.items()) {
            if (element instanceof Mapping map) {
                waiver(map).ifPresent(waivers::add);
            } else {
                problems.add(
                        element.where(),
                        prefix + "waivers: a waiver must be a map with "
                                + String.join(", ", ValueSyntax.Waivers.REQUIRED));
            }
        }
        return Optional.of(List.copyOf(waivers));
    }

    private Optional<Waiver> waiver(Mapping map) {
        int before = problems.size();
        List<String> known = new ArrayList<>(ValueSyntax.Waivers.REQUIRED);
        known.add("subjects");
        map.entries().forEach((name, entry) -> {
            if (!known.contains(name)) {
                unknown(entry, "waivers.", name, known);
            }
        });
        List<String> missing = ValueSyntax.Waivers.REQUIRED.stream()
                .filter(name -> map.get(name).filter(value -> !value.isNull()).isEmpty())
                .toList();
        if (!missing.isEmpty()) {
            problems.add(
                    map.where(),
                    prefix + "waivers: this waiver is missing " + String.join(", ", missing) + "; all of "
                            + String.join(", ", ValueSyntax.Waivers.REQUIRED) + " are required");
            return Optional.empty();
        }
        String check = text(map, "check", CHECK, "a check ID or glob such as certificate.*");
        String reason = text(map, "reason", null, "a single line of text");
        String owner = text(map, "owner", null, "the person or team responsible, on one line");
        String expires = text(map, "expires", DATE, "a date such as 2026-12-31");
        List<String> nodes = nodes(map);
        List<String> subjects = map.get("subjects").map(this::subjects).orElse(List.of());
        if (problems.size() > before) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Waiver(check, nodes, reason, owner, LocalDate.parse(expires), subjects));
        } catch (DateTimeException e) {
            problems.add(where(map, "expires"), prefix + "waivers.expires: invalid date " + expires);
            return Optional.empty();
        }
    }

    /** An empty list is an error, because removing the last subject must not waive the entire check. */
    private List<String> subjects(Value value) {
        List<Value> items = value instanceof Sequence sequence ? sequence.items() : List.of(value);
        List<String> subjects = items.stream()
                .map(item -> item instanceof Scalar scalar && scalar.kind() != Kind.VAULT && !item.isNull()
                        ? scalar.text()
                        : "")
                .toList();
        if (subjects.isEmpty()
                || subjects.stream().anyMatch(text -> text.isBlank() || !text.equals(Clean.line(text)))) {
            problems.add(
                    value.where(),
                    prefix
                            + "waivers.subjects must list at least one fault, each as one quoted line; remove the waiver, or use [\"*\"] for the entire check");
        }
        return subjects;
    }

    private List<String> nodes(Mapping map) {
        Value value = map.get("nodes").orElse(map);
        List<String> nodes = new ArrayList<>();
        List<Value> items = value instanceof Sequence sequence ? sequence.items() : List.of(value);
        for (Value item : items) {
            if (item instanceof Scalar scalar && NODE.matcher(scalar.text()).matches()) {
                nodes.add(scalar.text());
            } else {
                problems.add(item.where(), prefix + "waivers.nodes must be node names or globs, not " + shown(item));
            }
        }
        if (items.isEmpty()) {
            problems.add(
                    value.where(), prefix + "waivers.nodes is empty: list the nodes, or use [\"*\"] for all nodes");
        }
        return nodes;
    }

    private String text(Mapping map, String name, @org.jspecify.annotations.Nullable Pattern pattern, String expected) {
        Value value = map.get(name).orElse(map);
        // A block such as "reason: >" ends with a line break.
        String text = value instanceof Scalar scalar && scalar.kind() != Kind.VAULT
                ? FINAL_LINE_BREAKS.matcher(scalar.text()).replaceFirst("")
                : "";
        if (!text.isBlank()
                && text.equals(Clean.line(text))
                && (pattern == null || pattern.matcher(text).matches())) {
            return text;
        }
        problems.add(value.where(), prefix + "waivers." + name + " must be " + expected + ", not " + shown(value));
        return "";
    }

    private static SourceLocation where(Mapping map, String name) {
        return map.get(name).map(Value::where).orElse(map.where());
    }

    /** Builds a policy from settings that contain every key. */
    static Policy policy(Map<String, Setting> settings) {
        Map<String, Object> variables = new HashMap<>();
        settings.forEach((path, setting) -> {
            if (path.startsWith(VARIABLE)) {
                variables.put(path.substring(VARIABLE.length()), setting.value());
            }
        });
        return Policy.of(key -> key == PolicyKeys.VARS
                ? variables
                : Objects.requireNonNull(settings.get(key.path()), () -> key + " has no default in baseline.yml")
                        .value());
    }
}
