package holdfast.model.netfilter;

import static holdfast.model.netfilter.RuleCondition.UNRECOGNIZED;
import static holdfast.model.netfilter.RuleCondition.always;
import static holdfast.model.netfilter.RuleCondition.usually;

import holdfast.base.text.Cidr;
import holdfast.model.netfilter.Packet.Marks;
import holdfast.model.netfilter.Packet.Tracking;
import holdfast.model.netfilter.RuleCondition.Ports;
import holdfast.model.netfilter.RuleCondition.Side;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the matches of an iptables rule (iptables-extensions(8)). An option can change the meaning of the other options of its
 * module, so one that is not recognized makes the whole module unrecognized.
 *
 * @param filled the sets to which a rule adds addresses
 */
record IptablesMatches(boolean ipv6, PacketKind packets, IpSets sets, Set<String> filled) {

    private static final Pattern RANGE = Pattern.compile("(\\d{1,5})(?:[:-](\\d{1,5}))?");
    private static final String NUMBER = "(0x\\p{XDigit}{1,8}|0|[1-9]\\d{0,9})";
    private static final Pattern MARK = Pattern.compile(NUMBER + "(?:/" + NUMBER + ")?");

    private static final Pattern DIRECTIONS = Pattern.compile("(src|dst)(,(src|dst)){0,5}");

    /** The options that are not part of a module. */
    private static final Pattern BASIC = Pattern.compile("-[sdiopf]");

    /** Options that only configure a module, as module and option. */
    private static final Pattern PARAMETER = Pattern.compile("comment --comment|limit --limit-burst"
            + "|hashlimit --hashlimit-(burst|mode|name|srcmask|dstmask|htable-(size|max|expire|gcinterval))"
            + "|connlimit --connlimit-(mask|saddr|daddr)|rpfilter --(loose|validmark|accept-local)"
            + "|recent --(set|rsource|rdest|rttl|reap|seconds|hitcount|name|mask)");

    /** The modules for ports. {@code -p tcp} loads its module implicitly. */
    private static final Set<String> PORTS = Set.of("", "tcp", "udp", "sctp");

    /** Modules for IPv6 extension headers, which an ordinary packet does not have. */
    private static final Set<String> HEADERS = Set.of("rt", "frag", "hbh", "dst", "ah", "srh");

    /** Modules that select certain clients by something other than their address. */
    private static final Set<String> SELECTIVE = Set.of("mac", "physdev", "policy", "devgroup");

    private static final List<String> FLAGS = List.of("FIN", "SYN", "RST", "PSH", "ACK", "URG");

    private static final Set<String> ADDRESS_TYPES =
            Set.of("UNSPEC UNICAST LOCAL BROADCAST ANYCAST MULTICAST BLACKHOLE UNREACHABLE PROHIBIT THROW NAT XRESOLVE"
                    .split(" "));

    private static final Map<String, Set<Tracking>> STATES = Map.of(
            "NEW", Set.of(Tracking.NEW, Tracking.TRANSLATED),
            "DNAT", Set.of(Tracking.TRANSLATED),
            "UNTRACKED", Set.of(Tracking.UNTRACKED),
            "INVALID", Set.of(Tracking.INVALID),
            "ESTABLISHED", Set.of(),
            "RELATED", Set.of(),
            "SNAT", Set.of());

    private static final int USUAL_MSS = 1400;

    private record Option(String name, boolean not, List<String> values) {
        String value() {
            return String.join(" ", values);
        }
    }

    /**
     * Parses the matches of a rule.
     *
     * @param words the part of the rule between its chain and its target
     */
    List<RuleCondition> parse(List<String> words) {
        List<RuleCondition> conditions = new ArrayList<>();
        List<Option> options = new ArrayList<>();
        String module = "";
        for (Option option : options(words)) {
            if (BASIC.matcher(option.name()).matches()) {
                conditions.add(basic(option));
            } else if (option.name().equals("-m")) {
                conditions.addAll(module(module, options));
                options.clear();
                module = option.value();
            } else {
                options.add(option);
            }
        }
        conditions.addAll(module(module, options));
        return conditions;
    }

    private static List<Option> options(List<String> words) {
        List<Option> options = new ArrayList<>();
        for (int start = 0, end; start < words.size(); start = end) {
            boolean not = words.get(start).equals("!") && start + 1 < words.size();
            int name = not ? start + 1 : start;
            end = Math.min(words.size(), name + (words.get(name).equals("--comment") ? 2 : 1));
            while (end < words.size()
                    && !words.get(end).startsWith("-")
                    && !words.get(end).equals("!")) {
                end++;
            }
            options.add(new Option(words.get(name), not, words.subList(name + 1, end)));
        }
        return options;
    }

    private RuleCondition basic(Option option) {
        boolean not = option.not();
        if (option.values().size() != (option.name().equals("-f") ? 0 : 1)) {
            return UNRECOGNIZED;
        }
        return switch (option.name()) {
            case "-s" -> addresses(option, RuleCondition.Sources::new);
            case "-d" -> addresses(option, where -> new RuleCondition.Destinations(where, /* original= */ false));
            case "-i", "-o" -> new RuleCondition.Link(option.name().equals("-o"), option.values(), not);
            case "-p" ->
                Set.of("all", "0").contains(option.value()) ? always(!not) : packets.isIn(option.values(), not);
            default -> always(not);
        };
    }

    private List<RuleCondition> module(String module, List<Option> options) {
        if (HEADERS.contains(module)) {
            return List.of(usually(false));
        }
        if (options.contains(new Option("--physdev-is-bridged", packets.bridged(), List.of()))
                || module.equals("helper")) {
            // A helper matches related connections only.
            return List.of(always(false));
        }
        if (options.equals(List.of(new Option("--physdev-is-bridged", !packets.bridged(), List.of())))) {
            return List.of();
        }
        // The source of a bridged packet need not be routed to that bridge.
        if (SELECTIVE.contains(module) || (module.equals("rpfilter") && packets.bridged())) {
            return List.of(RuleCondition.UNDECIDED);
        }
        List<RuleCondition> conditions = new ArrayList<>();
        for (Option option : options) {
            if (option.values().size() > 1
                    || !PARAMETER.matcher(module + " " + option.name()).matches()) {
                conditions.add(condition(module, option));
            }
            if (option.name().startsWith("--ctorig")) {
                conditions.add(RuleCondition.TRACKED);
            }
        }
        boolean lacksOptions = options.isEmpty() && !PORTS.contains(module) && !module.equals("rpfilter");
        return lacksOptions || conditions.contains(UNRECOGNIZED) ? List.of(UNRECOGNIZED) : conditions;
    }

    private RuleCondition condition(String module, Option option) {
        boolean not = option.not();
        String value = option.value();
        return switch ((PORTS.contains(module) ? "port" : module) + " " + option.name()) {
            case "port --dport", "multiport --dports" -> ports(Side.DESTINATION, option);
            case "port --sport", "multiport --sports" -> ports(Side.SOURCE, option);
            case "conntrack --ctorigdstport" -> ports(Side.ORIGINAL, option);
            case "conntrack --ctorigdst" ->
                addresses(option, where -> new RuleCondition.Destinations(where, /* original= */ true));
            case "conntrack --ctorigsrc", "iprange --src-range" -> addresses(option, RuleCondition.Sources::new);
            case "iprange --dst-range" ->
                addresses(option, where -> new RuleCondition.Destinations(where, /* original= */ false));
            case "conntrack --ctstate", "state --state" -> state(option);
            case "conntrack --ctproto" -> packets.isIn(option.values(), not);
            case "conntrack --ctdir" ->
                switch (value) {
                    case "ORIGINAL" -> RuleCondition.TRACKED;
                    case "REPLY" -> always(false);
                    default -> UNRECOGNIZED;
                };
            case "port --syn" -> always(!not);
            case "port --tcp-flags" -> flags(option);
            case "port --tcp-option" -> usually(value.matches("[12348]") != not);
            case "tcpmss --mss" ->
                range(value).map(mss -> usually(mss.has(USUAL_MSS) != not)).orElse(UNRECOGNIZED);
            case "set --match-set" -> set(option);
            case "mark --mark", "connmark --mark" -> mark(option, module.equals("connmark"));
            case "addrtype --src-type", "addrtype --dst-type" -> addressType(option);
            case "pkttype --pkt-type" ->
                value.matches("(uni|broad|multi)cast")
                        ? always(value.equals(packets.delivery().word()) != not)
                        : UNRECOGNIZED;
            case "icmp --icmp-type", "icmp6 --icmpv6-type" -> packets.hasIcmpType(option.values(), not);
            case "hl --hl-eq" -> packets.hasHopLimit(option.values(), not);
            // Clients are only considered on the interface that their address is routed to.
            case "rpfilter --invert" -> always(false);
            case "limit --limit", "hashlimit --hashlimit-upto", "connlimit --connlimit-upto" -> usually(!not);
            case "hashlimit --hashlimit-above", "connlimit --connlimit-above" -> usually(not);
            case "recent --rcheck", "recent --update", "recent --remove" -> usually(not);
            default -> UNRECOGNIZED;
        };
    }

    /** An address, a network or a range. */
    Optional<AddressSet> addresses(String text) {
        String[] ends = text.split("-", -1);
        return (ends.length == 2
                        ? Cidr.range(ends[0], ends[1])
                        : Cidr.enclosing(text).map(List::of))
                .map(networks -> AddressSet.of(ipv6, networks));
    }

    private RuleCondition addresses(Option option, Function<AddressSet, RuleCondition> condition) {
        return addresses(option.value())
                .map(set -> condition.apply(set.complement(option.not())))
                .orElse(UNRECOGNIZED);
    }

    private RuleCondition set(Option option) {
        if (option.values().size() != 2
                || !DIRECTIONS.matcher(option.values().get(1)).matches()) {
            return UNRECOGNIZED;
        }
        String name = option.values().getFirst();
        boolean source = option.values().get(1).startsWith("src");
        AddressSet members = sets.addresses().get(name);
        if (members == null) {
            Double share = sets.large().get(name);
            return share != null && source
                    ? new RuleCondition.LargeSet(name, share, option.not())
                    : RuleCondition.UNDECIDED;
        }
        AddressSet matching = members.inFamily(ipv6).complement(option.not());
        RuleCondition now = source
                ? new RuleCondition.Sources(matching)
                : new RuleCondition.Destinations(matching, /* original= */ false);
        return filled.contains(name) ? new RuleCondition.Adjustable(now, !option.not()) : now;
    }

    static Optional<Ports> range(String text) {
        Matcher range = RANGE.matcher(text);
        return range.matches()
                ? Optional.of(new Ports(
                        Integer.parseInt(range.group(1)),
                        Integer.parseInt(range.group(range.group(2) == null ? 1 : 2))))
                : Optional.empty();
    }

    private static RuleCondition ports(Side side, Option option) {
        List<Optional<Ports>> ranges = Stream.of(option.value().split(",", -1))
                .map(IptablesMatches::range)
                .toList();
        return ranges.contains(Optional.<Ports>empty())
                ? UNRECOGNIZED
                : new RuleCondition.Port(
                        side, ranges.stream().flatMap(Optional::stream).toList(), option.not());
    }

    private static RuleCondition state(Option option) {
        Set<Tracking> named = new HashSet<>();
        for (String word : option.value().split(",", -1)) {
            Set<Tracking> states = STATES.get(word);
            if (states == null) {
                return UNRECOGNIZED;
            }
            named.addAll(states);
        }
        return RuleCondition.State.of(state -> named.contains(state) != option.not());
    }

    private RuleCondition addressType(Option option) {
        List<String> types = List.of(option.value().split(",", -1));
        if (!ADDRESS_TYPES.containsAll(types)) {
            return UNRECOGNIZED;
        }
        if (option.name().equals("--dst-type") && packets.delivery() != PacketKind.Delivery.UNICAST) {
            return always(types.contains(packets.delivery().name()) != option.not());
        }
        boolean remote = types.contains("UNICAST") != option.not();
        boolean local = types.contains("LOCAL") != option.not();
        return option.name().equals("--src-type") || local == remote ? always(remote) : new RuleCondition.Local(remote);
    }

    /** The first packet of a connection has only SYN set. */
    private static RuleCondition flags(Option option) {
        List<List<String>> lists =
                option.values().stream().map(IptablesMatches::flagNames).toList();
        if (lists.size() != 2 || !lists.stream().allMatch(FLAGS::containsAll)) {
            return UNRECOGNIZED;
        }
        Set<String> present = lists.get(0).contains("SYN") ? Set.of("SYN") : Set.of();
        return always(Set.copyOf(lists.get(1)).equals(present) != option.not());
    }

    private static List<String> flagNames(String text) {
        return switch (text) {
            case "ALL" -> FLAGS;
            case "NONE" -> List.of();
            default -> List.of(text.split(",", -1));
        };
    }

    private static RuleCondition mark(Option option, boolean connection) {
        Matcher mark = MARK.matcher(option.value());
        return mark.matches()
                ? new RuleCondition.Marked(
                        Marks.bits(Long.decode(mark.group(1)), connection),
                        Marks.bits(mark.group(2) == null ? Marks.PACKET : Long.decode(mark.group(2)), connection),
                        option.not())
                : UNRECOGNIZED;
    }
}
