package holdfast.model.netfilter;

import java.util.ArrayList;
import java.util.List;

/**
 * A rule, or several adjacent rules that differ only in their source addresses.
 *
 * @param texts each rule as the kernel lists it, with its source addresses
 * @param conditions all must be met
 */
record Rule(List<Text> texts, List<RuleCondition> conditions, Action action) {

    /**
     * The text of one rule.
     *
     * @param who its source addresses; empty for all that meet the conditions
     */
    record Text(String text, List<AddressSet> who) {}

    Rule {
        texts = List.copyOf(texts);
        conditions = List.copyOf(conditions);
    }

    Rule(String text, List<RuleCondition> conditions, Action action) {
        this(List.of(new Text(text, List.of())), conditions, action);
    }

    /**
     * Merges adjacent rules that differ only in their source address: block lists can have a hundred thousand entries.
     */
    static List<Rule> mergeAdjacent(List<Rule> rules) {
        List<Rule> fewer = new ArrayList<>();
        for (int start = 0; start < rules.size(); ) {
            int end = start + 1;
            while (end < rules.size() && rules.get(start).canMergeWith(rules.get(end))) {
                end++;
            }
            fewer.add(end == start + 1 ? rules.get(start) : merged(rules.subList(start, end)));
            start = end;
        }
        return fewer;
    }

    private static Rule merged(List<Rule> rules) {
        List<Text> texts = new ArrayList<>();
        List<AddressSet> all = new ArrayList<>();
        for (Rule rule : rules) {
            all.add(rule.sources().getFirst());
            texts.add(new Text(rule.texts.getFirst().text(), rule.sources()));
        }
        List<RuleCondition> conditions = new ArrayList<>(rules.getFirst().others());
        conditions.add(new RuleCondition.Sources(AddressSet.union(all)));
        return new Rule(texts, conditions, rules.getFirst().action);
    }

    List<AddressSet> sources() {
        return conditions.stream()
                .flatMap(condition -> condition instanceof RuleCondition.Sources(AddressSet who)
                        ? List.of(who).stream()
                        : List.<AddressSet>of().stream())
                .toList();
    }

    private List<RuleCondition> others() {
        return conditions.stream()
                .filter(condition -> !(condition instanceof RuleCondition.Sources))
                .toList();
    }

    /** Whether two rules can be merged. Jumps cannot, because they return to the next rule. */
    private boolean canMergeWith(Rule other) {
        return (action instanceof Action.Accept || action instanceof Action.Drop || action instanceof Action.Return)
                && action.equals(other.action)
                && sources().size() == 1
                && other.sources().size() == 1
                && others().equals(other.others());
    }
}
