package holdfast.model.accounts;

import holdfast.base.text.Cidr;
import holdfast.base.text.Plural;
import holdfast.model.netfilter.AddressSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Source addresses of both IP versions. */
public record SourceAddresses(AddressSet ipv4, AddressSet ipv6) {
    public static final SourceAddresses NONE = of(List.of());
    public static final SourceAddresses ALL = new SourceAddresses(AddressSet.all(false), AddressSet.all(true));

    public static SourceAddresses of(Collection<Cidr> networks) {
        return new SourceAddresses(AddressSet.of(false, networks), AddressSet.of(true, networks));
    }

    public static SourceAddresses of(AddressSet set) {
        return set.isIpv6() ? new SourceAddresses(NONE.ipv4, set) : new SourceAddresses(set, NONE.ipv6);
    }

    /** Divides all addresses into parts that none of these networks splits, each with one of its addresses. */
    public static Map<Cidr, SourceAddresses> partition(Collection<Cidr> networks) {
        Map<Cidr, SourceAddresses> parts = new LinkedHashMap<>();
        SourceAddresses rest = ALL;
        for (Cidr network : Stream.concat(networks.stream(), ALL.networks().stream())
                .distinct()
                .sorted(Comparator.comparingInt(Cidr::prefix).reversed())
                .toList()) {
            SourceAddresses part = rest.and(of(List.of(network)));
            part.ipv4.first().or(part.ipv6::first).ifPresent(first -> parts.put(Cidr.of(first), part));
            rest = rest.minus(part);
        }
        return parts;
    }

    public SourceAddresses or(SourceAddresses other) {
        return new SourceAddresses(ipv4.or(other.ipv4), ipv6.or(other.ipv6));
    }

    public SourceAddresses and(SourceAddresses other) {
        return new SourceAddresses(ipv4.and(other.ipv4), ipv6.and(other.ipv6));
    }

    public SourceAddresses minus(SourceAddresses other) {
        return new SourceAddresses(ipv4.minus(other.ipv4), ipv6.minus(other.ipv6));
    }

    public boolean isEmpty() {
        return ipv4.isEmpty() && ipv6.isEmpty();
    }

    public boolean contains(Cidr host) {
        return (host.isIpv6() ? ipv6 : ipv4).contains(host.address());
    }

    /** Whether it has most addresses of an IP version. */
    public boolean isWide() {
        return ipv4.isMajority() || ipv6.isMajority();
    }

    public List<Cidr> networks() {
        return Stream.of(ipv4, ipv6)
                .flatMap(set -> set.networks(Integer.MAX_VALUE).stream())
                .toList();
    }

    /** Names the addresses, as networks with exceptions where that is shorter. */
    public String describe(SourceAddresses members) {
        SourceAddresses wide =
                new SourceAddresses(ipv4.isMajority() ? ALL.ipv4 : NONE.ipv4, ipv6.isMajority() ? ALL.ipv6 : NONE.ipv6);
        SourceAddresses narrow = minus(wide).filled();
        List<String> names = narrow.names(members);
        if (isWide()) {
            names.add(wide.equals(ALL) ? "any address" : ipv4.isMajority() ? "any IPv4 address" : "any IPv6 address");
        }
        List<String> holes = wide.or(narrow).minus(this).names(members);
        return String.join(", ", names) + (holes.isEmpty() ? "" : " except " + Plural.list(holes, 40));
    }

    /** A network without one host would otherwise take a name for each bit. */
    private SourceAddresses filled() {
        SourceAddresses filled = this;
        for (Cidr network : networks().stream()
                .sorted(Comparator.comparingInt(Cidr::prefix))
                .limit(20)
                .toList()) {
            for (int bits = 1; bits <= 2; bits++) {
                SourceAddresses wider = filled.or(of(
                        Cidr.enclosing(Cidr.of(network.address()).text() + "/" + Math.max(0, network.prefix() - bits))
                                .stream()
                                .toList()));
                if (namesWithin(wider) + 1 < namesWithin(filled)) {
                    filled = wider;
                }
            }
        }
        return filled;
    }

    private int namesWithin(SourceAddresses outer) {
        return outer.networks().size() + outer.minus(this).networks().size();
    }

    /** Adjacent hosts form a small network that no administrator has configured, so they are named separately. */
    private List<String> names(SourceAddresses members) {
        boolean hasMembers = !members.isEmpty()
                && members.minus(this).isEmpty()
                && minus(members).networks().size() <= networks().size();
        List<String> names = new ArrayList<>(hasMembers ? List.of("the members") : List.of());
        (hasMembers ? minus(members) : this)
                .networks().stream()
                        .flatMap(network -> network.prefix() == (network.isIpv6() ? 127 : 31)
                                ? network.boundaries().stream().filter(network::covers)
                                : Stream.of(network))
                        .forEach(network -> names.add(network.shortest()));
        return names;
    }
}
