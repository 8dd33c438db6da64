package holdfast.inventory;

import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.policy.ApprovedAccess;
import holdfast.model.policy.PolicyOverride;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * An override that has not followed a change of the fleet.
 *
 * @param unmatched its names that match no host of the entire inventory
 * @param missed the hosts that lack its approvals, although it covers other members of their cluster
 */
public record OverrideGap(PolicyOverride override, List<String> unmatched, List<Host> missed) {

    /** Returns the overrides that have unmatched names or miss a member. */
    public static List<OverrideGap> all(Inventory inventory, List<ClusterHosts> clusters) {
        Set<String> names = new HashSet<>();
        for (Host host : inventory.hosts()) {
            names.add(host.name());
            names.addAll(host.groups());
        }
        return inventory.overrides().stream()
                .map(override -> new OverrideGap(
                        override,
                        override.names().stream()
                                .filter(name -> !names.contains(name))
                                .toList(),
                        isForOneHost(override, inventory) ? List.of() : missed(override, clusters)))
                .filter(gap -> !gap.unmatched.isEmpty() || !gap.missed.isEmpty())
                .toList();
    }

    /** Whether an override has the settings of one existing host. */
    public static boolean isForOneHost(PolicyOverride override, Inventory inventory) {
        return override.names().size() == 1
                && inventory.host(override.names().getFirst()).isPresent();
    }

    /** Returns the hosts that lack what an override gives to other members of their cluster. */
    public static List<Host> missed(PolicyOverride override, List<ClusterHosts> clusters) {
        return clusters.stream()
                .filter(cluster -> cluster.hosts().stream().anyMatch(host -> covers(override, host)))
                .flatMap(cluster -> cluster.hosts().stream()
                        .filter(host -> !covers(override, host) && lacks(override, host, cluster)))
                .toList();
    }

    private static boolean lacks(PolicyOverride override, Host host, ClusterHosts cluster) {
        return !ApprovedAccess.of(host.policy()).containsAll(override.approvals())
                || (override.access().isPresent()
                        && cluster.hosts().stream()
                                .anyMatch(other -> covers(override, other)
                                        && !other.policy()
                                                .accessRules()
                                                .equals(host.policy().accessRules())));
    }

    public static boolean covers(PolicyOverride override, Host host) {
        return override.names().contains(host.name()) || !Collections.disjoint(override.names(), host.groups());
    }

    /** Whether the override may be meant for a host that it does not cover. An unmatched name can be that of any host. */
    public boolean concerns(Host host) {
        return !covers(override, host) && (!unmatched.isEmpty() || missedNames().contains(host.name()));
    }

    public List<String> missedNames() {
        return missed.stream().map(Host::name).toList();
    }

    /** Says what is wrong with the override, without naming it. */
    public String problem() {
        List<String> parts = new ArrayList<>();
        if (!missed.isEmpty()) {
            parts.add("misses the cluster member%s %s"
                    .formatted(missed.size() == 1 ? "" : "s", Plural.list(missedNames(), 8)));
        }
        if (!unmatched.isEmpty()) {
            parts.add(
                    unmatched.equals(override.names())
                            ? "matches no host"
                            : "names '%s', which the inventory lacks".formatted(String.join("', '", unmatched)));
        }
        return Clean.line(String.join(", and ", parts), TextSize.SENTENCE);
    }
}
