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

    private static final List<String> REQUIRED = List.of("addresses", "ways", "ways6", "sockets");

    /** These are printed only for the back ends that are in use. */
    private static final List<String> RULES = List.of("iptables", "iptables-nft", "ip6tables", "ip6tables-nft", "nft");

    Reading<PacketFilter> filter() {
        for (List<String> names : List.of(REQUIRED, RULES)) {
            for (String name : names) {
                if ((REQUIRED.contains(name) || sections.section(name).isPresent())
                        && sections.text(name) instanceof Reading.Unknown<String>(var why)) {
                    return new Reading.Unknown<>(why);
                }
            }
        }
        try {
            return Reading.known(parse());
        } catch (JacksonException e) {
            return Reading.unknown("nft printed invalid JSON");
        }
    }

    private PacketFilter parse() {
        Interfaces interfaces = Interfaces.parse(text("addresses"), text("ways"), text("ways6"));
        Routing routing = new Routing(
                interfaces,
                optional("switches")
                        .filter(text ->
                                text.lines().allMatch(line -> line.matches("(forwarding6?|route_localnet) \\S+")))
                        .map(text -> text.lines().collect(Collectors.toSet())),
                optional("transparent")
                        .filter(text -> text.isEmpty()
                                || ListeningSocket.unrecognized(text).isEmpty())
                        .map(ListeningSocket::parse));
        List<String> unrecognized = new ArrayList<>(interfaces.unrecognized());
        unrecognized.addAll(ListeningSocket.unrecognized(text("sockets")));
        IpSets sets = sets();
        List<Netfilter> netfilters = new ArrayList<>();
        for (boolean ipv6 : List.of(false, true)) {
            for (Transport transport : Transport.values()) {
                List<Ruleset> rulesets =
                        List.copyOf(rulesets(ipv6, transport.kind(), sets).values());
                rulesets.forEach(rules -> unrecognized.addAll(rules.unrecognized()));
                netfilters.add(Netfilter.of(ipv6, transport.kind(), routing, rulesets, 0));
            }
        }
        return new PacketFilter(
                netfilters,
                ListeningSocket.parse(text("sockets")),
                ProxyAccess.parse(text("proxies"), text("proxy-states")),
                LoginAccess.parse(text("logins")),
                unrecognized.stream().distinct().toList(),
                false);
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
        Set<String> listed = text(tool + "-nft")
                .lines()
                .filter(line -> line.startsWith("*"))
                .map(line -> line.substring(1).strip())
                .collect(Collectors.toSet());
        optional("nft").ifPresent(json -> rulesets.put("nft", NftRuleset.parse(json, ipv6, packets, listed)));
        return rulesets;
    }

    private Optional<String> optional(String name) {
        return sections.section(name).filter(Sections.Section::ok).map(Sections.Section::text);
    }

    String text(String name) {
        return optional(name).orElse("");
    }
}
