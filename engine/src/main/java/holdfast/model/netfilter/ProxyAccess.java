package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The access list of pveproxy and spiceproxy in {@code /etc/default/pveproxy}. {@code POLICY} decides for an address
 * that is in both lists or in neither, so {@code ALLOW_FROM} alone blocks nothing (pve-http-server,
 * APIServer/AnyEvent.pm).
 *
 * @param policy {@code POLICY}
 * @param literal false if the file, which bash evaluates, contains more than literal assignments
 */
record ProxyAccess(Networks allowed, Networks denied, String policy, boolean literal) {

    private static final Pattern LINE =
            Pattern.compile("\\s*(?:export\\s+)?(ALLOW_FROM|DENY_FROM|POLICY)=([\"']?)([^\"'#]*?)\\2(?:\\s+#.*|\\s*)");

    /**
     * A list of networks.
     *
     * @param complete false if an entry was not recognized
     */
    record Networks(List<Cidr> known, boolean complete) {

        static Networks parse(String list) {
            List<Cidr> networks = new ArrayList<>();
            boolean complete = true;
            for (String item :
                    list.replaceAll("(?<![^,])all(?![^,])", "0.0.0.0/0,::/0").split(",", -1)) {
                String[] ends = item.strip().split(" ?- ?", -1);
                Optional<List<Cidr>> read = ends.length == 2
                        ? Cidr.range(ends[0], ends[1])
                        : Cidr.parse(ends[0])
                                .filter(network -> ends.length == 1)
                                .map(List::of);
                read.ifPresent(networks::addAll);
                complete &= read.isPresent() || item.isEmpty();
            }
            return new Networks(List.copyOf(networks), complete);
        }

        AddressSet addresses(boolean ipv6, boolean upperBound) {
            return upperBound && !complete ? AddressSet.all(ipv6) : AddressSet.of(ipv6, known);
        }
    }

    static ProxyAccess parse(String lines) {
        Map<String, String> values = new HashMap<>();
        boolean literal = true;
        for (String text : lines.lines().toList()) {
            Matcher line = LINE.matcher(text);
            if (line.matches()) {
                values.put(line.group(1), line.group(3));
            } else {
                literal = false;
            }
        }
        return new ProxyAccess(
                Networks.parse(values.getOrDefault("ALLOW_FROM", "")),
                Networks.parse(values.getOrDefault("DENY_FROM", "")),
                values.getOrDefault("POLICY", ""),
                literal);
    }

    Reachability restrict(ListeningSocket socket, Reachability reachability) {
        boolean ipv6 = reachability.in().isIpv6();
        return socket.program().startsWith("pveproxy") || socket.program().startsWith("spiceproxy")
                ? reachability.refusing(callers(ipv6, false), callers(ipv6, true), "/etc/default/pveproxy")
                : reachability;
    }

    private AddressSet callers(boolean ipv6, boolean upperBound) {
        if (!literal) {
            return AddressSet.none(ipv6).complement(upperBound);
        }
        AddressSet allow = allowed.addresses(ipv6, upperBound);
        AddressSet deny = denied.addresses(ipv6, !upperBound);
        boolean open = policy.matches("|allow") || (upperBound && !policy.equals("deny"));
        return open ? deny.minus(allow).complement(true) : allow.minus(deny);
    }
}
