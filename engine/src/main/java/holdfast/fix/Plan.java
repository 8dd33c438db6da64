package holdfast.fix;

import holdfast.run.Alias;
import java.util.List;

/**
 * The changes that a fix will make; applied exactly as shown.
 *
 * @param targets nodes in inventory order, then clusters
 * @param refusals what is not fixed, and why
 * @param aliases the hosts that refer to the same machine as another host; the machine is changed once
 */
public record Plan(List<TargetPlan> targets, List<Refusal> refusals, List<Alias> aliases) {

    public Plan {
        aliases = List.copyOf(aliases);
        targets = List.copyOf(targets);
        refusals = List.copyOf(refusals);
    }

    /** Returns the targets that have changes. */
    public List<TargetPlan> changing() {
        return targets.stream().filter(TargetPlan::changes).toList();
    }
}
