package holdfast.audit.check;

import holdfast.base.text.Plural;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Collects the faults that a check finds, and turns them into one failure. */
public final class Faults {

    private static final int SHOWN = 3;

    private final List<FaultMessage> faults = new ArrayList<>();
    private final Set<String> advice = new LinkedHashSet<>();

    /**
     * Adds a fault.
     *
     * @param step what to do about it; equal steps are shown once
     */
    public void add(FaultId id, String text, String step) {
        faults.add(new FaultMessage(id, text));
        if (advice.size() < 2 * SHOWN) {
            advice.add(step);
        }
    }

    /** Returns the failure, or nothing if there is no fault. */
    public Optional<Verdict> failure(String expected) {
        if (faults.isEmpty()) {
            return Optional.empty();
        }
        List<String> texts = faults.stream().map(FaultMessage::text).toList();
        String message = String.join("; ", texts.subList(0, Math.min(SHOWN, texts.size())));
        return Optional.of(FaultId.addTo(
                        Verdict.fail("%s%s", message, Plural.moreClauses(texts.size(), SHOWN)),
                        faults.stream().map(FaultMessage::id))
                .expected(expected)
                .actual(texts.getFirst())
                .evidence(texts)
                .advice(advice.toArray(String[]::new)));
    }
}
