package holdfast.model.proxmox;

import holdfast.remote.probe.RowFormat;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * On which members a guest can run, by the cluster's own files: {@code storage.cfg}, {@code replication.cfg}, the mappings of
 * devices, and HA's groups (Proxmox VE 8) and rules (9).
 *
 * @param storages by name
 * @param replicas the targets of a guest's enabled replication jobs, by the guest's number
 * @param jobTargets the same, including the disabled jobs
 * @param mappings the members that have a mapped device or directory, by its name
 * @param managed the guests that HA recovers, such as {@code vm:100}; not ignored or disabled ones
 * @param withoutFailback those that HA leaves on the member to which it has moved them
 * @param nodeAffinities HA's rules that a resource must or should run on some members
 * @param resourceAffinities HA's rules that resources run together or apart
 */
public record GuestPlacement(
        Map<String, Storage> storages,
        Map<String, Set<String>> replicas,
        Map<String, Set<String>> jobTargets,
        Map<String, Set<String>> mappings,
        Set<String> managed,
        Set<String> withoutFailback,
        List<NodeAffinity> nodeAffinities,
        List<ResourceAffinity> resourceAffinities) {

    /** A resource mapping, and a node that has its device. */
    private record MappingRow(String name, String node) {}

    public static final GuestPlacement NONE =
            new GuestPlacement(Map.of(), Map.of(), Map.of(), Map.of(), Set.of(), Set.of(), List.of(), List.of());

    /** The expected lines of HA's configuration, as {@code member-load.pl} prints it. */
    public static final Map<String, String> LINES = Map.of(
            "resources",
                    "#.*|(?:vm|ct):\\s*\\d+|group\\s+\\S+|failback(?:\\s+[01])?|state\\s+(?:started|enabled|stopped|disabled|ignored)",
            "groups", "#.*|group:\\s*\\S+|nodes\\s.+|(?:restricted|nofailback)(?:\\s+[01])?",
            "rules",
                    "#.*|(?:node|resource)-affinity:\\s*\\S+|affinity\\s+(?:positive|negative)|(?:nodes|resources)\\s.+|(?:strict|disable)(?:\\s+[01])?",
            "storages", "#.*|[a-z0-9_-]+:\\s*\\S+|nodes\\s.+|(?:shared|disable)(?:\\s+[01])?",
            "replication", "#.*|local:\\s*\\d+-\\d+|target\\s+\\S+|disable(?:\\s+[01])?",
            "watchdog", "open|armed");

    /** Storage types that are shared implicitly in either release (pve-storage, Storage/Plugin.pm). */
    public static final Set<String> SHARED =
            Set.of("cephfs", "cifs", "drbd", "glusterfs", "iscsi", "iscsidirect", "nfs", "nvmeof", "pbs", "rbd", "zfs");

    /**
     * A storage.
     *
     * @param shared whether all members see the same content
     * @param replicable whether its volumes can be replicated, which only {@code zfspool} supports
     * @param nodes the members that have it; empty for all
     */
    public record Storage(boolean shared, boolean replicable, Set<String> nodes) {
        public Storage {
            nodes = Set.copyOf(nodes);
        }

        boolean isOn(String node) {
            return nodes.isEmpty() || nodes.contains(node);
        }
    }

    /**
     * A node affinity rule, or a group.
     *
     * @param nodes the members with their priorities
     * @param except whether it applies to all members except these
     * @param strict whether it forbids the other members; otherwise they have the lowest priority
     */
    public record NodeAffinity(
            String name, Set<String> resources, Map<String, Integer> nodes, boolean except, boolean strict) {
        public NodeAffinity {
            resources = Set.copyOf(resources);
            nodes = Map.copyOf(nodes);
        }

        int priority(String node) {
            return nodes.containsKey(node) == except ? -1 : nodes.getOrDefault(node, 0);
        }
    }

    /**
     * A resource affinity rule.
     *
     * @param together whether the resources must run on the same member or on different ones
     */
    public record ResourceAffinity(String name, Set<String> resources, boolean together) {
        public ResourceAffinity {
            resources = Set.copyOf(resources);
        }
    }

    public GuestPlacement {
        storages = Map.copyOf(storages);
        replicas = Map.copyOf(replicas);
        jobTargets = Map.copyOf(jobTargets);
        mappings = Map.copyOf(mappings);
        managed = Set.copyOf(managed);
        withoutFailback = Set.copyOf(withoutFailback);
        nodeAffinities = List.copyOf(nodeAffinities);
        resourceAffinities = List.copyOf(resourceAffinities);
    }

    /** Whether a member can read the disks that a guest has in a storage. */
    public boolean reaches(String node, GuestConfig guest, String storage) {
        return shares(node, storage)
                || (replicates(node, guest, storage) && guest.synced().contains(node));
    }

    /** Whether a replication job covers a guest's disks in a storage, whether or not it has ever succeeded. */
    public boolean replicates(String node, GuestConfig guest, String storage) {
        Storage known = storages.get(storage);
        return known != null
                && known.isOn(node)
                && known.replicable()
                && !guest.unreplicated().contains(storage)
                && replicas.getOrDefault(guest.id().replaceFirst(".*:", ""), Set.of())
                        .contains(node);
    }

    /** Whether a storage is shared and available on a member. */
    public boolean shares(String node, String storage) {
        Storage known = storages.get(storage);
        return known != null && known.isOn(node) && known.shared();
    }

    public boolean hasMapping(String node, String mapping) {
        return mappings.getOrDefault(mapping, Set.of()).contains(node);
    }

    /** Whether a replicated guest has a job for the member. Proxmox VE migrates it to no other, even if its jobs are
     * disabled (QemuMigrate.pm). */
    public boolean followsReplication(String node, GuestConfig guest) {
        return jobTargets
                .getOrDefault(guest.id().replaceFirst(".*:", ""), Set.of(node))
                .contains(node);
    }

    /** Whether the node affinity rules allow HA to start the resource on the node. */
    public boolean allows(String node, String resource) {
        return affinities(resource).noneMatch(rule -> rule.strict() && rule.priority(node) < 0);
    }

    /** HA chooses among the available members with the highest priority (pve-ha-manager, Rules/NodeAffinity.pm). */
    public int priority(String node, String resource) {
        return affinities(resource).mapToInt(rule -> rule.priority(node)).min().orElse(0);
    }

    /** Returns those of the available members that the node affinity rules let HA choose for a resource. */
    public List<String> choices(List<String> available, String resource) {
        int highest = available.stream()
                .mapToInt(node -> priority(node, resource))
                .max()
                .orElse(0);
        return available.stream()
                .filter(node -> priority(node, resource) == highest && allows(node, resource))
                .toList();
    }

    /** Whether a resource is to return after a maintenance. It follows any resource that it must run with. */
    public boolean failsBack(String resource) {
        return !withoutFailback.containsAll(together(resource));
    }

    /** A resource inherits the rules of those that it must run with (pve-ha-manager, Rules.pm). */
    private Stream<NodeAffinity> affinities(String resource) {
        Set<String> group = together(resource);
        return nodeAffinities.stream().filter(rule -> !Collections.disjoint(rule.resources(), group));
    }

    /** The resource, and all that must run on the same member. */
    public Set<String> together(String resource) {
        Set<String> group = new HashSet<>(Set.of(resource));
        boolean grew = true;
        while (grew) {
            grew = false;
            for (ResourceAffinity rule : resourceAffinities) {
                grew |= rule.together()
                        && !Collections.disjoint(rule.resources(), group)
                        && group.addAll(rule.resources());
            }
        }
        return group;
    }

    /** The resources that must not run on the same member as this one. */
    public Set<String> apart(String resource) {
        Set<String> group = together(resource);
        return resourceAffinities.stream()
                .filter(rule -> !rule.together() && !Collections.disjoint(rule.resources(), group))
                .flatMap(rule -> rule.resources().stream())
                .flatMap(other -> together(other).stream())
                .filter(other -> !group.contains(other))
                .collect(Collectors.toSet());
    }

    /** Returns the names of the rules and groups that can forbid a member for this resource. */
    public List<String> restrictingRules(String resource) {
        return Stream.concat(
                        affinities(resource).filter(NodeAffinity::strict).map(NodeAffinity::name),
                        resourceRules(resource).map(ResourceAffinity::name))
                .toList();
    }

    /** Returns the names of the rules that keep this resource apart from others. */
    public List<String> separatingRules(String resource) {
        return resourceRules(resource)
                .filter(rule -> !rule.together())
                .map(ResourceAffinity::name)
                .toList();
    }

    private Stream<ResourceAffinity> resourceRules(String resource) {
        Set<String> group = together(resource);
        return resourceAffinities.stream().filter(rule -> !Collections.disjoint(rule.resources(), group));
    }

    /**
     * Parses the configuration files.
     *
     * @param mappings lines with a mapping's name and a member that has it
     */
    static GuestPlacement of(
            String storages, String replication, String mappings, String resources, String groups, String rules) {
        Map<String, Storage> byName = new HashMap<>();
        // Every node has this storage, even if it is not configured (pve-storage, Storage/Plugin.pm).
        byName.put("local", new Storage(false, false, Set.of()));
        for (SectionConfig.Section section : SectionConfig.parse(storages)) {
            if (!section.flag("disable")) {
                byName.put(
                        section.name(),
                        new Storage(
                                section.flag("shared") || SHARED.contains(section.type()),
                                section.type().equals("zfspool"),
                                section.name().equals("local") ? Set.of() : Set.copyOf(section.list("nodes"))));
            }
        }
        List<SectionConfig.Section> jobs = SectionConfig.parse(replication);
        Map<String, Set<String>> mapped = new HashMap<>();
        for (MappingRow row : RowFormat.words(MappingRow.class).recognized(mappings)) {
            mapped.computeIfAbsent(row.name(), name -> new HashSet<>()).add(row.node());
        }
        List<NodeAffinity> nodeAffinities = new ArrayList<>();
        List<ResourceAffinity> resourceAffinities = new ArrayList<>();
        List<SectionConfig.Section> managed = SectionConfig.parse(resources);
        groups(managed, SectionConfig.parse(groups), nodeAffinities);
        for (SectionConfig.Section rule : SectionConfig.parse(rules)) {
            Set<String> named = Set.copyOf(new HashSet<>(rule.list("resources")));
            Optional<String> affinity = rule.option("affinity").map(word -> word.toLowerCase(Locale.ROOT));
            if (rule.flag("disable")) {
                continue;
            }
            if (rule.type().equals("node-affinity")) {
                nodeAffinities.add(new NodeAffinity(
                        rule.name(),
                        named,
                        nodes(rule),
                        affinity.filter("negative"::equals).isPresent(),
                        rule.flag("strict")));
            } else if (rule.type().equals("resource-affinity")) {
                resourceAffinities.add(new ResourceAffinity(
                        rule.name(), named, affinity.filter("positive"::equals).isPresent()));
            }
        }
        return new GuestPlacement(
                byName,
                targets(jobs.stream().filter(job -> !job.flag("disable")).toList()),
                targets(jobs),
                mapped,
                managed.stream()
                        .filter(resource -> !resource.option("state").orElse("").matches("ignored|disabled"))
                        .map(GuestPlacement::id)
                        .collect(Collectors.toSet()),
                withoutFailback(managed, SectionConfig.parse(groups)),
                nodeAffinities,
                resourceAffinities);
    }

    /** Proxmox VE 9 has the option {@code failback} for each resource, and 8 has {@code nofailback} for each group. */
    private static Set<String> withoutFailback(
            List<SectionConfig.Section> resources, List<SectionConfig.Section> groups) {
        List<String> stickyGroups = groups.stream()
                .filter(group -> group.flag("nofailback"))
                .map(SectionConfig.Section::name)
                .toList();
        Set<String> found = new HashSet<>();
        for (SectionConfig.Section resource : resources) {
            boolean isOff = resource.option("failback").filter("0"::equals).isPresent();
            if (isOff || resource.option("group").filter(stickyGroups::contains).isPresent()) {
                found.add(id(resource));
            }
        }
        return found;
    }

    /** Returns the targets of these replication jobs, by the guest's number. */
    private static Map<String, Set<String>> targets(List<SectionConfig.Section> jobs) {
        Map<String, Set<String>> targets = new HashMap<>();
        for (SectionConfig.Section job : jobs) {
            String guest = job.name().replaceFirst("-.*", "");
            job.option("target")
                    .ifPresent(target -> targets.computeIfAbsent(guest, id -> new HashSet<>())
                            .add(target));
        }
        return targets;
    }

    private static void groups(
            List<SectionConfig.Section> resources,
            List<SectionConfig.Section> groups,
            List<NodeAffinity> nodeAffinities) {
        for (SectionConfig.Section group : groups) {
            nodeAffinities.add(new NodeAffinity(
                    group.name(),
                    resources.stream()
                            .filter(resource -> resource.option("group")
                                    .filter(group.name()::equals)
                                    .isPresent())
                            .map(GuestPlacement::id)
                            .collect(Collectors.toSet()),
                    nodes(group),
                    false,
                    group.flag("restricted")));
        }
    }

    private static String id(SectionConfig.Section resource) {
        return resource.type() + ":" + resource.name();
    }

    /** Parses a list such as {@code pve1:2,pve2}. */
    private static Map<String, Integer> nodes(SectionConfig.Section section) {
        return section.list("nodes").stream()
                .collect(Collectors.toMap(
                        node -> node.replaceFirst(":.*", ""),
                        node -> node.matches("[^:]*:\\d{1,9}") ? Integer.parseInt(node.replaceFirst(".*:", "")) : 0,
                        Math::max));
    }
}
