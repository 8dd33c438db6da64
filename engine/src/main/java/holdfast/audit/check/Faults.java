package holdfast.audit.check;

import holdfast.base.text.Plural;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the faults that a check finds, and turns them into one failure. */
public final class Faults {

    /** Beyond this number, only faults and steps of a further kind are shown. */
    private static final int SHOWN = 10;
    /** A finding cuts its message at 1,000 characters, and its actual value at 500. */
    private static final int MESSAGE_LENGTH = 980;

    private static final int ACTUAL_LENGTH = 380;

    private final List<FaultMessage> faults = new ArrayList<>();
    private final Set<String> kinds = new HashSet<>();
    private final Set<Advice> advice = new LinkedHashSet<>();

    /**
     * Adds a fault.
     *
     * @param step what to do about it; equal steps are shown once
     */
    public void add(FaultId id, String text, CharSequence step) {
        faults.add(new FaultMessage(id, text));
        if (kinds.add(id.key()) || advice.size() < SHOWN) {
            advice.add(Advice.of(step));
        }
    }

    /** Returns the failure, or nothing if there is no fault. */
    public Optional<Verdict> failure(String expected) {
        return faults.isEmpty()
                ? Optional.empty()
                : Optional.of(of(faults.stream()).expected(expected).advice(advice));
    }

    /** Returns a failure that shows each fault, for a check whose fix covers all of them or none. */
    public static Verdict.Fail of(Stream<FaultMessage> faults) {
        return of(faults, id -> false);
    }

    /** Returns a failure that shows each fault, and marks each one if the fix covers only some. */
    public static Verdict.Fail of(Stream<FaultMessage> faults, Predicate<FaultId> isFixable) {
        List<FaultMessage> all = faults.toList();
        List<FaultId> ids = all.stream().map(FaultMessage::id).toList();
        List<FaultMessage> marked = ids.stream().allMatch(isFixable)
                        || ids.stream().noneMatch(isFixable)
                ? all
                : all.stream()
                        .map(fault -> new FaultMessage(
                                fault.id(),
                                fault.text()
                                        + (isFixable.test(fault.id()) ? " [fixable by holdfast]" : " [manual fix]")))
                        .toList();
        return FaultId.addTo(Verdict.fail("%s", listed(marked, MESSAGE_LENGTH)), ids.stream())
                .actual(listed(all, ACTUAL_LENGTH))
                .evidence(marked.stream().map(FaultMessage::text).distinct().toList());
    }

    /** The first fault of each kind has precedence, so that many faults of one kind do not hide another kind. */
    private static String listed(List<FaultMessage> faults, int length) {
        List<String> texts = faults.stream().map(FaultMessage::text).distinct().toList();
        Map<String, String> firsts = new LinkedHashMap<>();
        faults.forEach(fault -> firsts.putIfAbsent(fault.id().key(), fault.text()));
        Set<String> shown = new HashSet<>();
        int used = 0;
        for (String text : Stream.concat(firsts.values().stream(), texts.stream())
                .distinct()
                .limit(Math.max(SHOWN, firsts.size()))
                .toList()) {
            used += text.length() + 2;
            if (used <= length || shown.isEmpty()) {
                shown.add(text);
            }
        }
        return joined(texts.stream().filter(shown::contains)) + Plural.moreClauses(texts.size(), shown.size());
    }

    /** Merges the independent failures of a check without a fix, so that the first does not hide the others. */
    public static Optional<Verdict> all(List<Optional<Verdict>> results) {
        List<Verdict.Fail> failures = results.stream()
                .flatMap(Optional::stream)
                .map(Verdict.Fail.class::cast)
                .toList();
        return failures.isEmpty() ? Optional.empty() : Optional.of(merged(failures));
    }

    /** Merges failures that have the check's severity. The first remedy applies, with the advice of all. */
    public static Verdict.Fail merged(List<Verdict.Fail> failures) {
        List<Advice> steps = failures.stream()
                .flatMap(one -> one.advice().stream())
                .distinct()
                .toList();
        return new Verdict.Fail(
                joined(failures.stream().map(Verdict::because)),
                joined(failures.stream().map(Verdict.Fail::expected)),
                joined(failures.stream().map(Verdict.Fail::actual)),
                failures.stream()
                        .flatMap(one -> one.evidence().stream())
                        .distinct()
                        .toList(),
                Optional.empty(),
                steps,
                failures.getFirst().remedy().map(remedy -> remedy.advising(steps)),
                failures.stream().flatMap(one -> one.identity().stream()).toList());
    }

    private static String joined(Stream<String> texts) {
        return texts.distinct().collect(Collectors.joining("; "));
    }
}
