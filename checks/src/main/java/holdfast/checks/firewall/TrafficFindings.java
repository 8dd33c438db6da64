package holdfast.checks.firewall;

import holdfast.base.text.Clean;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;

/** Collects the results of a {@link TrafficComparison}, so that one refusal lists everything that must be resolved. */
final class TrafficFindings {

    private static final int MAX_LINE = 4000;

    private final Set<String> reasons = new LinkedHashSet<>();
    private final Set<String> advice = new LinkedHashSet<>();
    private final Set<Change.Precondition> ends = new LinkedHashSet<>();
    private final Set<String> notes = new LinkedHashSet<>();

    void refuse(String why, Collection<String> instead) {
        reasons.add(Clean.line(why, MAX_LINE));
        instead.forEach(step -> advice.add(Clean.line(step, MAX_LINE)));
    }

    void ends(String access) {
        ends(Change.Precondition.ends(Clean.line(access, MAX_LINE), ""));
    }

    void ends(Change.Precondition query) {
        ends.add(query);
    }

    void note(String note) {
        notes.add(Clean.line(note, MAX_LINE));
    }

    Remedy addTo(Remedy.Steps steps) {
        if (!reasons.isEmpty()) {
            return Remedy.refused(String.join("; ", reasons), advice.toArray(String[]::new));
        }
        Remedy.Steps result = steps;
        for (Change.Precondition access : ends) {
            result = result.given(access);
        }
        for (String note : notes) {
            result = result.noting("%s", note);
        }
        return result;
    }
}
