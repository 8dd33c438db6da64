package holdfast.cli.init;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.base.yaml.Value;
import holdfast.base.yaml.YamlEditor;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import holdfast.inventory.Host;
import holdfast.model.policy.Policies;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Chooses the entry of {@code overrides} for a cluster. A group that only happens to have its hosts can get others. */
record OverrideNames(Fleet fleet, Prompts prompts) {

    /** Returns the cluster's entry in this policy, or the group with its name, or another group with exactly its hosts, or those hosts. */
    String choose(Survey cluster, String policy) {
        List<String> groups = HostGroups.of(fleet.hosts()).keySet().stream()
                .filter(group -> isExactly(cluster, List.of(group)))
                // A group of all Proxmox VE hosts would also get the next cluster.
                .filter(group -> !fleet.isAdopted()
                        || cluster.hosts().size() < fleet.hosts().size()
                        || !InventoryChoice.USUAL_GROUP.matcher(group).matches())
                .toList();
        String name = existing(cluster, policy)
                .or(() ->
                        groups.stream().filter(group -> hasName(cluster, group)).findFirst())
                .or(() -> otherGroup(cluster, groups))
                .orElse(cluster.hosts().stream().map(Host::name).collect(Collectors.joining(", ")));
        prompts.terminal()
                .out()
                .line("The settings for %s are stored below overrides, under: %s", cluster.name(), name);
        return name;
    }

    /** Returns the entry for exactly this cluster. That of another group counts only if it has the approved keys. */
    private Optional<String> existing(Survey cluster, String policy) {
        if (!(YamlEditor.find(policy, List.of(Policies.OVERRIDES)).orElse(null) instanceof Value.Mapping entries)) {
            return Optional.empty();
        }
        Set<String> groups =
                fleet.hosts().stream().flatMap(host -> host.groups().stream()).collect(Collectors.toSet());
        return entries.entries().keySet().stream()
                .filter(key -> {
                    List<String> names = List.of(key.strip().split("\\s*,\\s*"));
                    boolean hasKeys = YamlEditor.find(entries, List.of(key, "sshd", "authorized_keys"))
                            .isPresent();
                    return isExactly(cluster, names)
                            && (hasKeys
                                    || names.stream()
                                            .filter(groups::contains)
                                            .allMatch(group -> hasName(cluster, group)));
                })
                .findFirst();
    }

    /** Proposes the most specific group. A group with one standalone node is likely to get unrelated ones. */
    private Optional<String> otherGroup(Survey cluster, List<String> groups) {
        if (groups.isEmpty() || place(cluster).cluster().name().isEmpty()) {
            return Optional.empty();
        }
        if (!prompts.enabled()) {
            prompts.terminal()
                    .say(
                            "The group %s has exactly the hosts of %s. Every host that you add to it gets that cluster's approvals.",
                            groups.getLast(), cluster.name());
            return Optional.of(groups.getLast());
        }
        String listed = Clean.line(String.join(", ", groups), TextSize.SENTENCE);
        prompts.terminal()
                .out()
                .line(
                        "Every host that you add to the following group gets the approvals of %s. With 'none', they are stored under its host names.",
                        cluster.name());
        return prompts.optional(
                "Group that stands for this cluster (%s)".formatted(listed), Optional.of(groups.getLast()), answer -> {
                    if (!groups.contains(answer)) {
                        throw new UsageError("type 'none', or one of: " + listed);
                    }
                    return answer;
                });
    }

    /** Members that could not be read are only counted. */
    private boolean isExactly(Survey cluster, List<String> names) {
        List<Host> named = fleet.hosts().stream()
                .filter(host ->
                        names.contains(host.name()) || host.groups().stream().anyMatch(names::contains))
                .toList();
        return named.size()
                        == (cluster.errors().isEmpty()
                                ? cluster.nodes().size()
                                : place(cluster).members())
                && named.stream()
                        .map(Host::name)
                        .toList()
                        .containsAll(cluster.hosts().stream().map(Host::name).toList());
    }

    /** A group name has no hyphens, and init extends one that is reserved or taken. */
    private boolean hasName(Survey cluster, String group) {
        return place(cluster)
                .cluster()
                .name()
                .map(name -> name.replaceAll("\\W", "_"))
                .map(name -> fleet.isAdopted() ? name : "(cluster_)?" + name + "(_cluster)?(_\\d+)?")
                .filter(name -> group.replace('-', '_').matches("(?i)" + name))
                .isPresent();
    }

    private static Survey.Place place(Survey cluster) {
        return cluster.nodes().getFirst().place();
    }
}
