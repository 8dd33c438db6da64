package holdfast.model.policy;

import holdfast.base.text.Cidr;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Traffic to a node that the policy approves for some sources.
 *
 * @param protocol {@code tcp}, {@code udp} or {@code sctp}, and the number of any other IP protocol
 * @param ports single ports, and ranges such as {@code 6000:6010}; empty for a protocol without ports
 */
public record PrivateService(String protocol, List<String> ports, List<Cidr> from) {

    private static final Map<String, String> CANONICAL = Map.ofEntries(
            Map.entry("6", "tcp"),
            Map.entry("17", "udp"),
            Map.entry("132", "sctp"),
            Map.entry("icmp", "1"),
            Map.entry("gre", "47"),
            Map.entry("esp", "50"),
            Map.entry("ah", "51"),
            Map.entry("ipv6-icmp", "58"),
            Map.entry("ospf", "89"),
            Map.entry("vrrp", "112"));

    public PrivateService {
        protocol = canonical(protocol);
        ports = List.copyOf(ports);
        from = List.copyOf(from);
    }

    /** Returns a protocol in the form that both firewall back ends accept. */
    public static String canonical(String protocol) {
        return CANONICAL.getOrDefault(protocol, protocol);
    }

    /** Returns the name of a protocol if it has one here, and otherwise its number. */
    public static String name(String protocol) {
        return CANONICAL.entrySet().stream()
                .filter(entry -> entry.getValue().equals(protocol) && !hasPorts(protocol))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(canonical(protocol));
    }

    public static boolean hasPorts(String protocol) {
        return List.of("tcp", "udp", "sctp").contains(protocol);
    }

    public static int first(String ports) {
        return Integer.parseInt(ports.replaceFirst(":.*", ""));
    }

    public static int last(String ports) {
        return Integer.parseInt(ports.replaceFirst(".*:", ""));
    }

    public boolean isFor(String otherProtocol, int port) {
        return protocol.equals(otherProtocol)
                && ports.stream().anyMatch(range -> first(range) <= port && port <= last(range));
    }

    Optional<String> problem() {
        if (hasPorts(protocol) == ports.isEmpty()) {
            return Optional.of(ports.isEmpty() ? "needs 'ports'" : "has no ports: remove 'ports'");
        }
        if (from.isEmpty()) {
            return Optional.of("has no source: add an address to 'from', or remove the entry");
        }
        if (from.stream().anyMatch(source -> protocol.equals(source.isIpv6() ? "1" : "58"))) {
            return Optional.of("has a source of the other IP version: use icmp for IPv4, and ipv6-icmp for IPv6");
        }
        return Cidr.coverAll(from, false) || Cidr.coverAll(from, true)
                ? Optional.of("is open to every address: list only its clients, or use firewall.public_ports")
                : Optional.empty();
    }
}
