package holdfast.model.netfilter;

import holdfast.model.policy.InputPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The state of the Proxmox VE firewall's own chains in the kernel.
 *
 * @param hooked whether incoming packets enter these chains
 * @param bypass the rules before the hook, or where Proxmox VE would append it, that accept any address on a management port
 * @param acceptedFirst like {@code bypass}, for any port
 * @param hostChain whether the host's rules are reached; with iptables they are not while host.fw has {@code enable: 0}
 * @param open the rules in these chains that accept any address on every port, so that the policy never applies
 * @param policy what happens to packets that match no rule; empty if the last rule is not recognized
 * @param unrecognized rules that are not understood and could be a {@code bypass} or {@code open} rule
 */
public record ProxmoxChains(
        boolean hooked,
        List<String> bypass,
        List<String> acceptedFirst,
        boolean hostChain,
        List<String> open,
        Optional<InputPolicy> policy,
        List<String> unrecognized) {

    /** No chains are loaded. */
    public static final ProxmoxChains NONE =
            new ProxmoxChains(false, List.of(), List.of(), false, List.of(), Optional.empty(), List.of());

    /** SSH, the API, SPICE and a console. */
    private static final List<Integer> MANAGEMENT = List.of(22, 8006, 3128, 5900);

    private static final String HOOK = "filter PVEFW-INPUT";
    private static final String HOST = "filter PVEFW-HOST-IN";
    private static final String NFT = "inet proxmox-firewall ";

    private static final Set<String> REJECTS = Set.of("filter PVEFW-reject", NFT + "do-reject");

    /** A security group cannot accept by itself: it sets a mark, which the next rule tests. */
    private static final String ACCEPT_MARK = "filter PVEFW-SET-ACCEPT-MARK";

    /** The rule after each security group. */
    private static final String MARKED = "-A PVEFW-HOST-IN -m mark --mark 0x80000000/0x80000000 -j RETURN";

    /** Chains nested deeper than this are not followed. */
    private static final int MAX_DEPTH = 16;

    public ProxmoxChains {
        bypass = List.copyOf(bypass);
        acceptedFirst = List.copyOf(acceptedFirst);
        open = List.copyOf(open);
        unrecognized = List.copyOf(unrecognized);
    }

    /**
     * Analyzes the iptables chains.
     *
     * @param save the table {@code filter} as iptables-save(8) prints it
     */
    static ProxmoxChains ofIptables(String save, boolean ipv6, IpSets sets) {
        List<Ruleset> rulesets = Stream.of(Transport.values())
                .map(transport -> IptablesSave.parse(save, ipv6, transport.kind(), sets))
                .toList();
        Ruleset any = rulesets.getFirst();
        List<Rule> host = rules(any, HOST);
        Function<Search, Stream<String>> bypass =
                search -> search.bypass(ports -> MANAGEMENT.stream().anyMatch(ports::has));
        Function<Search, Stream<String>> open = search -> search.open(withoutPolicy(rules(search.ruleset(), HOST)));
        boolean hooked = rules(any, "filter INPUT").stream().anyMatch(leadsTo(HOOK));
        boolean hostChain = rules(any, HOOK).stream().anyMatch(leadsTo(HOST));
        List<String> acceptedFirst = certain(rulesets, search -> search.bypass(_ -> true));
        Optional<InputPolicy> policy = host.isEmpty() ? Optional.empty() : policy(host.getLast());
        List<String> unrecognized = new ArrayList<>(any.unrecognized());
        firstPossible(rulesets, bypass).ifPresent(unrecognized::add);
        firstPossible(rulesets, open).ifPresent(unrecognized::add);
        return new ProxmoxChains(
                hooked,
                certain(rulesets, bypass),
                acceptedFirst,
                hostChain,
                certain(rulesets, open),
                policy,
                unrecognized);
    }

    /** The host's rules are in the chain host-in, the datacenter's in cluster-in. */
    static ProxmoxChains ofNftables(String json) {
        List<Ruleset> rulesets = Stream.of(false, true)
                .flatMap(ipv6 -> Stream.of(Transport.values())
                        .map(transport -> NftRuleset.parse(json, ipv6, transport.kind(), Set.of())))
                .toList();
        List<Ruleset.Hook> hooks = rulesets.getFirst().hooks().stream()
                .filter(hook -> hook.chain().equals(NFT + "input"))
                .toList();
        Function<Search, Stream<String>> open = search -> Stream.concat(
                search.open(rules(search.ruleset(), NFT + "host-in")),
                search.open(withoutPolicy(rules(search.ruleset(), NFT + "cluster-in"))));
        Ruleset any = rulesets.getFirst();
        List<Rule> clusterRules = rules(any, NFT + "cluster-in");
        boolean hooked = !hooks.isEmpty();
        boolean reachesClusterRules = rules(any, NFT + "input").stream().anyMatch(leadsTo(NFT + "cluster-in"));
        Optional<InputPolicy> policy = clusterRules.reversed().stream()
                .findFirst()
                .filter(last -> last.conditions().isEmpty() && reachesClusterRules)
                .flatMap(ProxmoxChains::nftPolicy);
        List<String> unrecognized = new ArrayList<>(any.unrecognized());
        hooks.stream().filter(hook -> !hook.sure()).forEach(hook -> unrecognized.add("the flags of " + hook.chain()));
        firstPossible(rulesets, open).ifPresent(unrecognized::add);
        return new ProxmoxChains(
                hooked,
                List.of(),
                List.of(),
                hooked && !clusterRules.isEmpty(),
                certain(rulesets, open),
                policy,
                unrecognized);
    }

    /**
     * A search for accepting rules.
     *
     * @param assumesWorst whether an unrecognized condition or target is assumed to accept everything
     */
    private record Search(Ruleset ruleset, boolean assumesWorst) {

        Stream<String> bypass(Predicate<RuleCondition.Ports> relevant) {
            return Stream.concat(bypass("filter INPUT", 0, relevant), bypass(HOOK, 0, relevant));
        }

        /** Searches a chain up to the jump into the firewall's next chain. */
        private Stream<String> bypass(String chain, int depth, Predicate<RuleCondition.Ports> relevant) {
            List<String> found = new ArrayList<>();
            for (Rule rule : rules(ruleset, chain)) {
                if (depth > MAX_DEPTH || Set.of(HOOK, HOST).contains(target(rule))) {
                    // A conditional jump lets all other packets bypass the firewall.
                    if (depth == 0 && assumesWorst && !rule.conditions().isEmpty()) {
                        found.add(rule.texts().getFirst().text());
                    }
                    break;
                }
                Optional<String> text = matchingAnyAddress(rule, relevant);
                if (text.isEmpty()) {
                    continue;
                }
                // A return from the first chain skips the jump into the firewall.
                boolean skipsFirewall = depth == 0 && rule.action() instanceof Action.Return;
                if (accepts(rule) || (assumesWorst && skipsFirewall)) {
                    found.add(text.get());
                } else if (endsChain(rule)) {
                    break;
                } else {
                    bypass(target(rule), depth + 1, relevant).forEach(found::add);
                }
            }
            return found.stream().distinct();
        }

        Stream<String> open(List<Rule> rules) {
            return open(rules, /* followGroups= */ true);
        }

        private Stream<String> open(List<Rule> rules, boolean followGroups) {
            List<String> found = new ArrayList<>();
            for (Rule rule : rules) {
                Optional<String> text = matchingAnyAddress(
                        rule, ports -> ports.from() <= 1 && ports.to() >= RuleCondition.Ports.ALL.to());
                if (text.isEmpty()) {
                    continue;
                }
                // pve-firewall accepts by returning to INPUT.
                boolean returns =
                        rule.action() instanceof Action.Return && text.get().startsWith("-A ");
                if (accepts(rule) || returns || target(rule).equals(ACCEPT_MARK)) {
                    found.add(text.get());
                } else if (endsChain(rule)) {
                    break;
                } else if (followGroups && leadsToGroup(rule)) {
                    open(rules(ruleset, target(rule)), /* followGroups= */ false)
                            .forEach(found::add);
                }
            }
            return found.stream();
        }

        private boolean accepts(Rule rule) {
            return rule.action() instanceof Action.Accept || (assumesWorst && ruleset.isUnknown(rule.action()));
        }

        /** Returns the rule's text if it matches new connections from most addresses, on all ports or on a relevant one. */
        private Optional<String> matchingAnyAddress(Rule rule, Predicate<RuleCondition.Ports> relevant) {
            if (!rule.conditions().stream().allMatch(condition -> matches(condition, relevant))) {
                return Optional.empty();
            }
            return rule.texts().stream()
                    .filter(text -> text.addresses().stream().allMatch(AddressSet::isMajority))
                    .map(text -> text.text().strip())
                    .findFirst();
        }

        private boolean matches(RuleCondition condition, Predicate<RuleCondition.Ports> relevant) {
            return switch (condition) {
                case RuleCondition.Always(var fit) -> fit == RuleCondition.Fit.YES;
                case RuleCondition.Sources(var sources) -> sources.isMajority();
                case RuleCondition.LargeSet set -> set.negated() && set.share() < 0.5;
                case RuleCondition.State(var states) -> states.contains(Packet.Tracking.NEW);
                case RuleCondition.Local(var negated) -> !negated;
                case RuleCondition.Adjustable(var usual, var _) -> matches(usual, relevant);
                // A client chooses its source port, but not port 0.
                case RuleCondition.Port(var side, var ports, var negated)
                when side == RuleCondition.Side.SOURCE ->
                    negated || ports.stream().anyMatch(range -> range.to() > 0);
                case RuleCondition.Port(var _, var ports, var negated) ->
                    !negated && ports.stream().anyMatch(relevant);
                case RuleCondition.Unrecognized() -> assumesWorst;
                default -> false;
            };
        }
    }

    /** Whether a rule that matches any address leaves no connection for the rules after it. */
    private static boolean endsChain(Rule rule) {
        boolean matchesOnlySome = rule.conditions().stream()
                .anyMatch(condition -> condition instanceof RuleCondition.Port
                        || condition instanceof RuleCondition.Adjustable
                        || condition instanceof RuleCondition.Unrecognized);
        boolean leavesChain = rule.action() instanceof Action.Drop
                || rule.action() instanceof Action.Return
                || REJECTS.contains(target(rule));
        return leavesChain && !matchesOnlySome;
    }

    private static Optional<InputPolicy> nftPolicy(Rule last) {
        return switch (last.action()) {
            case Action.Accept() -> Optional.of(InputPolicy.ACCEPT);
            case Action.Drop() -> Optional.of(InputPolicy.DROP);
            default -> REJECTS.contains(target(last)) ? Optional.of(InputPolicy.REJECT) : Optional.empty();
        };
    }

    private static Optional<InputPolicy> policy(Rule last) {
        return switch (last.texts().getFirst().text().strip().substring("-A PVEFW-HOST-IN ".length())) {
            case "-j DROP", "-g PVEFW-drop" -> Optional.of(InputPolicy.DROP);
            case "-g PVEFW-reject", "-j PVEFW-reject", "-j REJECT" -> Optional.of(InputPolicy.REJECT);
            case "-j ACCEPT", "-j RETURN" -> Optional.of(InputPolicy.ACCEPT);
            default -> Optional.empty();
        };
    }

    /** What a jump means if it leads to one of the chains that carry out the action of a user's rule. */
    static Optional<Reachability.Effect> meaning(String chain) {
        if (chain.equals(ACCEPT_MARK)) {
            return Optional.of(Reachability.Effect.RETURNED);
        }
        return REJECTS.contains(chain) ? Optional.of(Reachability.Effect.DROPPED) : Optional.empty();
    }

    /** Whether a rule only carries out what a rule of a security group has decided. */
    static boolean followsGroup(String rule) {
        return rule.equals(MARKED);
    }

    /** The rules of a chain, without those that only count or log. */
    private static List<Rule> rules(Ruleset ruleset, String chain) {
        return ruleset.chain(chain).stream()
                .filter(rule -> !(rule.action() instanceof Action.Nothing))
                .toList();
    }

    /** The last rule of these chains is the input policy. */
    private static List<Rule> withoutPolicy(List<Rule> rules) {
        return rules.subList(0, Math.max(0, rules.size() - 1));
    }

    /** Returns the chain that a rule leads to; for another action, the empty name, which no chain has. */
    private static String target(Rule rule) {
        return switch (rule.action()) {
            case Action.Jump(var chain) -> chain;
            case Action.Goto(var chain) -> chain;
            default -> "";
        };
    }

    private static Predicate<Rule> leadsTo(String chain) {
        return rule -> target(rule).equals(chain);
    }

    private static boolean leadsToGroup(Rule rule) {
        return target(rule).startsWith("filter GROUP-") || target(rule).startsWith(NFT + "group-");
    }

    /** Returns the rules that a search finds among those that are understood. */
    private static List<String> certain(List<Ruleset> rulesets, Function<Search, Stream<String>> search) {
        return rulesets.stream()
                .map(ruleset -> new Search(ruleset, /* assumesWorst= */ false))
                .flatMap(search)
                .distinct()
                .toList();
    }

    /** Returns the first rule that a search finds if unrecognized input accepts everything. */
    private static Optional<String> firstPossible(List<Ruleset> rulesets, Function<Search, Stream<String>> search) {
        return rulesets.stream()
                .map(ruleset -> new Search(ruleset, /* assumesWorst= */ true))
                .flatMap(search)
                .findFirst();
    }
}
