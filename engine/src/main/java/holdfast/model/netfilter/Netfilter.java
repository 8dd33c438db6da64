package holdfast.model.netfilter;

import holdfast.model.netfilter.RuleCondition.Ports;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The rules of all back ends for one address family and kind of packet. Marks and translations carry over from one back end
 * to the next, so their base chains are run in one sequence.
 *
 * @param translations the rules that may change a packet's destination
 * @param largeSets the share of the address space in each set that was too large to transfer
 * @param equivalents for each address of the node, the first one that no rule distinguishes from it
 * @param outsideLargeSets whether clients are assumed to be in none of the large sets
 * @param budget how many rules may still be tested
 */
record Netfilter(
        boolean ipv6,
        PacketKind packets,
        Routing routing,
        List<BaseChain> baseChains,
        List<Translation> translations,
        Map<String, Double> largeSets,
        Map<InetAddress, InetAddress> equivalents,
        boolean outsideLargeSets,
        AtomicInteger budget) {

    record BaseChain(Ruleset rules, Ruleset.Hook hook) {}

    /**
     * A NAT rule.
     *
     * @param conditions the rule's conditions
     */
    record Translation(List<RuleCondition> conditions, Action.Translate target) {
        boolean leadsTo(int port) {
            return target.ports().filter(range -> range.has(port)).isPresent();
        }
    }

    private record Result(Reachability reachability, int lastPort) {}

    static Netfilter of(boolean ipv6, PacketKind packets, Routing routing, List<Ruleset> rulesets, int budget) {
        List<BaseChain> bases = new ArrayList<>();
        List<Translation> translations = new ArrayList<>();
        Map<String, Double> large = new HashMap<>();
        Set<AddressSet> destinations = new HashSet<>();
        for (Ruleset rules : rulesets) {
            rules.hooks().forEach(hook -> bases.add(new BaseChain(rules, hook)));
            for (Rule rule : rules.reachable(stage -> stage.compareTo(Ruleset.Stage.PREROUTING) <= 0)) {
                if (rule.action() instanceof Action.Translate target) {
                    translations.add(new Translation(rule.conditions(), target));
                } else if (rule.action() instanceof Action.Divert || rules.isUnknown(rule.action())) {
                    translations.add(new Translation(rule.conditions(), Action.Translate.unknown(ipv6)));
                }
            }
            for (Rule rule : rules.reachable(_ -> true)) {
                for (RuleCondition condition : rule.conditions()) {
                    if (condition instanceof RuleCondition.Destinations tested) {
                        destinations.add(tested.where());
                    } else if (condition instanceof RuleCondition.LargeSet set) {
                        large.put(set.name(), set.share());
                    }
                }
            }
        }
        translations.forEach(nat -> nat.target().addresses().ifPresent(destinations::add));
        bases.sort(Comparator.comparingInt((BaseChain base) -> base.hook().position())
                .thenComparingInt(base -> base.hook().priority()));
        return new Netfilter(
                ipv6,
                packets,
                routing,
                List.copyOf(bases),
                List.copyOf(translations),
                Map.copyOf(large),
                equivalents(routing.interfaces(), destinations),
                /* outsideLargeSets= */ false,
                new AtomicInteger(budget));
    }

    private static Map<InetAddress, InetAddress> equivalents(Interfaces interfaces, Set<AddressSet> tested) {
        Map<List<AddressSet>, InetAddress> first = new HashMap<>();
        Map<InetAddress, InetAddress> equivalents = new HashMap<>();
        for (List<InetAddress> addresses : interfaces.addresses().values()) {
            for (InetAddress address : addresses) {
                List<AddressSet> holding =
                        tested.stream().filter(set -> set.contains(address)).toList();
                equivalents.put(address, first.computeIfAbsent(holding, _ -> address));
            }
        }
        return Map.copyOf(equivalents);
    }

    /** One of each group of addresses that give the same result. The first is kept apart: REDIRECT does not change it. */
    List<InetAddress> distinct(List<InetAddress> addresses) {
        Set<InetAddress> seen = new HashSet<>();
        List<InetAddress> distinct = new ArrayList<>();
        for (InetAddress address : addresses) {
            boolean isKeptApart = distinct.isEmpty() && !translations.isEmpty();
            if (isKeptApart || seen.add(equivalents.getOrDefault(address, address))) {
                distinct.add(address);
            }
        }
        return distinct;
    }

    Netfilter with(boolean outsideLargeSets, AtomicInteger budget) {
        return new Netfilter(
                ipv6, packets, routing, baseChains, translations, largeSets, equivalents, outsideLargeSets, budget);
    }

    /** The same with only these base chains. */
    Netfilter only(List<BaseChain> chains) {
        return new Netfilter(
                ipv6, packets, routing, chains, translations, largeSets, equivalents, outsideLargeSets, budget);
    }

    /** The tests of an interface in rules and base chains. */
    Stream<RuleCondition.Link> linkConditions() {
        return Stream.concat(
                baseChains.stream()
                        .map(base -> new RuleCondition.Link(
                                /* outgoing= */ false, base.hook().links(), /* negated= */ false)),
                rules().flatMap(rule -> rule.conditions(RuleCondition.Link.class)));
    }

    /** All rules that a packet can reach. */
    Stream<Rule> rules() {
        Set<Ruleset> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        return baseChains.stream()
                .map(BaseChain::rules)
                .filter(seen::add)
                .flatMap(rules -> rules.reachable(_ -> true).stream());
    }

    /** Returns the addresses that reach the goal as ordinary clients with this source port. */
    Reachability evaluate(ConnectionAttempt connection, Goal goal, int sourcePort) {
        return new RuleTraversal(this, connection, goal, new Matching(this, connection, sourcePort)).evaluate();
    }

    /** Deducts tested rules from the budget. Returns false if it is exhausted. */
    boolean spend(int rules) {
        return !isExhausted() && budget.addAndGet(-rules) >= 0;
    }

    boolean isExhausted() {
        return budget.get() < 0;
    }

    boolean hasSourceNat() {
        return baseChains.stream()
                .anyMatch(base -> base.hook().nat() && base.hook().stage() == Ruleset.Stage.POSTROUTING);
    }

    /** The translations that may lead to one of these addresses. */
    List<Translation> translationsTo(Predicate<AddressSet> addresses) {
        return translations.stream()
                .filter(nat -> nat.target().addresses().map(addresses::test).orElse(true))
                .toList();
    }

    /** Returns the addresses that reach the goal with this connection. */
    Reachability evaluate(ConnectionAttempt connection, Goal goal) {
        return tryAll(connection, goal).reachability();
    }

    /** Returns the addresses that reach the goal through a redirected port, by the first port of each range. */
    SortedMap<Integer, Reachability> evaluateOtherPorts(InetAddress to, String arrival, Goal goal) {
        SortedMap<Integer, Reachability> results = new TreeMap<>();
        Goal redirected = goal.redirected();
        for (int port = 1; port <= Ports.ALL.to() && !isExhausted(); port++) {
            if (port != goal.endpoint().port()) {
                Result result = tryAll(new ConnectionAttempt(to, port, arrival), redirected);
                if (!result.reachability().possible().isEmpty()) {
                    results.put(port, result.reachability());
                }
                port = result.lastPort();
            }
        }
        return results;
    }

    /** A client chooses its source port, so one port of each range that the rules distinguish is tried. */
    private Result tryAll(ConnectionAttempt connection, Goal goal) {
        Reachability reachability = Reachability.none(ipv6);
        int lastPort = Ports.ALL.to();
        for (int sourcePort = 1; sourcePort <= Ports.ALL.to(); sourcePort++) {
            int lastSourcePort = Ports.ALL.to();
            for (boolean adjusting : List.of(false, true)) {
                Matching matching = new Matching(this, connection, sourcePort, adjusting);
                reachability = reachability.or(new RuleTraversal(this, connection, goal, matching).evaluate());
                lastPort = Math.min(lastPort, matching.lastPort());
                lastSourcePort = Math.min(lastSourcePort, matching.lastSourcePort());
                if (!matching.metAdjustable()) {
                    break;
                }
            }
            sourcePort = lastSourcePort;
        }
        return new Result(reachability, lastPort);
    }
}
