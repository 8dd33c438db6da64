package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import holdfast.model.netfilter.Netfilter.BaseChain;
import holdfast.model.netfilter.Reachability.Effect;
import holdfast.model.netfilter.Ruleset.Stage;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the rules that start to drop or translate bridged traffic once bridge netfilter is on. The guests' addresses and
 * ports are not known, so one packet of each class that the rules distinguish is sent through them.
 */
public final class BridgedPaths {

    /**
     * A bridge.
     *
     * @param parent for a guest's firewall bridge, the bridge that it is connected to; otherwise the same name
     * @param forGuests false for the bridge of another program, such as Docker
     * @param inUse whether a guest is connected to it, or configured for it
     */
    public record Bridge(String name, String parent, boolean forGuests, boolean inUse) {
        public boolean isFirewallBridge() {
            return name.startsWith("fwbr");
        }
    }

    /** What happens to the traffic. */
    public enum Harm {
        DROPPED,
        REDIRECTED,
        MASQUERADED,
        /** The node routes it later, and skips NAT because the bridge has already tracked the connection. */
        NOT_TRANSLATED
    }

    /**
     * A base chain.
     *
     * @param tool the program that edits it
     * @param name its table and name, after the family for nft
     * @param stage the name of its hook, such as {@code forward}
     * @param shared whether pve-firewall appends its own jump to it
     */
    public record Chain(String tool, String name, String stage, boolean shared) {}

    /**
     * A rule that harms the traffic of a bridge.
     *
     * @param sure false if that depends on something that is not recognized
     * @param essential false if it affects only some ports, or only some hosts on the internet
     */
    public record Obstacle(Bridge bridge, Chain chain, String rule, Harm harm, boolean sure, boolean essential) {
        public boolean isPolicy() {
            return rule.startsWith(Ruleset.POLICY);
        }
    }

    /** A range of this many ports is not a selection of services. */
    private static final int MANY_PORTS = 1000;

    /** DNS and DHCP. */
    private static final List<Integer> ESSENTIAL_PORTS = List.of(53, 67, 68, 546, 547);

    /** Limits the work for a blocklist with one rule for each destination. */
    private static final int MAX_DESTINATIONS = 256;

    private static final List<Cidr> NO_HOSTS = Stream.of("0.0.0.0/8", "127.0.0.0/8", "224.0.0.0/3", "::/3", "ff00::/8")
            .flatMap(text -> Cidr.parse(text).stream())
            .toList();

    private final FirewallPreview preview;
    private final Interfaces interfaces;
    private final boolean ipv6;
    private final Map<String, Ruleset> rulesets;
    private final Netfilter netfilter;
    private final List<AddressSet> tested;
    private final Set<Obstacle> found;

    private BridgedPaths(FirewallPreview preview, boolean ipv6, PacketKind packets, Set<Obstacle> found) {
        this.preview = preview;
        this.interfaces = preview.routing().interfaces();
        this.ipv6 = ipv6;
        this.found = found;
        this.rulesets = preview.after(ipv6, packets);
        Netfilter all = preview.netfilter(ipv6, packets, rulesets.values());
        this.netfilter = all.only(all.baseChains().stream()
                .filter(base ->
                        base.hook().stage() != Stage.INGRESS && base.hook().stage() != Stage.INPUT)
                .sorted(Comparator.comparing(base -> base.hook().stage()))
                .toList());
        this.tested = rulesets.values().stream()
                .flatMap(rules -> rules.reachable(stage -> stage != Stage.INPUT).stream())
                .flatMap(rule -> rule.conditions().stream())
                .flatMap(condition ->
                        condition instanceof RuleCondition.Destinations some ? Stream.of(some.where()) : Stream.empty())
                .distinct()
                .toList();
    }

    public static List<Obstacle> obstacles(FirewallPreview preview, List<Bridge> bridges) {
        Set<Obstacle> found = new LinkedHashSet<>();
        for (boolean ipv6 : List.of(false, true)) {
            if (!preview.startsBridgeNetfilter(ipv6) || bridges.isEmpty()) {
                continue;
            }
            PacketKind discovery =
                    ipv6 ? PacketKind.NEIGHBOR_SOLICITATION : PacketKind.UDP.to(PacketKind.Delivery.BROADCAST);
            // GRE represents the protocols without ports.
            for (PacketKind packets : List.of(
                    PacketKind.TCP,
                    PacketKind.UDP,
                    PacketKind.ping(ipv6),
                    PacketKind.of(47),
                    discovery,
                    PacketKind.UDP.to(PacketKind.Delivery.MULTICAST))) {
                BridgedPaths paths = new BridgedPaths(preview, ipv6, packets.onBridge(), found);
                paths.distinct(bridges).forEach(paths::bridged);
            }
            for (Transport transport : Transport.values()) {
                BridgedPaths paths = new BridgedPaths(preview, ipv6, transport.kind(), found);
                paths.distinct(bridges).forEach(bridge -> paths.routedAfter(bridge, bridges));
            }
        }
        return List.copyOf(found);
    }

    /**
     * Whether port forwarding starts to fail for a bridge's guests. A connection that NAT sends back to the bridge is
     * bridged, but never to the sender's own port. A firewall bridge has no address, so nothing can be routed from it.
     */
    public static boolean losesForwardedPorts(FirewallPreview preview, Bridge bridge) {
        Interfaces interfaces = preview.routing().interfaces();
        return bridge.inUse()
                && Stream.of(false, true)
                        .filter(preview::startsBridgeNetfilter)
                        .flatMap(ipv6 -> Stream.of(Transport.values())
                                .map(transport -> preview.filter().netfilter(ipv6, transport)))
                        .filter(rules -> !isExemptFromNat(rules, bridge))
                        .flatMap(rules -> rules.translations().stream())
                        .filter(nat -> nat.conditions().stream()
                                .noneMatch(condition ->
                                        condition instanceof RuleCondition.Link link && !link.matches(bridge.name())))
                        .flatMap(nat -> nat.target().addresses().flatMap(AddressSet::first).stream())
                        .anyMatch(to -> !interfaces.isOwn(to)
                                && (bridge.isFirewallBridge()
                                        || interfaces.exits(to).contains(bridge.name()))
                                && !to.isAnyLocalAddress());
    }

    /** Whether every NAT chain before routing starts with a rule that accepts all that arrives on the bridge. */
    private static boolean isExemptFromNat(Netfilter rules, Bridge bridge) {
        return rules.baseChains().stream()
                .filter(base -> base.hook().nat() && base.hook().stage() == Stage.PREROUTING)
                .flatMap(
                        base -> base.rules().chain(base.hook().chain()).stream().limit(1))
                .allMatch(rule -> rule.action() instanceof Action.Accept
                        && rule.conditions().stream()
                                .allMatch(condition -> condition instanceof RuleCondition.Link link
                                        && !link.outgoing()
                                        && link.matches(bridge.name())));
    }

    /** Whether another program's rule accepts bridged traffic before the guests' own firewalls see it. */
    public static boolean bypassesGuestFirewalls(FirewallPreview preview, Bridge bridge) {
        PacketKind packets = PacketKind.TCP.onBridge();
        Endpoint to = new Endpoint(address("192.0.2.1"), FirewallPreview.CLIENT_PORT);
        return preview.netfilter(false, packets, List.of(preview.closedToGuests(packets)))
                .evaluate(
                        new ConnectionAttempt(to.address(), to.port(), bridge.name()),
                        new Goal(to, packet -> true),
                        to.port())
                .allowed()
                .isMajority();
    }

    /** Hundreds of firewall bridges can be connected in the same way. */
    private Collection<Bridge> distinct(List<Bridge> bridges) {
        List<RuleCondition.Link> links = netfilter.linkConditions().distinct().toList();
        Map<List<Object>, Bridge> first = new LinkedHashMap<>();
        bridges.forEach(bridge -> first.putIfAbsent(
                List.of(
                        bridge.parent(),
                        bridge.isFirewallBridge(),
                        links.stream()
                                .filter(link -> link.matches(bridge.name()))
                                .toList()),
                bridge));
        return first.values();
    }

    private void bridged(Bridge bridge) {
        AddressSet attached = attached(bridge.parent());
        boolean gateway = !attached.isEmpty() && !preview.filter().isUplink(bridge.parent());
        // The networks of the node's other interfaces are routed. Their traffic crosses only firewall bridges.
        AddressSet elsewhere = interfaces.routedThrough(ipv6).entrySet().stream()
                .filter(link -> !preview.filter().isUplink(link.getKey())
                        && !(link.getKey() + ".").startsWith(bridge.parent() + "."))
                .map(Map.Entry::getValue)
                .reduce(AddressSet.none(ipv6), AddressSet::or)
                .minus(attached)
                .minus(AddressSet.LINK_LOCAL.inFamily(ipv6));
        AddressSet hosts = (bridge.forGuests() ? AddressSet.all(ipv6).minus(elsewhere) : attached)
                .minus(own())
                .minus(AddressSet.of(ipv6, NO_HOSTS));
        AddressSet local = AddressSet.privateNetworks(ipv6).or(attached);
        PacketKind packets = netfilter.packets();
        if (packets.delivery() != PacketKind.Delivery.UNICAST) {
            boolean broadcast = packets.delivery() == PacketKind.Delivery.BROADCAST;
            if (bridge.forGuests()) {
                sweep(
                        bridge,
                        address(ipv6 ? "ff02::1" : broadcast ? "255.255.255.255" : "224.0.0.251"),
                        broadcast ? AddressSet.of(Cidr.of(address("0.0.0.0"))) : hosts.and(local),
                        broadcast || packets.isUntracked() ? AddressSet.all(ipv6) : AddressSet.none(ipv6));
            }
            return;
        }
        // Where the node is the gateway, traffic to other networks is routed as before.
        AddressSet targets = gateway && !bridge.isFirewallBridge() ? hosts.and(attached) : hosts;
        for (AddressSet destinations : classes(targets.minus(natAddresses()))) {
            InetAddress to = destinations.first().orElseThrow();
            boolean essential = bridge.forGuests()
                    && (destinations.isMajority() || !destinations.and(local).isEmpty());
            sweep(bridge, to, hosts.minus(AddressSet.of(Cidr.of(to))), essential ? local : AddressSet.none(ipv6));
        }
    }

    /** A single address that a NAT rule names is routed to the node, and belongs to no bridged host. */
    private AddressSet natAddresses() {
        return netfilter.translations().stream()
                .flatMap(nat -> nat.conditions().stream())
                .flatMap(condition ->
                        condition instanceof RuleCondition.Destinations some ? Stream.of(some.where()) : Stream.empty())
                .filter(AddressSet::isSingle)
                .reduce(AddressSet.none(ipv6), AddressSet::or);
    }

    /**
     * Tries each range of ports. A chain that harms the packet is then left out, so that later obstacles are found too.
     *
     * @param needed the sources that guests cannot do without
     */
    private void sweep(Bridge bridge, InetAddress to, AddressSet sources, AddressSet needed) {
        for (int port = 1; port <= RuleCondition.Ports.ALL.to() && !preview.isExhausted(); port++) {
            ConnectionAttempt connection = new ConnectionAttempt(to, port, bridge.name());
            Endpoint wanted = new Endpoint(to, port);
            Goal goal = new Goal(
                    wanted,
                    packet -> packet.destination().equals(wanted),
                    packet -> packet.source().isEmpty());
            Matching matching = new Matching(netfilter, connection, FirewallPreview.CLIENT_PORT, false);
            List<BaseChain> chains = new ArrayList<>();
            for (BaseChain base : netfilter.baseChains()) {
                chains.add(base);
                Reachability result = new RuleTraversal(netfilter.only(chains), connection, goal, matching).evaluate();
                AddressSet lost = sources.minus(result.allowed());
                if (!lost.isEmpty()) {
                    chains.removeLast();
                    report(bridge, base, result.of(lost), needed, new RuleCondition.Ports(port, matching.lastPort()));
                }
            }
            port = matching.lastPort();
        }
    }

    private void report(
            Bridge bridge, BaseChain base, Reachability result, AddressSet needed, RuleCondition.Ports ports) {
        PacketKind packets = netfilter.packets();
        boolean hasPorts =
                packets.protocol() == PacketKind.TCP.protocol() || packets.protocol() == PacketKind.UDP.protocol();
        boolean wide = packets.isUntracked()
                || (hasPorts
                        && (ports.to() - ports.from() >= MANY_PORTS
                                || ESSENTIAL_PORTS.stream().anyMatch(ports::has)));
        for (Reachability.Decision decision : result.decisions()) {
            boolean dropped = decision.effect() == Effect.DROPPED;
            // Source NAT does not stop a broadcast or a multicast packet.
            if (dropped
                    || (decision.effect() == Effect.TRANSLATED && packets.delivery() == PacketKind.Delivery.UNICAST)) {
                AddressSet sources = decision.addresses();
                found.add(new Obstacle(
                        bridge,
                        chain(base),
                        decision.about(sources.first().orElseThrow()),
                        dropped
                                ? Harm.DROPPED
                                : base.hook().stage() == Stage.POSTROUTING ? Harm.MASQUERADED : Harm.REDIRECTED,
                        !sources.minus(result.uncertain()).isEmpty(),
                        (dropped ? wide : bridge.inUse())
                                && !needed.isEmpty()
                                && (sources.isMajority() || !sources.and(needed).isEmpty())));
            }
        }
    }

    /**
     * NAT sees only the first packet of a connection. Without a conntrack zone, that is now the packet on the bridge: a
     * guest's firewall bridge, or the inner bridge of a guest that routes.
     */
    private void routedAfter(Bridge bridge, List<Bridge> all) {
        if (!bridge.inUse() || hasZone(bridge)) {
            return;
        }
        String parent = bridge.parent();
        if (bridge.isFirewallBridge()) {
            // The hosts in the node's own subnet use the gateway, and reach only the node itself through it.
            AddressSet subnet = !preview.filter().isUplink(parent)
                    ? AddressSet.none(ipv6)
                    : AddressSet.of(
                            ipv6,
                            interfaces.networks(parent).stream()
                                    .filter(network -> interfaces.own(parent, ipv6).stream()
                                            .limit(1)
                                            .anyMatch(network::contains))
                                    .toList());
            routed(
                    bridge,
                    parent,
                    attached(parent).minus(subnet),
                    AddressSet.all(ipv6).minus(own()).minus(attached(parent)));
            routed(bridge, parent, attached(parent), own());
        } else if (attached(parent).isEmpty()) {
            all.stream()
                    .filter(other -> other.forGuests() && !other.isFirewallBridge())
                    .map(Bridge::name)
                    .filter(link -> !preview.filter().isUplink(link))
                    .forEach(link -> routed(
                            bridge,
                            link,
                            preview.filter()
                                    .routedThrough(link, ipv6)
                                    .minus(AddressSet.of(ipv6, interfaces.networks(link))),
                            AddressSet.all(ipv6).minus(own()).minus(AddressSet.privateNetworks(ipv6))));
        }
    }

    private void routed(Bridge bridge, String link, AddressSet sources, AddressSet targets) {
        if (sources.isEmpty()) {
            return;
        }
        Netfilter nat = netfilter.only(netfilter.baseChains().stream()
                .filter(base -> base.hook().stage() != Stage.FORWARD)
                .toList());
        for (AddressSet destinations : classes(targets.minus(AddressSet.of(ipv6, NO_HOSTS)))) {
            InetAddress to = destinations.first().orElseThrow();
            for (int port = 1; port <= RuleCondition.Ports.ALL.to() && !preview.isExhausted(); port++) {
                int last = RuleCondition.Ports.ALL.to();
                List<Optional<String>> rules = new ArrayList<>();
                for (String arrival : List.of(link, bridge.name())) {
                    ConnectionAttempt connection = new ConnectionAttempt(to, port, arrival);
                    Matching matching = new Matching(nat, connection, FirewallPreview.CLIENT_PORT, false);
                    // On the bridge, only destination NAT can apply instead.
                    Goal goal = new Goal(new Endpoint(to, port), packet -> arrival.equals(link));
                    rules.add(new RuleTraversal(nat, connection, goal, matching)
                            .evaluate().of(sources).decisions().stream()
                                    .filter(decision -> decision.effect() == Effect.TRANSLATED)
                                    .map(decision -> decision.rules().getFirst().text())
                                    .findFirst());
                    last = Math.min(last, matching.lastPort());
                }
                rules.getFirst()
                        .filter(rule -> rules.getLast().isEmpty())
                        .ifPresent(rule -> found.add(new Obstacle(
                                bridge,
                                new Chain(ipv6 ? "ip6tables" : "iptables", "raw PREROUTING", "prerouting", false),
                                rule,
                                Harm.NOT_TRANSLATED,
                                true,
                                !interfaces.isOwn(to))));
                port = last;
            }
        }
    }

    private boolean hasZone(Bridge bridge) {
        return netfilter
                .rules()
                .anyMatch(rule -> rule.texts().getFirst().text().matches(".*(-j CT .*--zone|ct zone).*")
                        && rule.conditions().stream()
                                .anyMatch(condition ->
                                        condition instanceof RuleCondition.Link link && link.matches(bridge.name())));
    }

    /** Divides addresses into the classes that the rules treat alike as destinations. */
    private List<AddressSet> classes(AddressSet addresses) {
        List<AddressSet> classes = addresses.isEmpty() ? List.of() : List.of(addresses);
        for (AddressSet set : tested) {
            if (classes.size() < MAX_DESTINATIONS
                    || set.isMajority()
                    || !set.and(AddressSet.privateNetworks(ipv6)).isEmpty()) {
                classes = classes.stream()
                        .flatMap(one -> Stream.of(one.minus(set), one.and(set)))
                        .filter(one -> !one.isEmpty())
                        .toList();
            }
        }
        return classes;
    }

    private Chain chain(BaseChain base) {
        String section = rulesets.entrySet().stream()
                .filter(entry -> entry.getValue().equals(base.rules()))
                .findFirst()
                .orElseThrow()
                .getKey();
        return new Chain(
                section.endsWith("nft") ? section : section + "-legacy",
                base.hook().chain(),
                base.hook().stage().name().toLowerCase(Locale.ROOT),
                section.equals(preview.backEnd(ipv6)) && base.hook().chain().equals("filter FORWARD"));
    }

    private AddressSet attached(String link) {
        return AddressSet.of(ipv6, interfaces.networks(link)).minus(AddressSet.LINK_LOCAL.inFamily(ipv6));
    }

    private AddressSet own() {
        return AddressSet.of(
                ipv6, interfaces.own("", ipv6).stream().map(Cidr::of).toList());
    }

    private static InetAddress address(String text) {
        return Cidr.address(text).orElseThrow();
    }
}
