package holdfast.acceptance;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The rows of the result that describe the nodes' software, from the output of {@code versions.sh}. */
final class Versions {

    private Versions() {}

    static Map<String, String> of(List<Survey> nodes) {
        Map<String, String> rows = new LinkedHashMap<>();
        rows.put("Nodes", "%d, virtualization: %s".formatted(nodes.size(), distinct(nodes, "machine")));
        rows.put("Kernel", distinct(nodes, "kernel"));
        rows.put("Packages", distinct(nodes, "package"));
        String unpublished = distinct(nodes, "unpublished");
        rows.put(
                "Proxmox's packages",
                unpublished.isEmpty() ? "yes" : "no: no package list that Proxmox has signed has this " + unpublished);
        return rows;
    }

    private static String distinct(List<Survey> nodes, String key) {
        Set<String> values = new LinkedHashSet<>();
        for (Survey node : nodes) {
            values.addAll(node.all(key));
        }
        return String.join(", ", values);
    }
}
