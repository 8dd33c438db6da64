package holdfast.model.netfilter;

import static holdfast.model.netfilter.RuleCondition.UNRECOGNIZED;
import static holdfast.model.netfilter.RuleCondition.always;

import holdfast.base.text.Cidr;
import holdfast.model.netfilter.Packet.Marks;
import holdfast.model.netfilter.Packet.Tracking;
import holdfast.model.netfilter.RuleCondition.Ports;
import holdfast.model.netfilter.RuleCondition.Side;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongPredicate;
import tools.jackson.databind.JsonNode;

/** Reads the matches of nftables rules in one table. */
record NftMatches(boolean ipv6, PacketKind packets, NftTable table) {

    private static final long SYN = 2;

    private static final Map<String, Long> TCP_FLAGS =
            Map.of("fin", 1L, "syn", SYN, "rst", 4L, "psh", 8L, "ack", 16L, "urg", 32L, "ecn", 64L, "cwr", 128L);

    private static final Map<String, Long> STATES =
            Map.of("invalid", 1L, "established", 2L, "related", 4L, "new", 8L, "untracked", 64L);

    private static final long DNAT = 32;

    private static final Map<String, Long> STATUSES = Map.of(
            "expected", 1L, "seen-reply", 2L, "assured", 4L, "confirmed", 8L, "snat", 16L, "dnat", DNAT, "dying", 512L);

    /** The name of a packet's field as nft writes it, such as {@code tcp dport}; empty for other expressions. */
    static String field(JsonNode expression) {
        String kind = NftRuleset.kind(expression);
        JsonNode body = expression.path(kind);
        return switch (kind) {
            case "payload" ->
                body.has("protocol")
                        ? body.path("protocol").asString("") + " "
                                + body.path("field").asString("")
                        : "raw";
            case "meta", "ct" ->
                kind + " " + (body.has("dir") ? body.path("dir").asString("") + " " : "")
                        + body.path("key").asString("");
            case "fib" ->
                "fib " + String.join(" . ", NftRuleset.words(body.path("flags"))) + " "
                        + body.path("result").asString("");
            case "exthdr", "tcp option" -> kind;
            default -> "";
        };
    }

    /** nft does not list the family and protocol tests that a statement implies. */
    boolean isForOtherProtocol(String kind, JsonNode body) {
        List<String> implied = new ArrayList<>();
        implied.add(body.path("family").asString(""));
        if (kind.equals("reject")) {
            implied.add(Map.of("icmp", "ip", "icmpv6", "ip6", "tcp reset", "tcp")
                    .getOrDefault(body.path("type").asString(""), ""));
        }
        body.findValues("payload")
                .forEach(one -> implied.add(one.path("protocol").asString("")));
        body.findValues("ct")
                .forEach(one -> implied.add(one.path("key").asString("").split(" ", -1)[0]));
        body.findValues("exthdr").forEach(_ -> implied.add("ip6"));
        body.findValues("tcp option").forEach(_ -> implied.add("tcp"));
        return implied.stream()
                .anyMatch(protocol -> protocol.equals(ipv6 ? "ip" : "ip6")
                        || protocol.equals("arp")
                        || packets.isOtherProtocol(protocol));
    }

    static boolean isCatchAll(JsonNode element) {
        return element.isString() && element.asString("").equals("*");
    }

    /** The conditions for one element of a set or key of a map. */
    List<RuleCondition> element(JsonNode key, JsonNode element) {
        if (isCatchAll(element)) {
            return List.of();
        }
        if (!key.has("concat")) {
            return compare(key, "==", element);
        }
        if (key.path("concat").size() != element.path("concat").size()) {
            return List.of(UNRECOGNIZED);
        }
        List<RuleCondition> conditions = new ArrayList<>();
        for (int i = 0; i < key.path("concat").size(); i++) {
            conditions.addAll(compare(
                    key.path("concat").path(i), "==", element.path("concat").path(i)));
        }
        return conditions;
    }

    List<RuleCondition> compare(JsonNode left, String operator, JsonNode right) {
        boolean masked = left.path("&").size() == 2;
        String field = field(masked ? left.path("&").path(0) : left);
        boolean not = operator.equals("!=");
        JsonNode share = table.object(right.asString("")).path("share");
        if (NftTable.isReference(right) && share.isNumber() && field.matches("ip6? saddr") && !masked) {
            return List.of(new RuleCondition.LargeSet(table.name() + " " + right.asString(""), share.asDouble(1), not));
        }
        RuleCondition condition = table.elements(right)
                .map(values -> masked
                        ? bitwise(field, Optional.of(left.path("&").path(1)), operator, values)
                        : condition(field, operator, values))
                .orElse(UNRECOGNIZED);
        RuleCondition now = table.isUpdated(right) ? new RuleCondition.Adjustable(condition, !not) : condition;
        return field.startsWith("ct ") && !field.equals("ct state")
                ? List.of(RuleCondition.TRACKED, now)
                : List.of(now);
    }

    private RuleCondition condition(String field, String operator, List<JsonNode> values) {
        if (field.matches("tcp flags|ct (state|status|mark)|meta mark")) {
            return bitwise(field, Optional.empty(), operator, values);
        }
        if (field.matches("(th|tcp|udp) [sd]port|ct original proto-dst")) {
            return ports(side(field), operator, values);
        }
        if (!operator.matches("==|!=|in")) {
            return UNRECOGNIZED;
        }
        boolean not = operator.equals("!=");
        List<String> words = values.stream()
                .flatMap(value -> NftRuleset.words(value).stream())
                .toList();
        return switch (field) {
            case "ip saddr", "ip6 saddr", "ct original ip saddr", "ct original ip6 saddr" ->
                addresses(values, not, RuleCondition.Sources::new);
            case "ip daddr", "ip6 daddr", "ct original ip daddr", "ct original ip6 daddr" ->
                addresses(values, not, where -> new RuleCondition.Destinations(where, field.startsWith("ct")));
            case "ip protocol", "ip6 nexthdr", "meta l4proto", "ct protocol" -> packets.isIn(words, not);
            case "meta nfproto" -> oneOf(words, ipv6 ? "ipv6" : "ipv4", "ipv[46]", not);
            case "meta protocol", "ether type" -> oneOf(words, ipv6 ? "ip6" : "ip", "ip6?|arp|vlan|8021(q|ad)", not);
            case "meta pkttype" ->
                oneOf(
                        words,
                        packets.delivery().word().replace("unicast", "host|unicast"),
                        "host|(uni|broad|multi)cast|other",
                        not);
            case "icmp type", "icmpv6 type" -> packets.hasIcmpType(words, not);
            case "ip6 hoplimit" -> packets.hasHopLimit(words, not);
            case "ct direction" -> oneOf(words, "original", "original|reply", not);
            case "meta iifname", "meta iif", "meta oifname", "meta oif" ->
                words.contains("?") ? UNRECOGNIZED : new RuleCondition.Link(field.startsWith("meta o"), words, not);
            case "fib saddr type", "fib daddr type" -> addressType(words, field.contains("daddr"), not);
            // Clients are only considered on the interface that their address is routed to.
            case "fib saddr . iif oif", "fib saddr . mark . iif oif", "fib saddr oif", "fib saddr . iif check" ->
                packets.bridged() ? RuleCondition.UNDECIDED : oneOf(words, "true", "true|false|0", not);
            // Only a related connection has a helper to match.
            case "ct helper" -> always(false);
            case "exthdr" -> RuleCondition.usually(words.equals(List.of("false")) && !not);
            case "ether saddr", "meta iifgroup", "meta ipsec" -> RuleCondition.UNDECIDED;
            default -> UNRECOGNIZED;
        };
    }

    private static Side side(String portField) {
        if (portField.startsWith("ct")) {
            return Side.ORIGINAL;
        }
        return portField.endsWith("sport") ? Side.SOURCE : Side.DESTINATION;
    }

    private static long stateBit(Tracking state) {
        String name = switch (state) {
            case INVALID -> "invalid";
            case UNTRACKED -> "untracked";
            default -> "new";
        };
        return STATES.getOrDefault(name, 0L);
    }

    /** A field that has the same value for every new connection. */
    private static RuleCondition oneOf(List<String> words, String actual, String known, boolean not) {
        return words.stream().allMatch(word -> word.matches(known))
                ? always(words.stream().anyMatch(word -> word.matches(actual)) != not)
                : UNRECOGNIZED;
    }

    private RuleCondition addressType(List<String> types, boolean destination, boolean not) {
        if (!types.stream()
                .allMatch(type -> type.matches("local|(uni|broad|any|multi)cast|blackhole|unreachable|prohibit"))) {
            return UNRECOGNIZED;
        }
        if (destination && packets.delivery() != PacketKind.Delivery.UNICAST) {
            return always(types.contains(packets.delivery().word()) != not);
        }
        boolean remote = types.contains("unicast") != not;
        boolean local = types.contains("local") != not;
        return !destination || local == remote ? always(remote) : new RuleCondition.Local(remote);
    }

    private static RuleCondition bitwise(
            String field, Optional<JsonNode> mask, String operator, List<JsonNode> values) {
        Map<String, Long> names = switch (field) {
            case "tcp flags" -> TCP_FLAGS;
            case "ct state" -> STATES;
            case "ct status" -> STATUSES;
            default -> Map.of();
        };
        Optional<Long> tested = mask.isPresent() ? bits(mask.get(), names) : Optional.of(Marks.PACKET);
        List<Long> wanted =
                values.stream().flatMap(value -> bits(value, names).stream()).toList();
        if (tested.isEmpty() || wanted.size() != values.size() || !operator.matches("==|!=|in|!")) {
            return UNRECOGNIZED;
        }
        // The operators "in" and "!" test whether any of the bits is set.
        boolean any = operator.matches("in|!");
        boolean not = operator.startsWith("!");
        long testedBits = tested.get();
        LongPredicate hasAnyBit = actual -> wanted.stream().anyMatch(bits -> (actual & testedBits & bits) != 0);
        LongPredicate hasValue = actual -> wanted.contains(actual & testedBits);
        LongPredicate test = any ? hasAnyBit : hasValue;
        LongPredicate matches = not ? test.negate() : test;
        return switch (field) {
            // The first packet of a connection has only SYN set.
            case "tcp flags" -> always(matches.test(SYN));
            case "ct state" -> RuleCondition.State.of(state -> matches.test(stateBit(state)));
            // The status has internal bits as well, so a comparison of all bits cannot be evaluated.
            case "ct status" ->
                any || mask.isPresent()
                        ? RuleCondition.State.of(state -> matches.test(state == Tracking.TRANSLATED ? DNAT : 0))
                        : UNRECOGNIZED;
            case "meta mark", "ct mark" ->
                wanted.size() == 1 && !any ? marked(field, wanted.getFirst(), testedBits, not) : UNRECOGNIZED;
            default -> UNRECOGNIZED;
        };
    }

    private static RuleCondition marked(String field, long value, long mask, boolean not) {
        boolean isOfConnection = field.equals("ct mark");
        return new RuleCondition.Marked(Marks.bits(value, isOfConnection), Marks.bits(mask, isOfConnection), not);
    }

    /** A number, a name, or several of them as a list or joined by a bar. */
    private static Optional<Long> bits(JsonNode node, Map<String, Long> names) {
        if (node.isValueNode()) {
            return node.isIntegralNumber()
                    ? Optional.of(node.asLong(0))
                    : Optional.ofNullable(names.get(node.asString("")));
        }
        JsonNode parts = node.has("|") ? node.path("|") : node;
        Optional<Long> all = parts.isArray() ? Optional.of(0L) : Optional.empty();
        for (JsonNode part : parts) {
            all = all.flatMap(some -> bits(part, names).map(more -> some | more));
        }
        return all;
    }

    private RuleCondition addresses(List<JsonNode> values, boolean not, Function<AddressSet, RuleCondition> condition) {
        return addresses(values)
                .map(set -> condition.apply(set.complement(not)))
                .orElse(UNRECOGNIZED);
    }

    Optional<AddressSet> addresses(List<JsonNode> values) {
        List<Cidr> networks = new ArrayList<>();
        for (JsonNode value : values) {
            JsonNode range = value.path("range");
            Optional<List<Cidr>> some = value.has("range")
                    ? Cidr.range(range.path(0).asString(""), range.path(1).asString(""))
                    : Cidr.enclosing(NftText.value(value)).map(List::of);
            if (some.isEmpty()) {
                return Optional.empty();
            }
            networks.addAll(some.get());
        }
        return Optional.of(AddressSet.of(ipv6, networks));
    }

    static Optional<Ports> range(JsonNode value) {
        JsonNode from = value.has("range") ? value.path("range").path(0) : value;
        JsonNode to = value.has("range") ? value.path("range").path(1) : value;
        return from.isInt() && to.isInt() ? Optional.of(new Ports(from.asInt(0), to.asInt(0))) : Optional.empty();
    }

    private static RuleCondition ports(Side side, String operator, List<JsonNode> values) {
        List<Ports> ports =
                values.stream().flatMap(value -> range(value).stream()).toList();
        if (ports.size() != values.size() || !operator.matches(ports.size() == 1 ? "[=!]=|in|[<>]=?" : "[=!]=|in")) {
            return UNRECOGNIZED;
        }
        return switch (operator) {
            case "<", ">=" ->
                new RuleCondition.Port(
                        side, List.of(new Ports(0, ports.getFirst().from() - 1)), operator.equals(">="));
            case "<=", ">" ->
                new RuleCondition.Port(
                        side, List.of(new Ports(0, ports.getFirst().from())), operator.equals(">"));
            default -> new RuleCondition.Port(side, ports, operator.equals("!="));
        };
    }
}
