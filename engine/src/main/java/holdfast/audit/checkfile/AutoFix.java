package holdfast.audit.checkfile;

import holdfast.remote.remedy.FixRisk;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Combines the fixes of failed rules. A fix is offered only if it covers every failure. */
final class AutoFix {

    private AutoFix() {}

    /** For {@code any:}, the first alternative that can be fixed. */
    static Optional<Remedy> firstOf(List<RuleResult> failed) {
        List<Remedy> remedies =
                failed.stream().flatMap(one -> one.remedy().get().stream()).toList();
        return remedies.stream()
                .filter(Remedy.Steps.class::isInstance)
                .findFirst()
                .or(() -> remedies.stream().findFirst());
    }

    static Optional<Remedy> allOf(List<RuleResult> results) {
        List<Remedy.Steps> parts = new ArrayList<>();
        for (RuleResult result : results) {
            if (result.status() == RuleResult.Status.FAIL) {
                Optional<Remedy> remedy = result.remedy().get();
                if (!(remedy.orElse(null) instanceof Remedy.Steps steps)) {
                    return remedy;
                }
                parts.add(steps);
            }
        }
        return results.stream()
                .filter(result -> result.status() == RuleResult.Status.UNKNOWN)
                .findFirst()
                .<Remedy>map(unknown -> Remedy.refused(
                        "a fix cannot be verified while part of the check is unknown",
                        "first resolve the unknown part: " + unknown.messages().getFirst()))
                .or(() -> Optional.of(merged(parts)));
    }

    static Remedy.Steps merged(List<Remedy.Steps> parts) {
        if (parts.size() == 1) {
            return parts.getFirst();
        }
        boolean hasManualSteps = parts.stream().anyMatch(part -> !part.manual().isEmpty());
        return new Remedy.Steps(
                distinct(parts, Remedy.Steps::changes),
                FixRisk.GUARDED,
                Set.copyOf(distinct(parts, Remedy.Steps::needs)),
                false,
                Collections.max(parts.stream().map(Remedy.Steps::settle).toList()),
                distinct(parts, Remedy.Steps::notes),
                hasManualSteps ? distinct(parts, Remedy.Steps::advice) : List.of(),
                Optional.empty());
    }

    private static <T> List<T> distinct(List<Remedy.Steps> parts, Function<Remedy.Steps, Collection<T>> items) {
        return parts.stream()
                .flatMap(part -> items.apply(part).stream())
                .distinct()
                .toList();
    }
}
