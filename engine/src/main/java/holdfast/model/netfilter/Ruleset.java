package holdfast.model.netfilter;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The rules of one back end, for one address family and transport protocol.
 *
 * @param hooks the base chains; each of them has to accept a packet
 * @param chains all chains by name, including the base chains
 * @param unrecognized input whose effect cannot be limited to certain packets
 */
record Ruleset(boolean ipv6, List<Hook> hooks, Map<String, List<Rule>> chains, List<String> unrecognized) {

    /** The netfilter hooks, in the order in which a packet passes them. */
    enum Stage {
        INGRESS,
        PREROUTING,
        INPUT,
        FORWARD,
        POSTROUTING
    }

    /**
     * A base chain.
     *
     * @param nat whether it is a NAT chain
     * @param links the interfaces that it is attached to; empty for all
     * @param sure false if it is not known whether the chain is active for a packet
     */
    record Hook(String chain, Stage stage, int priority, boolean nat, Action policy, List<String> links, boolean sure) {
        private static final int DESTINATION_NAT_PRIORITY = -100;
        private static final int SOURCE_NAT_PRIORITY = 100;

        Hook {
            links = List.copyOf(links);
        }

        /** The kernel runs all NAT chains of a hook at one fixed priority. */
        int position() {
            if (!nat) {
                return priority;
            }
            return stage == Stage.PREROUTING ? DESTINATION_NAT_PRIORITY : SOURCE_NAT_PRIORITY;
        }
    }

    /** The prefix of the text that represents a chain's policy. */
    static final String POLICY = "the policy of ";

    Ruleset {
        hooks = List.copyOf(hooks);
        Map<String, List<Rule>> merged = new HashMap<>();
        chains.forEach((name, rules) -> merged.put(name, Rule.mergeAdjacent(rules)));
        chains = Map.copyOf(merged);
        unrecognized = List.copyOf(unrecognized);
    }

    /** The rules that the base chains of these stages lead to, including those inside blocks. */
    List<Rule> reachable(Predicate<Stage> stages) {
        List<Rule> all = new ArrayList<>();
        Set<List<Rule>> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Consumer<List<Rule>> enter = rules -> {
            if (seen.add(rules)) {
                rules.stream()
                        .filter(rule -> !rule.conditions().contains(RuleCondition.always(false)))
                        .forEach(all::add);
            }
        };
        hooks.stream().filter(hook -> stages.test(hook.stage())).forEach(hook -> enter.accept(chain(hook.chain())));
        for (int i = 0; i < all.size(); i++) {
            switch (all.get(i).action()) {
                case Action.Block block -> enter.accept(block.rules());
                case Action.Jump(String name) -> enter.accept(chain(name));
                case Action.Goto(String name) -> enter.accept(chain(name));
                default -> {}
            }
        }
        return all;
    }

    List<Rule> chain(String name) {
        return chains.getOrDefault(name, List.of());
    }

    /** Whether the effect of an action is not known: iptables lists an unknown target like a jump. */
    boolean isUnknown(Action action) {
        return switch (action) {
            case Action.Jump(String chain) -> !chains.containsKey(chain);
            case Action.Goto(String chain) -> !chains.containsKey(chain);
            default -> action instanceof Action.Unknown;
        };
    }
}
