package holdfast.checks.firewall;

import holdfast.base.text.Clean;
import holdfast.checks.firewall.FirewallObstacles.Harm;
import holdfast.model.accounts.KeptAccess;
import holdfast.model.policy.PolicyEntry;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Change.Precondition.Identity;
import holdfast.remote.remedy.Remedy;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects the results of a {@link TrafficComparison}. */
final class TrafficFindings {

    private static final int MAX_LINE = 4000;

    private final FirewallObstacles obstacles;
    private final Set<Change.Precondition> losses = new LinkedHashSet<>();
    private final Set<String> caveats = new LinkedHashSet<>();
    private final Set<String> notes = new LinkedHashSet<>();

    TrafficFindings(RequiredAccess access) {
        this.obstacles = new FirewallObstacles(access);
    }

    FirewallObstacles obstacles() {
        return obstacles;
    }

    /** Adds a reason that concerns the traffic of guests. */
    void refuse(String why, Collection<? extends CharSequence> instead) {
        obstacles.add(Harm.GUESTS, why).advising(instead.toArray(CharSequence[]::new));
    }

    /** Adds access that the fix ends. The plan lists it for the user to confirm. */
    void addLoss(String access) {
        addLoss(Change.Precondition.ends(Clean.line(access, MAX_LINE), ""));
    }

    void addLoss(String access, Identity identity) {
        addLoss(Change.Precondition.ends(Clean.line(access, MAX_LINE), "").identifiedBy(identity));
    }

    /** Adds a loss with the policy entries that prevent it. A saved plan without them has other keys. */
    void addLoss(String access, Identity identity, List<PolicyEntry> entries) {
        List<String> keys = identity.keys().stream()
                .map(key -> key + " (not in the policy)")
                .toList();
        addLoss(Change.Precondition.ends(Clean.line(access, MAX_LINE), "")
                .identifiedBy(Identity.of(keys))
                .keptBy(KeptAccess.step(entries)));
    }

    void addCaveat(String text) {
        caveats.add(text);
    }

    void addLoss(Change.Precondition query) {
        losses.add(query);
    }

    void addNote(String note) {
        notes.add(Clean.line(note, MAX_LINE));
    }

    Remedy addTo(Remedy.Steps steps) {
        if (!obstacles.isEmpty()) {
            return obstacles.refusal();
        }
        Remedy.Steps result = steps;
        for (Change.Precondition access : losses) {
            result = result.given(access);
        }
        for (String note : notes) {
            result = result.noting("%s", note);
        }
        for (String text : caveats) {
            result = result.caveat(text);
        }
        return result;
    }
}
