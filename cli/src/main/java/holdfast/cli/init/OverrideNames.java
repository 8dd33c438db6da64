package holdfast.cli.init;

import holdfast.base.yaml.Value;
import holdfast.base.yaml.YamlEditor;
import holdfast.inventory.Host;
import holdfast.model.policy.Policies;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The names under which a cluster's settings can be stored in the policy's {@code overrides}. {@link OverrideQuestion}
 * chooses one of them.
 *
 * <p>Every host that matches the name gets the cluster's approvals. For a cluster {@code prod} with the hosts
 * {@code pve1} and {@code pve2}, the group {@code prod} is safe, and so is {@code pve1, pve2}. A group {@code rack3}
 * with the same two hosts is not, because the user may add unrelated hosts to it later.
 */
record OverrideNames(Fleet fleet, Survey cluster) {

    /** Returns the entry that this policy has for the cluster already. */
    Optional<String> existingEntry(String policy) {
        if (!(YamlEditor.find(policy, List.of(Policies.OVERRIDES)).orElse(null) instanceof Value.Mapping overrides)) {
            return Optional.empty();
        }
        return overrides.entries().keySet().stream()
                .filter(entry -> isEntryOfCluster(overrides, entry))
                .findFirst();
    }

    /** Returns the group that has the cluster's name and exactly its hosts. */
    Optional<String> namedGroup() {
        return matchingGroups().stream().filter(this::isNamedAfterCluster).findFirst();
    }

    /**
     * Returns the groups that could stand for the cluster, the most specific one last. A standalone node has none,
     * because its group is likely to get unrelated nodes.
     */
    List<String> candidateGroups() {
        return clusterName().isPresent() ? matchingGroups() : List.of();
    }

    /** Returns the names of the hosts as one entry, which is always safe. */
    String hostList() {
        return String.join(", ", hostNames());
    }

    /** The entry of a group with another name belongs to the cluster only if it holds the approved SSH keys. */
    private boolean isEntryOfCluster(Value.Mapping overrides, String entry) {
        List<String> names = List.of(entry.strip().split("\\s*,\\s*"));
        Set<String> allGroups =
                fleet.hosts().stream().flatMap(host -> host.groups().stream()).collect(Collectors.toSet());
        boolean hasApprovedKeys = YamlEditor.find(overrides, List.of(entry, "sshd", "authorized_keys"))
                .isPresent();
        boolean namesNoOtherGroup = names.stream().filter(allGroups::contains).allMatch(this::isNamedAfterCluster);
        return selectsExactlyCluster(names) && (hasApprovedKeys || namesNoOtherGroup);
    }

    private List<String> matchingGroups() {
        return HostGroups.of(fleet.hosts()).keySet().stream()
                .filter(group -> selectsExactlyCluster(List.of(group)))
                .filter(group -> !isGroupOfAllNodes(group))
                .toList();
    }

    /** A user's group such as {@code proxmox} has only this cluster today, but would also get the next one. */
    private boolean isGroupOfAllNodes(String group) {
        boolean isOnlyCluster = cluster.hosts().size() >= fleet.hosts().size();
        return fleet.isAdopted()
                && isOnlyCluster
                && InventoryChoice.USUAL_GROUP.matcher(group).matches();
    }

    /** Whether these names of hosts and groups select the cluster's members, and no other host of the inventory. */
    private boolean selectsExactlyCluster(List<String> names) {
        List<String> selected = fleet.allHosts().stream()
                .filter(host ->
                        names.contains(host.name()) || host.groups().stream().anyMatch(names::contains))
                .map(Host::name)
                .toList();
        // The hosts of members that could not be read are not known, so only their number is compared.
        int members = cluster.errors().isEmpty() ? cluster.nodes().size() : place().members();
        return selected.size() == members && selected.containsAll(hostNames());
    }

    /**
     * Whether a group has the cluster's name, with underscores instead of hyphens. In its own inventory, init extends a
     * name that is reserved or taken, as in {@code cluster_all} and {@code prod_2}.
     */
    private boolean isNamedAfterCluster(String group) {
        if (clusterName().isEmpty()) {
            return false;
        }
        String name = clusterName().get().replaceAll("\\W", "_");
        String pattern = fleet.isAdopted() ? name : "(cluster_)?" + name + "(_cluster)?(_\\d+)?";
        return group.replace('-', '_').matches("(?i)" + pattern);
    }

    private List<String> hostNames() {
        return cluster.hosts().stream().map(Host::name).toList();
    }

    /** Empty for a standalone node. */
    private Optional<String> clusterName() {
        return place().cluster().name();
    }

    private Survey.Place place() {
        return cluster.nodes().getFirst().place();
    }
}
