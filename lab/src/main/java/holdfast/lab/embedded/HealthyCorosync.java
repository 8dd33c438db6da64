package holdfast.lab.embedded;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** Writes the files and the tools' output of a cluster with one link, in which every member is online and has one vote. */
record HealthyCorosync(String cluster, List<? extends EmbeddedNode> nodes) {
    void publish() {
        for (int id = 1; id <= nodes.size(); id++) {
            nodes.get(id - 1)
                    .file("/state/corosync", "active\n")
                    .file("/var/run/corosync.pid", "1200\n")
                    .file("/etc/pve/corosync.conf", configuration())
                    .file("/etc/corosync/corosync.conf", configuration())
                    .file("/etc/pve/.members", members(id))
                    .file("/state/quorum", quorum(id))
                    .file("/state/links", links(id))
                    .file("/state/cmap", map(id))
                    .file("/state/statistics", statistics());
        }
    }

    /** Repeats a text for each member. {@code %1$d} is its ID, {@code %2$s} its name and {@code %3$s} its address. */
    private String each(IntFunction<String> format) {
        StringBuilder text = new StringBuilder();
        for (int id = 1; id <= nodes.size(); id++) {
            text.append(format.apply(id).formatted(id, nodes.get(id - 1).name(), address(id)));
        }
        return text.toString();
    }

    private static String address(int id) {
        return "192.0.2." + (10 + id);
    }

    private String configuration() {
        return "logging {\n  debug: off\n  to_syslog: yes\n}\n\nnodelist {\n"
                + each(id ->
                        "  node {\n    name: %2$s\n    nodeid: %1$d\n    quorum_votes: 1\n    ring0_addr: %3$s\n  }\n")
                + "}\n\nquorum {\n  provider: corosync_votequorum\n}\n\n"
                + "totem {\n  cluster_name: %s\n  config_version: %d\n".formatted(cluster, nodes.size())
                + "  interface {\n    linknumber: 0\n  }\n  ip_version: ipv4-6\n  link_mode: passive\n  secauth: on\n  version: 2\n}\n\n";
    }

    private String members(int own) {
        return "{\n\"nodename\": \"%s\",\n\"version\": 9,\n"
                        .formatted(nodes.get(own - 1).name())
                + "\"cluster\": { \"name\": \"%s\", \"version\": %2$d, \"nodes\": %2$d, \"quorate\": 1 },\n\"nodelist\": {\n"
                        .formatted(cluster, nodes.size())
                + each(id -> "  \"%2$s\": { \"id\": %1$d, \"online\": 1, \"ip\": \"%3$s\"}"
                        + (id < nodes.size() ? ",\n" : "\n"))
                + "  }\n}\n";
    }

    private String quorum(int own) {
        return """
            Quorum information
            ------------------
            Date:             Sat Nov 21 23:37:28 2026
            Quorum provider:  corosync_votequorum
            Nodes:            %1$d
            Node ID:          %2$d
            Ring ID:          1.d
            Quorate:          Yes

            Votequorum information
            ----------------------
            Expected votes:   %1$d
            Highest expected: %1$d
            Total votes:      %1$d
            Quorum:           %3$d \s
            Flags:            Quorate\s

            Membership information
            ----------------------
                Nodeid      Votes Name
            """.formatted(nodes.size(), own, nodes.size() / 2 + 1)
                + each(id -> "%1$10d          1 %2$s" + (id == own ? " (local)\n" : "\n"));
    }

    private String links(int own) {
        return "Local node ID %d, transport knet\nLINK ID 0 udp\n\taddr\t= %s\n\tstatus:\n".formatted(own, address(own))
                + each(id -> "\t\tnodeid: %1$10d:\t" + (id == own ? "localhost\n" : "connected\n"));
    }

    private String statistics() {
        return each(id -> """
            stats.knet.node%1$d.link0.connected (u8) = 1
            stats.knet.node%1$d.link0.down_count (u32) = 1
            stats.knet.node%1$d.link0.latency_ave (u32) = 240
            """);
    }

    /** Lists the keys in the same order as corosync-cmapctl. */
    private String map(int own) {
        String ofCluster = """
            totem.cluster_name (str) = %s
            totem.config_version (u64) = %2$d
            totem.ip_version (str) = ipv4-6
            totem.link_mode (str) = passive
            totem.secauth (str) = on
            totem.version (u32) = 2
            totem.interface.0.bindnetaddr (str) = %3$s
            nodelist.local_node_pos (u32) = %4$d
            quorum.provider (str) = corosync_votequorum
            runtime.config.totem.consensus (u32) = 4380
            runtime.config.totem.token (u32) = 3650
            runtime.votequorum.ev_barrier (u32) = %2$d
            runtime.votequorum.highest_node_id (u32) = %2$d
            runtime.votequorum.lowest_node_id (u32) = 1
            runtime.votequorum.this_node_id (u32) = %5$d
            runtime.votequorum.two_node (u8) = 0
            """.formatted(cluster, nodes.size(), address(own), own - 1, own);
        String ofMembers = each(
                id -> """
            nodelist.node.POSITION.name (str) = %2$s
            nodelist.node.POSITION.nodeid (u32) = %1$d
            nodelist.node.POSITION.quorum_votes (u32) = 1
            nodelist.node.POSITION.ring0_addr (str) = %3$s
            runtime.members.%1$d.config_version (u64) = VERSION
            runtime.members.%1$d.status (str) = joined
            """.replace("POSITION", String.valueOf(id - 1)).replace("VERSION", String.valueOf(nodes.size())));
        return (ofCluster + ofMembers).lines().sorted().collect(Collectors.joining("\n", "", "\n"));
    }
}
