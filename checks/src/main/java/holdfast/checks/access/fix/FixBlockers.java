package holdfast.checks.access.fix;

import holdfast.base.text.Plural;
import holdfast.checks.access.common.PveumAdvice;
import holdfast.model.access.Principal;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The reasons why a fix is refused, one per violation, and what to do instead. A fix must resolve the entire finding,
 * because it is verified by running the check again.
 */
public final class FixBlockers {

    private static final int MAX_REASONS = 6;
    private static final int MAX_STEPS = 12;

    private final List<String> reasons = new ArrayList<>();
    private final Set<Advice> steps = new LinkedHashSet<>();

    public void add(String reason, CharSequence... instead) {
        reasons.add(reason);
        steps.addAll(Advice.listOf(List.of(instead)));
    }

    /** Adds a reason whose step defines the permissions of a subject. */
    public void addUndefined(Principal subject, String reason, CharSequence define) {
        if (subject.kind() == Principal.Kind.TOKEN) {
            advise(PveumAdvice.findNeeds(subject.id()));
        }
        add(reason, define);
    }

    /** Adds a step that the operator can still take manually. */
    public void advise(CharSequence step) {
        steps.add(Advice.of(step));
    }

    public boolean isEmpty() {
        return reasons.isEmpty();
    }

    public AdvisedRemedy refused() {
        List<String> why = new ArrayList<>(reasons.stream().limit(MAX_REASONS).toList());
        if (reasons.size() > MAX_REASONS) {
            why.add("and " + Plural.count(reasons.size() - MAX_REASONS, "more similar reason"));
        }
        List<CharSequence> instead =
                new ArrayList<>(steps.stream().limit(MAX_STEPS).toList());
        instead.add("then run the fix again");
        return AdvisedRemedy.refused(String.join("; ", why), instead.toArray(CharSequence[]::new));
    }
}
