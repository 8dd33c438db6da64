package holdfast.model.netfilter;

import static holdfast.model.netfilter.RuleCondition.UNRECOGNIZED;

import holdfast.base.text.Cidr;
import holdfast.model.netfilter.Packet.MarkKind;
import holdfast.model.netfilter.Packet.Marks;
import holdfast.model.netfilter.RuleCondition.Ports;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Reads the statements of one nftables rule. They run from left to right, and the first match that fails ends the rule. */
final class NftStatements {

    /** Statements that have no effect on where a packet goes. */
    private static final Set<String> HARMLESS = Set.of(
            "counter,log,comment,continue,ct helper,ct timeout,ct expectation,flow,last,secmark,dup,reset".split(","));

    private static final Set<String> LIMITS = Set.of("limit", "quota", "ct count");

    /** The keys of a set whose implied protocol is known, in their JSON form. */
    private static final Pattern KEY =
            Pattern.compile("\\{\"(?:meta\"|ct\"|payload\":\\{\"protocol\":\"(?:ip6?|tcp|udp|th|ether)\")");

    /** The kernel's limit for the expressions of a rule. */
    private static final int MAX_EXPRESSIONS = 128;

    private final NftMatches matches;
    private final JsonNode statements;
    private final String text;

    NftStatements(NftMatches matches, JsonNode statements) {
        this.matches = matches;
        this.statements = statements;
        this.text = NftText.of(statements);
    }

    static boolean setsPacketMark(JsonNode statements) {
        return statements.valueStream().anyMatch(one -> changedField(one).equals("meta mark"));
    }

    /** Stateless NAT, which is not followed. */
    static boolean rewritesHeader(JsonNode statements) {
        return statements.valueStream().anyMatch(one -> changedField(one).matches("ip6? [sd]addr|\\w+ [sd]port|raw"));
    }

    private static String changedField(JsonNode statement) {
        return NftMatches.field(statement.path("mangle").path("key"));
    }

    Rule rule() {
        return !statements.isArray() || statements.size() > MAX_EXPRESSIONS
                ? unconditional(new Action.Unknown())
                : from(0);
    }

    /**
     * Reads the statements from this index on. The first action ends the conditions, and contains the statements after
     * it.
     */
    private Rule from(int start) {
        List<RuleCondition> conditions = new ArrayList<>();
        for (int i = start; i < statements.size(); i++) {
            String kind = NftRuleset.kind(statements.path(i));
            JsonNode body = statements.path(i).path(kind);
            if (matches.isForOtherProtocol(kind, body)) {
                break;
            }
            if (!NftKeys.areKnown(kind, body)) {
                return new Rule(text, conditions, new Action.Unknown());
            }
            if (kind.equals("match") && body.path("left").has("concat")) {
                return new Rule(text, conditions, concatenation(body, asAction(from(i + 1))));
            }
            if (isCondition(kind, body)) {
                conditions.addAll(conditions(kind, body));
            } else if (kind.equals("tproxy")) {
                return new Rule(text, conditions, divert(body, asAction(from(i + 1))));
            } else if (!HARMLESS.contains(kind)) {
                return new Rule(text, conditions, followedBy(action(kind, body), from(i + 1)));
            }
        }
        return unconditional(new Action.Nothing());
    }

    private static boolean isCondition(String kind, JsonNode body) {
        boolean isIptablesMatch =
                kind.equals("xt") && body.path("type").asString("").equals("match");
        return isIptablesMatch || LIMITS.contains(kind) || kind.matches("match|set|map|meter");
    }

    private List<RuleCondition> conditions(String kind, JsonNode body) {
        return switch (kind) {
            case "match" -> matches.compare(body.path("left"), body.path("op").asString(""), body.path("right"));
            case "set", "map" -> setUpdate(body.path("elem"), body.path("stmt"));
            case "meter" -> setUpdate(body.path("key"), body.path("stmt"));
            case "xt" -> body.path("name").asString("").equals("comment") ? List.of() : List.of(UNRECOGNIZED);
            default -> List.of(limit(kind, body));
        };
    }

    /** Adding an element to a set matches only within the element's limits, and its key implies a protocol. */
    private List<RuleCondition> setUpdate(JsonNode key, JsonNode attached) {
        List<RuleCondition> conditions = new ArrayList<>(limits(attached));
        if (!KEY.matcher(key.toString()).find()) {
            conditions.add(UNRECOGNIZED);
        }
        return conditions;
    }

    private Action followedBy(Action action, Rule rest) {
        if (rest.action() instanceof Action.Nothing) {
            return action;
        }
        // After a map, the rule only continues for some of its entries.
        Rule then = action instanceof Action.Block ? new Rule(text, List.of(UNRECOGNIZED), asAction(rest)) : rest;
        return new Action.Block(List.of(unconditional(action), then), /* firstMatch= */ false);
    }

    private static Action asAction(Rule rule) {
        return new Action.Block(List.of(rule), /* firstMatch= */ false);
    }

    private Rule unconditional(Action action) {
        return new Rule(text, List.of(), action);
    }

    private Action action(String kind, JsonNode body) {
        String target = matches.table().name() + " " + body.path("target").asString("");
        return switch (kind) {
            case "accept" -> new Action.Accept();
            case "drop" -> new Action.Drop();
            case "reject" ->
                body.path("type").asString("").matches("|icmp|icmpv6|icmpx|tcp reset")
                        ? new Action.Drop()
                        : new Action.Unknown();
            case "return" -> new Action.Return();
            case "continue" -> new Action.Nothing();
            case "jump" -> new Action.Jump(target);
            case "goto" -> new Action.Goto(target);
            case "notrack" -> new Action.Untrack();
            case "mangle" -> mangle(body);
            case "vmap" -> lookup(body, this::verdict).orElse(new Action.Unknown());
            case "dnat", "redirect" -> translate(body.path("addr"), body.path("port"), kind.equals("redirect"));
            case "masquerade" -> new Action.Masquerade(Optional.empty());
            case "snat" ->
                matches.addresses(List.of(body.path("addr")))
                        .<Action>map(to -> new Action.Masquerade(to.first()))
                        .orElse(new Action.Unknown());
            default -> new Action.Unknown();
        };
    }

    private Action verdict(JsonNode verdict) {
        String kind = NftRuleset.kind(verdict);
        return kind.matches("accept|drop|return|continue|jump|goto")
                ? action(kind, verdict.path(kind))
                : new Action.Unknown();
    }

    /** A map as one rule for each entry. The catch-all entry {@code *} comes last. */
    private Optional<Action> lookup(JsonNode map, Function<JsonNode, Action> action) {
        Optional<List<JsonNode>> pairs = matches.table().elements(map.path("data"));
        if (pairs.isEmpty() || !pairs.get().stream().allMatch(pair -> pair.isArray() && pair.size() == 2)) {
            return Optional.empty();
        }
        List<JsonNode> catchAllLast = pairs.get().stream()
                .sorted(Comparator.comparing(pair -> NftMatches.isCatchAll(keyOf(pair))))
                .toList();
        List<Rule> rules = new ArrayList<>();
        for (JsonNode pair : catchAllLast) {
            rules.add(new Rule(text, matches.element(map.path("key"), keyOf(pair)), action.apply(pair.path(1))));
        }
        return Optional.of(new Action.Block(Rule.mergeAdjacent(rules), /* firstMatch= */ true));
    }

    private static JsonNode keyOf(JsonNode pair) {
        return NftTable.value(pair.path(0));
    }

    /** A match on several fields at once, as one rule for each element of the set. */
    private Action concatenation(JsonNode match, Action rest) {
        String operator = match.path("op").asString("");
        Optional<List<JsonNode>> elements = matches.table().elements(match.path("right"));
        if (elements.isEmpty() || !operator.matches("==|!=")) {
            return asAction(new Rule(text, List.of(UNRECOGNIZED), rest));
        }
        boolean negated = operator.equals("!=");
        Action ifInSet = negated ? new Action.Nothing() : rest;
        Action otherwise = negated ? rest : new Action.Nothing();
        List<Rule> rules = new ArrayList<>();
        for (JsonNode element : elements.get()) {
            rules.add(new Rule(text, matches.element(match.path("left"), element), ifInSet));
        }
        if (matches.table().isUpdated(match.path("right"))) {
            rules.add(new Rule(text, List.of(RuleCondition.usually(false)), ifInSet));
        }
        rules.add(unconditional(otherwise));
        return new Action.Block(rules, /* firstMatch= */ true);
    }

    private RuleCondition limit(String kind, JsonNode body) {
        JsonNode limit = body.isString() ? matches.table().object(kind + " " + body.asString("")) : body;
        return limit.has("rate") || limit.has("val") || limit.has("bytes")
                ? RuleCondition.usually(!limit.path("inv").asBoolean(false))
                : UNRECOGNIZED;
    }

    /** The statements that a set keeps for each of its elements. */
    private List<RuleCondition> limits(JsonNode attached) {
        List<RuleCondition> conditions = new ArrayList<>();
        for (JsonNode statement : attached.isObject() ? List.of(attached) : attached) {
            String kind = NftRuleset.kind(statement);
            if (!HARMLESS.contains(kind)) {
                conditions.add(LIMITS.contains(kind) ? limit(kind, statement.path(kind)) : UNRECOGNIZED);
            }
        }
        return conditions;
    }

    private static Action mangle(JsonNode mangle) {
        String field = NftMatches.field(mangle.path("key"));
        if (field.matches("(meta|ct) mark")) {
            MarkKind kind = markKind(field);
            return mark(mangle.path("value"), kind).orElse(Action.Mark.forgetting(kind.bits(Marks.ALL_BITS)));
        }
        boolean harmless = field.matches(
                "meta (nftrace|priority|secmark)|ct (zone|event|label|helper|secmark)|ip6? (dscp|ecn|ttl|hoplimit|flowlabel)|tcp option");
        return harmless ? new Action.Nothing() : new Action.Unknown();
    }

    private static MarkKind markKind(String field) {
        return field.equals("ct mark") ? MarkKind.CONNECTION : MarkKind.PACKET;
    }

    /** Reads the new value of a mark: a number, a mark, or a mark combined with numbers. */
    private static Optional<Action.Mark> mark(JsonNode value, MarkKind kind) {
        long all = kind.bits(Marks.ALL_BITS);
        if (value.isIntegralNumber()) {
            return Optional.of(Action.Mark.setting(all, kind.bits(value.asLong(0))));
        }
        String field = NftMatches.field(value);
        if (field.matches("(meta|ct) mark")) {
            // Assigning a mark to itself changes no bit.
            long copied = markKind(field) == kind ? 0 : all;
            return Optional.of(Action.Mark.copying(copied, copied));
        }
        String operator = NftRuleset.kind(value);
        JsonNode operands = value.path(operator);
        if (!operator.matches("[&|^]")
                || operands.size() != 2
                || !operands.path(1).isIntegralNumber()) {
            return Optional.empty();
        }
        long bits = kind.bits(operands.path(1).asLong(0));
        Action.Mark operation = switch (operator) {
            case "&" -> Action.Mark.setting(all & ~bits, 0);
            case "|" -> Action.Mark.setting(bits, bits);
            default -> Action.Mark.setting(0, bits);
        };
        return mark(operands.path(0), kind).map(first -> combined(first, operation));
    }

    /** Returns the effect of a change to a mark that is followed by one which only clears and inverts bits. */
    private static Action.Mark combined(Action.Mark first, Action.Mark second) {
        long kept = ~second.clear();
        return new Action.Mark(
                first.clear() | second.clear(),
                (first.flip() & kept) ^ second.flip(),
                first.copy() & kept,
                /* forget= */ 0);
    }

    /** A map that is not known may have no entry for the packet, so its effect is unknown. */
    private Action translate(JsonNode address, JsonNode port, boolean redirect) {
        if (address.has("map")) {
            return lookup(address.path("map"), to -> mappedTarget(to, port, redirect))
                    .orElse(new Action.Unknown());
        }
        if (port.has("map")) {
            return lookup(port.path("map"), to -> target(address, to, redirect)).orElse(new Action.Unknown());
        }
        return target(address, port, redirect);
    }

    /** The entry of a map is an address, or an address with a port. */
    private Action mappedTarget(JsonNode entry, JsonNode port, boolean redirect) {
        JsonNode pair = entry.path("concat");
        return entry.has("concat") ? target(pair.path(0), pair.path(1), redirect) : target(entry, port, redirect);
    }

    private Action target(JsonNode address, JsonNode port, boolean redirect) {
        Optional<AddressSet> addresses = matches.addresses(List.of(address));
        Optional<Ports> ports = NftMatches.range(port);
        // Each part must be either omitted or recognized.
        boolean isAddressValid = addresses.isEmpty() == address.isMissingNode();
        boolean isPortValid = ports.isEmpty() == port.isMissingNode();
        return isAddressValid && isPortValid ? new Action.Translate(addresses, ports, redirect) : new Action.Unknown();
    }

    private static Action divert(JsonNode tproxy, Action rest) {
        Optional<InetAddress> address = Cidr.address(tproxy.path("addr").asString(""));
        boolean isAddressValid = address.isPresent() == tproxy.has("addr");
        boolean isPortValid = tproxy.path("port").isInt() == tproxy.has("port");
        if (!isAddressValid || !isPortValid) {
            return new Action.Unknown();
        }
        return new Action.Divert(
                address.filter(one -> !one.isAnyLocalAddress()),
                tproxy.path("port").asInt(0),
                rest,
                new Action.Nothing());
    }
}
