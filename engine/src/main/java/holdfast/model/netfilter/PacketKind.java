package holdfast.model.netfilter;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What rules can test in a packet, apart from its addresses, ports and interfaces. Rules are parsed for one kind.
 *
 * @param protocol the IP protocol number
 * @param icmpType -1 for other protocols
 * @param bridged whether a bridge forwards the packet between two of its ports
 */
public record PacketKind(int protocol, int icmpType, Delivery delivery, boolean bridged) {

    /** The type of the destination address. */
    public enum Delivery {
        UNICAST,
        BROADCAST,
        MULTICAST;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static final PacketKind TCP = of(6);
    public static final PacketKind UDP = of(17);
    public static final PacketKind TIMESTAMP_REQUEST = icmp(false, 13);
    public static final PacketKind ROUTER_ADVERTISEMENT = icmp(true, 134).to(Delivery.MULTICAST);
    public static final PacketKind NEIGHBOR_SOLICITATION = icmp(true, 135).to(Delivery.MULTICAST);
    public static final PacketKind LISTENER_QUERY = icmp(true, 130).to(Delivery.MULTICAST);

    /** The names from /etc/protocols, iptables and nft that firewalls use. */
    private static final Map<String, Integer> PROTOCOLS = Stream.of("""
            icmp=1 igmp=2 ipencap=4 tcp=6 udp=17 dccp=33 ipv6=41 ipv6-route=43 ipv6-frag=44 rsvp=46 gre=47 esp=50 ah=51
            icmpv6=58 ipv6-icmp=58 ipv6-nonxt=59 ipv6-opts=60 eigrp=88 ospf=89 ipip=94 etherip=97 encap=98 pim=103
            comp=108 ipcomp=108 vrrp=112 l2tp=115 isis=124 sctp=132 mh=135 mobility-header=135 udplite=136""".split("\\s"))
            .map(entry -> entry.split("="))
            .collect(Collectors.toUnmodifiableMap(entry -> entry[0], entry -> Integer.valueOf(entry[1])));

    /** The names of the ICMP types that are evaluated, in iptables and nft. */
    private static final Map<Integer, String> ICMP_TYPES = Map.of(
            8, "echo-request",
            13, "timestamp-request",
            128, "echo-request",
            130, "mld-listener-query",
            134, "router-advertisement|nd-router-advert",
            135, "neighbou?r-solicitation|nd-neighbor-solicit");

    public static PacketKind of(int protocol) {
        return new PacketKind(protocol, -1, Delivery.UNICAST, false);
    }

    public static PacketKind ping(boolean ipv6) {
        return icmp(ipv6, ipv6 ? 128 : 8);
    }

    private static PacketKind icmp(boolean ipv6, int type) {
        return new PacketKind(ipv6 ? 58 : 1, type, Delivery.UNICAST, false);
    }

    public PacketKind to(Delivery other) {
        return new PacketKind(protocol, icmpType, other, bridged);
    }

    PacketKind onBridge() {
        return new PacketKind(protocol, icmpType, delivery, true);
    }

    /** Connection tracking ignores neighbor discovery and multicast listener discovery. */
    boolean isUntracked() {
        return icmpType >= 130;
    }

    boolean isOtherProtocol(String name) {
        return PROTOCOLS.getOrDefault(name, protocol) != protocol;
    }

    /** Whether it is one of these protocols, or is not; a name that is not recognized could mean any protocol. */
    RuleCondition isIn(List<String> protocols, boolean negated) {
        if (protocols.contains(Integer.toString(protocol))
                || protocols.stream().anyMatch(name -> PROTOCOLS.getOrDefault(name, -1) == protocol)) {
            return RuleCondition.always(!negated);
        }
        return protocols.stream().allMatch(name -> PROTOCOLS.containsKey(name) || name.matches("[1-9]\\d{0,2}"))
                ? RuleCondition.always(negated)
                : RuleCondition.UNRECOGNIZED;
    }

    RuleCondition hasIcmpType(List<String> types, boolean negated) {
        if (icmpType < 0) {
            return RuleCondition.always(false);
        }
        String own = "any|" + icmpType + "(/0)?|" + ICMP_TYPES.get(icmpType);
        return types.contains(NftRuleset.NOT_A_WORD)
                ? RuleCondition.UNRECOGNIZED
                : RuleCondition.always(types.stream().anyMatch(type -> type.matches(own)) != negated);
    }

    /** Only neighbor discovery and multicast listener discovery have a fixed hop limit. */
    RuleCondition hasHopLimit(List<String> limits, boolean negated) {
        return isUntracked() && !limits.contains(NftRuleset.NOT_A_WORD)
                ? RuleCondition.always(limits.contains(icmpType == 130 ? "1" : "255") != negated)
                : RuleCondition.UNRECOGNIZED;
    }
}
