package holdfast.operation.operator;

import holdfast.audit.scan.Machine;
import holdfast.audit.scan.OwnCluster;
import holdfast.base.text.Cidr;
import holdfast.inventory.Assignment;
import holdfast.model.accounts.NodeKeys;
import holdfast.model.proxmox.Membership;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Target;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import holdfast.remote.probe.Source;
import holdfast.remote.session.Controller;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A run of holdfast on a selected node, or on a member of its cluster.
 *
 * @param machine the name of this machine
 * @param nodes the selected nodes for which holdfast's login says nothing about the operator's, by host
 * @param inside the addresses of those nodes, of their clusters' members, and of this machine
 */
public record LocalRun(String machine, Map<String, Node> nodes, Set<Cidr> inside, OperatorSession session) {
    private static final Duration LIMIT = Duration.ofSeconds(40);
    private static final int OUTPUT_LIMIT = 1 << 20;

    /** The host for this machine if it is not selected. No inventory name is empty. */
    private static final String THIS_MACHINE = "";

    private static final String ADDRESSES = Perl.command(PerlScript.beside(LocalRun.class, "addresses.pl"));

    /**
     * One node.
     *
     * @param lacksAdminKey see {@link OwnCluster#isNoAdministrator}
     * @param addresses its own
     * @param members the addresses with which its cluster's members log in as root; none for a standalone node
     * @param own holdfast's login to it; empty if that does not use SSH
     */
    public record Node(
            Assignment assignment,
            boolean isThisMachine,
            boolean lacksAdminKey,
            List<Cidr> addresses,
            List<Cidr> members,
            Optional<OwnLogin> own) {}

    /**
     * holdfast's SSH connection, as the node sees it.
     *
     * @param key the fingerprint; empty after a password, and with an agent, which may forward the operator's key
     */
    public record OwnLogin(String user, Optional<String> key, Cidr source, Cidr destination, int port) {}

    /** Returns empty on any other machine. Unless this machine runs Proxmox VE, no node is contacted. */
    public static Optional<LocalRun> detect(Sessions sessions, List<Assignment> selected, int forks)
            throws InterruptedException {
        Optional<OwnCluster> cluster = Controller.ifProxmox().map(OwnCluster::new);
        if (cluster.isEmpty()) {
            return Optional.empty();
        }
        Map<String, Node> nodes = new LinkedHashMap<>();
        for (Optional<Node> found : Parallel.map(forks, selected, node -> read(sessions, node, cluster.get()))) {
            found.ifPresent(node -> nodes.put(node.assignment().target().name(), node));
        }
        if (nodes.isEmpty()) {
            return Optional.empty();
        }
        Controller controller = cluster.get().controller();
        Set<Cidr> inside = new HashSet<>(controller.addresses());
        for (Node node : nodes.values()) {
            inside.addAll(node.addresses());
            inside.addAll(node.members());
        }
        LocalRun run = new LocalRun(controller.hostName(), nodes, inside, OperatorSession.UNKNOWN);
        SessionTrace trace =
                new SessionTrace((host, command) -> run.output(sessions, host, command), run::hostAt, run::isInside);
        String here = run.hostWhere(Node::isThisMachine).orElse(THIS_MACHINE);
        return Optional.of(new LocalRun(
                run.machine,
                nodes,
                inside,
                trace.ofProcess(here, ProcessHandle.current().pid())));
    }

    private static Optional<Node> read(Sessions sessions, Assignment node, OwnCluster cluster) {
        try (RootSession session = sessions.open(node.target())) {
            Source source = session.read(Stream.of(Machine.PROBE, Membership.PROBE)
                    .flatMap(Probe::commands)
                    .toList());
            if (!cluster.includes(source, node.policy())) {
                return Optional.empty();
            }
            Sections network = Sections.parse(
                    session.query("(" + ADDRESSES + ")", LIMIT, OUTPUT_LIMIT).output());
            List<String> members = new ArrayList<>();
            Membership.PROBE
                    .read(source)
                    .ifKnown(known -> known.memberAddresses().values().forEach(members::addAll));
            return Optional.of(new Node(
                    node,
                    cluster.isThisMachine(source),
                    OwnCluster.isNoAdministrator(session.login(), node.policy()),
                    addresses(network.text("own").orElse("").lines().toList()),
                    addresses(members),
                    ownLogin(session, network.text("connection").orElse(""))));
        } catch (NodeException e) {
            // Whether this node belongs to the cluster is not known, so the operator's access is protected there too.
            return Optional.of(new Node(node, false, false, List.of(), List.of(), Optional.empty()));
        }
    }

    private static List<Cidr> addresses(List<String> texts) {
        return texts.stream()
                .flatMap(text -> Cidr.parse(text).stream())
                .distinct()
                .toList();
    }

    private static Optional<OwnLogin> ownLogin(RootSession session, String connection) {
        String[] words = connection.strip().split(" ", -1);
        if (words.length != 4 || !words[3].matches("\\d{1,5}")) {
            return Optional.empty();
        }
        Optional<Cidr> source = AcceptedLogin.address(words[0]);
        Optional<Cidr> destination = AcceptedLogin.address(words[2]);
        if (source.isEmpty() || destination.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new OwnLogin(
                session.login().user(),
                session.login().key().filter(key -> System.getenv("SSH_AUTH_SOCK") == null),
                source.get(),
                destination.get(),
                Integer.parseInt(words[3])));
    }

    private Optional<String> output(Sessions sessions, String host, String command) {
        Node node = nodes.get(host);
        Target target = node != null
                ? node.assignment().target()
                : new Target(machine, machine, OptionalInt.empty(), Optional.empty(), Optional.empty(), false, true);
        try (RootSession root = sessions.open(target)) {
            return Optional.of(
                    root.query("(" + command + ")", LIMIT, OUTPUT_LIMIT).output());
        } catch (NodeException e) {
            return Optional.empty();
        }
    }

    private Optional<String> hostAt(String seenFrom, Cidr address) {
        return address.isLoopback()
                ? Optional.of(seenFrom)
                : hostWhere(node -> node.addresses().contains(address));
    }

    private Optional<String> hostWhere(Predicate<Node> condition) {
        return nodes.values().stream()
                .filter(condition)
                .map(node -> node.assignment().target().name())
                .findFirst();
    }

    /** Returns one of {@link #nodes}. */
    public Node node(String host) {
        return Objects.requireNonNull(nodes.get(host));
    }

    /** Returns the address at which the operator most likely reaches a node, with the IP version of the session. */
    public Cidr addressForOperator(String host) {
        Node node = node(host);
        List<Cidr> candidates = new ArrayList<>();
        session.ssh()
                .filter(ssh -> ssh.node().equals(host))
                .flatMap(OperatorSession.Ssh::destination)
                .ifPresent(candidates::add);
        node.own().map(OwnLogin::destination).ifPresent(candidates::add);
        candidates.addAll(node.addresses());
        return candidates.stream()
                .filter(address -> !address.isLoopback() && !address.isLinkLocal())
                .sorted(Comparator.comparing(address -> session.source()
                        .filter(own -> own.isIpv6() != address.isIpv6())
                        .isPresent()))
                .findFirst()
                .orElse(Cidr.of(InetAddress.getLoopbackAddress()));
    }

    /** Whether this address is the cluster's or loopback, and therefore never the operator's. */
    public boolean isInside(Cidr address) {
        return address.isLoopback() || inside.contains(address);
    }

    /**
     * Returns the fingerprints of the keys that are never an administrator's: those that were created on a member, and
     * the key of holdfast's own login, unless the operator's session uses it too.
     */
    public Set<String> nodeKeys(String host, NodeKeys keys) {
        Set<String> fingerprints = new HashSet<>(keys.ofNode());
        for (NodeKeys.KeyLine line : keys.keys()) {
            if (line.kind() == NodeKeys.Kind.MEMBER) {
                fingerprints.add(line.fingerprint());
            }
        }
        Optional.ofNullable(nodes.get(host))
                .flatMap(Node::own)
                .flatMap(OwnLogin::key)
                .filter(key -> !session.key().equals(Optional.of(key)))
                .ifPresent(fingerprints::add);
        return fingerprints;
    }
}
