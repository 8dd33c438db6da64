package holdfast.model.fact;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * An item that violates a requirement, as input for a fix.
 *
 * @param found the item; empty if it is required but missing
 * @param attributes the attributes that must change: all compared ones for a missing item, and only {@link #EXISTS} for
 *     an item that must not exist
 * @param wanted for each of them, a value that satisfies all conditions; there is no entry if none can be derived, as
 *     for a pattern
 * @param conditions all conditions that the item must satisfy after any fix; empty for an item that must not exist
 */
public record Deviation(
        Optional<Observation> found, Set<String> attributes, Map<String, String> wanted, List<Condition> conditions) {

    public static final String EXISTS = "exists";

    public Deviation {
        attributes = Set.copyOf(attributes);
        wanted = Map.copyOf(wanted);
        conditions = List.copyOf(conditions);
    }

    public Deviation(Optional<Observation> found, Set<String> attributes, Map<String, String> wanted) {
        this(found, attributes, wanted, List.of());
    }

    public Optional<String> wanted(String attribute) {
        return Optional.ofNullable(wanted.get(attribute));
    }
}
