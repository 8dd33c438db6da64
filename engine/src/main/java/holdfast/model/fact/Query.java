package holdfast.model.fact;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What one requirement reads.
 *
 * @param subject the value of the kind's key, such as a path or a package name
 * @param options the options that are set
 * @param attributes the attributes that are compared; the others need not be read
 */
public record Query(String subject, Map<String, String> options, Set<String> attributes) {

    public Query {
        options = Map.copyOf(options);
        attributes = Set.copyOf(attributes);
    }

    public static Query of(String subject, String... attributes) {
        return new Query(subject, Map.of(), Set.of(attributes));
    }

    public Optional<String> option(String name) {
        return Optional.ofNullable(options.get(name));
    }
}
