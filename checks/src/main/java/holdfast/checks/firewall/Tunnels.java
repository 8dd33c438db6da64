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
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Keeps the tunnels through which administrators arrive. The new login of a fix cannot verify that, because the kernel
 * still tracks the tunnel's present connection.
 *
 * @param after the firewall after the fix, without the rules that the fix derives for members and configured clients
 */
record Tunnels(RequiredAccess access, ReachModel after, Routes routes, FirewallObstacles obstacles) {

    static final String QUERY = Perl.command(ScriptFile.beside(Tunnels.class, "tunnels.pl"));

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
                            link -> List.of(filter.routedThrough(link, false), filter.routedThrough(link, true)))));
        }

        AddressSet routedThrough(String link, boolean ipv6) {
            return Optional.ofNullable(links.get(link))
                    .map(both -> both.get(ipv6 ? 1 : 0))
                    .orElse(AddressSet.none(ipv6));
        }

        boolean isUplink(String link) {
            return routedThrough(link, false).isMajority()
                    || routedThrough(link, true).isMajority();
        }
    }

    /** Adds an obstacle for each port that a new handshake may need. */
    void verify(Sections sections, Function<Listener, List<Sources>> compare) throws FirewallRefusal {
        for (Port port : sections.rows("tunnels", Port.class)) {
            String tunnel = port.tunnel();
            Need need = port.need();
            Listener socket = new Listener(port.protocol(), port.number(), port.program());
            List<Cidr> peers = port.peers().stream()
                    .flatMap(peer -> Cidr.parse(peer).stream())
                    .toList();
            Optional<String> user = user(tunnel);
            if (need == Need.UNSAVED && !isDecided(socket, peers, compare.apply(socket))) {
                obstacles
                        .add(
                                Harm.SERVICE,
                                "the port of %s on %s may be random: /etc/wireguard has no file for it"
                                        .formatted(tunnel, access.node()))
                        .advising(
                                "set the listen port %d in the configuration of %s, so that its rule still applies after a restart"
                                        .formatted(socket.port(), tunnel));
            }
            if (need == Need.OUTWARD) {
                obstacles.withdraw(socket.protocol(), socket.port());
            } else if (need == Need.IDLE) {
                requireKeepalive(user, tunnel, socket, compare.apply(socket));
            } else if (user.isEmpty() && socket.program().equals("WireGuard")) {
                decideOnOtherPeers(tunnel, socket, peers, compare.apply(socket));
            } else if (user.isPresent() && (need == Need.NEEDED || need == Need.UNSAVED)) {
                require(user.get(), tunnel, socket, peers, compare.apply(socket));
            } else if (user.isPresent() && need == Need.POSSIBLE) {
                decide(user.get(), socket, peers, compare.apply(socket));
            } else if (user.isPresent() && !routes.isUplink(tunnel)) {
                access.environment().listeners().stream()
                        .filter(listener -> !listener.isStandard())
                        .forEach(listener -> decide(user.get(), listener, List.of(), compare.apply(listener)));
            }
        }
    }

    /** Whether a socket only receives the replies for a tunnel that the node opens. */
    static boolean isOutward(Sections sections, Listener socket) {
        return socket.protocol().equals("udp")
                && sections.rows("tunnels", Port.class).stream()
                        .anyMatch(port -> port.need() == Need.OUTWARD
                                && port.protocol().equals("udp")
                                && port.number() == socket.port());
    }

    /** Says who arrives through a tunnel, if an administrator does. */
    Optional<String> user(String tunnel) {
        if (tunnel.equals("login")) {
            return Optional.of("this login arrives through a program on " + access.node());
        }
        String through = " arrives through the tunnel %s on %s".formatted(tunnel, access.node());
        Predicate<Cidr> uses = network ->
                !inside(tunnel, network.isIpv6()).and(AddressSet.of(network)).isEmpty();
        return access.environment()
                .client()
                .filter(uses)
                .map(client -> "this login" + through)
                .or(() -> access.administrators().stream()
                        .filter(uses)
                        .findFirst()
                        .map(network -> "the admin network " + network.shortest() + through));
    }

    private AddressSet inside(String tunnel, boolean ipv6) {
        return routes.routedThrough(tunnel, ipv6)
                .or(AddressSet.of(ipv6, Cidr.enclosing(tunnel).stream().toList()));
    }

    private void require(String user, String tunnel, Listener socket, List<Cidr> peers, List<Sources> results)
            throws FirewallRefusal {
        obstacles.withdraw(socket.protocol(), socket.port());
        List<Cidr> members = access.memberList();
        boolean isKept = !loses(peers, results)
                && (!losesAny(results)
                        || (socket.isStandard() && !peers.isEmpty())
                        // A rule for the tunnel's own network, or for the members, admits no handshake.
                        || (hasRule(socket)
                                && results.stream()
                                        .map(Sources::kept)
                                        .anyMatch(kept -> !kept.minus(
                                                        routes.isUplink(tunnel)
                                                                ? AddressSet.none(kept.isIpv6())
                                                                : inside(tunnel, kept.isIpv6()))
                                                .minus(AddressSet.of(kept.isIpv6(), members))
                                                .isEmpty())));
        if (isKept) {
            return;
        }
        FirewallObstacles.Reason reason = obstacles.add(
                Harm.LOCKOUT,
                "%s, and the firewall would block a new handshake at %s%s"
                        .formatted(
                                user,
                                socket,
                                peers.isEmpty()
                                        ? ""
                                        : " from "
                                                + Plural.list(
                                                        peers.stream()
                                                                .map(Cidr::text)
                                                                .distinct()
                                                                .toList(),
                                                        3)));
        if (socket.isStandard()) {
            reason.approving(socket.protocol(), socket.port(), peers);
        } else {
            reason.publishing(socket.protocol(), socket.port());
        }
    }

    /** An ACCEPT rule for a random port would last only until the tunnel restarts. */
    private void requireKeepalive(Optional<String> user, String tunnel, Listener socket, List<Sources> results) {
        obstacles.withdraw(socket.protocol(), socket.port());
        if (user.isEmpty() ? isDecided(socket, List.of(), results) : !hasRule(socket) && !losesAny(results)) {
            return;
        }
        FirewallObstacles.Reason reason = obstacles
                .add(
                        user.isPresent() ? Harm.LOCKOUT : Harm.SERVICE,
                        "%s, and the firewall would block its peers whenever it is idle: it has neither a ListenPort nor a keepalive below 30 seconds for every peer"
                                .formatted(
                                        user.orElse("%s has the WireGuard tunnel %s".formatted(access.node(), tunnel))))
                .advising(
                        Advice.block(
                                "in /etc/wireguard/%s.conf, give each [Peer] an Endpoint and this line"
                                        .formatted(tunnel),
                                List.of("PersistentKeepalive = 25")),
                        Advice.block(
                                "load the file, as root on " + access.node(),
                                List.of("wg-quick strip %1$s | wg addconf %1$s /dev/stdin"
                                        .formatted(Shell.word(tunnel)))),
                        "if a peer's address can change, also set a ListenPort in that file; the fix then prints its rule");
        if (user.isEmpty()) {
            reason.orDropping("IN DROP -p udp -dport " + socket.port());
        }
    }

    /** No administrator is known to use this tunnel, so blocking it is a valid decision too. */
    private void decideOnOtherPeers(String tunnel, Listener socket, List<Cidr> peers, List<Sources> results) {
        if (!isDecided(socket, peers, results)) {
            obstacles.withdraw(socket.protocol(), socket.port());
            obstacles
                    .add(
                            Harm.CLUSTER,
                            "the firewall would block the peers of the tunnel %s on %s at %s"
                                    .formatted(tunnel, access.node(), socket))
                    .publishing(socket.protocol(), socket.port())
                    .orDropping("IN DROP -p udp -dport " + socket.port());
        }
    }

    /** An ACCEPT for other sources is no decision on a present peer. */
    private boolean isDecided(Listener socket, List<Cidr> peers, List<Sources> results) {
        return !losesAny(results)
                || after.naming(socket.protocol(), socket.port())
                        .anyMatch(rule -> !rule.action().equals("ACCEPT") || !loses(peers, results));
    }

    private static boolean losesAny(List<Sources> results) {
        return results.stream().anyMatch(one -> !one.lost().isEmpty());
    }

    private boolean hasRule(Listener socket) {
        return socket.port() == 0
                ? after.namesProtocol(socket.protocol())
                : after.opens(socket.protocol(), socket.port());
    }

    private static boolean loses(List<Cidr> peers, List<Sources> results) {
        return peers.stream()
                .anyMatch(peer -> results.stream().anyMatch(one -> one.lost().contains(peer.address())));
    }

    private void decide(String user, Listener socket, List<Cidr> peers, List<Sources> results) {
        if (!isDecided(socket, peers, results)) {
            // Any service can be among these ports, so the block must not open them to every address.
            String rule = "IN ACCEPT -p %s -dport %d".formatted(socket.protocol(), socket.port());
            obstacles
                    .add(
                            Harm.LOCKOUT,
                            "%s, which may need %s, and no rule decides on that port".formatted(user, socket))
                    .advising("only if the tunnel uses %s, %s: %s"
                            .formatted(
                                    socket,
                                    ExposedPorts.examines(access.policy(), socket.protocol(), socket.port())
                                            ? "add the port to firewall.public_ports, and open it"
                                            : "open it",
                                    FirewallObstacles.command(access.apiNode(), rule)))
                    .orDropping(rule);
        }
    }
}
