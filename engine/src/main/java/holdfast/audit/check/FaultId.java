package holdfast.audit.check;

import java.util.Collection;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Identifies one of several faults in a failure, independently of its wording.
 *
 * @param key the kind of fault, in kebab case
 * @param value the names, ids and settings that the fault is about
 */
public record FaultId(String key, String value) {

    /** Joins the parts into one value. The order within a collection does not matter. */
    public static FaultId of(String key, Object... parts) {
        return new FaultId(key, Stream.of(parts).map(FaultId::text).collect(Collectors.joining(" ")));
    }

    /** Adds each id to the failure with {@link Verdict.Fail#comparedOn}. */
    public static Verdict.Fail addTo(Verdict.Fail fail, Stream<FaultId> ids) {
        Verdict.Fail result = fail;
        for (var group : ids.collect(
                        Collectors.groupingBy(FaultId::key, Collectors.mapping(FaultId::value, Collectors.toList())))
                .entrySet()) {
            result = result.comparedOn(group.getKey(), group.getValue());
        }
        return result;
    }

    private static String text(Object part) {
        return switch (part) {
            case Collection<?> all -> all.stream().map(FaultId::text).sorted().collect(Collectors.joining(","));
            case FaultId id -> id.key() + "(" + id.value() + ")";
            case Enum<?> constant -> constant.name();
            default -> part.toString();
        };
    }
}
