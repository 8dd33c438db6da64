package holdfast.model.netfilter;

import static holdfast.model.netfilter.RuleCondition.UNRECOGNIZED;
import static holdfast.model.netfilter.RuleCondition.always;

import holdfast.base.text.Cidr;
import holdfast.model.netfilter.Packet.MarkKind;
import holdfast.model.netfilter.Packet.Marks;
import holdfast.model.netfilter.Packet.Tracking;
import holdfast.model.netfilter.RuleCondition.Ports;
import holdfast.model.netfilter.RuleCondition.Side;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/**
 * Reads the matches of nftables rules in one table. A match has a field on its left, an operator, and values on its right.
 * For example, {@code tcp dport != { 22, 8006 }} becomes a negated {@link RuleCondition.Port} with two ports.
 */
record NftMatches(boolean ipv6, PacketKind packets, NftTable table) {

    private static final long SYN = 2;

    private static final Map<String, Long> TCP_FLAGS =
            Map.of("fin", 1L, "syn", SYN, "rst", 4L, "psh", 8L, "ack", 16L, "urg", 32L, "ecn", 64L, "cwr", 128L);

    private static final Map<String, Long> STATES =
            Map.of("invalid", 1L, "established", 2L, "related", 4L, "new", 8L, "untracked", 64L);

    private static final String ADDRESS_TYPES = "local|(uni|broad|any|multi)cast|blackhole|unreachable|prohibit";

    private static final long DNAT = 32;

    private static final Map<String, Long> STATUSES = Map.of(
            "expected", 1L, "seen-reply", 2L, "assured", 4L, "confirmed", 8L, "snat", 16L, "dnat", DNAT, "dying", 512L);

    /** The protocol that each type of the statement {@code reject} implies. */
    private static final Map<String, String> REJECT_PROTOCOLS =
            Map.of("icmp", "ip", "icmpv6", "ip6", "tcp reset", "tcp");

    /**
     * A test of a field that consists of bits.
     *
     * @param mask the bits that are tested
     * @param operator {@code ==} and {@code !=} compare all of these bits, and {@code in} and {@code !} test for any one
     */
    private record BitTest(long mask, String operator, List<Long> values) {
        boolean testsAnyBit() {
            return operator.equals("in") || operator.equals("!");
        }

        boolean isNegated() {
            return operator.startsWith("!");
        }

        boolean matches(long actual) {
            long tested = actual & mask;
            boolean isFound =
                    testsAnyBit() ? values.stream().anyMatch(bits -> (tested & bits) != 0) : values.contains(tested);
            return isFound != isNegated();
        }
    }

    /** The name of a packet's field as nft writes it, such as {@code tcp dport}; empty for other expressions. */
    static String field(JsonNode expression) {
        String kind = NftRuleset.kind(expression);
        JsonNode body = expression.path(kind);
        return switch (kind) {
            case "payload" -> body.has("protocol") ? text(body, "protocol") + " " + text(body, "field") : "raw";
            case "meta", "ct" -> {
                String direction = body.has("dir") ? text(body, "dir") + " " : "";
                yield kind + " " + direction + text(body, "key");
            }
            case "fib" ->
                "fib " + String.join(" . ", NftRuleset.words(body.path("flags"))) + " " + text(body, "result");
            case "exthdr", "tcp option" -> kind;
            default -> "";
        };
    }

    private static String text(JsonNode object, String key) {
        return object.path(key).asString("");
    }

    /** nft does not list the family and protocol tests that a statement implies. */
    boolean isForOtherProtocol(String kind, JsonNode body) {
        String otherFamily = ipv6 ? "ip" : "ip6";
        return impliedProtocols(kind, body).stream()
                .anyMatch(protocol ->
                        protocol.equals(otherFamily) || protocol.equals("arp") || packets.isOtherProtocol(protocol));
    }

    private static List<String> impliedProtocols(String kind, JsonNode body) {
        List<String> implied = new ArrayList<>();
        implied.add(text(body, "family"));
        if (kind.equals("reject")) {
            implied.add(REJECT_PROTOCOLS.getOrDefault(text(body, "type"), ""));
        }
        for (JsonNode payload : body.findValues("payload")) {
            implied.add(text(payload, "protocol"));
        }
        for (JsonNode conntrack : body.findValues("ct")) {
            // A key such as "ip saddr" starts with its family.
            implied.add(text(conntrack, "key").split(" ", -1)[0]);
        }
        if (!body.findValues("exthdr").isEmpty()) {
            implied.add("ip6");
        }
        if (!body.findValues("tcp option").isEmpty()) {
            implied.add("tcp");
        }
        return implied;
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
        JsonNode fields = key.path("concat");
        JsonNode values = element.path("concat");
        if (fields.size() != values.size()) {
            return List.of(UNRECOGNIZED);
        }
        List<RuleCondition> conditions = new ArrayList<>();
        for (int i = 0; i < fields.size(); i++) {
            conditions.addAll(compare(fields.path(i), "==", values.path(i)));
        }
        return conditions;
    }

    /** Returns the conditions of a match. Its field may have a mask, as in {@code meta mark & 0xff}. */
    List<RuleCondition> compare(JsonNode left, String operator, JsonNode right) {
        JsonNode fieldAndMask = left.path("&");
        boolean hasMask = fieldAndMask.size() == 2;
        String field = field(hasMask ? fieldAndMask.path(0) : left);
        boolean negated = operator.equals("!=");

        // The probe replaces the elements of a large set with its share of the address space.
        JsonNode share = table.object(right.asString("")).path("share");
        boolean isLargeSet = NftTable.isReference(right) && share.isNumber();
        if (isLargeSet && field.matches("ip6? saddr") && !hasMask) {
            return List.of(
                    new RuleCondition.LargeSet(table.name() + " " + right.asString(""), share.asDouble(1), negated));
        }

        Optional<List<JsonNode>> values = table.elements(right);
        RuleCondition present;
        if (values.isEmpty()) {
            present = UNRECOGNIZED;
        } else if (hasMask) {
            present = bitwise(field, Optional.of(fieldAndMask.path(1)), operator, values.get());
        } else {
            present = condition(field, operator, values.get());
        }
        RuleCondition condition = table.isUpdated(right) ? new RuleCondition.Adjustable(present, !negated) : present;
        boolean needsTracking = field.startsWith("ct ") && !field.equals("ct state");
        return needsTracking ? List.of(RuleCondition.TRACKED, condition) : List.of(condition);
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
        boolean negated = operator.equals("!=");
        List<String> words = values.stream()
                .flatMap(value -> NftRuleset.words(value).stream())
                .toList();
        return switch (field) {
            case "ip saddr", "ip6 saddr", "ct original ip saddr", "ct original ip6 saddr" ->
                addresses(values, negated, RuleCondition.Sources::new);
            case "ip daddr", "ip6 daddr", "ct original ip daddr", "ct original ip6 daddr" ->
                addresses(values, negated, where -> new RuleCondition.Destinations(where, field.startsWith("ct")));
            case "ip protocol", "ip6 nexthdr", "meta l4proto", "ct protocol" -> packets.isIn(words, negated);
            case "meta nfproto" -> oneOf(words, ipv6 ? "ipv6" : "ipv4", "ipv[46]", negated);
            case "meta protocol", "ether type" ->
                oneOf(words, ipv6 ? "ip6" : "ip", "ip6?|arp|vlan|8021(q|ad)", negated);
            case "meta pkttype" -> oneOf(words, packetType(), "host|(uni|broad|multi)cast|other", negated);
            case "icmp type", "icmpv6 type" -> packets.hasIcmpType(words, negated);
            case "ip6 hoplimit" -> packets.hasHopLimit(words, negated);
            case "ct direction" -> oneOf(words, "original", "original|reply", negated);
            case "meta iifname", "meta iif", "meta oifname", "meta oif" ->
                words.contains(NftRuleset.NOT_A_WORD)
                        ? UNRECOGNIZED
                        : new RuleCondition.Link(field.startsWith("meta o"), words, negated);
            case "fib saddr type" -> sourceType(words, negated);
            case "fib daddr type" -> destinationType(words, negated);
            // Clients are only considered on the interface that their address is routed to.
            case "fib saddr . iif oif", "fib saddr . mark . iif oif", "fib saddr oif", "fib saddr . iif check" ->
                packets.bridged() ? RuleCondition.UNDECIDED : oneOf(words, "true", "true|false|0", negated);
            // Only a related connection has a helper to match.
            case "ct helper" -> always(false);
            case "exthdr" -> RuleCondition.usually(words.equals(List.of("false")) && !negated);
            case "ether saddr", "meta iifgroup", "meta ipsec" -> RuleCondition.UNDECIDED;
            default -> UNRECOGNIZED;
        };
    }

    /** nft has two names for the type of a unicast packet. */
    private String packetType() {
        return packets.delivery() == PacketKind.Delivery.UNICAST
                ? "host|unicast"
                : packets.delivery().word();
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

    /**
     * Tests a field that has the same value for every new connection.
     *
     * @param actual a regular expression for the names of that value
     * @param valid a regular expression for all values that are recognized
     */
    private static RuleCondition oneOf(List<String> words, String actual, String valid, boolean negated) {
        if (!words.stream().allMatch(word -> word.matches(valid))) {
            return UNRECOGNIZED;
        }
        boolean isListed = words.stream().anyMatch(word -> word.matches(actual));
        return always(isListed != negated);
    }

    /** A client's address is always a unicast address of another host. */
    private static RuleCondition sourceType(List<String> types, boolean negated) {
        return oneOf(types, "unicast", ADDRESS_TYPES, negated);
    }

    private RuleCondition destinationType(List<String> types, boolean negated) {
        if (!types.stream().allMatch(type -> type.matches(ADDRESS_TYPES))) {
            return UNRECOGNIZED;
        }
        if (packets.delivery() != PacketKind.Delivery.UNICAST) {
            return always(types.contains(packets.delivery().word()) != negated);
        }
        boolean matchesRemote = types.contains("unicast") != negated;
        boolean matchesLocal = types.contains("local") != negated;
        return matchesLocal == matchesRemote ? always(matchesRemote) : new RuleCondition.Local(matchesRemote);
    }

    private static RuleCondition bitwise(
            String field, Optional<JsonNode> mask, String operator, List<JsonNode> values) {
        Map<String, Long> names = bitNames(field);
        Optional<Long> maskBits = mask.isPresent() ? bits(mask.get(), names) : Optional.of(Marks.ALL_BITS);
        List<Long> valueBits =
                values.stream().flatMap(value -> bits(value, names).stream()).toList();
        if (maskBits.isEmpty() || valueBits.size() != values.size() || !operator.matches("==|!=|in|!")) {
            return UNRECOGNIZED;
        }
        BitTest test = new BitTest(maskBits.get(), operator, valueBits);
        return switch (field) {
            // The first packet of a connection has only SYN set.
            case "tcp flags" -> always(test.matches(SYN));
            case "ct state" -> RuleCondition.State.of(state -> test.matches(stateBit(state)));
            // The status has internal bits as well, so a comparison of all bits cannot be evaluated.
            case "ct status" ->
                test.testsAnyBit() || mask.isPresent()
                        ? RuleCondition.State.of(state -> test.matches(state == Tracking.TRANSLATED ? DNAT : 0))
                        : UNRECOGNIZED;
            case "meta mark" -> marked(MarkKind.PACKET, test);
            case "ct mark" -> marked(MarkKind.CONNECTION, test);
            default -> UNRECOGNIZED;
        };
    }

    private static Map<String, Long> bitNames(String field) {
        return switch (field) {
            case "tcp flags" -> TCP_FLAGS;
            case "ct state" -> STATES;
            case "ct status" -> STATUSES;
            default -> Map.of();
        };
    }

    private static RuleCondition marked(MarkKind kind, BitTest test) {
        if (test.values().size() != 1 || test.testsAnyBit()) {
            return UNRECOGNIZED;
        }
        return new RuleCondition.Marked(kind.bits(test.values().getFirst()), kind.bits(test.mask()), test.isNegated());
    }

    /** A number, a name, or several of them as a list or joined by a bar. */
    private static Optional<Long> bits(JsonNode node, Map<String, Long> names) {
        if (node.isValueNode()) {
            return node.isIntegralNumber()
                    ? Optional.of(node.asLong(0))
                    : Optional.ofNullable(names.get(node.asString("")));
        }
        JsonNode parts = node.has("|") ? node.path("|") : node;
        if (!parts.isArray()) {
            return Optional.empty();
        }
        long all = 0;
        for (JsonNode part : parts) {
            Optional<Long> bits = bits(part, names);
            if (bits.isEmpty()) {
                return Optional.empty();
            }
            all |= bits.get();
        }
        return Optional.of(all);
    }

    private RuleCondition addresses(
            List<JsonNode> values, boolean negated, Function<AddressSet, RuleCondition> condition) {
        return addresses(values)
                .map(set -> condition.apply(set.complementIf(negated)))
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
        if (ports.size() != values.size()) {
            return UNRECOGNIZED;
        }
        if (operator.matches("==|!=|in")) {
            return new RuleCondition.Port(side, ports, operator.equals("!="));
        }
        if (ports.size() != 1) {
            return UNRECOGNIZED;
        }
        int limit = ports.getFirst().from();
        List<Ports> below = List.of(new Ports(0, limit - 1));
        List<Ports> upTo = List.of(new Ports(0, limit));
        return switch (operator) {
            case "<" -> new RuleCondition.Port(side, below, /* negated= */ false);
            case ">=" -> new RuleCondition.Port(side, below, /* negated= */ true);
            case "<=" -> new RuleCondition.Port(side, upTo, /* negated= */ false);
            case ">" -> new RuleCondition.Port(side, upTo, /* negated= */ true);
            default -> UNRECOGNIZED;
        };
    }
}
