package holdfast.model.netfilter;

import static holdfast.model.netfilter.RuleCondition.UNRECOGNIZED;
import static holdfast.model.netfilter.RuleCondition.always;
import static holdfast.model.netfilter.RuleCondition.usually;

import holdfast.base.text.Cidr;
import holdfast.model.netfilter.Packet.MarkKind;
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

/**
 * Reads the matches of an iptables rule (iptables-extensions(8)). An option can change the meaning of the other options of its
 * module, so one that is not recognized makes the whole module unrecognized.
 *
 * @param filled the sets to which a rule adds addresses
 */
record IptablesMatches(boolean ipv6, PacketKind packets, IpSets sets, Set<String> filled) {

    private static final Pattern RANGE = Pattern.compile("(?<first>\\d{1,5})(?:[:-](?<last>\\d{1,5}))?");
    private static final String NUMBER = "0x\\p{XDigit}{1,8}|0|[1-9]\\d{0,9}";
    private static final Pattern MARK = Pattern.compile("(?<value>" + NUMBER + ")(?:/(?<mask>" + NUMBER + "))?");

    private static final Pattern DIRECTIONS = Pattern.compile("(src|dst)(,(src|dst)){0,5}");

    /** The options that are not part of a module. */
    private static final Pattern BASIC = Pattern.compile("-[sdiopf]");

    /** Options that only configure a module, as module and option. */
    private static final Pattern PARAMETER = Pattern.compile("comment --comment|limit --limit-burst"
            + "|hashlimit --hashlimit-(burst|mode|name|srcmask|dstmask|htable-(size|max|expire|gcinterval))"
            + "|connlimit --connlimit-(mask|saddr|daddr)|rpfilter --(loose|validmark|accept-local)"
            + "|recent --(set|rsource|rdest|rttl|reap|seconds|hitcount|name|mask)");

    /** The module of the options before the first {@code -m}: {@code -p tcp} loads its module implicitly. */
    private static final String IMPLICIT_MODULE = "";

    /** The modules for ports. */
    private static final Set<String> PORTS = Set.of(IMPLICIT_MODULE, "tcp", "udp", "sctp");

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

    private record Option(String name, boolean negated, List<String> values) {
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
        String module = IMPLICIT_MODULE;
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

    /** Splits words such as {@code ! -s 10.0.0.1 --dport 22} into options. */
    private static List<Option> options(List<String> words) {
        List<Option> options = new ArrayList<>();
        int start = 0;
        while (start < words.size()) {
            boolean negated = words.get(start).equals("!") && start + 1 < words.size();
            int nameIndex = negated ? start + 1 : start;
            int end = endOfValues(words, nameIndex);
            options.add(new Option(words.get(nameIndex), negated, words.subList(nameIndex + 1, end)));
            start = end;
        }
        return options;
    }

    private static int endOfValues(List<String> words, int nameIndex) {
        // The text of a comment can look like an option.
        int end = nameIndex + (words.get(nameIndex).equals("--comment") ? 2 : 1);
        while (end < words.size() && !startsOption(words.get(end))) {
            end++;
        }
        return Math.min(end, words.size());
    }

    private static boolean startsOption(String word) {
        return word.startsWith("-") || word.equals("!");
    }

    private RuleCondition basic(Option option) {
        boolean negated = option.negated();
        if (option.values().size() != (option.name().equals("-f") ? 0 : 1)) {
            return UNRECOGNIZED;
        }
        return switch (option.name()) {
            case "-s" -> addresses(option, RuleCondition.Sources::new);
            case "-d" -> addresses(option, where -> new RuleCondition.Destinations(where, /* original= */ false));
            case "-i", "-o" -> new RuleCondition.Link(option.name().equals("-o"), option.values(), negated);
            case "-p" ->
                Set.of("all", "0").contains(option.value()) ? always(!negated) : packets.isIn(option.values(), negated);
            // What remains is -f, and the first packet of a connection is not a later fragment.
            default -> always(negated);
        };
    }

    private List<RuleCondition> module(String module, List<Option> options) {
        if (HEADERS.contains(module)) {
            return List.of(usually(false));
        }
        // A helper matches related connections only.
        if (module.equals("helper") || options.contains(physdevOption(!packets.bridged()))) {
            return List.of(always(false));
        }
        if (options.equals(List.of(physdevOption(packets.bridged())))) {
            return List.of();
        }
        // The source of a bridged packet need not be routed to that bridge.
        if (SELECTIVE.contains(module) || (module.equals("rpfilter") && packets.bridged())) {
            return List.of(RuleCondition.UNDECIDED);
        }
        List<RuleCondition> conditions = new ArrayList<>();
        for (Option option : options) {
            if (!isParameter(module, option)) {
                conditions.add(condition(module, option));
            }
            if (option.name().startsWith("--ctorig")) {
                conditions.add(RuleCondition.TRACKED);
            }
        }
        boolean lacksOptions = options.isEmpty() && !PORTS.contains(module) && !module.equals("rpfilter");
        return lacksOptions || conditions.contains(UNRECOGNIZED) ? List.of(UNRECOGNIZED) : conditions;
    }

    /** Returns the option that matches the bridged packets, or the one that matches all others. */
    private static Option physdevOption(boolean matchesBridged) {
        return new Option("--physdev-is-bridged", !matchesBridged, List.of());
    }

    private static boolean isParameter(String module, Option option) {
        return option.values().size() <= 1
                && PARAMETER.matcher(module + " " + option.name()).matches();
    }

    private RuleCondition condition(String module, Option option) {
        boolean negated = option.negated();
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
            case "conntrack --ctproto" -> packets.isIn(option.values(), negated);
            case "conntrack --ctdir" ->
                switch (value) {
                    case "ORIGINAL" -> RuleCondition.TRACKED;
                    case "REPLY" -> always(false);
                    default -> UNRECOGNIZED;
                };
            case "port --syn" -> always(!negated);
            case "port --tcp-flags" -> flags(option);
            case "port --tcp-option" -> usually(value.matches("[12348]") != negated);
            case "tcpmss --mss" ->
                range(value).map(mss -> usually(mss.has(USUAL_MSS) != negated)).orElse(UNRECOGNIZED);
            case "set --match-set" -> set(option);
            case "mark --mark" -> mark(option, MarkKind.PACKET);
            case "connmark --mark" -> mark(option, MarkKind.CONNECTION);
            case "addrtype --src-type", "addrtype --dst-type" -> addressType(option);
            case "pkttype --pkt-type" ->
                value.matches("(uni|broad|multi)cast")
                        ? always(value.equals(packets.delivery().word()) != negated)
                        : UNRECOGNIZED;
            case "icmp --icmp-type", "icmp6 --icmpv6-type" -> packets.hasIcmpType(option.values(), negated);
            case "hl --hl-eq" -> packets.hasHopLimit(option.values(), negated);
            // Clients are only considered on the interface that their address is routed to.
            case "rpfilter --invert" -> always(false);
            case "limit --limit", "hashlimit --hashlimit-upto", "connlimit --connlimit-upto" -> usually(!negated);
            case "hashlimit --hashlimit-above", "connlimit --connlimit-above" -> usually(negated);
            case "recent --rcheck", "recent --update", "recent --remove" -> usually(negated);
            default -> UNRECOGNIZED;
        };
    }

    /** An address, a network or a range. */
    Optional<AddressSet> addresses(String text) {
        String[] ends = text.split("-", -1);
        Optional<List<Cidr>> networks = ends.length == 2
                ? Cidr.range(ends[0], ends[1])
                : Cidr.enclosing(text).map(List::of);
        return networks.map(known -> AddressSet.of(ipv6, known));
    }

    private RuleCondition addresses(Option option, Function<AddressSet, RuleCondition> condition) {
        return addresses(option.value())
                .map(set -> condition.apply(set.complementIf(option.negated())))
                .orElse(UNRECOGNIZED);
    }

    private RuleCondition set(Option option) {
        if (option.values().size() != 2
                || !DIRECTIONS.matcher(option.values().get(1)).matches()) {
            return UNRECOGNIZED;
        }
        String name = option.values().getFirst();
        boolean testsSource = option.values().get(1).startsWith("src");
        AddressSet members = sets.addresses().get(name);
        if (members == null) {
            Double share = sets.large().get(name);
            return share != null && testsSource
                    ? new RuleCondition.LargeSet(name, share, option.negated())
                    : RuleCondition.UNDECIDED;
        }
        AddressSet matching = members.inFamily(ipv6).complementIf(option.negated());
        RuleCondition present = testsSource
                ? new RuleCondition.Sources(matching)
                : new RuleCondition.Destinations(matching, /* original= */ false);
        return filled.contains(name) ? new RuleCondition.Adjustable(present, !option.negated()) : present;
    }

    static Optional<Ports> range(String text) {
        Matcher range = RANGE.matcher(text);
        if (!range.matches()) {
            return Optional.empty();
        }
        int first = Integer.parseInt(range.group("first"));
        int last = range.group("last") == null ? first : Integer.parseInt(range.group("last"));
        return Optional.of(new Ports(first, last));
    }

    private static RuleCondition ports(Side side, Option option) {
        List<Ports> ranges = new ArrayList<>();
        for (String text : option.value().split(",", -1)) {
            Optional<Ports> range = range(text);
            if (range.isEmpty()) {
                return UNRECOGNIZED;
            }
            ranges.add(range.get());
        }
        return new RuleCondition.Port(side, ranges, option.negated());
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
        return RuleCondition.State.of(state -> named.contains(state) != option.negated());
    }

    private RuleCondition addressType(Option option) {
        List<String> types = List.of(option.value().split(",", -1));
        if (!ADDRESS_TYPES.containsAll(types)) {
            return UNRECOGNIZED;
        }
        if (option.name().equals("--dst-type") && packets.delivery() != PacketKind.Delivery.UNICAST) {
            return always(types.contains(packets.delivery().name()) != option.negated());
        }
        boolean matchesRemote = types.contains("UNICAST") != option.negated();
        boolean matchesLocal = types.contains("LOCAL") != option.negated();
        return option.name().equals("--src-type") || matchesLocal == matchesRemote
                ? always(matchesRemote)
                : new RuleCondition.Local(matchesRemote);
    }

    /** The first packet of a connection has only SYN set. */
    private static RuleCondition flags(Option option) {
        List<List<String>> lists =
                option.values().stream().map(IptablesMatches::flagNames).toList();
        if (lists.size() != 2 || !lists.stream().allMatch(FLAGS::containsAll)) {
            return UNRECOGNIZED;
        }
        List<String> examined = lists.get(0);
        Set<String> required = Set.copyOf(lists.get(1));
        Set<String> actual = examined.contains("SYN") ? Set.of("SYN") : Set.of();
        return always(required.equals(actual) != option.negated());
    }

    private static List<String> flagNames(String text) {
        return switch (text) {
            case "ALL" -> FLAGS;
            case "NONE" -> List.of();
            default -> List.of(text.split(",", -1));
        };
    }

    private static RuleCondition mark(Option option, MarkKind kind) {
        Matcher mark = MARK.matcher(option.value());
        if (!mark.matches()) {
            return UNRECOGNIZED;
        }
        long value = Long.decode(mark.group("value"));
        long mask = mark.group("mask") == null ? Marks.ALL_BITS : Long.decode(mark.group("mask"));
        return new RuleCondition.Marked(kind.bits(value), kind.bits(mask), option.negated());
    }
}
