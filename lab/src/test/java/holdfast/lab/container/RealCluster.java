package holdfast.lab.container;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.Device;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Network.Ipam;
import com.github.dockerjava.api.model.Volume;
import holdfast.lab.access.HealthyAccess;
import holdfast.lab.access.LargeAccess;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.AbstractWaitStrategy;
import org.testcontainers.images.builder.Transferable;

/**
 * Container nodes on a private network with a time source, either standalone or as a real corosync cluster.
 *
 * <p>A node starts with the Proxmox VE installer's defaults: root password login is allowed and the firewall is
 * disabled. {@link #harden} makes all nodes pass the baseline policy.
 */
public final class RealCluster implements AutoCloseable {

    private static final String NFT = "holdfast-lab";

    /** The knet ports: 5405, plus one for each additional link. */
    private static final String KNET = "udp dport 5405-5412";

    /** A node network: its Docker name and address prefix. */
    private record Link(String network, String prefix) {
        String address(int member) {
            return prefix + (10 + member);
        }
    }

    private final List<Link> links;
    private final Optional<String> volume;
    private final LabKeys keys;
    private final GenericContainer<?> timeSource;
    private final Optional<GenericContainer<?>> deviceHost;
    private final List<RealNode> nodes;
    private final Release release;

    private RealCluster(
            List<Link> links,
            Optional<String> volume,
            LabKeys keys,
            GenericContainer<?> timeSource,
            Optional<GenericContainer<?>> deviceHost,
            List<RealNode> nodes,
            Release release) {
        this.links = List.copyOf(links);
        this.volume = volume;
        this.keys = keys;
        this.timeSource = timeSource;
        this.deviceHost = deviceHost;
        this.nodes = List.copyOf(nodes);
        this.release = release;
    }

    /**
     * Starts the cluster {@code lab} with nodes {@code pve1}, {@code pve2}, …, booted, quorate and time-synchronized.
     */
    public static RealCluster start(int size, Release release) {
        return of(size, release).start();
    }

    /** Starts standalone nodes {@code pve1}, {@code pve2}, …, booted and time-synchronized. */
    public static RealCluster standalone(int size, Release release) {
        return new Builder(size, release, false).start();
    }

    /**
     * Returns a builder for a cluster like that of {@link #start(int, Release)}.
     *
     * @param size the number of members, 2 to 5
     */
    public static Builder of(int size, Release release) {
        return new Builder(size, release, true);
    }

    /** Returns a builder for nodes like those of {@link #standalone(int, Release)}. */
    public static Builder standaloneBuilder(int size, Release release) {
        return new Builder(size, release, false);
    }

    /** The options of a cluster. */
    public static final class Builder {
        private final int size;
        private final Release release;
        private final boolean clustered;
        private final Map<String, Integer> votes = new HashMap<>();
        private List<String> quorum = List.of();
        private Optional<String> algorithm = Optional.empty();
        private int links = 1;
        private boolean secauth = true;
        private final List<Bind> readable = new ArrayList<>();

        private Builder(int size, Release release, boolean clustered) {
            this.size = size;
            this.release = release;
            this.clustered = clustered;
        }

        /**
         * Sets the number of links, 1 or 2, each with its own network and interface. The first uses the node's address.
         */
        public Builder links(int count) {
            if (count < 1 || count > 2) {
                throw new IllegalArgumentException("1 or 2 links, not " + count);
            }
            links = count;
            return this;
        }

        /** Sets lines of the quorum section of corosync.conf, such as {@code wait_for_all: 1}. */
        public Builder quorum(String... lines) {
            quorum = List.of(lines);
            return this;
        }

        /** Sets the number of votes of a member (default 1). */
        public Builder votes(String node, int count) {
            votes.put(node, count);
            return this;
        }

        /**
         * Adds a QDevice in a separate container, using Debian's corosync-qnetd and corosync-qdevice.
         *
         * @param chosen {@code ffsplit} for one vote, {@code lms} for N-1 votes
         */
        public Builder device(String chosen) {
            algorithm = Optional.of(chosen);
            return this;
        }

        /** Mounts a local directory read-only on the nodes. */
        public Builder readable(Path here, Path there) {
            readable.add(new Bind(here.toString(), new Volume(there.toString()), AccessMode.ro));
            return this;
        }

        /** Disables corosync encryption: {@code secauth: off}. */
        public Builder secauthOff() {
            secauth = false;
            return this;
        }

        /**
         * Starts the cluster and waits until all members are quorate, time-synchronized and connected to any QDevice.
         */
        public RealCluster start() {
            return RealCluster.start(this);
        }

        private String corosyncConf(List<Link> networks) {
            StringBuilder conf = new StringBuilder("logging {\n  debug: off\n  to_syslog: yes\n}\n\nnodelist {\n");
            for (int i = 1; i <= size; i++) {
                conf.append("  node {\n    name: pve%d\n    nodeid: %d\n    quorum_votes: %d\n"
                        .formatted(i, i, votes.getOrDefault("pve" + i, 1)));
                for (int link = 0; link < networks.size(); link++) {
                    conf.append("    ring%d_addr: %s\n"
                            .formatted(link, networks.get(link).address(i)));
                }
                conf.append("  }\n");
            }
            conf.append("}\n\nquorum {\n");
            algorithm.ifPresent(name -> conf.append("""
                      device {
                        model: net
                        net {
                          algorithm: %s
                          host: %s
                          tls: off
                        }
                        votes: %d
                      }
                    """.formatted(
                            name, deviceAddress(networks.getFirst().prefix()), name.equals("lms") ? size - 1 : 1)));
            conf.append("  provider: corosync_votequorum\n");
            quorum.forEach(line -> conf.append("  ").append(line).append('\n'));
            conf.append("}\n\ntotem {\n  cluster_name: lab\n  config_version: %d\n".formatted(size));
            for (int link = 0; link < networks.size(); link++) {
                conf.append("  interface {\n    linknumber: %d\n  }\n".formatted(link));
            }
            return conf
                    + "  ip_version: ipv4-6\n  link_mode: passive\n  secauth: %s\n  version: 2\n}\n\n"
                            .formatted(secauth ? "on" : "off");
        }
    }

    private static String deviceAddress(String prefix) {
        return prefix + 249;
    }

    private static RealCluster start(Builder wanted) {
        // ./verify counts these lines in the test reports.
        System.out.println("lab: booting a cluster");
        Release release = wanted.release;
        int size = wanted.size;
        boolean clustered = wanted.clustered;
        String image = LabEngine.image(release);
        DockerClient client = LabEngine.client();
        String id = "holdfast-lab-" + Long.toHexString(new SecureRandom().nextLong());
        List<Link> links = new ArrayList<>();
        for (int link = 0; link < wanted.links; link++) {
            String network = link == 0 ? id : id + "-link" + link;
            links.add(new Link(network, createNetwork(client, network)));
        }
        Link own = links.getFirst();
        String prefix = own.prefix();
        Optional<String> volume = clustered ? Optional.of(id) : Optional.empty();
        volume.ifPresent(name -> client.createVolumeCmd()
                .withName(name)
                .withLabels(LabEngine.labels())
                .exec());
        LabKeys keys;
        try {
            keys = LabKeys.generate();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        GenericContainer<?> timeSource = timeSource(image, own.network(), prefix + 250);
        Optional<GenericContainer<?>> deviceHost =
                wanted.algorithm.map(ignored -> deviceHost(image, own.network(), deviceAddress(prefix)));
        List<RealNode> nodes = new ArrayList<>();
        byte[] authkey = new byte[256];
        new SecureRandom().nextBytes(authkey);
        for (int i = 1; i <= size; i++) {
            Prepared container = container(image, links, "pve" + i, i);
            for (int peer = 1; peer <= size; peer++) {
                if (peer != i) {
                    container.withExtraHost("pve" + peer, own.address(peer));
                }
            }
            put(container, "authorized_keys", keys.publicKey() + "\n");
            put(container, "passwords", "root:" + keys.rootPassword() + "\ncarl:" + keys.carlPassword() + "\n");
            put(container, "timesource", prefix + 250 + "\n");
            if (clustered) {
                container.put("/etc/corosync/authkey", Transferable.of(authkey, 0400));
                container.put("/etc/corosync/corosync.conf", Transferable.of(wanted.corosyncConf(links), 0644));
                // The first member to boot writes these files for the cluster.
                guests(container, size);
            }
            nodes.add(new RealNode("pve" + i, own.address(i), container));
            container.withCreateContainerCmdModifier(command -> {
                HostConfig host = command.getHostConfig();
                if (host != null) {
                    List<Bind> binds = new ArrayList<>(wanted.readable);
                    binds.add(new Bind(
                            CPU_REPORT.toString(),
                            new Volume("/sys/devices/system/cpu/vulnerabilities"),
                            AccessMode.ro));
                    volume.ifPresent(name ->
                            binds.add(new Bind(name, new Volume("/var/lib/pve-cluster/shared"), AccessMode.rw)));
                    host.withBinds(binds);
                }
            });
        }
        RealCluster cluster = new RealCluster(links, volume, keys, timeSource, deviceHost, nodes, release);
        try {
            timeSource.start();
            deviceHost.ifPresent(host -> {
                host.start();
                cluster.startDeviceHost();
            });
            cluster.onEveryNode(node -> {
                node.start();
                node.awaitReady();
                // Otherwise host.package-integrity would read all packages in every test's scan.
                node.sh("find /var/lib/dpkg/info -name '*.md5sums' ! -name 'openssh-*' -delete");
                if (clustered) {
                    node.awaitQuorate();
                }
                if (deviceHost.isPresent()) {
                    node.startDeviceDaemon();
                }
                node.awaitSynchronized();
            });
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Adds two VMs and a container to every member (100 to 102 on pve1). Guest 100 is managed by HA. */
    private static void guests(Prepared container, int size) {
        for (int i = 1; i <= size; i++) {
            String folder = "pve/nodes/pve" + i;
            for (int guest = i * 100; guest < i * 100 + 2; guest++) {
                put(
                        container,
                        folder + "/qemu-server/" + guest + ".conf",
                        "boot: order=scsi0\ncores: 2\nmemory: 2048\nname: vm%d\nscsi0: local-lvm:vm-%d-disk-0,size=16G\n"
                                .formatted(guest, guest));
            }
            int guest = i * 100 + 2;
            put(
                    container,
                    folder + "/lxc/" + guest + ".conf",
                    "arch: amd64\ncores: 1\nhostname: ct%d\nmemory: 512\nostype: debian\nrootfs: local-lvm:vm-%d-disk-0,size=4G\nunprivileged: 1\n"
                            .formatted(guest, guest));
        }
        put(container, "pve/jobs.cfg", "vzdump: nightly\n\tschedule 02:00\n\tall 1\n\tprune-backups keep-daily=7\n");
        put(container, "pve/ha/resources.cfg", "vm: 100\n\tstate started\n\n");
    }

    private static String createNetwork(DockerClient client, String name) {
        DockerException last = null;
        for (int third = 1; third < 250; third++) {
            String prefix = "10.213." + third + ".";
            try {
                client.createNetworkCmd()
                        .withName(name)
                        .withLabels(LabEngine.labels())
                        .withIpam(new Ipam().withConfig(new Ipam.Config().withSubnet(prefix + "0/24")))
                        .exec();
                return prefix;
            } catch (DockerException e) {
                last = e;
                if (!String.valueOf(e.getMessage()).contains("overlap")) {
                    break;
                }
            }
        }
        throw new IllegalStateException("failed to create a network for the simulated nodes", last);
    }

    /** A container that gets its second network and its files before it boots. */
    private static final class Prepared extends GenericContainer<Prepared> {
        private final Map<String, String> extraNetworks;
        private final Map<String, Transferable> files = new TreeMap<>();

        Prepared(String image, Map<String, String> extraNetworks) {
            super(image);
            dockerClient = LabEngine.client();
            this.extraNetworks = Map.copyOf(extraNetworks);
        }

        void put(String path, Transferable file) {
            files.put(path, file);
        }

        @Override
        protected void containerIsCreated(String containerId) {
            extraNetworks.forEach((network, address) -> LabEngine.client()
                    .connectToNetworkCmd()
                    .withContainerId(containerId)
                    .withNetworkId(network)
                    .withContainerNetwork(
                            new ContainerNetwork().withIpamConfig(new ContainerNetwork.Ipam().withIpv4Address(address)))
                    .exec());
            if (!files.isEmpty()) {
                // Use a single archive, because Docker starts a large process for each copy.
                LabEngine.client()
                        .copyArchiveToContainerCmd(containerId)
                        .withTarInputStream(new ByteArrayInputStream(archive()))
                        .exec();
            }
        }

        private byte[] archive() {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes)) {
                for (Map.Entry<String, Transferable> file : files.entrySet()) {
                    file.getValue().transferTo(tar, file.getKey());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return bytes.toByteArray();
        }
    }

    private static Prepared bare(
            String image, String network, String name, String address, Map<String, String> extraNetworks) {
        return new Prepared(image, extraNetworks)
                .withImagePullPolicy(ignored -> false)
                .withNetworkMode(network)
                .withLabel(LabEngine.LABEL, LabEngine.RUN)
                .waitingFor(new AbstractWaitStrategy() {
                    @Override
                    protected void waitUntilReady() {
                        // Readiness depends on the node; see RealNode.
                    }
                })
                .withCreateContainerCmdModifier(
                        command -> command.withHostName(name).withIpv4Address(address));
    }

    private static GenericContainer<?> timeSource(String image, String network, String address) {
        return bare(image, network, "timesource", address, Map.of())
                .withCommand(
                        "/bin/sh",
                        "-c",
                        "printf 'local stratum 3\\nallow all\\n' > /run/time.conf"
                                + " && exec chronyd -d -x -u root -f /run/time.conf");
    }

    /** The corosync-qnetd package is stored in the image and only installed on this host. */
    private static GenericContainer<?> deviceHost(String image, String network, String address) {
        return bare(image, network, "qnetd", address, Map.of())
                .withCommand(
                        "/bin/sh",
                        "-c",
                        "dpkg -i /usr/share/holdfast-lab/repo/corosync-qnetd_*.deb && touch /run/installed"
                                + " && exec sleep infinity");
    }

    /** Replaces the kernel's report, so that results do not depend on the CPU of the test machine. */
    private static final Path CPU_REPORT = cpuReport();

    private static Path cpuReport() {
        try {
            Path directory = Files.createTempDirectory("holdfast-lab-cpu");
            directory.toFile().deleteOnExit();
            Files.writeString(directory.resolve("meltdown"), "Not affected\n")
                    .toFile()
                    .deleteOnExit();
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Prepared container(String image, List<Link> links, String name, int member) {
        Map<String, String> extraNetworks =
                links.stream().skip(1).collect(Collectors.toMap(Link::network, link -> link.address(member)));
        Link own = links.getFirst();
        return bare(image, own.network(), name, own.address(member), extraNetworks)
                .withTmpFs(Map.of("/run", "rw", "/run/lock", "rw", "/tmp", "rw,exec,mode=1777"))
                .withCreateContainerCmdModifier(command -> {
                    HostConfig host = command.getHostConfig();
                    if (host != null) {
                        // Avoid --privileged, which fails if the host itself lacks a capability.
                        host.withCapAdd(
                                        Capability.SYS_ADMIN,
                                        Capability.NET_ADMIN,
                                        Capability.NET_RAW,
                                        Capability.SYS_NICE,
                                        Capability.SYS_TIME,
                                        Capability.SYS_PTRACE,
                                        Capability.IPC_LOCK)
                                .withSecurityOpts(List.of("seccomp=unconfined", "apparmor=unconfined"))
                                .withCgroupnsMode("private")
                                // Corosync fills Docker's 64 MiB in minutes.
                                .withShmSize(256L << 20)
                                .withDevices(new Device("rwm", "/dev/fuse", "/dev/fuse"));
                    }
                });
    }

    private static void put(Prepared container, String name, String content) {
        container.put("/etc/holdfast-lab/" + name, Transferable.of(content, 0600));
    }

    public List<RealNode> nodes() {
        return nodes;
    }

    /** Returns a node by name, such as {@code pve1}. */
    public RealNode node(String name) {
        return nodes.stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no node " + name));
    }

    public LabKeys keys() {
        return keys;
    }

    public Release release() {
        return release;
    }

    /** Returns the nodes' network in CIDR notation. */
    public String subnet() {
        return links.getFirst().prefix() + "0/24";
    }

    /** Returns this machine's address as seen by the nodes. */
    public String controller() {
        return links.getFirst().prefix() + "1";
    }

    /** Returns a known_hosts file next to the private key, with the host keys as of the first call. */
    public Path knownHosts() {
        try {
            Path file = keys.directory().resolve("known_hosts");
            if (!Files.exists(file)) {
                Files.writeString(file, nodes.stream().map(RealNode::knownHosts).collect(Collectors.joining()));
                file.toFile().deleteOnExit();
            }
            return file;
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns a YAML inventory with the nodes in group {@code lab}, for a login user. ops has passwordless sudo. */
    public String inventory(String user) {
        StringBuilder yaml = new StringBuilder("all:\n  children:\n    lab:\n      vars:\n");
        yaml.append(
                "        holdfast: { access: { administrators: [%s] }, cluster: { max_latency_ms: 60000 }, updates: { supported_until: 2099-12-31 } }\n"
                        .formatted(HealthyAccess.ADMINISTRATOR));
        yaml.append("        ansible_user: ").append(user).append('\n');
        yaml.append("        ansible_ssh_private_key_file: ")
                .append(keys.privateKey())
                .append('\n');
        yaml.append("        ansible_become: ").append(!user.equals("root")).append('\n');
        yaml.append("      hosts:\n");
        for (RealNode node : nodes) {
            yaml.append("        ")
                    .append(node.name())
                    .append(": { ansible_host: ")
                    .append(node.address())
                    .append(" }\n");
        }
        return yaml.toString();
    }

    /**
     * Makes every node pass the baseline policy: no password logins, root login by key from peers only, the firewall
     * enabled with policy DROP, the users and tokens of {@link HealthyAccess}, and a recorded configuration backup. Log
     * in as ops afterwards.
     */
    public void harden() {
        String peers = nodes.stream().map(RealNode::address).collect(Collectors.joining(","));
        onEveryClusterOnce(this::enableFirewall);
        onEveryNode(node -> node.sshd("00-b-lab.conf", """
                PasswordAuthentication no
                KbdInteractiveAuthentication no
                PermitRootLogin no
                KexAlgorithms -ecdh-sha2-*,diffie-hellman-group14-*
                MACs hmac-sha2-256-etm@openssh.com,hmac-sha2-512-etm@openssh.com,umac-128-etm@openssh.com
                Match User root Address %s
                    PermitRootLogin prohibit-password
                """.formatted(peers)));
        access(HealthyAccess.files(Instant.now()));
        onEveryNode(RealNode::recordBackup);
        onEveryNode(RealNode::useMirror);
        onEveryNode(RealNode::awaitFirewall);
        if (volume.isPresent()) {
            // HA's daemons write their first status up to five seconds after a new cluster has quorum.
            onEveryNode(node -> node.await("running HA", "ls /etc/pve/ha/manager_status /etc/pve/local/lrm_status"));
        }
    }

    /** Runs on one member of a cluster, or on every standalone node. */
    private void onEveryClusterOnce(Consumer<RealNode> work) {
        if (volume.isPresent()) {
            work.accept(nodes.getFirst());
        } else {
            onEveryNode(work);
        }
    }

    private void enableFirewall(RealNode node) {
        node.writeFile(
                "/etc/pve/firewall/cluster.fw",
                "[OPTIONS]\nenable: 1\npolicy_in: DROP\n\n[IPSET management]\n" + subnet() + "\n");
    }

    /** Installs the users, tokens and permissions of a large cluster, including their faults. */
    public void access(LargeAccess access) {
        access(access.files());
    }

    /** Replaces {@code user.cfg}. Secrets and second factors are unchanged. */
    public void access(String userCfg) {
        onEveryClusterOnce(node -> node.writeFile("/etc/pve/user.cfg", userCfg));
    }

    /** Writes files by path: those under {@code /etc/pve} once per cluster, all others on every node. */
    private void access(Map<String, String> files) {
        Map<String, String> shared = new HashMap<>(files);
        shared.keySet().removeIf(path -> !path.startsWith("/etc/pve/"));
        Map<String, String> own = new HashMap<>(files);
        own.keySet().removeAll(shared.keySet());
        onEveryClusterOnce(node -> node.writeFiles(shared));
        onEveryNode(node -> {
            node.writeFiles(own);
            node.sh("chown -R www-data:www-data /var/log/pveproxy");
        });
    }

    /**
     * Creates a token with pveum.
     *
     * @param options options for {@code pveum user token add}
     * @return the token secret
     */
    public String token(String user, String name, String... options) {
        return nodes.getFirst().token(user, name, options);
    }

    /** Shortens the delays of API rejections (3 s) and of writes without quorum (10 s) to under a second. */
    public void shortenDelays() {
        onEveryNode(RealNode::shortenDelays);
    }

    // Fault injection.

    /** Cuts the corosync links between these nodes and all others. SSH keeps working on every node. */
    public void partition(RealNode... island) {
        List<RealNode> inside = List.of(island);
        for (RealNode node : inside) {
            List<String> others = nodes.stream()
                    .filter(other -> !inside.contains(other))
                    .flatMap(other -> links.stream().map(link -> link.address(number(other))))
                    .toList();
            drop(node, "partition", KNET, others);
        }
    }

    /** Cuts link 0 or 1 between a node and all others. */
    public void cutLink(int link, RealNode node) {
        cutLink(link, node, nodes.stream().filter(other -> other != node).toList());
    }

    /** Cuts link 0 or 1 between two nodes. */
    public void cutLink(int link, RealNode node, RealNode other) {
        cutLink(link, node, List.of(other));
    }

    private void cutLink(int link, RealNode node, List<RealNode> others) {
        Link cut = links.get(link);
        drop(
                node,
                "link" + link,
                KNET,
                others.stream().map(other -> cut.address(number(other))).toList());
        for (RealNode other : others) {
            node.awaitLink(link, number(other), "disconnected");
            other.awaitLink(link, number(node), "disconnected");
        }
    }

    /** Runs {@code pvecm expected} on this node, which affects its entire partition. */
    public void lowerExpected(RealNode node, int votes) {
        node.sh("pvecm expected " + votes);
        node.awaitQuorate();
    }

    /** Kills corosync-qnetd on the QDevice host. */
    public void stopDeviceHost() {
        onDeviceHost("kill -9 $(cat /run/corosync-qnetd/corosync-qnetd.pid)");
        onEveryNode(RealNode::awaitDeviceGone);
    }

    /** Starts corosync-qnetd on the QDevice host, also after {@link #stopDeviceHost}. */
    public void startDeviceHost() {
        onDeviceHost(
                "for i in $(seq 100); do [ -e /run/installed ] && break; sleep 0.1; done; mkdir -p /run/corosync-qnetd;"
                        + " rm -f /run/corosync-qnetd/*; corosync-qnetd -s off");
    }

    private void onDeviceHost(String command) {
        GenericContainer<?> host =
                deviceHost.orElseThrow(() -> new IllegalStateException("this cluster has no QDevice"));
        new RealNode("qnetd", deviceAddress(links.getFirst().prefix()), host).sh(command);
    }

    /** Makes the QDevice host unreachable from a node. */
    public void cutOffFromDevice(RealNode node) {
        drop(
                node,
                "device",
                "meta l4proto tcp",
                List.of(deviceAddress(links.getFirst().prefix())));
        node.awaitDeviceGone();
    }

    /**
     * Changes corosync.conf, while one node keeps the old version both in its local file and in its daemon. That daemon
     * exits on the next membership change.
     */
    public void keepOldConfiguration(RealNode node) {
        node.sh("touch /etc/holdfast-lab/misses-corosync-conf");
        RealNode first =
                nodes.stream().filter(other -> other != node).findFirst().orElseThrow();
        String former = first.readFile("/etc/pve/corosync.conf");
        Matcher version = Pattern.compile("config_version: (\\d+)").matcher(former);
        if (!version.find()) {
            throw new IllegalStateException("no version in " + former);
        }
        int next = Integer.parseInt(version.group(1)) + 1;
        first.writeFile("/etc/pve/corosync.conf.new", version.replaceFirst("config_version: " + next));
        first.sh("mv /etc/pve/corosync.conf.new /etc/pve/corosync.conf");
        for (RealNode other : nodes) {
            if (other != node) {
                other.await(
                        "on version " + next, "corosync-cmapctl -g totem.config_version | grep -q ' = " + next + "$'");
            }
        }
    }

    /** Changes corosync.conf on all members, while one node's daemon keeps running with the old version. */
    public void runOldConfiguration(RealNode node) {
        keepOldConfiguration(node);
        node.sh("cat /etc/pve/corosync.conf > /etc/corosync/corosync.conf");
    }

    private int number(RealNode node) {
        return nodes.indexOf(node) + 1;
    }

    /** Each fault has its own table, so that faults do not overwrite each other. */
    private static void drop(RealNode node, String fault, String what, List<String> addresses) {
        String table = NFT + "-" + fault;
        String others = "{ " + String.join(", ", addresses) + " }";
        node.exec("nft delete table ip " + table);
        node.sh("nft -f - <<'NFT'\ntable ip " + table + " {\n"
                + "chain in { type filter hook input priority -300; " + what + " ip saddr " + others + " drop; }\n"
                + "chain out { type filter hook output priority -300; " + what + " ip daddr " + others + " drop; }\n"
                + "}\nNFT");
    }

    /** Clears all partitions and restores all links and QDevice connections. */
    public void heal() {
        for (RealNode node : nodes) {
            node.exec("for t in $(nft list tables ip | sed -n 's/^table ip \\(" + NFT + "[a-z0-9-]*\\)$/\\1/p');"
                    + " do nft delete table ip $t; done");
        }
    }

    /** Runs on all nodes in parallel. */
    public void onEveryNode(Consumer<RealNode> work) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> all = new ArrayList<>();
            for (RealNode node : nodes) {
                all.add(threads.submit(() -> work.accept(node)));
            }
            for (Future<?> one : all) {
                one.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        onEveryNode(RealNode::close);
        timeSource.stop();
        deviceHost.ifPresent(GenericContainer::stop);
        DockerClient client = LabEngine.client();
        for (Link link : links) {
            LabEngine.quietly(() -> client.removeNetworkCmd(link.network()).exec());
        }
        volume.ifPresent(
                name -> LabEngine.quietly(() -> client.removeVolumeCmd(name).exec()));
        try {
            keys.delete();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
