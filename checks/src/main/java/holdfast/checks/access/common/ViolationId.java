package holdfast.checks.access.common;

import holdfast.model.access.Permissions.HeldRole;
import holdfast.model.access.UserConfig.Grant;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Identifies a violation across runs, independently of wording, line numbers and order.
 *
 * @param key the kind of fault, in kebab case
 * @param details the affected objects and settings, as {@code name=value}
 */
public record ViolationId(String key, List<String> details) {

    public ViolationId {
        details = List.copyOf(details);
    }

    /** A fault of the given users, tokens, roles, realms or ACL entries. */
    public static ViolationId of(String key, Object subjects) {
        return new ViolationId(key, List.of()).with("subject", subjects);
    }

    /** Adds a detail. A collection counts as its elements, and a held role as the ACL entries that grant it. */
    public ViolationId with(String name, Object values) {
        return new ViolationId(
                key,
                Stream.concat(details.stream(), raw(values).map(value -> name + "=" + value))
                        .toList());
    }

    /** All details as one value, so that they stay associated with their subject. */
    public String value() {
        return details.stream().distinct().sorted().collect(Collectors.joining("\t"));
    }

    private static Stream<String> raw(Object value) {
        return switch (value) {
            case Collection<?> all -> all.stream().flatMap(ViolationId::raw);
            case HeldRole held -> held.grants().isEmpty() ? Stream.of(held.role()) : raw(held.grants());
            case Grant grant ->
                Stream.of("%d:%s:%s:%s"
                        .formatted(grant.propagate() ? 1 : 0, grant.path(), grant.subject(), grant.role()));
            default -> Stream.of(value.toString());
        };
    }
}
