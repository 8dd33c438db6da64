package holdfast.model.netfilter;

import static holdfast.model.netfilter.RuleCondition.UNRECOGNIZED;

import holdfast.base.text.Cidr;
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
                return new Rule(text, conditions, concatenation(body, only(from(i + 1))));
            }
            if (kind.equals("match")) {
                conditions.addAll(
                        matches.compare(body.path("left"), body.path("op").asString(""), body.path("right")));
            } else if (LIMITS.contains(kind)) {
                conditions.add(limit(kind, body));
            } else if (kind.matches("set|map|meter")) {
                conditions.addAll(limits(body.path("stmt")));
                // The key implies a protocol.
                JsonNode key = body.path(kind.equals("meter") ? "key" : "elem");
                if (!KEY.matcher(key.toString()).find()) {
                    conditions.add(UNRECOGNIZED);
                }
            } else if (kind.equals("xt") && body.path("type").asString("").equals("match")) {
                if (!body.path("name").asString("").equals("comment")) {
                    conditions.add(UNRECOGNIZED);
                }
            } else if (kind.equals("tproxy")) {
                return new Rule(text, conditions, divert(body, only(from(i + 1))));
            } else if (!HARMLESS.contains(kind)) {
                return new Rule(text, conditions, followedBy(action(kind, body), from(i + 1)));
            }
        }
        return unconditional(new Action.Nothing());
    }

    private Action followedBy(Action action, Rule rest) {
        if (rest.action() instanceof Action.Nothing) {
            return action;
        }
        // After a map, the rule only continues for some of its entries.
        Rule then = action instanceof Action.Block ? new Rule(text, List.of(UNRECOGNIZED), only(rest)) : rest;
        return new Action.Block(List.of(unconditional(action), then), /* firstMatch= */ false);
    }

    private static Action only(Rule rule) {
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
        Function<JsonNode, JsonNode> key = pair -> NftTable.value(pair.path(0));
        List<Rule> rules = pairs.get().stream()
                .sorted(Comparator.comparing(pair -> NftMatches.isCatchAll(key.apply(pair))))
                .map(pair ->
                        new Rule(text, matches.element(map.path("key"), key.apply(pair)), action.apply(pair.path(1))))
                .toList();
        return Optional.of(new Action.Block(Rule.mergeAdjacent(rules), /* firstMatch= */ true));
    }

    /** A match on several fields at once, as one rule for each element of the set. */
    private Action concatenation(JsonNode match, Action rest) {
        String operator = match.path("op").asString("");
        Optional<List<JsonNode>> elements = matches.table().elements(match.path("right"));
        if (elements.isEmpty() || !operator.matches("==|!=")) {
            return only(new Rule(text, List.of(UNRECOGNIZED), rest));
        }
        boolean not = operator.equals("!=");
        Action member = not ? new Action.Nothing() : rest;
        List<Rule> rules = new ArrayList<>();
        elements.get()
                .forEach(element -> rules.add(new Rule(text, matches.element(match.path("left"), element), member)));
        if (matches.table().isUpdated(match.path("right"))) {
            rules.add(new Rule(text, List.of(RuleCondition.usually(false)), member));
        }
        rules.add(unconditional(not ? rest : new Action.Nothing()));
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
            boolean connection = field.equals("ct mark");
            return mark(mangle.path("value"), connection)
                    .orElse(new Action.Mark(0, 0, 0, Marks.bits(Marks.PACKET, connection)));
        }
        boolean harmless = field.matches(
                "meta (nftrace|priority|secmark)|ct (zone|event|label|helper|secmark)|ip6? (dscp|ecn|ttl|hoplimit|flowlabel)|tcp option");
        return harmless ? new Action.Nothing() : new Action.Unknown();
    }

    /** A number, a mark, or a mark combined with numbers. */
    private static Optional<Action.Mark> mark(JsonNode value, boolean connection) {
        long all = Marks.bits(Marks.PACKET, connection);
        if (value.isIntegralNumber()) {
            return Optional.of(new Action.Mark(all, Marks.bits(value.asLong(0), connection), 0, 0));
        }
        String field = NftMatches.field(value);
        if (field.matches("(meta|ct) mark")) {
            long copy = field.equals("ct mark") == connection ? 0 : all;
            return Optional.of(new Action.Mark(copy, 0, copy, 0));
        }
        String operator = NftRuleset.kind(value);
        JsonNode operands = value.path(operator);
        if (!operator.matches("[&|^]")
                || operands.size() != 2
                || !operands.path(1).isIntegralNumber()) {
            return Optional.empty();
        }
        long bits = Marks.bits(operands.path(1).asLong(0), connection);
        long reset = operator.equals("&") ? all & ~bits : operator.equals("|") ? bits : 0;
        long flip = operator.equals("&") ? 0 : bits;
        return mark(operands.path(0), connection)
                .map(inner -> new Action.Mark(
                        inner.clear() | reset, (inner.flip() & ~reset) ^ flip, inner.copy() & ~reset, 0));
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
        return addresses.isEmpty() == address.isMissingNode() && ports.isEmpty() == port.isMissingNode()
                ? new Action.Translate(addresses, ports, redirect)
                : new Action.Unknown();
    }

    private static Action divert(JsonNode tproxy, Action rest) {
        Optional<InetAddress> address = Cidr.address(tproxy.path("addr").asString(""));
        if (address.isPresent() != tproxy.has("addr") || tproxy.path("port").isInt() != tproxy.has("port")) {
            return new Action.Unknown();
        }
        return new Action.Divert(
                address.filter(one -> !one.isAnyLocalAddress()),
                tproxy.path("port").asInt(0),
                rest,
                new Action.Nothing());
    }
}
