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
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.config.keys.writer.openssh.OpenSSHKeyEncryptionContext;
import org.apache.sshd.common.config.keys.writer.openssh.OpenSSHKeyPairResourceWriter;

/** Embedded nodes that act as healthy clusters, with the key, known_hosts file, SSH configuration and inventory that a client needs. */
public class EmbeddedCluster<N extends EmbeddedNode> implements AutoCloseable {

    private final Path directory;
    private final List<N> nodes = new ArrayList<>();
    final Map<String, CertificateAuthority> authorities = new HashMap<>();

    /** Creates a node, which the cluster then starts. */
    interface NodeFactory<N> {
        N create(String name, Path directory, PublicKey login) throws IOException;
    }

    /**
     * Starts {@code size} healthy nodes, named {@code pve1}, {@code pve2} and so on.
     *
     * @param size 1 to 32; a single node is standalone
     */
    public static EmbeddedCluster<EmbeddedNode> healthy(int size) throws IOException {
        return new EmbeddedCluster<>(List.of(new HealthyNode.Group("practice", "pve", size)), EmbeddedNode::new);
    }

    EmbeddedCluster(List<HealthyNode.Group> groups, NodeFactory<N> factory) throws IOException {
        directory = newDirectory();
        KeyPair login = EmbeddedNode.newKey();
        Instant started = Instant.now();
        for (HealthyNode.Group group : groups) {
            CertificateAuthority authority = new CertificateAuthority(group.cluster());
            List<N> members = new ArrayList<>();
            for (int i = 1; i <= group.size(); i++) {
                String name = group.node(i);
                N node = factory.create(name, directory.resolve(name), login.getPublic());
                node.server.start();
                members.add(node);
                authorities.put(name, authority);
                HealthyNode.populate(node, i, group, authority, started);
            }
            for (EmbeddedNode node : members) {
                // Lets the stand-ins replicate their writes to the cluster file system.
                node.file(
                        "/state/peers",
                        members.stream()
                                .filter(other -> !other.name().equals(node.name()))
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
                new HealthyCorosync(group.cluster(), members).publish();
            }
        }
        writeClientFiles(login);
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

    public List<N> nodes() {
        return List.copyOf(nodes);
    }

    public N node(int number) {
        return nodes.get(number - 1);
    }

    /** Issues a certificate from the CA of the node's cluster, or of the first cluster for an unknown node. */
    public String certificate(String node, Duration left) {
        return authorities.getOrDefault(node, authority()).issue(node, left);
    }

    /** Returns the CA of the first cluster. */
    public CertificateAuthority authority() {
        return Objects.requireNonNull(authorities.get(node(1).name()));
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
        for (EmbeddedNode node : nodes) {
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

    /** Injects the demo's faults: one common real-world scenario per node. */
    public void addDemoFaults() {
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
        nodes.forEach(EmbeddedNode::close);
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
}
