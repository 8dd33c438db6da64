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

    /** What {@link #words} returns for an element that is an object or a list. */
    static final String NOT_A_WORD = "?";

    private final boolean ipv6;
    private final Set<String> iptablesTables;
    private final Map<String, NftTable> tables = new HashMap<>();
    private final Map<String, List<Rule>> chains = new HashMap<>();
    private final List<JsonNode> rules = new ArrayList<>();
    private final List<Ruleset.Hook> hooks = new ArrayList<>();
    private final List<String> unrecognized = new ArrayList<>();

    private NftRuleset(boolean ipv6, Set<String> iptablesTables) {
        this.ipv6 = ipv6;
        this.iptablesTables = iptablesTables;
    }

    /**
     * Parses a rule set.
     *
     * @param iptablesTables the tables of the family {@code ip} or {@code ip6} that are skipped because iptables-save lists
     *     them
     */
    static Ruleset parse(String json, boolean ipv6, PacketKind packets, Set<String> iptablesTables) {
        return new NftRuleset(ipv6, iptablesTables).read(JsonTree.parse(json).path("nftables"), packets);
    }

    /** The only key of an object such as {@code {"accept": null}}. */
    static String kind(JsonNode object) {
        return object.size() == 1 ? object.propertyNames().stream().findFirst().orElse("") : "";
    }

    private Ruleset read(JsonNode all, PacketKind packets) {
        if (!all.isArray()) {
            unrecognized.add("nft printed no ruleset");
        }
        all.forEach(this::readEntry);
        // A rule can refer to a set that a later rule updates.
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

    /** Reads one entry of the list, such as {@code {"chain": {…}}}. */
    private void readEntry(JsonNode entry) {
        String kind = kind(entry);
        if (kind.equals("metainfo")) {
            return;
        }
        JsonNode object = entry.path(kind);
        String family = object.path("family").asString("");
        String table = object.path(kind.equals("table") ? "name" : "table").asString("");
        if (!FAMILIES.contains(family) || !isRecognized(kind, object)) {
            unrecognized.add("nft: " + entry);
            return;
        }
        if (family.matches("bridge|netdev") && NftStatements.setsPacketMark(object.path("expr"))) {
            chains.put(EARLIER, List.of(new Rule(EARLIER, List.of(), Action.Mark.UNKNOWN)));
        }
        if (isEvaluated(family, table)) {
            switch (kind) {
                case "rule" -> rules.add(object);
                case "chain" -> addChain(table(object), object);
                default ->
                    tables.computeIfAbsent(family + " " + table, NftTable::new).add(kind, object);
            }
        }
    }

    private static boolean isRecognized(String kind, JsonNode object) {
        return kind.equals("table") ? NftKeys.areKnown(kind, object) : KINDS.contains(kind);
    }

    private boolean isEvaluated(String family, String table) {
        boolean isOwnFamily = family.equals(ipv6 ? "ip6" : "ip");
        return family.matches("inet|netdev") || (isOwnFamily && !iptablesTables.contains(table));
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

    private void addChain(NftTable table, JsonNode chain) {
        String name = table.name() + " " + chain.path("name").asString("");
        chains.put(name, new ArrayList<>());
        String hook = chain.path("hook").asString("");
        String type = chain.path("type").asString("filter");
        Set<String> flags = new HashSet<>(words(table.flags()));
        boolean isBaseChain = chain.has("hook") || chain.has("policy");
        if (!isBaseChain || hook.matches("output|egress") || flags.contains("dormant")) {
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

    /** Returns the words of a list. nft prints a list with one element as that element. */
    static List<String> words(JsonNode node) {
        if (node.isMissingNode()) {
            return List.of();
        }
        Stream<JsonNode> elements = node.isArray() ? node.valueStream() : Stream.of(node);
        return elements.map(word -> word.isValueNode() ? word.asString("") : NOT_A_WORD)
                .toList();
    }
}
