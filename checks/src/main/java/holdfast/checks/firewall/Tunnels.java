package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.checks.firewall.FirewallObstacles.Harm;
import holdfast.checks.firewall.NetworkEnvironment.Listener;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.PacketFilter;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Keeps the tunnels through which administrators arrive. The new login of a fix cannot verify that, because the kernel
 * still tracks the tunnel's present connection.
 *
 * @param after the firewall after the fix, without the rules that the fix derives for members and configured clients
 */
record Tunnels(RequiredAccess access, ReachModel after, Routes routes, FirewallObstacles obstacles) {

    static final String QUERY = Perl.command(PerlScript.beside(Tunnels.class, "tunnels.pl"));

    /** The name that the query reports in place of a tunnel if a program on the node relays the login. */
    private static final String LOCAL_PROGRAM = "login";

    /** Whether a new handshake needs a port. */
    private enum Need {
        NEEDED,
        POSSIBLE,
        /** The node opens the tunnel, and the port only receives replies. */
        OUTWARD,
        /** The port is needed, but it may be random. */
        UNSAVED,
        /** The port is random, and no keepalive holds it open. */
        IDLE,
        /** No socket was found. */
        UNKNOWN
    }

    /** A port of a tunnel. */
    private record Port(
            @FieldSyntax("\\S{1,50}") String tunnel,
            Need need,
            @FieldSyntax("tcp|udp|50|-") String protocol,
            @FieldSyntax("\\d{1,5}") int number,
            @FieldSyntax("[\\w.-]{1,20}") String program,
            @FieldSyntax("[-0-9a-f.: ]+") List<String> peers) {}

    /** The sources of one address family that keep a port, and those that lose it. */
    record Sources(AddressSet kept, AddressSet lost) {}

    /** The IPv4 and IPv6 sources behind each interface. Unlike a {@link PacketFilter}, a remedy can be compared by it. */
    record Routes(Map<String, List<AddressSet>> links) {
        static Routes of(PacketFilter filter) {
            return new Routes(filter.links().stream()
                    .collect(Collectors.toMap(
                            link -> link,
                            link -> List.of(
                                    filter.routedThrough(link, /* ipv6= */ false),
                                    filter.routedThrough(link, /* ipv6= */ true)))));
        }

        AddressSet routedThrough(String link, boolean ipv6) {
            return Optional.ofNullable(links.get(link))
                    .map(both -> both.get(ipv6 ? 1 : 0))
                    .orElse(AddressSet.none(ipv6));
        }

        boolean isUplink(String link) {
            return routedThrough(link, /* ipv6= */ false).isMajority()
                    || routedThrough(link, /* ipv6= */ true).isMajority();
        }
    }

    /**
     * A port of a tunnel, and what the fix does to it.
     *
     * @param peers the addresses that the tunnel's peers connect from now
     * @param results the sources that keep and lose the port, for each address family
     */
    private record Handshake(String tunnel, Listener socket, List<Cidr> peers, List<Sources> results) {
        boolean blocksAnySource() {
            return results.stream().anyMatch(result -> !result.lost().isEmpty());
        }

        boolean blocksPeer() {
            return peers.stream().anyMatch(this::blocks);
        }

        private boolean blocks(Cidr peer) {
            return results.stream().anyMatch(result -> result.lost().contains(peer.address()));
        }

        String describePeers() {
            List<String> addresses = peers.stream().map(Cidr::text).distinct().toList();
            return addresses.isEmpty() ? "" : " from " + Plural.list(addresses, 3);
        }
    }

    /** Adds an obstacle for each port that a new handshake may need. */
    void verify(Sections sections, Function<Listener, List<Sources>> compare) throws FirewallRefusal {
        for (Port port : sections.rows("tunnels", Port.class)) {
            verify(port, compare);
        }
    }

    private void verify(Port port, Function<Listener, List<Sources>> compare) throws FirewallRefusal {
        String tunnel = port.tunnel();
        Need need = port.need();
        Listener socket = new Listener(port.protocol(), port.number(), port.program());
        List<Cidr> peers =
                port.peers().stream().flatMap(peer -> Cidr.parse(peer).stream()).toList();
        // The comparison is expensive, and not every case needs it.
        Supplier<Handshake> handshake = () -> new Handshake(tunnel, socket, peers, compare.apply(socket));
        Optional<String> administrator = administrator(tunnel);
        if (need == Need.UNSAVED && !isDecided(handshake.get())) {
            refuseRandomPort(tunnel, socket);
        }
        if (need == Need.OUTWARD) {
            obstacles.withdraw(socket.protocol(), socket.port());
        } else if (need == Need.IDLE) {
            requireKeepalive(administrator, new Handshake(tunnel, socket, List.of(), compare.apply(socket)));
        } else if (administrator.isPresent()) {
            switch (need) {
                case NEEDED, UNSAVED -> requireOpenPort(administrator.get(), handshake.get());
                case POSSIBLE -> requireDecision(administrator.get(), handshake.get());
                default -> requireDecisionOnAddedPorts(administrator.get(), tunnel, compare);
            }
        } else if (socket.program().equals("WireGuard")) {
            requireDecisionOnPeers(handshake.get());
        }
    }

    /** The tunnel's socket is unknown, so it can be any that the administrator has added. */
    private void requireDecisionOnAddedPorts(
            String administrator, String tunnel, Function<Listener, List<Sources>> compare) {
        if (routes.isUplink(tunnel)) {
            return;
        }
        for (Listener listener : access.environment().listeners()) {
            if (!listener.isStandard()) {
                requireDecision(administrator, new Handshake(tunnel, listener, List.of(), compare.apply(listener)));
            }
        }
    }

    private void refuseRandomPort(String tunnel, Listener socket) {
        String why = "the port of %s on %s may be random: /etc/wireguard has no file for it"
                .formatted(tunnel, access.node());
        String advice =
                "set the listen port %d in the configuration of %s, so that its rule still applies after a restart"
                        .formatted(socket.port(), tunnel);
        obstacles.add(Harm.SERVICE, why).advising(advice);
    }

    /** Whether a socket only receives the replies for a tunnel that the node opens. */
    static boolean isOutward(Sections sections, Listener socket) {
        return socket.isUdp()
                && sections.rows("tunnels", Port.class).stream()
                        .anyMatch(port -> port.need() == Need.OUTWARD
                                && port.protocol().equals("udp")
                                && port.number() == socket.port());
    }

    /** Describes the login or admin network that arrives through a tunnel; empty if none does. */
    Optional<String> administrator(String tunnel) {
        if (tunnel.equals(LOCAL_PROGRAM)) {
            return Optional.of("this login arrives through a program on " + access.node());
        }
        String through = " arrives through the tunnel %s on %s".formatted(tunnel, access.node());
        Predicate<Cidr> usesTunnel = network -> inside(tunnel, network.isIpv6()).overlaps(AddressSet.of(network));
        if (access.environment().client().filter(usesTunnel).isPresent()) {
            return Optional.of("this login" + through);
        }
        return access.administrators().stream()
                .filter(usesTunnel)
                .findFirst()
                .map(network -> "the admin network " + network.shortest() + through);
    }

    private AddressSet inside(String tunnel, boolean ipv6) {
        return routes.routedThrough(tunnel, ipv6)
                .or(AddressSet.of(ipv6, Cidr.enclosing(tunnel).stream().toList()));
    }

    private void requireOpenPort(String administrator, Handshake handshake) throws FirewallRefusal {
        Listener socket = handshake.socket();
        obstacles.withdraw(socket.protocol(), socket.port());
        if (staysOpen(handshake, access.memberAddresses())) {
            return;
        }
        String why = "%s, and the firewall would block a new handshake at %s%s"
                .formatted(administrator, socket, handshake.describePeers());
        FirewallObstacles.Reason reason = obstacles.add(Harm.LOCKOUT, why);
        if (socket.isStandard()) {
            reason.approving(socket.protocol(), socket.port(), handshake.peers());
        } else {
            reason.publishing(socket.protocol(), socket.port());
        }
    }

    private boolean staysOpen(Handshake handshake, List<Cidr> members) {
        if (handshake.blocksPeer()) {
            return false;
        }
        boolean keepsKnownPeers =
                handshake.socket().isStandard() && !handshake.peers().isEmpty();
        if (!handshake.blocksAnySource() || keepsKnownPeers) {
            return true;
        }
        return hasRule(handshake.socket())
                && handshake.results().stream()
                        .anyMatch(result -> hasOutsideSource(result.kept(), handshake.tunnel(), members));
    }

    /** A rule for the tunnel's own network, or for the members, admits no handshake. */
    private boolean hasOutsideSource(AddressSet sources, String tunnel, List<Cidr> members) {
        boolean ipv6 = sources.isIpv6();
        AddressSet inTunnel = routes.isUplink(tunnel) ? AddressSet.none(ipv6) : inside(tunnel, ipv6);
        return !sources.minus(inTunnel).minus(AddressSet.of(ipv6, members)).isEmpty();
    }

    /** An ACCEPT rule for a random port would last only until the tunnel restarts. */
    private void requireKeepalive(Optional<String> administrator, Handshake handshake) {
        Listener socket = handshake.socket();
        String tunnel = handshake.tunnel();
        obstacles.withdraw(socket.protocol(), socket.port());
        boolean isAcceptable =
                administrator.isEmpty() ? isDecided(handshake) : !hasRule(socket) && !handshake.blocksAnySource();
        if (isAcceptable) {
            return;
        }
        String subject = administrator.orElse("%s has the WireGuard tunnel %s".formatted(access.node(), tunnel));
        String why =
                "%s, and the firewall would block its peers whenever it is idle: it has neither a ListenPort nor a keepalive below 30 seconds for every peer"
                        .formatted(subject);
        Advice edit = Advice.block(
                "in /etc/wireguard/%s.conf, give each [Peer] an Endpoint and this line".formatted(tunnel),
                List.of("PersistentKeepalive = 25"));
        Advice load = Advice.block(
                "load the file, as root on " + access.node(),
                List.of("wg-quick strip %1$s | wg addconf %1$s /dev/stdin".formatted(Shell.word(tunnel))));
        FirewallObstacles.Reason reason = obstacles.add(administrator.isPresent() ? Harm.LOCKOUT : Harm.SERVICE, why);
        reason.advising(
                edit,
                load,
                "if a peer's address can change, also set a ListenPort in that file; the fix then prints its rule");
        if (administrator.isEmpty()) {
            reason.orDropping("IN DROP -p udp -dport " + socket.port());
        }
    }

    /** No administrator is known to use this tunnel, so blocking it is a valid decision too. */
    private void requireDecisionOnPeers(Handshake handshake) {
        if (isDecided(handshake)) {
            return;
        }
        Listener socket = handshake.socket();
        String why = "the firewall would block the peers of the tunnel %s on %s at %s"
                .formatted(handshake.tunnel(), access.node(), socket);
        obstacles.withdraw(socket.protocol(), socket.port());
        obstacles
                .add(Harm.CLUSTER, why)
                .publishing(socket.protocol(), socket.port())
                .orDropping("IN DROP -p udp -dport " + socket.port());
    }

    /** An ACCEPT for other sources is no decision on a present peer. */
    private boolean isDecided(Handshake handshake) {
        Listener socket = handshake.socket();
        return !handshake.blocksAnySource()
                || after.rulesForPort(socket.protocol(), socket.port())
                        .anyMatch(rule -> !rule.accepts() || !handshake.blocksPeer());
    }

    private boolean hasRule(Listener socket) {
        return socket.port() == 0
                ? after.decidesOnProtocol(socket.protocol())
                : after.opens(socket.protocol(), socket.port());
    }

    /** Any service can be among these ports, so the advice opens each one in a step of its own. */
    private void requireDecision(String administrator, Handshake handshake) {
        if (isDecided(handshake)) {
            return;
        }
        Listener socket = handshake.socket();
        String rule = "IN ACCEPT -p %s -dport %d".formatted(socket.protocol(), socket.port());
        String why = "%s, which may need %s, and no rule decides on that port".formatted(administrator, socket);
        String action = ExposedPorts.examines(access.policy(), socket.protocol(), socket.port())
                ? "add the port to firewall.public_ports, and open it"
                : "open it";
        String command = FirewallObstacles.command(access.apiNode(), rule);
        obstacles
                .add(Harm.LOCKOUT, why)
                .advising("only if the tunnel uses %s, %s: %s".formatted(socket, action, command))
                .orDropping(rule);
    }
}
