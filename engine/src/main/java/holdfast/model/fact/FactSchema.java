package holdfast.model.fact;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The keys that a kind of fact accepts in a check file. The reader and the JSON Schema are both based on it.
 *
 * @param name the key that selects the kind
 * @param description what that key's value is
 * @param main the attribute that a matcher without an attribute name applies to
 * @param others the other attributes
 * @param options the keys that say what to read or write, and are not compared
 * @param fixable whether {@code fix: auto} is supported
 */
public record FactSchema(
        String name,
        String description,
        Attribute main,
        List<Attribute> others,
        List<Option> options,
        boolean fixable) {

    public FactSchema {
        others = List.copyOf(others);
        options = List.copyOf(options);
    }

    /** A key with a single value, which the fact validates. */
    public record Option(String name, String description) {}

    public List<Attribute> attributes() {
        return Stream.concat(Stream.of(main), others.stream()).toList();
    }

    public Optional<Attribute> attribute(String key) {
        return attributes().stream().filter(one -> one.name().equals(key)).findFirst();
    }
}
