package holdfast.cli.init;

import holdfast.inventory.Host;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The inventory groups that init can propose. */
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
}
