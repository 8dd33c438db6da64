package holdfast.audit.check;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Identifies one of several faults in a failure, independently of its wording.
 *
 * @param key the kind of fault, in kebab case
 * @param value the names, ids and settings that the fault is about
 */
public record FaultId(String key, String value) {

    private static final String QUALIFIER = "\u000b";

    /** Adds a value that distinguishes faults for waivers, and leaves the fingerprint as it is. */
    public FaultId qualified(String more) {
        return more.isEmpty() ? this : new FaultId(key, value + QUALIFIER + more);
    }

    /** Returns the {@code key=value} entries of a fingerprint: without what only waivers distinguish. */
    public static List<String> unqualified(Collection<String> entries) {
        return entries.stream()
                .map(entry -> entry.split(QUALIFIER, 2)[0])
                .filter(entry -> !entry.isEmpty())
                .toList();
    }

    /**
     * For a check that shows only its first fault: adds those of a later result, so that a waiver of the first does not
     * cover them. The fingerprint stays as it is.
     */
    public static Verdict withFurther(Verdict first, Verdict later) {
        if (!(first instanceof Verdict.Fail shown && later instanceof Verdict.Fail further)) {
            return first;
        }
        Verdict.Fail all = shown.alsoEvidence(List.of("further fault: " + further.because()));
        for (String entry : further.identity()) {
            all = all.comparedOn(QUALIFIER + entry.stripLeading());
        }
        return all;
    }

    /** Adds this entry to a failure, and leaves the fingerprint as it is. */
    public Verdict.Fail recordIn(Verdict.Fail fail) {
        return fail.comparedOn(QUALIFIER + key, value);
    }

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
