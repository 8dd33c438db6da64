package holdfast.cli.init;

import holdfast.inventory.Host;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Names a set of hosts by inventory group, so that the name also covers the hosts that are added later. */
final class HostGroups {

    private HostGroups() {}

    /** Returns the host names of each group but {@code all} and {@code ungrouped}, general groups first. */
    static Map<String, List<String>> of(List<Host> hosts) {
        Map<String, List<String>> groups = new LinkedHashMap<>();
        hosts.forEach(host -> host.groups().stream()
                .filter(group -> !group.matches("all|ungrouped"))
                .forEach(group -> groups.computeIfAbsent(group, first -> new ArrayList<>())
                        .add(host.name())));
        // In a pattern, the name of a host hides a group.
        hosts.forEach(host -> groups.remove(host.name()));
        return groups;
    }

    /** Returns the largest groups that have only selected hosts, and then the remaining hosts. */
    static List<String> covering(List<String> selected, Map<String, List<String>> groups) {
        List<String> names = new ArrayList<>();
        Set<String> all = Set.copyOf(selected);
        Set<String> rest = new LinkedHashSet<>(selected);
        for (Map.Entry<String, List<String>> group : groups.entrySet().stream()
                .sorted(Comparator.comparingInt(one -> -one.getValue().size()))
                .toList()) {
            if (all.containsAll(group.getValue()) && rest.removeAll(Set.copyOf(group.getValue()))) {
                names.add(group.getKey());
            }
        }
        names.addAll(rest);
        return names;
    }
}
