package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.checks.firewall.NetworkEnvironment.Listener;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.Connection;
import holdfast.model.netfilter.IncomingPaths;
import holdfast.model.netfilter.ListeningSocket;
import holdfast.model.netfilter.Loss;
import holdfast.model.netfilter.Observation.Flow;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.PacketKind;
import holdfast.model.netfilter.Transport;
import holdfast.model.proxmox.MemberAddresses;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares every path to the node itself: its sockets, ICMP and other IP protocols. */
record NodeTraffic(
        RequiredAccess access, ReachModel reach, PacketFilter filter, IncomingPaths paths, TrafficFindings findings) {

    private static final Pattern PROTOCOL = Pattern.compile("([46]) (\\d{1,3}) (\\d{1,5}) (\\S+) (.+)");

    /**
     * Adds the results to the findings.
     *
     * @param protocols that section of {@code paths.pl}
     */
    void compare(String protocols) throws Refusal {
        List<Cidr> members = members();
        LossText text = new LossText();
        ping(text);
        Map<String, List<Loss>> services = new LinkedHashMap<>();
        SortedMap<Integer, List<Loss>> tcp = new TreeMap<>();
        filter.allSockets().stream()
                .filter(socket ->
                        socket.transport() == Transport.TCP || !RequiredPath.LEASES.containsKey(socket.port()))
                .sorted(Comparator.comparing(ListeningSocket::transport).thenComparingInt(ListeningSocket::port))
                .forEach(socket -> paths.toSocket(socket).forEach((port, losses) -> {
                    String service =
                            new Listener(socket.transport().word(), socket.port(), socket.program()).describeByProgram()
                                    + (port == socket.port() ? "" : " through port " + port);
                    losses.forEach(loss -> services.computeIfAbsent(service, key -> new ArrayList<>())
                            .add(isCorosync(socket) ? keeping(loss, members) : loss));
                    if (socket.transport() == Transport.TCP) {
                        tcp.computeIfAbsent(socket.port(), key -> new ArrayList<>())
                                .addAll(losses);
                    }
                }));
        protocols.lines().forEach(line -> protocol(line, members, services));
        services.forEach(text::add);
        text.add("ICMP timestamps", paths.toNode(PacketKind.TIMESTAMP_REQUEST, false, 0));
        text.add(
                "MLD queries",
                filter.links().stream()
                        .filter(link -> filter.addresses(link, true).stream()
                                .anyMatch(own -> !Cidr.of(own).isLinkLocal()))
                        .map(link -> paths.compare(
                                PacketKind.LISTENER_QUERY,
                                new Connection(Cidr.address("ff02::1").orElseThrow(), 0, link),
                                filter.behind(link, true)))
                        .toList());
        text.lines(access.node()).forEach(findings::ends);
        reach.blocking("out")
                .forEach(rule ->
                        findings.ends("outgoing traffic of %s that %s blocks".formatted(access.node(), rule.where())));
        List.of(false, true).forEach(ipv6 -> paths.untrackedReplies(ipv6).forEach(this::refuseUntracked));
        new WebAccess(access, filter, findings).verify(tcp);
    }

    /** Names the networks that members share, but that no file of the cluster names, so that nothing keeps them open. */
    void otherNetworks(MemberAddresses members) {
        List<Cidr> own = filter.links().stream()
                .flatMap(link -> Stream.of(false, true).flatMap(ipv6 -> filter.addresses(link, ipv6).stream()))
                .map(Cidr::of)
                .toList();
        for (Cidr network : Cidr.widest(filter.links().stream()
                .flatMap(link -> filter.networks(link).stream())
                .toList())) {
            // Each member can have the same address on a bridge for NAT.
            List<Cidr> all = members.within(List.of(network));
            AddressSet others = AddressSet.of(
                    network.isIpv6(),
                    all.stream().filter(address -> !own.contains(address)).toList());
            if (!others.isEmpty()
                    && paths.toNode(PacketKind.TCP, network.isIpv6(), 8006).stream()
                            .anyMatch(loss -> !loss.lost().and(others).isEmpty())) {
                findings.ends(
                        "SSH, the API and migration between the members through %s, which is in neither corosync.conf nor datacenter.cfg"
                                .formatted(network));
                findings.note("to keep the members' connections through %s, add to firewall.admin_networks: %s"
                        .formatted(network, Cidr.list(all)));
            }
        }
    }

    /** Names the observed traffic that ends. */
    void observed(ObservedTraffic observed) throws Refusal {
        List<Cidr> members = members();
        Map<List<Object>, Loss> results = new HashMap<>();
        Function<Flow, Loss> result = flow -> results.computeIfAbsent(List.of(flow.kind(), flow.connection()), key -> {
            Loss loss = paths.compare(
                    flow.kind(),
                    flow.connection(),
                    AddressSet.all(Cidr.of(flow.source()).isIpv6()));
            return filter.sockets().stream()
                            .anyMatch(socket -> isCorosync(socket)
                                    && socket.port() == flow.connection().port())
                    ? keeping(loss, members)
                    : loss;
        });
        Predicate<Flow> inFamily = flow -> filter.sockets().stream()
                .anyMatch(socket -> socket.port() == flow.connection().port()
                        && !socket.isLocal()
                        && socket.acceptsFamily(Cidr.of(flow.source()).isIpv6()));
        observed.name(flow -> result.apply(flow).ends().contains(flow.source()), inFamily, true);
        observed.name(flow -> result.apply(flow).mayEnd().contains(flow.source()), inFamily, false);
    }

    private List<Cidr> members() throws Refusal {
        return access.membership().clustered()
                ? List.copyOf(access.memberAddresses().keySet())
                : List.of();
    }

    /** Both ends of a corosync link send constantly, so each accepts the other's packets as replies. */
    private static boolean isCorosync(ListeningSocket socket) {
        return socket.program().equals("corosync");
    }

    private static Loss keeping(Loss loss, List<Cidr> peers) {
        return loss.keeping(AddressSet.of(loss.ends().isIpv6(), peers));
    }

    /** The node's connections to storage and to members would end too. */
    private void refuseUntracked(String rule, AddressSet hosts) {
        findings.refuse(
                "the firewall would block the replies to connections of %s, because '%s' exempts them from connection tracking"
                        .formatted(access.node(), Clean.line(rule, 200)),
                Stream.concat(
                                Stream.of(
                                        "remove that rule on %s, also where it is configured".formatted(access.node())),
                                hosts.isMajority()
                                        ? Stream.empty()
                                        : hosts.networks(5).stream()
                                                .map(network -> "or, if that host may reach every port, "
                                                        + RequiredAccess.hostAdvice(
                                                                access.node(),
                                                                "IN ACCEPT -source " + network.shortest())))
                        .toList());
    }

    private void ping(LossText text) {
        List<Loss> losses = Stream.of(false, true)
                .flatMap(ipv6 -> paths.toNode(PacketKind.ping(ipv6), ipv6, 0).stream())
                .toList();
        text.add("ping", losses);
        losses.stream()
                .filter(loss -> !Cidr.of(loss.to()).isPrivate() && !loss.lost().isEmpty())
                .findFirst()
                .ifPresent(loss -> findings.note(
                        "the address of %s is public. Providers monitor servers by ping, and may restart one that does not reply. To reply to any address, %s"
                                .formatted(
                                        access.node(), RequiredAccess.hostAdvice(access.node(), "IN Ping(ACCEPT)"))));
    }

    /** Guests or storage may use a tunnel, and the members any protocol. No connection shows whether they do. */
    private void protocol(String line, List<Cidr> members, Map<String, List<Loss>> services) {
        Matcher row = PROTOCOL.matcher(line);
        if (!row.matches()) {
            throw new IllegalArgumentException("unrecognized input: " + line);
        }
        boolean ipv6 = row.group(1).equals("6");
        int number = Integer.parseInt(row.group(2));
        int port = Integer.parseInt(row.group(3));
        boolean tunnel = row.group(5).startsWith("tunnel");
        boolean udp = number == PacketKind.UDP.protocol();
        String match = udp ? "udp -dport " + port : Integer.toString(number);
        String service = udp
                ? "udp %d (%s)".formatted(port, row.group(5))
                : "IP protocol %d%s (%s)".formatted(number, port == 0 ? "" : " port " + port, row.group(5));
        List<Loss> losses = paths.toNode(PacketKind.of(number), ipv6, port);
        // A tunnel over UDP is already named with its socket.
        if (!udp) {
            services.computeIfAbsent(service, key -> new ArrayList<>()).addAll(losses);
        }
        // Without a known peer, a rule for any source shows that the operator has decided on the protocol.
        Optional<Cidr> peer = Cidr.parse(row.group(4));
        AddressSet sources = peer.map(one -> AddressSet.of(ipv6, List.of(one))).orElse(AddressSet.all(ipv6));
        List<Loss> relevant = losses.stream().map(loss -> loss.from(sources)).toList();
        AddressSet users = tunnel ? sources : AddressSet.of(ipv6, members);
        if (relevant.stream().allMatch(loss -> loss.kept().isEmpty() && !loss.isDeliberate())
                && relevant.stream().anyMatch(loss -> !loss.lost().and(users).isEmpty())) {
            String from = peer.isPresent() || !tunnel
                    ? users.networks(64).stream().map(Cidr::shortest).collect(Collectors.joining(","))
                    : "NETWORK";
            findings.refuse(
                    "the firewall would block %s on %s, which guests, storage or members may need"
                            .formatted(service, access.node()),
                    List.of(
                            RequiredAccess.hostAdvice(
                                    access.node(), "IN ACCEPT -source %s -p %s".formatted(from, match)),
                            "or, if no other host needs it: IN DROP -p " + match));
        }
    }
}
