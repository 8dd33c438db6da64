package holdfast.lab.embedded;

import holdfast.lab.access.HealthyAccess;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.config.keys.writer.openssh.OpenSSHKeyEncryptionContext;
import org.apache.sshd.common.config.keys.writer.openssh.OpenSSHKeyPairResourceWriter;

/**
 * Embedded nodes that act as a healthy cluster until the caller injects faults. Includes the key, known_hosts file, SSH
 * configuration and inventory that a client needs.
 */
public final class SimulatedCluster implements AutoCloseable {

    private final Path directory;
    private final List<SimulatedNode> nodes;
    private final Map<String, CertificateAuthority> authorities;
    private final List<Corosync> corosync;

    private SimulatedCluster(
            Path directory,
            List<SimulatedNode> nodes,
            Map<String, CertificateAuthority> authorities,
            List<Corosync> corosync) {
        this.directory = directory;
        this.nodes = List.copyOf(nodes);
        this.authorities = Map.copyOf(authorities);
        this.corosync = List.copyOf(corosync);
    }

    /**
     * Starts {@code size} healthy nodes, named {@code pve1}, {@code pve2} and so on.
     *
     * @param size 1 to 32; a single node is standalone
     */
    public static SimulatedCluster start(int size) throws IOException {
        return start(List.of(new HealthyNode.Group("practice", "pve", size)));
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
        return start(groups);
    }

    private static SimulatedCluster start(List<HealthyNode.Group> groups) throws IOException {
        Path directory = newDirectory();
        KeyPair login = SimulatedNode.newKey();
        List<SimulatedNode> nodes = new ArrayList<>();
        Map<String, CertificateAuthority> authorities = new HashMap<>();
        List<Corosync> corosync = new ArrayList<>();
        Instant started = Instant.now();
        for (HealthyNode.Group group : groups) {
            CertificateAuthority authority = new CertificateAuthority(group.cluster());
            List<SimulatedNode> members = new ArrayList<>();
            for (int i = 1; i <= group.size(); i++) {
                String name = group.node(i);
                SimulatedNode node = SimulatedNode.start(name, directory.resolve(name), login.getPublic());
                members.add(node);
                authorities.put(name, authority);
                HealthyNode.populate(node, i, group, authority, started);
            }
            for (SimulatedNode node : members) {
                // Lets the stand-ins replicate their writes to the cluster file system.
                node.file(
                        "/state/peers",
                        members.stream()
                                .filter(other -> other != node)
                                .map(other -> other.root() + "\n")
                                .collect(Collectors.joining()));
                // Pinned host keys. Proxmox VE pins RSA keys, which are too slow to generate for a fleet.
                if (members.size() > 1) {
                    members.forEach(other -> node.file(
                            "/etc/pve/nodes/" + other.name() + "/ssh_known_hosts",
                            other.name() + " " + PublicKeyEntry.toString(other.hostKey()) + "\n"));
                }
                String machine = newMachineId();
                node.file("/etc/machine-id", machine + "\n")
                        .file("/var/log/journal/%s/system.journal".formatted(machine), "");
                node.file("/etc/ssh/ssh_host_ed25519_key.pub", PublicKeyEntry.toString(node.hostKey()) + " root\n");
            }
            nodes.addAll(members);
            if (group.size() > 1) {
                Corosync own = new Corosync(group.cluster(), members);
                own.heal();
                corosync.add(own);
            }
        }
        SimulatedCluster cluster = new SimulatedCluster(directory, nodes, authorities, corosync);
        cluster.writeClientFiles(login);
        return cluster;
    }

    /** Returns an ID in systemd's format: a random UUID without dashes. */
    private static String newMachineId() {
        return UUID.randomUUID().toString().replace("-", "");
    }

    /** Whether this machine has the Perl modules that the nodes need. Debian's {@code perl-base} alone lacks them. */
    public static boolean hasPerlLibrary() throws InterruptedException {
        try {
            return new ProcessBuilder("perl", "-Mops", "-e", "1")
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            return false;
        }
    }

    /** Creates a directory with a short name, because users type it. */
    private static Path newDirectory() throws IOException {
        Path parent = Path.of(System.getProperty("java.io.tmpdir"));
        for (int attempt = 0; attempt < 100; attempt++) {
            Path candidate = parent.resolve(
                    "practice-%04x".formatted(ThreadLocalRandom.current().nextInt(1 << 16)));
            try {
                return Files.createDirectory(
                        candidate, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            } catch (FileAlreadyExistsException e) {
                // The name is taken: try another one.
            }
        }
        throw new IOException("cannot find an unused directory name in " + parent);
    }

    public List<SimulatedNode> nodes() {
        return nodes;
    }

    public SimulatedNode node(int number) {
        return nodes.get(number - 1);
    }

    /** Issues a certificate from the CA of the node's cluster, or of the first cluster for an unknown node. */
    public String certificate(String node, Duration left) {
        return authorities
                .getOrDefault(node, Objects.requireNonNull(authorities.get(node(1).name())))
                .issue(node, left);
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

    /** Returns the inventory file, which lists the nodes but no login user. */
    public Path inventory() {
        return directory.resolve("inventory.yml");
    }

    /** Returns the SSH configuration with the key and known hosts. The user is root unless {@code -u} overrides it. */
    public Path sshConfig() {
        return directory.resolve("ssh_config");
    }

    /** Returns the directory of the client files, which is removed on close. */
    public Path directory() {
        return directory;
    }

    /** Returns the number at the end of a node name. */
    private static int number(String node) {
        return Integer.parseInt(node.replaceFirst(".*\\D", ""));
    }

    /** Returns the cluster address of a node. */
    static String address(String node) {
        return "192.0.2." + (10 + number(node));
    }

    private void writeClientFiles(KeyPair login) throws IOException {
        Path key = directory.resolve("id_ed25519");
        Files.createFile(key, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        try (OutputStream out = Files.newOutputStream(key)) {
            OpenSSHKeyPairResourceWriter.INSTANCE.writePrivateKey(
                    login, "holdfast demo key", (OpenSSHKeyEncryptionContext) null, out);
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
        StringBuilder hosts = new StringBuilder(
                "all:\n  vars:\n    holdfast: { access: { administrators: [%s] }, updates: { supported_until: 2099-12-31 } }\n  hosts:\n"
                        .formatted(HealthyAccess.ADMINISTRATOR));
        StringBuilder known = new StringBuilder();
        StringBuilder hostBlocks = new StringBuilder();
        Set<String> taken = new HashSet<>();
        for (SimulatedNode node : nodes) {
            // Match the node's name, and its cluster address unless another cluster already uses it.
            String address = address(node.name());
            hostBlocks.append("Host ").append(node.name());
            if (taken.add(address)) {
                hostBlocks.append(' ').append(address);
            }
            hostBlocks
                    .append("\n    HostName 127.0.0.1\n    Port ")
                    .append(node.port())
                    .append('\n');
            hosts.append("    ")
                    .append(node.name())
                    .append(": { ansible_host: 127.0.0.1, ansible_port: ")
                    .append(node.port())
                    .append(" }\n");
            known.append(node.knownHostsLine()).append('\n');
        }
        Files.writeString(inventory(), hosts.toString());
        Files.writeString(directory.resolve("known_hosts"), known.toString());
        Files.writeString(sshConfig(), hostBlocks + """
                Host *
                    User root
                    IdentityFile %s
                    IdentitiesOnly yes
                    IdentityAgent none
                    UserKnownHostsFile %s
                    GlobalKnownHostsFile /dev/null
                """.formatted(key, directory.resolve("known_hosts")));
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
        for (int i = 0; i < nodes.size(); i++) {
            String name = nodes.get(i).name();
            List<String> daemons = new ArrayList<>(List.of("mon." + name, "osd." + 2 * i, "osd." + (2 * i + 1)));
            if (i < 2) {
                daemons.add("mds." + name);
            }
            for (String daemon : daemons) {
                nodes.get(i)
                        .file("/run/ceph/ceph-" + daemon + ".asok", "")
                        .file("/proc/net/unix", nodes.get(i).read("/proc/net/unix") + cephSocket(daemon))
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
            nodes.forEach(node ->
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
        nodes.forEach(node -> node.file(path, content));
        return this;
    }

    /** Writes files, keyed by path, on every node. */
    public SimulatedCluster share(Map<String, String> files) {
        files.forEach(this::share);
        return this;
    }

    /** Injects the demo's faults: one common real-world scenario per node. */
    public SimulatedCluster withDemoFaults() {
        // The installer's settings, which joining a cluster writes again.
        node(1).file("/etc/ssh/sshd_config", """
                Include sshd_config.d/*.conf
                PermitRootLogin yes
                KbdInteractiveAuthentication no
                UsePAM yes
                """).without("/etc/ssh/sshd_config.d/00-root.conf");
        if (nodes.size() > 1) {
            // A firewall that is enabled but not running, and a certificate that was not renewed.
            node(2).file("/state/pve-firewall", "inactive");
            String soon = certificate("pve2", Duration.ofDays(5));
            node(2).file("/etc/pve/local/pve-ssl.pem", soon).file("/state/served.pem", soon);
        }
        if (nodes.size() > 2) {
            // A clock without a time source, and a renewed certificate that was never loaded.
            node(3).file(
                            "/state/chrony-tracking",
                            "00000000,,0,0.000000000,0.000000000,0.000000000,0.000000000,0.000,0.000,0.000,1.000000000,1.000000000,0.0,Not synchronised\n");
            node(3).file("/state/served.pem", certificate("pve3", Duration.ofDays(40)));
        }
        return this;
    }

    /** Formats a timestamp for command output. */
    static String seconds(Instant instant) {
        return "%d.000000000".formatted(instant.getEpochSecond());
    }

    /** Cleans up on JVM exit, even if the process is interrupted. */
    public void closeAtExit() {
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, "practice-close"));
    }

    @Override
    public void close() {
        nodes.forEach(SimulatedNode::close);
        for (String file : List.of("id_ed25519", "inventory.yml", "known_hosts", "ssh_config")) {
            try {
                Files.deleteIfExists(directory.resolve(file));
            } catch (IOException e) {
                // A leftover in the system's temporary directory is not worth failing for.
            }
        }
        try {
            Files.deleteIfExists(directory);
        } catch (IOException e) {
            // As above.
        }
    }

    /** Saves at least 40 ms per command. This regroups packets, so it does not suit a test that counts round trips. */
    public SimulatedCluster withoutTcpDelays() {
        nodes().forEach(SimulatedNode::disableTcpDelays);
        return this;
    }
}
