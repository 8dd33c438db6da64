package holdfast.audit.framework;

import holdfast.base.problem.Problems;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Mapping;
import holdfast.base.yaml.Value.Scalar;
import holdfast.base.yaml.Value.Sequence;
import holdfast.base.yaml.Yaml;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads a framework file. A control is a list of check ids, or a map with status, title, reason and checks. */
public final class FrameworkFile {

    private static final Set<String> CONTROL_KEYS = Set.of("status", "title", "reason", "checks");

    private final Problems problems = new Problems();
    private final Function<String, Optional<String>> titles;

    private FrameworkFile(Function<String, Optional<String>> titles) {
        this.titles = titles;
    }

    /**
     * Parses a file.
     *
     * @param titles returns the title of a check; a control without a title has that of its first check
     * @throws holdfast.base.problem.ProblemsException if the file is invalid or names an unknown check
     */
    public static Framework parse(String name, String text, Function<String, Optional<String>> titles) {
        FrameworkFile file = new FrameworkFile(titles);
        Optional<Value> document = Yaml.read(name, text, file.problems);
        file.problems.throwIfAny();
        Framework framework = file.framework(file.map(document.orElseThrow()));
        file.problems.throwIfAny();
        return framework;
    }

    private Framework framework(Mapping file) {
        Map<String, String> sections = new LinkedHashMap<>();
        Mapping titled = map(required(file, "sections"));
        titled.entries().keySet().forEach(number -> sections.put(number, text(required(titled, number))));
        List<Control> controls = new ArrayList<>();
        map(required(file, "controls"))
                .entries()
                .forEach((number, entry) -> controls.add(control(number, entry.value())));
        Framework framework = new Framework(
                text(required(file, "name")),
                text(required(file, "title")),
                text(required(file, "debian")),
                text(required(file, "notice")),
                sections,
                controls);
        controls.stream()
                .filter(control -> framework.section(control).isEmpty())
                .forEach(control ->
                        problems.add(titled.where(), "control %s is in no section".formatted(control.number())));
        return framework;
    }

    private Control control(String number, Value value) {
        Mapping map = value instanceof Sequence
                ? new Mapping(value.where(), Map.of("checks", new Value.Entry(value.where(), value)))
                : map(value);
        if (!CONTROL_KEYS.containsAll(map.entries().keySet())) {
            problems.add(value.where(), "a control has only the keys status, title, reason and checks");
        }
        List<String> checks = map.get("checks").orElse(null) instanceof Sequence list
                ? list.items().stream().map(this::text).toList()
                : List.of();
        checks.stream()
                .filter(id -> titles.apply(id).isEmpty())
                .forEach(id -> problems.add(value.where(), "unknown check " + id));
        String status = map.get("status").map(this::text).orElse(Control.Coverage.COVERED.label());
        Optional<Control.Coverage> coverage = Stream.of(Control.Coverage.values())
                .filter(one -> one.label().equals(status))
                .findFirst();
        boolean isCovered = coverage.equals(Optional.of(Control.Coverage.COVERED));
        if (coverage.isEmpty()
                || (checks.isEmpty() && (isCovered || coverage.get() == Control.Coverage.PARTLY_COVERED))) {
            problems.add(
                    value.where(), "control %s needs a valid status, and checks if it is covered".formatted(number));
        }
        return new Control(
                number,
                map.get("title")
                        .map(this::text)
                        .or(() -> checks.stream().findFirst().flatMap(titles))
                        .orElseGet(() -> text(required(map, "title"))),
                coverage.orElse(Control.Coverage.NOT_COVERED),
                isCovered ? map.get("reason").map(this::text).orElse("") : text(required(map, "reason")),
                checks);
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
        problems.add(value.where(), "expected a map");
        return new Mapping(value.where(), Map.of());
    }

    private String text(Value value) {
        if (value instanceof Scalar scalar) {
            return scalar.text();
        }
        problems.add(value.where(), "expected a single value");
        return "";
    }
}
