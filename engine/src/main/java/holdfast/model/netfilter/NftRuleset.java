package holdfast.model.netfilter;

import holdfast.model.netfilter.Ruleset.Stage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Reads the tables and chains that {@code nft -j list ruleset} prints (libnftables-json(5)). */
final class NftRuleset {

    private static final Map<String, Stage> STAGES = Map.of(
            "ingress", Stage.INGRESS,
            "prerouting", Stage.PREROUTING,
            "input", Stage.INPUT,
            "forward", Stage.FORWARD,
            "postrouting", Stage.POSTROUTING);

    private static final Set<String> FAMILIES = Set.of("ip", "ip6", "inet", "netdev", "bridge", "arp");

    private static final Set<String> KINDS = Set.of(
            "table,chain,rule,set,map,limit,quota,counter,flowtable,ct helper,ct timeout,ct expectation,secmark,synproxy,tunnel"
                    .split(","));

    private static final Set<String> ACTIVE_TABLE_FLAGS = Set.of("owner", "persist");

    /** Represents the chains that run on bridges and their ports, before the interface that has the address. */
    private static final String EARLIER = "bridge and netdev tables";

    private final boolean ipv6;
    private final Set<String> listed;
    private final Map<String, NftTable> tables = new HashMap<>();
    private final Map<String, List<Rule>> chains = new HashMap<>();
    private final List<Ruleset.Hook> hooks = new ArrayList<>();
    private final List<String> unrecognized = new ArrayList<>();

    private NftRuleset(boolean ipv6, Set<String> listed) {
        this.ipv6 = ipv6;
        this.listed = listed;
    }

    /**
     * Parses a rule set.
     *
     * @param listed the tables of the family {@code ip} or {@code ip6} that are skipped because iptables-save lists
     *     them
     */
    static Ruleset parse(String json, boolean ipv6, PacketKind packets, Set<String> listed) {
        return new NftRuleset(ipv6, listed).read(JsonTree.parse(json).path("nftables"), packets);
    }

    /** The only key of an object such as {@code {"accept": null}}. */
    static String kind(JsonNode object) {
        return object.size() == 1 ? object.propertyNames().stream().findFirst().orElse("") : "";
    }

    private Ruleset read(JsonNode all, PacketKind packets) {
        if (!all.isArray()) {
            unrecognized.add("nft printed no ruleset");
        }
        List<JsonNode> rules = new ArrayList<>();
        for (JsonNode one : all) {
            String kind = kind(one);
            JsonNode object = one.path(kind);
            String family = object.path("family").asString("");
            String table = object.path(kind.equals("table") ? "name" : "table").asString("");
            if (!KINDS.contains(kind)
                    || !FAMILIES.contains(family)
                    || (kind.equals("table") && !NftKeys.areKnown(kind, object))) {
                if (!kind.equals("metainfo")) {
                    unrecognized.add("nft: " + one);
                }
                continue;
            }
            if (family.matches("bridge|netdev") && NftStatements.setsPacketMark(object.path("expr"))) {
                chains.put(EARLIER, List.of(new Rule(EARLIER, List.of(), Action.Mark.UNKNOWN)));
            }
            if (family.matches("inet|netdev") || (family.equals(ipv6 ? "ip6" : "ip") && !listed.contains(table))) {
                switch (kind) {
                    case "rule" -> rules.add(object);
                    case "chain" -> chain(table(object), object);
                    default ->
                        tables.computeIfAbsent(family + " " + table, NftTable::new)
                                .add(kind, object);
                }
            }
        }
        rules.forEach(rule -> table(rule).noteUpdatedSets(rule.path("expr")));
        rules.forEach(rule -> addRule(rule, packets));
        if (chains.containsKey(EARLIER)) {
            hooks.add(new Ruleset.Hook(
                    EARLIER,
                    Stage.INGRESS,
                    Integer.MIN_VALUE,
                    /* nat= */ false,
                    new Action.Accept(),
                    List.of(),
                    /* sure= */ true));
        }
        return new Ruleset(ipv6, hooks, chains, unrecognized);
    }

    private void addRule(JsonNode rule, PacketKind packets) {
        NftTable table = table(rule);
        JsonNode statements = rule.path("expr");
        List<Rule> chain = chains.get(table.name() + " " + rule.path("chain").asString(""));
        if (chain == null || NftStatements.rewritesHeader(statements)) {
            unrecognized.add("nft: " + NftText.of(statements));
        } else {
            chain.add(new NftStatements(new NftMatches(ipv6, packets, table), statements).rule());
        }
    }

    private NftTable table(JsonNode object) {
        return tables.computeIfAbsent(
                object.path("family").asString("") + " " + object.path("table").asString(""), NftTable::new);
    }

    private void chain(NftTable table, JsonNode chain) {
        String name = table.name() + " " + chain.path("name").asString("");
        chains.put(name, new ArrayList<>());
        String hook = chain.path("hook").asString("");
        String type = chain.path("type").asString("filter");
        Set<String> flags = new HashSet<>(words(table.flags()));
        if (!(chain.has("hook") || chain.has("policy")) || hook.matches("output|egress") || flags.contains("dormant")) {
            return;
        }
        Stage stage = STAGES.get(hook);
        if (stage == null || !type.matches("filter|nat") || !chain.path("prio").isInt()) {
            unrecognized.add("nft: " + chain);
            return;
        }
        Action policy = switch (chain.path("policy").asString("accept")) {
            case "accept" -> new Action.Accept();
            case "drop" -> new Action.Drop();
            default -> new Action.Unknown();
        };
        boolean sure = ACTIVE_TABLE_FLAGS.containsAll(flags)
                && NftKeys.areKnown("chain", chain)
                && (stage != Stage.INGRESS || chain.has("dev"));
        hooks.add(new Ruleset.Hook(
                name, stage, chain.path("prio").asInt(0), type.equals("nat"), policy, words(chain.path("dev")), sure));
    }

    /** nft prints a list with one element as that element. */
    static List<String> words(JsonNode node) {
        if (node.isMissingNode()) {
            return List.of();
        }
        Stream<JsonNode> elements = node.isArray() ? node.valueStream() : Stream.of(node);
        return elements.map(word -> word.isValueNode() ? word.asString("") : "?")
                .toList();
    }
}
