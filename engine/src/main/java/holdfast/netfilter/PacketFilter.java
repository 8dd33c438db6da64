package holdfast.netfilter;

import holdfast.probe.Reading;
import holdfast.probe.Sections;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * Who can open a connection to a machine, by all lists of rules that its kernel holds: iptables in both of its back ends, and
 * nftables. Each of them has to let a packet in.
 */
public final class PacketFilter {

    /** What the lists of one address family say for one transport. */
    private record Lists(boolean ipv6, Transport transport) {}

    /**
     * So many rules are asked for all questions about a machine together. Chains that lead into each other in circles, as no
     * kernel has them, would otherwise take a second for each of thousands of sockets.
     */
    private static final int MOST = 5_000_000;

    private final AtomicInteger left = new AtomicInteger(MOST);
    private final Map<Lists, List<Ruleset>> lists;
    private final Interfaces interfaces;
    private final List<ListeningSocket> sockets;
    private final ProxyAccess proxies;
    private final LoginAccess logins;

    private PacketFilter(
            Map<Lists, List<Ruleset>> lists,
            Interfaces interfaces,
            List<ListeningSocket> sockets,
            ProxyAccess proxies,
            LoginAccess logins) {
        this.proxies = proxies;
        this.logins = logins;
        this.lists = Map.copyOf(lists);
        this.interfaces = interfaces;
        this.sockets = List.copyOf(sockets);
    }

    /** The same for another one's questions: what was asked of this one does not count against them. */
    PacketFilter unasked() {
        return new PacketFilter(lists, interfaces, sockets, proxies, logins);
    }

    static Reading<PacketFilter> of(Sections sections) {
        return sections.text("addresses")
                .then(addresses -> sections.text("ways")
                        .then(ways -> sections.text("ways6")
                                .then(ways6 -> sections.text("sockets")
                                        .then(sockets -> rules(sections)
                                                .then(rules -> Reading.known(new PacketFilter(
                                                        rules,
                                                        Interfaces.parse(addresses, ways, ways6),
                                                        ListeningSocket.parse(sockets),
                                                        ProxyAccess.parse(sections.section("proxies")
                                                                .map(Sections.Section::text)
                                                                .orElse("")),
                                                        LoginAccess.parse(sections.section("logins")
                                                                .filter(Sections.Section::ok)
                                                                .map(Sections.Section::text)
                                                                .orElse("")))))))));
    }

    private static Reading<Map<Lists, List<Ruleset>>> rules(Sections sections) {
        IpSets sets = IpSets.parse(sections.section("sets")
                .filter(Sections.Section::ok)
                .map(Sections.Section::text)
                .orElse(""));
        Map<Lists, List<Ruleset>> lists = new HashMap<>();
        for (boolean ipv6 : List.of(false, true)) {
            for (Transport transport : Transport.values()) {
                lists.put(new Lists(ipv6, transport), new ArrayList<>());
            }
        }
        for (String name : List.of("iptables", "iptables-nft", "ip6tables", "ip6tables-nft")) {
            if (sections.section(name).isPresent()) {
                switch (sections.text(name)) {
                    case Reading.Unknown<String>(var why) -> {
                        return new Reading.Unknown<>(why);
                    }
                    case Reading.Known<String>(var text) -> {
                        boolean ipv6 = name.startsWith("ip6");
                        for (Transport transport : Transport.values()) {
                            lists.getOrDefault(new Lists(ipv6, transport), new ArrayList<>())
                                    .add(IptablesSave.parse(text, ipv6, transport, sets));
                        }
                    }
                }
            }
        }
        if (sections.section("nft").isPresent()) {
            switch (sections.text("nft")) {
                case Reading.Unknown<String>(var why) -> {
                    return new Reading.Unknown<>(why);
                }
                case Reading.Known<String>(var text) ->
                    lists.forEach((list, rules) -> rules.add(NftRuleset.parse(
                            text,
                            list.ipv6(),
                            list.transport(),
                            listed(sections, list.ipv6() ? "ip6tables-nft" : "iptables-nft"))));
            }
        }
        return Reading.known(lists);
    }

    /** The tables that iptables tells itself: of one that it finds incompatible it says so, and no more. */
    private static Set<String> listed(Sections sections, String name) {
        return sections.section(name).stream()
                .flatMap(section -> section.text().lines())
                .filter(line -> line.startsWith("*"))
                .map(line -> line.substring(1).strip())
                .collect(Collectors.toSet());
    }

    /** The sockets that others may reach. */
    public List<ListeningSocket> sockets() {
        return sockets.stream().filter(socket -> !socket.isLocal()).toList();
    }

    /** Who can open a connection to a socket over one address family; empty where it does not speak it. */
    public Optional<Answer> callers(ListeningSocket socket, boolean ipv6) {
        if (!(ipv6 ? socket.ipv6() : socket.ipv4())) {
            return Optional.empty();
        }
        Optional<Answer> all = Optional.empty();
        for (Map.Entry<String, AddressSet> link : interfaces.behind(ipv6).entrySet()) {
            if (socket.link().filter(only -> !only.equals(link.getKey())).isPresent()) {
                continue;
            }
            List<InetAddress> own = socket.address()
                    .map(List::of)
                    .orElseGet(
                            () -> interfaces.own(link.getKey(), ipv6, looksAtDestinations(ipv6, socket.transport())));
            for (InetAddress to : own) {
                Answer answer = ask(ipv6, socket.transport(), new Connection(to, socket.port(), link.getKey()))
                        .of(link.getValue());
                all = Optional.of(all.map(before -> before.or(answer)).orElse(answer));
            }
        }
        return served(socket, ipv6, all);
    }

    private Optional<Answer> served(ListeningSocket socket, boolean ipv6, Optional<Answer> all) {
        if (ProxyAccess.isAskedBy(socket)) {
            return all.map(answer -> answer.refusing(proxies.callers(ipv6), "/etc/default/pveproxy"));
        }
        return LoginAccess.isAskedBy(socket)
                ? all.map(answer -> answer.refusing(logins.callers(ipv6), "sshd's AllowUsers"))
                : all;
    }

    /** The interfaces by which somebody gets answers. */
    public Set<String> links() {
        Set<String> links = new TreeSet<>(interfaces.behind(false).keySet());
        links.addAll(interfaces.behind(true).keySet());
        return links;
    }

    /** Who gets answers by an interface, as the routes say. */
    public AddressSet behind(String link, boolean ipv6) {
        return interfaces.behind(ipv6).getOrDefault(link, AddressSet.none(ipv6));
    }

    /**
     * Whom the rules let in of all who might come by one interface, wherever the routes say that they are; empty where the socket
     * is not to be had there.
     */
    public Optional<Answer> callers(ListeningSocket socket, boolean ipv6, String link) {
        if (!(ipv6 ? socket.ipv6() : socket.ipv4())
                || socket.link().filter(only -> !only.equals(link)).isPresent()) {
            return Optional.empty();
        }
        Optional<Answer> all = Optional.empty();
        for (InetAddress to : socket.address()
                .map(List::of)
                .orElseGet(() -> interfaces.onLink(link, ipv6, looksAtDestinations(ipv6, socket.transport())))) {
            Answer answer = ask(ipv6, socket.transport(), new Connection(to, socket.port(), link));
            all = Optional.of(all.map(before -> before.or(answer)).orElse(answer));
        }
        return served(socket, ipv6, all);
    }

    private boolean looksAtDestinations(boolean ipv6, Transport transport) {
        return lists.getOrDefault(new Lists(ipv6, transport), List.of()).stream()
                .anyMatch(Ruleset::looksAtDestinations);
    }

    /** Who may open this connection, whoever is behind the interface. */
    private Answer ask(boolean ipv6, Transport transport, Connection connection) {
        Answer answer = new Answer(AddressSet.all(ipv6), AddressSet.none(ipv6), AddressSet.none(ipv6), List.of());
        for (Ruleset rules : lists.getOrDefault(new Lists(ipv6, transport), List.of())) {
            answer = answer.and(rules.ask(connection, left));
        }
        return answer;
    }
}
