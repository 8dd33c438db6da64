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
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the rules that start to drop or translate bridged traffic once bridge netfilter is on. The guests' addresses and
 * ports are not known, so one packet of each class that the rules distinguish is sent through them.
 *
 * <p>For example, Docker has set the policy of FORWARD to DROP, and guests are connected to vmbr0. Their traffic works now,
 * because bridged packets skip iptables. A test packet that arrives on vmbr0 for a private address matches no rule, and
 * is dropped by the policy. The result is an {@link Obstacle} for vmbr0 and that policy, with the harm {@code DROPPED}. It
 * is essential, because it affects a wide range of ports.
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

    /** Represents the protocols without ports. */
    private static final PacketKind GRE = PacketKind.of(47);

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
    private final List<AddressSet> destinationsInRules;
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
        this.destinationsInRules = rulesets.values().stream()
                .flatMap(rules -> rules.reachable(stage -> stage != Stage.INPUT).stream())
                .flatMap(rule -> rule.conditions().stream())
                .flatMap(BridgedPaths::destinationsOf)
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

            for (PacketKind packets : List.of(
                    PacketKind.TCP,
                    PacketKind.UDP,
                    PacketKind.ping(ipv6),
                    GRE,
                    discovery,
                    PacketKind.UDP.to(PacketKind.Delivery.MULTICAST))) {
                BridgedPaths paths = new BridgedPaths(preview, ipv6, packets.onBridge(), found);
                paths.representatives(bridges).forEach(paths::examineBridged);
            }
            for (Transport transport : Transport.values()) {
                BridgedPaths paths = new BridgedPaths(preview, ipv6, transport.kind(), found);
                paths.representatives(bridges).forEach(bridge -> paths.examineRouted(bridge, bridges));
            }
        }
        return List.copyOf(found);
    }

    /**
     * Whether port forwarding starts to fail for a bridge's guests. A connection that NAT sends back to the bridge is
     * bridged, but never to the sender's own port. A firewall bridge has no address, so nothing can be routed from it.
     */
    public static boolean losesForwardedPorts(FirewallPreview preview, Bridge bridge) {
        if (!bridge.inUse()) {
            return false;
        }
        Interfaces interfaces = preview.routing().interfaces();
        return Stream.of(false, true)
                .filter(preview::startsBridgeNetfilter)
                .flatMap(ipv6 -> Stream.of(Transport.values())
                        .map(transport -> preview.filter().netfilter(ipv6, transport)))
                .filter(rules -> !isExemptFromNat(rules, bridge))
                .flatMap(rules -> natTargets(rules, bridge))
                .filter(target -> !interfaces.isOwn(target) && !target.isAnyLocalAddress())
                .anyMatch(target ->
                        bridge.isFirewallBridge() || interfaces.exits(target).contains(bridge.name()));
    }

    /** Returns the addresses that NAT can send a connection to if it arrives on the bridge. */
    private static Stream<InetAddress> natTargets(Netfilter rules, Bridge bridge) {
        Predicate<RuleCondition> isForOtherLink =
                condition -> condition instanceof RuleCondition.Link link && !link.matches(bridge.name());
        return rules.translations().stream()
                .filter(nat -> nat.conditions().stream().noneMatch(isForOtherLink))
                .flatMap(nat -> nat.target().addresses().flatMap(AddressSet::first).stream());
    }

    private static Stream<AddressSet> destinationsOf(RuleCondition condition) {
        return condition instanceof RuleCondition.Destinations some ? Stream.of(some.where()) : Stream.empty();
    }

    /** Whether every NAT chain before routing starts with a rule that accepts all that arrives on the bridge. */
    private static boolean isExemptFromNat(Netfilter rules, Bridge bridge) {
        Predicate<RuleCondition> matchesBridge = condition ->
                condition instanceof RuleCondition.Link link && !link.outgoing() && link.matches(bridge.name());
        return rules.baseChains().stream()
                .filter(base -> base.hook().nat() && base.hook().stage() == Stage.PREROUTING)
                .flatMap(
                        base -> base.rules().chain(base.hook().chain()).stream().limit(1))
                .allMatch(first -> first.action() instanceof Action.Accept
                        && first.conditions().stream().allMatch(matchesBridge));
    }

    /** Whether another program's rule accepts bridged traffic before the guests' own firewalls see it. */
    public static boolean bypassesGuestFirewalls(FirewallPreview preview, Bridge bridge) {
        PacketKind packets = PacketKind.TCP.onBridge();
        Endpoint to = new Endpoint(address("192.0.2.1"), FirewallPreview.CLIENT_PORT);
        return preview.netfilter(/* ipv6= */ false, packets, List.of(preview.closedToGuests(packets)))
                .evaluate(
                        new ConnectionAttempt(to.address(), to.port(), bridge.name()),
                        new Goal(to, _ -> true),
                        to.port())
                .allowed()
                .isMajority();
    }

    /** Hundreds of firewall bridges can be connected in the same way. */
    private Collection<Bridge> representatives(List<Bridge> bridges) {
        List<RuleCondition.Link> links = netfilter.linkConditions().distinct().toList();
        record Connection(String parent, boolean isFirewallBridge, List<RuleCondition.Link> matchingConditions) {}
        Map<Connection, Bridge> first = new LinkedHashMap<>();
        for (Bridge bridge : bridges) {
            List<RuleCondition.Link> matching =
                    links.stream().filter(link -> link.matches(bridge.name())).toList();
            first.putIfAbsent(new Connection(bridge.parent(), bridge.isFirewallBridge(), matching), bridge);
        }
        return first.values();
    }

    private void examineBridged(Bridge bridge) {
        AddressSet attached = attached(bridge.parent());
        AddressSet hosts = possibleHosts(bridge);
        AddressSet local = AddressSet.privateNetworks(ipv6).or(attached);
        if (netfilter.packets().delivery() != PacketKind.Delivery.UNICAST) {
            if (bridge.forGuests()) {
                examineBroadcastOrMulticast(bridge, hosts.and(local));
            }
            return;
        }
        // Where the node is the gateway, traffic to other networks is routed as before.
        boolean isGateway = !attached.isEmpty() && !preview.filter().isUplink(bridge.parent());
        AddressSet targets = isGateway && !bridge.isFirewallBridge() ? hosts.and(attached) : hosts;
        for (AddressSet destinations : classes(targets.minus(natAddresses()))) {
            InetAddress to = destinations.first().orElseThrow();
            boolean isEssential = bridge.forGuests() && (destinations.isMajority() || destinations.overlaps(local));
            AddressSet sources = hosts.minus(AddressSet.of(Cidr.of(to)));
            tryAllPorts(bridge, to, sources, isEssential ? local : AddressSet.none(ipv6));
        }
    }

    private void examineBroadcastOrMulticast(Bridge bridge, AddressSet localHosts) {
        PacketKind packets = netfilter.packets();
        boolean isBroadcast = packets.delivery() == PacketKind.Delivery.BROADCAST;
        String ipv4Target = isBroadcast ? "255.255.255.255" : "224.0.0.251";
        // A DHCP client has no address yet. Guests cannot do without DHCP and neighbor discovery.
        AddressSet sources = isBroadcast ? AddressSet.of(Cidr.of(address("0.0.0.0"))) : localHosts;
        AddressSet needed = isBroadcast || packets.isUntracked() ? AddressSet.all(ipv6) : AddressSet.none(ipv6);
        tryAllPorts(bridge, address(ipv6 ? "ff02::1" : ipv4Target), sources, needed);
    }

    /** Returns the addresses whose traffic may cross the bridge. */
    private AddressSet possibleHosts(Bridge bridge) {
        String parent = bridge.parent();
        // The networks of the node's other interfaces are routed. Their traffic crosses only firewall bridges.
        AddressSet routedElsewhere = interfaces.routedThrough(ipv6).entrySet().stream()
                .filter(route -> !preview.filter().isUplink(route.getKey()))
                .filter(route -> !isSameOrVlan(route.getKey(), parent))
                .map(Map.Entry::getValue)
                .reduce(AddressSet.none(ipv6), AddressSet::or)
                .minus(attached(parent))
                .minus(AddressSet.LINK_LOCAL.inFamily(ipv6));
        AddressSet hosts = bridge.forGuests() ? AddressSet.all(ipv6).minus(routedElsewhere) : attached(parent);
        return hosts.minus(own()).minus(AddressSet.of(ipv6, NO_HOSTS));
    }

    private static boolean isSameOrVlan(String link, String bridge) {
        return link.equals(bridge) || link.startsWith(bridge + ".");
    }

    /** A single address that a NAT rule names is routed to the node, and belongs to no bridged host. */
    private AddressSet natAddresses() {
        return netfilter.translations().stream()
                .flatMap(nat -> nat.conditions().stream())
                .flatMap(BridgedPaths::destinationsOf)
                .filter(AddressSet::isSingle)
                .reduce(AddressSet.none(ipv6), AddressSet::or);
    }

    /**
     * Tries each range of ports. A chain that harms the packet is then left out, so that later obstacles are found too.
     *
     * @param needed the sources that guests cannot do without
     */
    private void tryAllPorts(Bridge bridge, InetAddress to, AddressSet sources, AddressSet needed) {
        for (int port = 1; port <= RuleCondition.Ports.ALL.to() && !preview.isExhausted(); port++) {
            ConnectionAttempt connection = new ConnectionAttempt(to, port, bridge.name());
            Endpoint wanted = new Endpoint(to, port);
            Goal goal = new Goal(
                    wanted,
                    packet -> packet.destination().equals(wanted),
                    packet -> packet.source().isEmpty());
            Matching matching = new Matching(netfilter, connection, FirewallPreview.CLIENT_PORT);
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
        // Source NAT does not stop a broadcast or a multicast packet.
        boolean isUnicast = netfilter.packets().delivery() == PacketKind.Delivery.UNICAST;
        Harm translation = base.hook().stage() == Stage.POSTROUTING ? Harm.MASQUERADED : Harm.REDIRECTED;
        for (Reachability.Decision decision : result.decisions()) {
            boolean isDropped = decision.effect() == Effect.DROPPED;
            if (isDropped || (decision.effect() == Effect.TRANSLATED && isUnicast)) {
                AddressSet sources = decision.addresses();
                String rule = decision.about(sources.first().orElseThrow());
                Harm harm = isDropped ? Harm.DROPPED : translation;
                boolean isCertain = !result.uncertain().covers(sources);
                boolean affectsNeededSource = !needed.isEmpty() && (sources.isMajority() || sources.overlaps(needed));
                boolean affectsNeededTraffic = isDropped ? isEssential(ports) : bridge.inUse();
                found.add(new Obstacle(
                        bridge, chain(base), rule, harm, isCertain, affectsNeededSource && affectsNeededTraffic));
            }
        }
    }

    /** Whether the packets are for neighbor discovery, for DNS or DHCP, or for a wide range of ports. */
    private boolean isEssential(RuleCondition.Ports ports) {
        PacketKind packets = netfilter.packets();
        boolean hasPorts =
                packets.protocol() == PacketKind.TCP.protocol() || packets.protocol() == PacketKind.UDP.protocol();
        boolean isWide = ports.to() - ports.from() >= MANY_PORTS;
        return packets.isUntracked()
                || (hasPorts && (isWide || ESSENTIAL_PORTS.stream().anyMatch(ports::has)));
    }

    /**
     * NAT sees only the first packet of a connection. Without a conntrack zone, that is now the packet on the bridge: a
     * guest's firewall bridge, or the inner bridge of a guest that routes.
     */
    private void examineRouted(Bridge bridge, List<Bridge> all) {
        if (!bridge.inUse() || hasZone(bridge)) {
            return;
        }
        String parent = bridge.parent();
        AddressSet attached = attached(parent);
        AddressSet otherHosts = AddressSet.all(ipv6).minus(own());
        if (bridge.isFirewallBridge()) {
            // The hosts in the node's own subnet use the gateway, and reach only the node itself through it.
            findSkippedNat(bridge, parent, attached.minus(uplinkSubnet(parent)), otherHosts.minus(attached));
            findSkippedNat(bridge, parent, attached, own());
        } else if (attached.isEmpty()) {
            AddressSet internet = otherHosts.minus(AddressSet.privateNetworks(ipv6));
            for (Bridge outer : all) {
                if (outer.forGuests()
                        && !outer.isFirewallBridge()
                        && !preview.filter().isUplink(outer.name())) {
                    findSkippedNat(bridge, outer.name(), behindRouters(outer.name()), internet);
                }
            }
        }
    }

    /** Returns the subnet of the node's first address, if the interface has the default route. */
    private AddressSet uplinkSubnet(String link) {
        List<InetAddress> own = interfaces.own(link, ipv6);
        if (!preview.filter().isUplink(link) || own.isEmpty()) {
            return AddressSet.none(ipv6);
        }
        List<Cidr> subnets = interfaces.networks(link).stream()
                .filter(network -> network.contains(own.getFirst()))
                .toList();
        return AddressSet.of(ipv6, subnets);
    }

    /** Returns the addresses that are routed through an interface, but are not directly attached to it. */
    private AddressSet behindRouters(String link) {
        return preview.filter().routedThrough(link, ipv6).minus(AddressSet.of(ipv6, interfaces.networks(link)));
    }

    /** Finds the NAT rules that translate a packet which arrives on the link, but not the same packet on the bridge. */
    private void findSkippedNat(Bridge bridge, String link, AddressSet sources, AddressSet targets) {
        if (sources.isEmpty()) {
            return;
        }
        Netfilter nat = netfilter.only(netfilter.baseChains().stream()
                .filter(base -> base.hook().stage() != Stage.FORWARD)
                .toList());
        Chain zones = new Chain(ipv6 ? "ip6tables" : "iptables", "raw PREROUTING", "prerouting", /* shared= */ false);
        for (AddressSet destinations : classes(targets.minus(AddressSet.of(ipv6, NO_HOSTS)))) {
            InetAddress to = destinations.first().orElseThrow();
            boolean isEssential = !interfaces.isOwn(to);
            for (int port = 1; port <= RuleCondition.Ports.ALL.to() && !preview.isExhausted(); port++) {
                Endpoint target = new Endpoint(to, port);
                NatResult onLink = firstNat(nat, target, link, link, sources);
                NatResult onBridge = firstNat(nat, target, bridge.name(), link, sources);
                if (onLink.rule().isPresent() && onBridge.rule().isEmpty()) {
                    found.add(new Obstacle(
                            bridge, zones, onLink.rule().get(), Harm.NOT_TRANSLATED, /* sure= */ true, isEssential));
                }
                port = Math.min(onLink.lastPort(), onBridge.lastPort());
            }
        }
    }

    /** The first rule that translates a packet, and the last port of the range that has the same result. */
    private record NatResult(Optional<String> rule, int lastPort) {}

    private static NatResult firstNat(
            Netfilter nat, Endpoint target, String arrival, String routedLink, AddressSet sources) {
        ConnectionAttempt connection = new ConnectionAttempt(target.address(), target.port(), arrival);
        Matching matching = new Matching(nat, connection, FirewallPreview.CLIENT_PORT);
        // On the bridge, only destination NAT can apply instead.
        Goal goal = new Goal(target, _ -> arrival.equals(routedLink));
        Reachability result =
                new RuleTraversal(nat, connection, goal, matching).evaluate().of(sources);
        Optional<String> rule = result.decisions().stream()
                .filter(decision -> decision.effect() == Effect.TRANSLATED)
                .map(decision -> decision.rules().getFirst().text())
                .findFirst();
        return new NatResult(rule, Math.min(RuleCondition.Ports.ALL.to(), matching.lastPort()));
    }

    private boolean hasZone(Bridge bridge) {
        return netfilter
                .rules()
                .filter(rule -> rule.texts().getFirst().text().matches(".*(-j CT .*--zone|ct zone).*"))
                .flatMap(rule -> rule.conditions(RuleCondition.Link.class))
                .anyMatch(link -> link.matches(bridge.name()));
    }

    /** Divides addresses into the classes that the rules treat alike as destinations. */
    private List<AddressSet> classes(AddressSet addresses) {
        List<AddressSet> classes = addresses.isEmpty() ? List.of() : List.of(addresses);
        for (AddressSet set : destinationsInRules) {
            if (classes.size() < MAX_DESTINATIONS
                    || set.isMajority()
                    || set.overlaps(AddressSet.privateNetworks(ipv6))) {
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
        return AddressSet.of(ipv6, interfaces.own(ipv6).stream().map(Cidr::of).toList());
    }

    private static InetAddress address(String text) {
        return Cidr.address(text).orElseThrow();
    }
}
