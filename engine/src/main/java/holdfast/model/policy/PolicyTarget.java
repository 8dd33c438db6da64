package holdfast.model.policy;

import java.util.Collection;
import java.util.Collections;
import java.util.List;

/**
 * The hosts that a policy entry is for.
 *
 * @param names one group, or hosts; empty for all hosts. An override can also mix them
 * @param key its key under {@code overrides}
 */
public record PolicyTarget(List<String> names, boolean isGroup, String key) {

    public static final PolicyTarget ALL = new PolicyTarget(List.of(), false, "");

    public PolicyTarget {
        names = List.copyOf(names);
    }

    public static PolicyTarget group(String name) {
        return name.equals("all") ? ALL : new PolicyTarget(List.of(name), true, name);
    }

    public static PolicyTarget hosts(List<String> names) {
        return new PolicyTarget(names, false, String.join(", ", names));
    }

    /** Returns the target of an existing override. */
    public static PolicyTarget ofKey(String key) {
        return new PolicyTarget(List.of(key.strip().split("\\s*,\\s*", -1)), false, key);
    }

    public boolean isAll() {
        return names.isEmpty();
    }

    /** The keys above its sections in a policy file. */
    public List<String> path() {
        return isAll() ? List.of() : List.of(Policies.OVERRIDES, key());
    }

    /** Whether it names this host or one of its groups. */
    public boolean includes(Collection<String> hostAndGroups) {
        return isAll() || !Collections.disjoint(names, hostAndGroups);
    }
}
