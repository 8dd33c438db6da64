package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The addresses from which sshd allows any login, if every entry of {@code AllowUsers} names addresses (sshd_config(5)).
 *
 * @param networks empty if a login may be possible from any address
 * @param ports the ports of this configuration; another sshd may have its own. Empty for all
 */
record LoginAccess(Optional<List<Cidr>> networks, List<String> ports) {

    /** The complete octets or groups before the first wildcard. */
    private static final Pattern WILDCARD = Pattern.compile(
            "(?:(?<octets>(?:\\d{1,3}\\.){1,3})[\\d.]*|(?<groups>(?:\\p{XDigit}{1,4}:){1,7})[\\p{XDigit}:]*)"
                    + "[*?][\\p{XDigit}.:*?]*");

    /**
     * Parses the sshd settings.
     *
     * @param settings lines of {@code sshd -T}, such as {@code allowusers root@10.0.0.0/8 ops@192.0.2.*}
     */
    static LoginAccess parse(String settings) {
        List<String> ports = values(settings, "listenaddress")
                .map(address -> address.substring(address.lastIndexOf(':') + 1))
                .toList();
        // With reverse DNS, a wildcard also matches host names, which the client controls.
        boolean wildcardsAreAddresses = values(settings, "usedns").toList().equals(List.of("no"));
        List<Cidr> networks = new ArrayList<>();
        for (String entry : values(settings, "allowusers").toList()) {
            String hosts = entry.contains("@") ? entry.substring(entry.lastIndexOf('@') + 1) : "*";
            for (String host : hosts.split(",", -1)) {
                Optional<Cidr> from =
                        Cidr.enclosing(host).or(() -> wildcardsAreAddresses ? enclosing(host) : Optional.empty());
                if (from.isEmpty() && !host.startsWith("!")) {
                    return new LoginAccess(Optional.empty(), ports);
                }
                from.ifPresent(networks::add);
            }
        }
        return new LoginAccess(networks.isEmpty() ? Optional.empty() : Optional.of(List.copyOf(networks)), ports);
    }

    private static Stream<String> values(String settings, String keyword) {
        return settings.lines()
                .filter(line -> line.startsWith(keyword + " "))
                .flatMap(line -> Stream.of(line.split("\\s+")).skip(1));
    }

    /** A network that holds every address that a pattern matches. */
    private static Optional<Cidr> enclosing(String pattern) {
        Matcher start = WILDCARD.matcher(pattern);
        if (!start.matches()) {
            return Optional.empty();
        }
        String octets = start.group("octets");
        if (octets == null) {
            String groups = start.group("groups");
            return Cidr.enclosing(groups + ":/" + 16 * groups.split(":").length);
        }
        int count = octets.split("\\.").length;
        return Cidr.enclosing(octets + "0.".repeat(3 - count) + "0/" + 8 * count);
    }

    Reachability restrict(ListeningSocket socket, Reachability reachability) {
        if (networks.isEmpty() || !appliesTo(socket)) {
            return reachability;
        }
        AddressSet allowed = AddressSet.of(reachability.allowed().isIpv6(), networks.get());
        return reachability.refusing(allowed, allowed, "sshd's AllowUsers");
    }

    private boolean appliesTo(ListeningSocket socket) {
        return socket.program().equals("sshd") && (ports.isEmpty() || ports.contains(Integer.toString(socket.port())));
    }
}
