package holdfast.netfilter;

import holdfast.policy.InputPolicy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The state of the Proxmox VE firewall's own chains in the kernel.
 *
 * @param hooked whether incoming packets enter these chains
 * @param bypass a rule before the hook, or where Proxmox VE would append it, that accepts any address on a management port
 * @param hostChain whether the host's rules are reached; with iptables they are not while host.fw has {@code enable: 0}
 * @param open a rule in these chains that accepts any address on every port, so that the policy never applies
 * @param policy what happens to packets that match no rule; empty if the last rule is not recognized, and with nftables
 */
public record ProxmoxChains(
        boolean hooked,
        Optional<String> bypass,
        boolean hostChain,
        Optional<String> open,
        Optional<InputPolicy> policy) {

    /** No chains are loaded. */
    public static final ProxmoxChains NONE =
            new ProxmoxChains(false, Optional.empty(), false, Optional.empty(), Optional.empty());

    /** SSH, the API, SPICE and a console. */
    private static final List<Integer> MANAGEMENT = List.of(22, 8006, 3128, 5900);

    private static final String HOOK = "filter PVEFW-INPUT";
    private static final String HOST = "filter PVEFW-HOST-IN";
    private static final String NFT = "inet proxmox-firewall ";

    private static final Set<String> REJECTS = Set.of("filter PVEFW-reject", NFT + "do-reject");

    /** A security group cannot accept by itself: it sets a mark, which the next rule tests. */
    private static final String ACCEPT_MARK = "filter PVEFW-SET-ACCEPT-MARK";

    /** Chains nested deeper than this are not followed. */
    private static final int DEPTH = 16;

    /** @param save the table {@code filter} as iptables-save(8) prints it */
    static ProxmoxChains ofIptables(String save, boolean ipv6) {
        List<Ruleset> rulesets = Stream.of(Transport.values())
                .map(transport -> IptablesSave.parse(save, ipv6, transport, IpSets.NONE))
                .toList();
        Ruleset any = rulesets.getFirst();
        List<Rule> host = rules(any, HOST);
        return new ProxmoxChains(
                rules(any, "filter INPUT").stream().anyMatch(leadsTo(HOOK)),
                first(rulesets.stream()
                        .map(ruleset -> bypass(
                                ruleset,
                                rules(ruleset, "filter INPUT").stream()
                                        .takeWhile(leadsTo(HOOK).negate())
                                        .toList(),
                                0))),
                rules(any, HOOK).stream().anyMatch(leadsTo(HOST)),
                first(rulesets.stream().map(ruleset -> open(ruleset, withoutPolicy(rules(ruleset, HOST)), true))),
                host.isEmpty() ? Optional.empty() : policy(host.getLast()));
    }

    /** The host's rules are in the chain host-in, the datacenter's in cluster-in. */
    static ProxmoxChains ofNftables(String json) {
        List<Ruleset> rulesets = Stream.of(false, true)
                .flatMap(ipv6 -> Stream.of(Transport.values())
                        .map(transport -> NftRuleset.parse(json, ipv6, transport, Set.of())))
                .toList();
        boolean hooked = rulesets.getFirst().hooks().stream()
                .anyMatch(hook -> hook.chain().equals(NFT + "input"));
        Optional<String> open = first(Stream.concat(
                rulesets.stream().map(ruleset -> open(ruleset, rules(ruleset, NFT + "host-in"), true)),
                rulesets.stream()
                        .map(ruleset -> open(ruleset, withoutPolicy(rules(ruleset, NFT + "cluster-in")), true))));
        return new ProxmoxChains(hooked, Optional.empty(), hooked, open, Optional.empty());
    }

    private static Optional<String> bypass(Ruleset ruleset, List<Rule> rules, int depth) {
        for (Rule rule : rules) {
            Optional<String> text =
                    matchingAnyAddress(rule, ports -> MANAGEMENT.stream().anyMatch(ports::has));
            if (text.isEmpty() || depth > DEPTH) {
                continue;
            }
            if (rule.action() instanceof Action.Accept) {
                return text;
            }
            if (endsChain(rule)) {
                return Optional.empty();
            }
            Optional<String> below = target(rule).equals(HOOK)
                    ? Optional.empty()
                    : bypass(ruleset, rules(ruleset, target(rule)), depth + 1);
            if (below.isPresent()) {
                return below;
            }
        }
        return Optional.empty();
    }

    private static Optional<String> open(Ruleset ruleset, List<Rule> rules, boolean followGroups) {
        for (Rule rule : rules) {
            Optional<String> text = matchingAnyAddress(rule, ports -> false);
            if (text.isEmpty()) {
                continue;
            }
            // pve-firewall accepts by returning to INPUT.
            boolean returns =
                    rule.action() instanceof Action.Return && text.get().startsWith("-A ");
            if (rule.action() instanceof Action.Accept
                    || returns
                    || target(rule).equals(ACCEPT_MARK)) {
                return text;
            }
            if (endsChain(rule)) {
                return Optional.empty();
            }
            if (followGroups
                    && (target(rule).startsWith("filter GROUP-") || target(rule).startsWith(NFT + "group-"))) {
                Optional<String> group = open(ruleset, rules(ruleset, target(rule)), false);
                if (group.isPresent()) {
                    return group;
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the rule's text if it matches new connections from most addresses, on all ports or on a relevant one. A condition
     * that is not recognized narrows the rule.
     */
    private static Optional<String> matchingAnyAddress(Rule rule, Predicate<Condition.Ports> relevant) {
        boolean matches = rule.conditions().stream().allMatch(condition -> switch (condition) {
            case Condition.Always(var fit) -> fit == Condition.Fit.YES;
            case Condition.Sources(var sources) -> sources.isMajority();
            case Condition.Port(var ports, var not) -> !not && ports.stream().anyMatch(relevant);
            default -> false;
        });
        return rule.texts().stream()
                .filter(text -> matches && text.who().stream().allMatch(AddressSet::isMajority))
                .map(text -> text.text().strip())
                .findFirst();
    }

    /** A rule with a rate limit or a quota passes the other connections on. */
    private static boolean endsChain(Rule rule) {
        return rule.conditions().stream().noneMatch(Condition.Port.class::isInstance)
                && rule.texts().stream().noneMatch(text -> text.text().matches("(?s).*(limit|quota).*"))
                && (rule.action() instanceof Action.Drop
                        || rule.action() instanceof Action.Return
                        || REJECTS.contains(target(rule)));
    }

    private static Optional<InputPolicy> policy(Rule last) {
        return switch (last.texts().getFirst().text().strip().substring("-A PVEFW-HOST-IN ".length())) {
            case "-j DROP", "-g PVEFW-drop" -> Optional.of(InputPolicy.DROP);
            case "-g PVEFW-reject", "-j PVEFW-reject", "-j REJECT" -> Optional.of(InputPolicy.REJECT);
            case "-j ACCEPT", "-j RETURN" -> Optional.of(InputPolicy.ACCEPT);
            default -> Optional.empty();
        };
    }

    /** The rules of a chain, without those that only count or log. */
    private static List<Rule> rules(Ruleset ruleset, String chain) {
        return ruleset.chains().getOrDefault(chain, List.of()).stream()
                .filter(rule -> !(rule.action() instanceof Action.Nothing))
                .toList();
    }

    /** The last rule of these chains is the input policy. */
    private static List<Rule> withoutPolicy(List<Rule> rules) {
        return rules.subList(0, Math.max(0, rules.size() - 1));
    }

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

    private static Optional<String> first(Stream<Optional<String>> found) {
        return found.flatMap(Optional::stream).findFirst();
    }
}
