package holdfast.lab.embedded;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Embedded nodes that act as a healthy cluster until a test stages faults. */
public final class SimulatedCluster extends EmbeddedCluster<SimulatedNode> {
    private final List<Corosync> corosync = new ArrayList<>();

    private SimulatedCluster(List<HealthyNode.Group> groups) throws IOException {
        super(groups, SimulatedNode::new);
        int first = 0;
        for (HealthyNode.Group group : groups) {
            if (group.size() > 1) {
                corosync.add(new Corosync(group.cluster(), nodes().subList(first, first + group.size())));
            }
            first += group.size();
        }
    }

    /** Starts 1 to 32 healthy nodes, named {@code pve1}, {@code pve2} and so on. A single node is standalone. */
    public static SimulatedCluster start(int size) throws IOException {
        return new SimulatedCluster(List.of(new HealthyNode.Group("practice", "pve", size)));
    }

    /**
     * Starts several healthy clusters, each with its own CA.
     *
     * @param sizes the number of nodes in each cluster, 1 to 99; a single node is standalone. The third node of the
     *     second cluster, {@code practice2}, is named {@code c2n3}
     */
    public static SimulatedCluster fleet(int... sizes) throws IOException {
        List<HealthyNode.Group> groups = new ArrayList<>();
        for (int size : sizes) {
            int number = groups.size() + 1;
            groups.add(new HealthyNode.Group("practice" + number, "c" + number + "n", size));
        }
        return new SimulatedCluster(groups);
    }

    /**
     * Starts the Proxmox VE API of a node on loopback, with a TLS certificate from the cluster CA for the node's name
     * and 127.0.0.1. Tokens, tickets, permissions, tasks and the access log work as on a container node. Requires perl
     * on this machine.
     *
     * @return the port
     */
    public int api(SimulatedNode node) throws IOException {
        CertificateAuthority authority =
                Optional.ofNullable(authorities.get(node.name())).orElseThrow();
        return node.serveApi(authority.identity(node.name(), Duration.ofDays(700)));
    }

    public SimulatedCluster withDemoFaults() {
        addDemoFaults();
        return this;
    }

    public SimulatedCluster withTcpDelays() {
        nodes().forEach(SimulatedNode::enableTcpDelays);
        return this;
    }

    private Corosync of(SimulatedNode node) {
        return corosync.stream()
                .filter(cluster -> cluster.has(node))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(node.name() + " is not a cluster member"));
    }

    /** Sets the number of links per member, 1 or 2. The second link uses 198.51.100.0/24. */
    public SimulatedCluster links(int count) {
        corosync.forEach(cluster -> cluster.links(count));
        return this;
    }

    /** Applies lines to the quorum section of corosync.conf, such as {@code wait_for_all: 1}. */
    public SimulatedCluster quorum(String... lines) {
        corosync.forEach(cluster -> cluster.options(List.of(lines)));
        return this;
    }

    /** Sets the number of votes of a member (default 1). */
    public SimulatedCluster votes(SimulatedNode node, int count) {
        of(node).votes(node, count);
        return this;
    }

    /**
     * Configures a QDevice and connects every member to it.
     *
     * @param algorithm {@code ffsplit} for one vote, {@code lms} for N-1 votes
     */
    public SimulatedCluster device(String algorithm) {
        corosync.forEach(cluster -> cluster.device(algorithm));
        return this;
    }

    /** Disables corosync encryption: {@code secauth: off}. */
    public SimulatedCluster secauthOff() {
        corosync.forEach(cluster -> cluster.secauth(false));
        return this;
    }

    /** Cuts the links between these members and all others. SSH keeps working on every node. */
    public SimulatedCluster partition(SimulatedNode... island) {
        of(island[0]).partition(List.of(island));
        return this;
    }

    /** Clears all corosync, link and QDevice faults. */
    public SimulatedCluster heal() {
        corosync.forEach(Corosync::heal);
        return this;
    }

    /** Stops corosync on these members. */
    public SimulatedCluster stopCorosync(SimulatedNode... members) {
        for (SimulatedNode node : members) {
            of(node).stop(node);
        }
        return this;
    }

    /** Starts corosync on a member. */
    public SimulatedCluster startCorosync(SimulatedNode node) {
        of(node).start(node);
        return this;
    }

    /**
     * Simulates {@code pvecm delnode} for a member that was not shut down and keeps running with the old configuration.
     */
    public SimulatedCluster remove(SimulatedNode member) {
        of(member).remove(member);
        return this;
    }

    /** Cuts link 0 or 1 between a member and all others. */
    public SimulatedCluster cutLink(int link, SimulatedNode node) {
        of(node).cutLink(link, node, Optional.empty());
        return this;
    }

    /** Cuts link 0 or 1 between two members. */
    public SimulatedCluster cutLink(int link, SimulatedNode node, SimulatedNode other) {
        of(node).cutLink(link, node, Optional.of(other));
        return this;
    }

    /** Simulates {@code pvecm expected} on this member, which affects its entire partition. */
    public SimulatedCluster lowerExpected(SimulatedNode node, int votes) {
        of(node).lowerExpected(node, votes);
        return this;
    }

    /** Makes the QDevice host unreachable from these members. */
    public SimulatedCluster cutOffFromDevice(SimulatedNode... members) {
        of(members[0]).cutDevice(List.of(members));
        return this;
    }

    /** Makes the QDevice host unreachable from all members. */
    public SimulatedCluster stopDeviceHost() {
        corosync.forEach(Corosync::cutDeviceFromAll);
        return this;
    }

    /** Stops corosync-qdevice on a member. */
    public SimulatedCluster stopDeviceDaemon(SimulatedNode node) {
        of(node).stopDevice(node);
        return this;
    }

    /** Changes corosync.conf, while one member keeps the old version both in its local file and in its daemon. */
    public SimulatedCluster keepOldConfiguration(SimulatedNode node) {
        of(node).keepOldConfiguration(node);
        return this;
    }

    /** Changes corosync.conf on all members, while one member's daemon keeps running with the old version. */
    public SimulatedCluster runOldConfiguration(SimulatedNode node) {
        of(node).runOldConfiguration(node);
        return this;
    }

    /**
     * Runs Ceph on all members, with a monitor and two OSDs on each ({@code osd.0} and {@code osd.1} on the first) and
     * a metadata server on the first two. Data is replicated to three members.
     */
    public SimulatedCluster ceph() {
        StringBuilder hosts = new StringBuilder();
        for (int i = 0; i < nodes().size(); i++) {
            String name = nodes().get(i).name();
            List<String> daemons = new ArrayList<>(List.of("mon." + name, "osd." + 2 * i, "osd." + (2 * i + 1)));
            if (i < 2) {
                daemons.add("mds." + name);
            }
            for (String daemon : daemons) {
                nodes().get(i)
                        .file("/run/ceph/ceph-" + daemon + ".asok", "")
                        .file("/proc/net/unix", nodes().get(i).read("/proc/net/unix") + cephSocket(daemon))
                        .file("/var/lib/ceph/" + daemon.replaceFirst("\\.", "/ceph-") + "/keyring", "");
            }
            hosts.append(name).append(' ').append(String.join(" ", daemons)).append('\n');
        }
        return share("/state/ceph", hosts.toString()).share("/etc/pve/ceph.conf", "[global]\n");
    }

    /** Stops these Ceph daemons, such as {@code osd.3}. Their replicas have not been recovered yet. */
    public SimulatedCluster stopCeph(String... daemons) {
        return crashCeph(daemons).share("/state/ceph.down", String.join("\n", daemons) + "\n");
    }

    /** Kills these Ceph daemons: their socket files remain, and Ceph has not noticed yet. */
    public SimulatedCluster crashCeph(String... daemons) {
        for (String daemon : daemons) {
            nodes().forEach(node ->
                    node.file("/proc/net/unix", node.read("/proc/net/unix").replace(cephSocket(daemon), "")));
        }
        return this;
    }

    private static String cephSocket(String daemon) {
        return "0000000000000000: 00000002 00000000 00010000 0001 01 20001 /var/run/ceph/ceph-%s.asok\n"
                .formatted(daemon);
    }

    /** Sets what {@code systemctl is-system-running} prints on a node, such as {@code stopping}. The node keeps its vote. */
    public SimulatedCluster systemState(SimulatedNode node, String state) {
        node.file("/state/system", state + "\n");
        return share("/state/system-" + address(node.name()), state + "\n");
    }

    /** Writes a file of {@code /etc/pve} on every node, as pmxcfs would. */
    public SimulatedCluster share(String path, String content) {
        nodes().forEach(node -> node.file(path, content));
        return this;
    }

    /** Writes files, keyed by path, on every node. */
    public SimulatedCluster share(Map<String, String> files) {
        files.forEach(this::share);
        return this;
    }
}
