package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Service;
import holdfast.remote.remedy.ServiceLoads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The access list of pveproxy and spiceproxy in {@code /etc/default/pveproxy}. {@code POLICY} decides for an address
 * that is in both lists or in neither, so {@code ALLOW_FROM} alone blocks nothing (pve-http-server,
 * APIServer/AnyEvent.pm).
 *
 * @param policy {@code POLICY}
 * @param literal false if the file, which bash evaluates, contains more than literal assignments
 * @param states {@code unreadable PROGRAM} if its user cannot read the file, and {@code stale PROGRAM} if the file has
 *     changed since it was loaded
 */
public record ProxyAccess(Networks allowed, Networks denied, String policy, boolean literal, List<String> states) {

    private static final Advice STALE_LIST = reload("/etc/default/pveproxy, which has changed since it was loaded");

    private static final Pattern LINE = Pattern.compile("\\s*(?:export\\s+)?(?<name>ALLOW_FROM|DENY_FROM|POLICY)="
            + "(?<quote>[\"']?)(?<value>[^\"'#]*?)\\k<quote>(?:\\s+#.*|\\s*)");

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
                        : Cidr.parse(ends[0]).filter(_ -> ends.length == 1).map(List::of);
                read.ifPresent(networks::addAll);
                complete &= read.isPresent() || item.isEmpty();
            }
            return new Networks(List.copyOf(networks), complete);
        }

        AddressSet certainMembers(boolean ipv6) {
            return AddressSet.of(ipv6, known);
        }

        AddressSet possibleMembers(boolean ipv6) {
            return complete ? certainMembers(ipv6) : AddressSet.all(ipv6);
        }
    }

    /** Whether these lines of the file may deny any address. */
    public static boolean isRestrictive(List<String> settings) {
        return Stream.of(false, true)
                .anyMatch(ipv6 ->
                        !of(settings).certainlyAdmitted(ipv6).complement().isEmpty());
    }

    public static boolean deniesAll(List<String> settings) {
        return Stream.of(false, true)
                .allMatch(ipv6 -> of(settings).possiblyAdmitted(ipv6).isEmpty());
    }

    /** Whether these lines of the file admit every address of a network. */
    public static boolean admits(List<String> settings, Cidr network) {
        return of(settings).certainlyAdmitted(network.isIpv6()).covers(AddressSet.of(network));
    }

    private static ProxyAccess of(List<String> settings) {
        List<String> relevant = settings.stream()
                .filter(line -> line.matches(".*(?:_FROM|POLICY)=.*"))
                .toList();
        return parse(String.join("\n", relevant), "");
    }

    static ProxyAccess parse(String lines, String states) {
        Map<String, String> values = new HashMap<>();
        boolean literal = true;
        for (String text : lines.lines().toList()) {
            Matcher line = LINE.matcher(text);
            if (line.matches()) {
                values.put(line.group("name"), line.group("value"));
            } else {
                literal = false;
            }
        }
        return new ProxyAccess(
                Networks.parse(values.getOrDefault("ALLOW_FROM", "")),
                Networks.parse(values.getOrDefault("DENY_FROM", "")),
                values.getOrDefault("POLICY", ""),
                literal,
                states.lines().toList());
    }

    Reachability restrict(ListeningSocket socket, Reachability reachability) {
        boolean ipv6 = reachability.allowed().isIpv6();
        String program = socket.program().replaceFirst(" .*", "");
        if (!program.matches("pveproxy|spiceproxy") || states.contains("unreadable " + program)) {
            return reachability;
        }
        return states.contains("stale " + program)
                ? reachability.refusing(certainlyAdmitted(ipv6), AddressSet.all(ipv6), STALE_LIST.toString())
                : reachability.refusing(certainlyAdmitted(ipv6), possiblyAdmitted(ipv6), "/etc/default/pveproxy");
    }

    /** Returns a step that ends with loading the access list. */
    public static Advice reload(String instruction) {
        return Advice.onNode(instruction, "systemctl reload pveproxy spiceproxy")
                .loading(Service.PVEPROXY.reload());
    }

    /** Returns what a message advises to load if it quotes this cause of a {@link Reachability}. */
    public static ServiceLoads advisedBy(Optional<String> cause) {
        return cause.filter(text -> text.contains(STALE_LIST.toString())).isPresent()
                ? STALE_LIST.loads()
                : ServiceLoads.NONE;
    }

    /** Whether the socket's program may still use an earlier list, which is not known. */
    boolean isStale(ListeningSocket socket) {
        return states.contains("stale " + socket.program().replaceFirst(" .*", ""));
    }

    boolean isUnreadable() {
        return states.stream().anyMatch(state -> state.startsWith("unreadable "));
    }

    private AddressSet certainlyAdmitted(boolean ipv6) {
        if (!literal) {
            return AddressSet.none(ipv6);
        }
        boolean allowsByDefault = policy.isEmpty() || policy.equals("allow");
        return admitted(allowed.certainMembers(ipv6), denied.possibleMembers(ipv6), allowsByDefault);
    }

    private AddressSet possiblyAdmitted(boolean ipv6) {
        if (!literal) {
            return AddressSet.all(ipv6);
        }
        boolean mayAllowByDefault = !policy.equals("deny");
        return admitted(allowed.possibleMembers(ipv6), denied.certainMembers(ipv6), mayAllowByDefault);
    }

    private static AddressSet admitted(AddressSet allow, AddressSet deny, boolean allowsByDefault) {
        return allowsByDefault ? deny.minus(allow).complement() : allow.minus(deny);
    }
}
