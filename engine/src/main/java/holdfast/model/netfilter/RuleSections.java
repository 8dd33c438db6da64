package holdfast.model.netfilter;

import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;

/** Builds a {@link PacketFilter} from the output of {@code rules.pl}. */
record RuleSections(Sections sections) {

    // The names of the sections are part of the probe's output, which recordings store.
    private static final String ADDRESSES = "addresses";
    private static final String IPV4_ROUTES = "ways";
    private static final String IPV6_ROUTES = "ways6";
    private static final String SOCKETS = "sockets";
    private static final String KERNEL_SETTINGS = "switches";
    private static final String TRANSPARENT_SOCKETS = "transparent";

    /** The script prints these only for the back ends that are in use. */
    private static final List<String> RULESETS =
            List.of("iptables", "iptables-nft", "ip6tables", "ip6tables-nft", "nft");

    private static final String KERNEL_SETTING = "(forwarding6?|route_localnet) \\S+";

    /** Returns unknown if the interfaces, the sockets or any back end's rules could not be read. */
    Reading<PacketFilter> filter() {
        List<String> required = new ArrayList<>(List.of(ADDRESSES, IPV4_ROUTES, IPV6_ROUTES, SOCKETS));
        RULESETS.stream().filter(name -> sections.section(name).isPresent()).forEach(required::add);
        for (String name : required) {
            if (sections.text(name) instanceof Reading.Unknown(var why)) {
                return new Reading.Unknown<>(why);
            }
        }
        try {
            return Reading.known(parse());
        } catch (JacksonException _) {
            return Reading.unknown("nft printed invalid JSON");
        }
    }

    private PacketFilter parse() {
        Interfaces interfaces = Interfaces.parse(text(ADDRESSES), text(IPV4_ROUTES), text(IPV6_ROUTES));
        Routing routing = new Routing(interfaces, kernelSettings(), transparentSockets());
        List<String> unrecognized = new ArrayList<>(interfaces.unrecognized());
        unrecognized.addAll(ListeningSocket.unrecognized(text(SOCKETS)));
        IpSets sets = sets();
        List<Netfilter> netfilters = new ArrayList<>();
        for (boolean ipv6 : List.of(false, true)) {
            for (Transport transport : Transport.values()) {
                List<Ruleset> rulesets =
                        List.copyOf(rulesets(ipv6, transport.kind(), sets).values());
                rulesets.forEach(rules -> unrecognized.addAll(rules.unrecognized()));
                netfilters.add(Netfilter.of(ipv6, transport.kind(), routing, rulesets, /* budget= */ 0));
            }
        }
        return new PacketFilter(
                netfilters,
                ListeningSocket.parse(text(SOCKETS)),
                ProxyAccess.parse(text("proxies"), text("proxy-states")),
                LoginAccess.parse(text("logins")),
                unrecognized.stream().distinct().toList(),
                /* outsideLargeSets= */ false);
    }

    /** Returns the enabled settings, such as {@code forwarding vmbr1}; empty if they were not read or not recognized. */
    private Optional<Set<String>> kernelSettings() {
        return optional(KERNEL_SETTINGS)
                .map(text -> Set.copyOf(text.lines().toList()))
                .filter(settings -> settings.stream().allMatch(setting -> setting.matches(KERNEL_SETTING)));
    }

    /** Returns the sockets that TPROXY can use; empty if they were not read or not recognized. */
    private Optional<List<ListeningSocket>> transparentSockets() {
        return optional(TRANSPARENT_SOCKETS)
                .filter(text ->
                        text.isEmpty() || ListeningSocket.unrecognized(text).isEmpty())
                .map(ListeningSocket::parse);
    }

    IpSets sets() {
        return IpSets.parse(text("sets"));
    }

    /** The rules by the name of their section. */
    Map<String, Ruleset> rulesets(boolean ipv6, PacketKind packets, IpSets sets) {
        String tool = ipv6 ? "ip6tables" : "iptables";
        Map<String, Ruleset> rulesets = new LinkedHashMap<>();
        for (String name : List.of(tool, tool + "-nft")) {
            optional(name).ifPresent(save -> rulesets.put(name, IptablesSave.parse(save, ipv6, packets, sets)));
        }
        // nft also lists the tables of iptables-nft, which must not be evaluated twice.
        Set<String> iptablesTables = text(tool + "-nft")
                .lines()
                .filter(line -> line.startsWith("*"))
                .map(line -> line.substring(1).strip())
                .collect(Collectors.toSet());
        optional("nft").ifPresent(json -> rulesets.put("nft", NftRuleset.parse(json, ipv6, packets, iptablesTables)));
        return rulesets;
    }

    private Optional<String> optional(String name) {
        return sections.section(name).filter(Sections.Section::ok).map(Sections.Section::text);
    }

    String text(String name) {
        return optional(name).orElse("");
    }
}
