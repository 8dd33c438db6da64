package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.checks.firewall.FirewallObstacles.Harm;
import holdfast.checks.firewall.NetworkEnvironment.Listener;
import holdfast.model.accounts.KeptAccess;
import holdfast.model.accounts.SourceAddresses;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.ConnectionAttempt;
import holdfast.model.netfilter.IncomingPaths;
import holdfast.model.netfilter.ListeningSocket;
import holdfast.model.netfilter.Loss;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.PacketKind;
import holdfast.model.netfilter.TrafficObservation.Flow;
import holdfast.model.netfilter.Transport;
import holdfast.model.policy.InputPolicy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.PrivateService;
import holdfast.model.proxmox.MemberAddresses;
import holdfast.remote.probe.FieldFlag;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compares every path to the node itself: its sockets, ICMP and other IP protocols. */
record NodeTraffic(
        RequiredAccess access, ReachModel reach, PacketFilter filter, IncomingPaths paths, TrafficFindings findings) {

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_RULE_LENGTH = 200;

    private static final Pattern FIREWALLD_RULE =
            Pattern.compile("table inet firewalld|\"table\": ?\"firewalld\"|-A INPUT -j INPUT_ZONES");
    private static final Pattern UFW_RULE = Pattern.compile("-A ufw-before-input ");

    /**
     * Adds the results to the findings, and returns the line of the losses that every node has.
     *
     * @param sections the output of {@code paths.pl}
     */
    LossText.Sentence compare(Sections sections, Tunnels tunnels) throws FirewallRefusal {
        List<Cidr> members = access.memberAddresses();
        LossText standardText = new LossText(members);
        comparePing(standardText);
        List<Protocol> protocols =
                RowFormat.words(Protocol.class).all(sections.required("protocols"), "unrecognized input: %s");
        PossibleClients clients = PossibleClients.of(sections, filter, access.administrators());
        ChangingRpcPorts rpc = new ChangingRpcPorts(
                filter, clients.known(), protocols.stream().map(Protocol::port).toList());

        Services services = new Services();
        for (ListeningSocket socket : socketsToCompare()) {
            compareSocket(socket, sections, members, rpc, services);
        }
        compareProtocols(protocols, members, services, tunnels);

        LossText addedText = new LossText(members);
        services.losses.forEach((name, losses) -> {
            if (services.standard.contains(name)) {
                standardText.add(name, losses);
            } else if (!clients.keepAccess(services.listener(name), losses)) {
                addedText.add(name, losses);
            }
        });
        standardText.add(
                "ICMP timestamps", paths.toNode(PacketKind.TIMESTAMP_REQUEST, /* ipv6= */ false, /* port= */ 0));
        standardText.add("IPv6 multicast listener queries", listenerQueries());

        addedText.lines(access.node()).forEach(line -> reportLoss(line, services));
        rpc.report(access.node(), findings);
        noteOtherFirewalls(sections);
        reportBlockedOutput();
        new WebAccess(access, filter, findings).verify(services.byTcpPort);
        tunnels.verify(sections, this::sources);
        String otherPorts = reach.policy() == InputPolicy.ACCEPT ? "" : "; every other port without a rule closes too";
        return standardText.inOneLine(access.node(), otherPorts);
    }

    /** The results for the node's services, by the name that the plan shows. */
    private static final class Services {
        final Map<String, Listener> listeners = new HashMap<>();
        final Map<String, List<Loss>> losses = new LinkedHashMap<>();
        final SortedMap<Integer, List<Loss>> byTcpPort = new TreeMap<>();

        /** The services that every node has, or that need no open port. */
        final Set<String> standard = new HashSet<>();

        Listener listener(String name) {
            return Objects.requireNonNull(listeners.get(name));
        }

        List<Loss> lossesOf(String name) {
            return losses.computeIfAbsent(name, _ -> new ArrayList<>());
        }
    }

    /** {@link RequiredPath} examines the sockets of the node's DHCP clients. */
    private List<ListeningSocket> socketsToCompare() {
        return filter.allSockets().stream()
                .filter(socket ->
                        socket.transport() == Transport.TCP || !RequiredPath.LEASES.containsKey(socket.port()))
                .sorted(Comparator.comparing(ListeningSocket::transport).thenComparingInt(ListeningSocket::port))
                .toList();
    }

    private void compareSocket(
            ListeningSocket socket, Sections sections, List<Cidr> members, ChangingRpcPorts rpc, Services services) {
        Listener listener = new Listener(socket.transport().word(), socket.port(), socket.program());
        paths.toSocket(socket).forEach((port, losses) -> {
            if (rpc.includes(listener)) {
                rpc.add(listener, losses);
                return;
            }
            boolean isOutward = Tunnels.isOutward(sections, listener);
            boolean isRedirected = port != socket.port();
            String name = name(listener, sections)
                    + (isOutward ? ", whose tunnel connects outward and needs no open port" : "")
                    + (isRedirected ? " through port " + port : "");
            services.listeners.put(name, listener);
            if ((listener.isStandard() || isOutward) && !isRedirected) {
                services.standard.add(name);
            }
            for (Loss loss : losses) {
                services.lossesOf(name).add(isCorosync(socket) ? keepingPeers(loss, members) : loss);
            }
            if (socket.transport() == Transport.TCP) {
                services.byTcpPort
                        .computeIfAbsent(socket.port(), _ -> new ArrayList<>())
                        .addAll(losses);
            }
        });
    }

    private void compareProtocols(List<Protocol> protocols, List<Cidr> members, Services services, Tunnels tunnels) {
        protocols.forEach(protocol -> findings.obstacles().withdraw(protocol.name(), protocol.port()));
        for (Protocol protocol : protocols) {
            boolean isRedundant =
                    protocol.acceptsAnyPeer() && protocols.stream().anyMatch(protocol::isDetailedBy);
            if (!isRedundant) {
                List<Loss> losses = paths.toNode(PacketKind.of(protocol.number()), protocol.ipv6(), protocol.port());
                // A tunnel over UDP is already named with its socket.
                if (!protocol.name().equals("udp")) {
                    services.lossesOf(protocol.service()).addAll(losses);
                }
                refuseIfBlocked(protocol, losses, members, tunnels);
            }
            services.listeners.putIfAbsent(protocol.service(), new Listener(protocol.name(), protocol.rulePort(), ""));
        }
    }

    private List<Loss> listenerQueries() {
        InetAddress allNodes = Cidr.address("ff02::1").orElseThrow();
        List<Loss> losses = new ArrayList<>();
        for (String link : filter.links()) {
            boolean hasRoutableAddress = filter.addresses(link, /* ipv6= */ true).stream()
                    .anyMatch(own -> !Cidr.of(own).isLinkLocal());
            if (hasRoutableAddress) {
                AddressSet sources = filter.routedThrough(link, /* ipv6= */ true);
                losses.add(paths.compare(PacketKind.LISTENER_QUERY, new ConnectionAttempt(allNodes, 0, link), sources));
            }
        }
        return losses;
    }

    private void reportLoss(LossText.Sentence line, Services services) {
        List<PolicyEntry> entries = line.services().stream()
                .flatMap(name -> entry(services.listener(name), services.lossesOf(name)).stream())
                .toList();
        findings.addLoss(line.text(), line.identity(), entries);
    }

    private void reportBlockedOutput() {
        for (FirewallFile.Rule rule : reach.blocking("out").toList()) {
            findings.addLoss("outgoing traffic of %s that %s blocks".formatted(access.node(), rule.where()));
        }
        for (boolean ipv6 : List.of(false, true)) {
            paths.untrackedReplies(ipv6).keySet().forEach(this::refuseUntracked);
        }
    }

    /** If any address can use a service now, its clients are unknown, and the entry proposes the admin networks. */
    private Optional<PolicyEntry> entry(Listener service, List<Loss> losses) {
        SourceAddresses lost = losses.stream()
                .map(loss -> SourceAddresses.of(loss.lost()))
                .reduce(SourceAddresses.NONE, SourceAddresses::or)
                .minus(SourceAddresses.of(AddressSet.LINK_LOCAL));
        if (lost.isWide() && isPrivateService(service)) {
            // The policy already says who keeps it.
            return Optional.empty();
        }
        // The node's own addresses would split a network into many.
        SourceAddresses complete = lost.or(SourceAddresses.of(
                losses.stream().map(loss -> Cidr.of(loss.to())).toList()));
        List<Cidr> candidates = lost.isWide() ? access.administrators() : complete.networks();
        List<Cidr> from = candidates.stream()
                .filter(network ->
                        !lost.and(SourceAddresses.of(List.of(network))).isEmpty())
                .toList();
        return Optional.of(KeptAccess.service(service.protocol(), service.port(), from.size() > 20 ? List.of() : from));
    }

    private boolean isPrivateService(Listener service) {
        return access.policy().get(PolicyKeys.FIREWALL_PRIVATE_SERVICES).stream()
                .anyMatch(listed -> service.port() == 0
                        ? listed.protocol().equals(service.protocol())
                        : listed.isFor(service.protocol(), service.port()));
    }

    private void noteOtherFirewalls(Sections sections) {
        noteFirewall("firewalld", FIREWALLD_RULE, sections);
        noteFirewall("ufw", UFW_RULE, sections);
    }

    private void noteFirewall(String name, Pattern rule, Sections sections) {
        if (sections.all().values().stream().map(Sections.Section::text).anyMatch(rule.asPredicate())) {
            findings.addNote("%s also filters on %s, and its rules are not copied to the Proxmox VE firewall"
                    .formatted(name, access.node()));
        }
    }

    private List<Tunnels.Sources> sources(Listener socket) {
        PacketKind packets = switch (socket.protocol()) {
            case "tcp" -> PacketKind.TCP;
            case "udp" -> PacketKind.UDP;
            default -> PacketKind.of(Integer.parseInt(socket.protocol()));
        };
        List<Tunnels.Sources> byFamily = new ArrayList<>();
        for (boolean ipv6 : List.of(false, true)) {
            paths.toNode(packets, ipv6, socket.port()).stream()
                    .map(loss -> new Tunnels.Sources(loss.kept(), loss.lost()))
                    .reduce(NodeTraffic::throughEitherAddress)
                    .ifPresent(byFamily::add);
        }
        return byFamily;
    }

    /** A rule can name the one address of the node that the peers use. */
    private static Tunnels.Sources throughEitherAddress(Tunnels.Sources one, Tunnels.Sources other) {
        AddressSet kept = one.kept().or(other.kept());
        return new Tunnels.Sources(kept, one.lost().or(other.lost()).minus(kept));
    }

    /** A socket that systemd holds is named after its unit. */
    private static String name(Listener listener, Sections sections) {
        return sections.text("units")
                .orElse("")
                .lines()
                .filter(line -> listener.program().equals("systemd") && line.startsWith(listener.port() + " "))
                .findFirst()
                .map(line -> new Listener(listener.protocol(), listener.port(), line.split(" ", 2)[1]).toString())
                .orElseGet(listener::describeByProgram);
    }

    /** Names the networks that members share, but that no file of the cluster names, so that nothing keeps them open. */
    void reportOtherMemberNetworks(MemberAddresses members) {
        List<Cidr> own = filter.links().stream()
                .flatMap(link -> Stream.of(false, true).flatMap(ipv6 -> filter.addresses(link, ipv6).stream()))
                .map(Cidr::of)
                .toList();
        List<Cidr> attached = filter.links().stream()
                .flatMap(link -> filter.networks(link).stream())
                .toList();
        for (Cidr network : Cidr.widest(attached)) {
            // Each member can have the same address on a bridge for NAT.
            List<Cidr> all = members.within(List.of(network));
            AddressSet others = AddressSet.of(
                    network.isIpv6(),
                    all.stream().filter(address -> !own.contains(address)).toList());
            if (!others.isEmpty() && blocksApiFor(others)) {
                findings.addLoss(
                        "SSH, the API and migration between the members through %s, which is in neither corosync.conf nor datacenter.cfg"
                                .formatted(network));
                findings.addNote("to keep the members' connections through %s, add to firewall.admin_networks: %s"
                        .formatted(network, Cidr.list(all)));
            }
        }
    }

    private boolean blocksApiFor(AddressSet sources) {
        return paths.toNode(PacketKind.TCP, sources.isIpv6(), RequiredAccess.API).stream()
                .anyMatch(loss -> loss.lost().overlaps(sources));
    }

    /** Names the observed traffic that ends. */
    void reportObserved(ObservedTraffic observed) throws FirewallRefusal {
        List<Cidr> members = access.memberAddresses();
        record Destination(PacketKind packets, ConnectionAttempt connection) {}
        Map<Destination, Loss> cache = new HashMap<>();
        Function<Flow, Loss> result = flow ->
                cache.computeIfAbsent(new Destination(flow.kind(), flow.connection()), _ -> compareFlow(flow, members));
        observed.reportBlocked(flow -> result.apply(flow).blocked().contains(flow.source()), this::hasListener);
        observed.reportPossiblyBlocked(
                flow -> result.apply(flow).possiblyBlocked().contains(flow.source()), this::hasListener);
    }

    private Loss compareFlow(Flow flow, List<Cidr> members) {
        AddressSet sources = AddressSet.all(Cidr.of(flow.source()).isIpv6());
        Loss loss = paths.compare(flow.kind(), flow.connection(), sources);
        int port = flow.connection().port();
        boolean isToCorosync =
                filter.sockets().stream().anyMatch(socket -> isCorosync(socket) && socket.port() == port);
        return isToCorosync ? keepingPeers(loss, members) : loss;
    }

    private boolean hasListener(Flow flow) {
        boolean ipv6 = Cidr.of(flow.source()).isIpv6();
        int port = flow.connection().port();
        return filter.sockets().stream()
                .anyMatch(socket -> socket.port() == port && !socket.isLocal() && socket.acceptsFamily(ipv6));
    }

    /** Both ends of a corosync link send constantly, so each accepts the other's packets as replies. */
    private static boolean isCorosync(ListeningSocket socket) {
        return socket.program().equals("corosync");
    }

    private static Loss keepingPeers(Loss loss, List<Cidr> peers) {
        return loss.keeping(AddressSet.of(loss.isIpv6(), peers));
    }

    /** The node's connections to storage and to members would end too. */
    private void refuseUntracked(String rule) {
        String why =
                "the firewall would block the replies to connections of %s, because '%s' exempts them from connection tracking"
                        .formatted(access.node(), Clean.line(rule, SAVED_PLAN_RULE_LENGTH));
        String advice = "remove that NOTRACK rule on %s, also where it is configured".formatted(access.node());
        findings.obstacles().add(Harm.CLUSTER, why).advising(advice);
    }

    private void comparePing(LossText text) {
        List<Loss> losses = Stream.of(false, true)
                .flatMap(ipv6 -> paths.toNode(PacketKind.ping(ipv6), ipv6, /* port= */ 0).stream())
                .toList();
        text.add("ping", losses);
        boolean affectsPublicAddress = losses.stream()
                .filter(loss -> !loss.lost().isEmpty())
                .anyMatch(loss -> !Cidr.of(loss.to()).isPrivate());
        if (affectsPublicAddress) {
            findings.addNote(
                    "the address of %s is public. Providers may restart a server that ignores ping. To reply, add this rule: IN Ping(ACCEPT)"
                            .formatted(access.node()));
        }
    }

    /**
     * A tunnel, or a socket that is neither TCP nor UDP.
     *
     * @param peer an address, an interface or {@code any}
     */
    private record Protocol(
            @FieldFlag(yes = "6", no = "4") boolean ipv6,
            @FieldSyntax("\\d{1,3}") int number,
            @FieldSyntax("\\d{1,5}") int port,
            @FieldSyntax("\\S+") String peer,
            String user) {

        String name() {
            return PrivateService.canonical(Integer.toString(number));
        }

        /** A daemon can receive on a socket that is bound to an interface, and send on another. */
        boolean isDetailedBy(Protocol other) {
            return !other.acceptsAnyPeer()
                    && equals(new Protocol(other.ipv6, other.number, other.port, peer, other.user));
        }

        boolean acceptsAnyPeer() {
            return peer.equals("any");
        }

        boolean isWireGuard() {
            return user.endsWith(", WireGuard");
        }

        boolean isTunnel() {
            return user.startsWith("tunnel ");
        }

        String tunnelName() {
            return user.substring("tunnel ".length());
        }

        /** The port that a rule names; 0 for a protocol without ports. */
        int rulePort() {
            return PrivateService.hasPorts(name()) ? port : 0;
        }

        String service() {
            if (name().equals("udp")) {
                return "udp %d (%s)".formatted(port, user);
            }
            String knownName = PrivateService.name(name());
            String label = knownName.equals(name()) ? "" : knownName.toUpperCase(Locale.ROOT) + ", ";
            String portText = port == 0 ? "" : " port " + port;
            return "IP protocol %d%s (%s%s)".formatted(number, portText, label, user);
        }
    }

    /** No connection shows whether a tunnel or a routing protocol is in use, and losing VRRP makes two hosts claim one address. */
    private void refuseIfBlocked(Protocol protocol, List<Loss> losses, List<Cidr> members, Tunnels tunnels) {
        boolean ipv6 = protocol.ipv6();
        // Without a known peer, a rule for any source shows that the operator has decided on the protocol.
        Optional<Cidr> peer = Cidr.parse(protocol.peer());
        AddressSet sources =
                peer.map(known -> AddressSet.of(ipv6, List.of(known))).orElse(AddressSet.all(ipv6));
        List<Loss> relevant = losses.stream().map(loss -> loss.from(sources)).toList();
        boolean isForMembers = !protocol.isTunnel() && protocol.port() != 0;
        AddressSet clients = isForMembers ? AddressSet.of(ipv6, members) : sources;
        Optional<String> administrator =
                protocol.isTunnel() ? tunnels.administrator(protocol.tunnelName()) : Optional.empty();
        boolean keepsSomeSource =
                relevant.stream().anyMatch(loss -> !loss.kept().isEmpty());
        boolean isBlockedOnPurpose =
                administrator.isEmpty() && relevant.stream().anyMatch(Loss::isDeliberate);
        boolean blocksClient = relevant.stream().anyMatch(loss -> loss.lost().overlaps(clients));
        if (keepsSomeSource || isBlockedOnPurpose || !blocksClient) {
            return;
        }
        FirewallObstacles.Reason reason = addBlocked(protocol, administrator);
        if (protocol.isWireGuard()) {
            reason.publishing(protocol.name(), protocol.rulePort());
        } else {
            List<Cidr> proposed = peer.isPresent() || isForMembers ? clients.networks(64) : attachedNetworks(protocol);
            reason.approving(protocol.name(), protocol.rulePort(), proposed);
        }
    }

    private FirewallObstacles.Reason addBlocked(Protocol protocol, Optional<String> administrator) {
        String dependents = administrator.map("and "::concat).orElse("which guests, storage or other hosts may need");
        String why = "the firewall would block %s on %s, %s".formatted(protocol.service(), access.node(), dependents);
        Harm harm = administrator.isPresent() ? Harm.LOCKOUT : Harm.CLUSTER;
        FirewallObstacles.Reason reason = findings.obstacles().add(harm, why).about(protocol.name(), protocol.port());
        if (administrator.isEmpty()) {
            int port = protocol.rulePort();
            reason.orDropping("IN DROP -p " + protocol.name() + (port == 0 ? "" : " -dport " + port));
        }
        return reason;
    }

    /** Returns the networks in which the unknown peers of a protocol probably are. */
    private List<Cidr> attachedNetworks(Protocol protocol) {
        return filter.links().stream()
                .filter(link -> protocol.acceptsAnyPeer() || protocol.peer().equals(link))
                .flatMap(link -> filter.networks(link).stream())
                .filter(network -> network.isIpv6() == protocol.ipv6() && !network.isLoopback())
                .filter(network -> !protocol.isTunnel() || network.isPrivate())
                .toList();
    }
}
