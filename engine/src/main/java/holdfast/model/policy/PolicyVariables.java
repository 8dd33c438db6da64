package holdfast.model.policy;

import holdfast.base.problem.Problems;
import holdfast.base.text.Clean;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.Value.Mapping;
import holdfast.base.yaml.Value.Scalar;
import holdfast.base.yaml.Value.Sequence;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads {@code vars:}, in a policy or in a check file. A single value is a list of one. */
public final class PolicyVariables {

    /** A longer value is an error. */
    private static final int MAX_VALUE_LENGTH = 2000;

    /** Lowercase, so that it cannot replace a shell variable such as PATH. */
    public static final String NAME = "[a-z][a-z0-9_]{0,63}";

    private PolicyVariables() {}

    /** Returns the variables that have a valid value. An empty value leaves a variable unset. */
    public static Map<String, List<String>> read(Mapping map, Problems problems) {
        Map<String, List<String>> variables = new LinkedHashMap<>();
        map.entries().forEach((name, entry) -> {
            if (!name.matches(NAME)) {
                problems.add(
                        entry.where(),
                        "invalid variable name '%s': use lowercase letters, digits and '_'".formatted(name));
            } else if (!entry.value().isNull()) {
                List<Value> items = entry.value() instanceof Sequence list ? list.items() : List.of(entry.value());
                variables.put(
                        name,
                        items.stream()
                                .flatMap(item -> line(name, item, problems).stream())
                                .toList());
            }
        });
        return variables;
    }

    /** One line only, so that a value cannot add a line to a configuration file. */
    private static Optional<String> line(String name, Value item, Problems problems) {
        if (item instanceof Scalar scalar
                && scalar.kind() != Value.Kind.VAULT
                && !scalar.isNull()
                && scalar.text().equals(Clean.line(scalar.text(), MAX_VALUE_LENGTH))) {
            return Optional.of(scalar.text());
        }
        problems.add(
                item.where(),
                "the variable %s must be one line of plain text, a number, or a list of these".formatted(name));
        return Optional.empty();
    }
}
