package holdfast.inventory;

import holdfast.model.policy.PolicyOverride;
import holdfast.model.policy.PolicyTarget;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Chooses the name under which a policy has the entries of a cluster. */
public final class PolicyTargets {

    private PolicyTargets() {}

    /** Prefers the group of an override for exactly these hosts, and then the group with the cluster's name. */
    public static PolicyTarget ofCluster(Inventory inventory, String cluster, List<String> hosts) {
        for (PolicyOverride override : inventory.overrides()) {
            List<String> names = override.names();
            if (Set.copyOf(names).equals(Set.copyOf(hosts))) {
                return PolicyTarget.ofKey(override.key());
            }
            if (names.size() == 1 && isGroupOf(inventory, names.getFirst(), hosts)) {
                return PolicyTarget.group(names.getFirst());
            }
        }
        return isGroupOf(inventory, cluster, hosts) ? PolicyTarget.group(cluster) : PolicyTarget.hosts(hosts);
    }

    private static boolean isGroupOf(Inventory inventory, String group, List<String> hosts) {
        Predicate<Host> isInGroup = host -> host.groups().contains(group);
        return inventory.groups().containsKey(group)
                && hosts.stream()
                        .allMatch(host -> inventory.host(host).filter(isInGroup).isPresent())
                && inventory.hosts().stream()
                                .filter(isInGroup)
                                .limit(hosts.size() + 1L)
                                .count()
                        == hosts.size();
    }
}
