package holdfast.audit.framework;

import holdfast.base.problem.Problems;
import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Clean;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Mapping;
import holdfast.base.yaml.Value.Scalar;
import holdfast.base.yaml.Value.Sequence;
import holdfast.base.yaml.Yaml;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads a framework file. A control is a list of check ids, a title, or a map with status, title, reason and checks. */
public final class FrameworkFile {

    /** A longer number of a control is an error. */
    private static final int MAX_NUMBER_LENGTH = 40;

    public static final String NAME = "[a-z][a-z0-9-]{0,39}";

    private static final List<String> KEYS =
            List.of("name", "title", "edition", "kind", "debian", "notice", "sections", "controls");
    private static final List<String> CONTROL_KEYS = List.of("status", "title", "reason", "checks");
    private static final List<String> STATUSES =
            Stream.of(Control.Coverage.values()).map(Control.Coverage::label).toList();
    private static final int MAX_TEXT = 2000;

    private final Problems problems = new Problems();
    private final Function<String, Optional<String>> titles;

    /** A framework file whose controls have not been read, because that may load the checks of other frameworks. */
    public record Source(String name, Mapping file) {

        /** Empty if the file names no edition. */
        public String edition() {
            return file.get("edition").orElse(null) instanceof Scalar edition ? edition.text() : "";
        }

        public SourceLocation where() {
            return file.get("name").orElse(file).where();
        }
    }

    private FrameworkFile(Function<String, Optional<String>> titles) {
        this.titles = titles;
    }

    /** Recognizes a framework by its key {@code controls}, or a name in place of an id; empty for any other file, and for invalid YAML. */
    public static Optional<Source> find(String file, String text) {
        if (text.contains("control")
                && Yaml.read(file, text, new Problems()).orElse(null) instanceof Mapping map
                && (map.get("controls").isPresent()
                        || (map.get("name").isPresent() && map.get("id").isEmpty()))) {
            return Optional.of(new Source(map.get("name").orElse(null) instanceof Scalar name ? name.text() : "", map));
        }
        return Optional.empty();
    }

    /**
     * Reads the controls.
     *
     * @param titles returns the title of a check; a control without a title has that of its first check
     * @throws holdfast.base.problem.ProblemsException if the file is invalid or names an unknown check
     */
    public static Framework parse(Source source, Function<String, Optional<String>> titles) {
        FrameworkFile file = new FrameworkFile(titles);
        Framework framework = file.framework(source.file());
        file.problems.throwIfAny();
        return framework;
    }

    private Framework framework(Mapping file) {
        allowOnly(file, KEYS);
        boolean hasScore =
                !choice(file, "kind", List.of("benchmark", "evidence")).equals("evidence");
        Map<String, String> sections = file.get("sections").map(this::texts).orElse(Map.of("", "Controls"));
        Mapping numbered = map(required(file, "controls"));
        List<Control> controls = new ArrayList<>();
        numbered.entries().forEach((number, entry) -> controls.add(control(number, entry.value(), hasScore)));
        Framework framework = new Framework(
                text(required(file, "name")),
                text(required(file, "title")),
                file.get("edition").map(this::text).orElse(""),
                file.get("debian").map(this::text).orElse(""),
                file.get("notice").map(this::text).orElse(""),
                sections,
                controls,
                hasScore);
        if (!framework.debian().matches("\\d*")) {
            problems.add(required(file, "debian").where(), "debian must be a release number, such as 13");
        }
        if (framework.checks().isEmpty() && problems.isEmpty()) {
            problems.add(numbered.where(), "no control has a check; list the ids that 'holdfast checks' shows");
        }
        controls.stream()
                .filter(control -> framework.section(control).isEmpty())
                .forEach(control -> problems.add(
                        numbered.get(control.number()).orElse(numbered).where(),
                        "control %s is in no section; its number must start with a key of 'sections' and a dot"
                                .formatted(control.number())));
        return framework;
    }

    private Control control(String number, Value value, boolean hasScore) {
        Mapping map = value instanceof Mapping full
                ? full
                : new Mapping(
                        value.where(),
                        Map.of(value instanceof Sequence ? "checks" : "title", new Value.Entry(value.where(), value)));
        allowOnly(map, hasScore ? CONTROL_KEYS : CONTROL_KEYS.subList(1, CONTROL_KEYS.size()));
        Value listed = map.get("checks").orElse(new Sequence(value.where(), List.of()));
        Map<String, String> relevance = listed instanceof Mapping ? texts(listed) : Map.of();
        List<String> checks = switch (listed) {
            case Sequence list ->
                list.items().stream().map(this::text).distinct().toList();
            case Mapping reasons -> List.copyOf(relevance.keySet());
            case Scalar one -> List.of(text(one));
        };
        checks.stream()
                .filter(id -> titles.apply(id).isEmpty())
                .forEach(
                        id -> problems.add(listed.where(), "unknown check '%s' (see 'holdfast checks')".formatted(id)));
        String title = map.get("title")
                .map(this::text)
                .or(() -> checks.stream().findFirst().map(id -> titles.apply(id).orElse("")))
                .orElseGet(() -> text(required(map, "title")));
        if (value instanceof Scalar && titles.apply(title).isPresent()) {
            problems.add(value.where(), "a single value is a title; for a check, write [%s]".formatted(title));
        }
        if (!number.equals(Clean.line(number, MAX_NUMBER_LENGTH))) {
            problems.add(value.where(), "a control's number must have at most 40 printable characters");
        }
        Control.Coverage coverage = !hasScore || value instanceof Scalar
                ? (checks.isEmpty() ? Control.Coverage.MANUAL : Control.Coverage.PARTLY_COVERED)
                : coverage(map, checks);
        return new Control(
                number, title, coverage, map.get("reason").map(this::text).orElse(""), checks, relevance);
    }

    private Control.Coverage coverage(Mapping control, List<String> checks) {
        Control.Coverage coverage = Control.Coverage.valueOf(
                choice(control, "status", STATUSES).toUpperCase(Locale.ROOT).replace('-', '_'));
        if (coverage != Control.Coverage.COVERED) {
            required(control, "reason");
        }
        if (checks.isEmpty()
                && problems.isEmpty()
                && (coverage == Control.Coverage.COVERED || coverage == Control.Coverage.PARTLY_COVERED)) {
            problems.add(control.where(), "a covered control needs checks; add them, or set 'status: manual'");
        }
        return coverage;
    }

    /** Returns one of the values. The first is the default. */
    private String choice(Mapping map, String key, List<String> values) {
        String given = map.get(key).map(this::text).orElse(values.getFirst());
        if (values.contains(given)) {
            return given;
        }
        problems.add(
                required(map, key).where(),
                "%s must be one of %s%s".formatted(key, String.join(", ", values), Problems.hint(given, values)));
        return values.getFirst();
    }

    private void allowOnly(Mapping map, List<String> keys) {
        map.entries().forEach((key, entry) -> {
            if (!keys.contains(key)) {
                problems.add(
                        entry.where(),
                        "unknown key '%s' (valid keys: %s)%s"
                                .formatted(key, String.join(", ", keys), Problems.hint(key, keys)));
            }
        });
    }

    private Value required(Mapping map, String key) {
        return map.get(key).orElseGet(() -> {
            problems.add(map.where(), "the key '%s' is missing".formatted(key));
            return new Scalar(map.where(), "", Value.Kind.STRING);
        });
    }

    private Mapping map(Value value) {
        if (value instanceof Mapping map) {
            return map;
        }
        problems.add(value.where(), "expected a map, not " + value.what());
        return new Mapping(value.where(), Map.of());
    }

    private Map<String, String> texts(Value value) {
        Map<String, String> texts = new LinkedHashMap<>();
        map(value).entries().forEach((key, entry) -> texts.put(Clean.line(key), text(entry.value())));
        return texts;
    }

    private String text(Value value) {
        if (value instanceof Scalar scalar && !scalar.isNull()) {
            return Clean.line(scalar.text().strip().replaceAll("\\s+", " "), MAX_TEXT);
        }
        problems.add(value.where(), "expected text, not " + value.what());
        return "";
    }
}
