package holdfast.model.netfilter;

import java.util.List;
import java.util.Set;

/** A transport protocol, with the name and number that rules use for it. */
public enum Transport {
    TCP("tcp", "6"),
    UDP("udp", "17");

    /** The names from /etc/protocols, iptables and nft that firewalls use. */
    static final Set<String> PROTOCOLS =
            Set.of(("tcp udp udplite sctp dccp icmp icmpv6 ipv6-icmp igmp ipencap ipip ipv6 gre esp ah "
                            + "comp ipcomp ospf eigrp isis pim vrrp l2tp rsvp etherip encap mh mobility-header ipv6-route ipv6-frag "
                            + "ipv6-nonxt ipv6-opts")
                    .split(" "));

    private final String word;
    private final String number;

    Transport(String word, String number) {
        this.word = word;
        this.number = number;
    }

    /** Returns the name that {@code iptables-save}, {@code nft} and {@code ss} use. */
    public String word() {
        return word;
    }

    /** Whether it is one of these protocols, or is not; a name that is not recognized could mean any protocol. */
    Condition isIn(List<String> protocols, boolean not) {
        if (protocols.contains(word) || protocols.contains(number)) {
            return Condition.always(!not);
        }
        return protocols.stream().allMatch(name -> PROTOCOLS.contains(name) || name.matches("[1-9]\\d{0,2}"))
                ? Condition.always(not)
                : Condition.UNRECOGNIZED;
    }
}
