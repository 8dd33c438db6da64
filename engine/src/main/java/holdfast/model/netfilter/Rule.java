package holdfast.model.netfilter;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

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
     * @param addresses its source addresses; empty for all that meet the conditions
     */
    record Text(String text, List<AddressSet> addresses) {}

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
        List<Rule> merged = new ArrayList<>();
        for (int start = 0; start < rules.size(); ) {
            int end = start + 1;
            while (end < rules.size() && rules.get(start).canMergeWith(rules.get(end))) {
                end++;
            }
            merged.add(end == start + 1 ? rules.get(start) : merged(rules.subList(start, end)));
            start = end;
        }
        return merged;
    }

    private static Rule merged(List<Rule> rules) {
        List<Text> texts = new ArrayList<>();
        List<AddressSet> all = new ArrayList<>();
        for (Rule rule : rules) {
            all.add(rule.sources().getFirst());
            texts.add(new Text(rule.texts.getFirst().text(), rule.sources()));
        }
        List<RuleCondition> conditions = new ArrayList<>(rules.getFirst().otherConditions());
        conditions.add(new RuleCondition.Sources(AddressSet.union(all)));
        return new Rule(texts, conditions, rules.getFirst().action);
    }

    /** Returns the conditions of one type. */
    <T extends RuleCondition> Stream<T> conditions(Class<T> type) {
        return conditions.stream().filter(type::isInstance).map(type::cast);
    }

    List<AddressSet> sources() {
        return conditions(RuleCondition.Sources.class)
                .map(RuleCondition.Sources::addresses)
                .toList();
    }

    private List<RuleCondition> otherConditions() {
        return conditions.stream()
                .filter(condition -> !(condition instanceof RuleCondition.Sources))
                .toList();
    }

    /** Whether two rules can be merged. Jumps cannot, because they return to the next rule. */
    private boolean canMergeWith(Rule other) {
        boolean isVerdict =
                action instanceof Action.Accept || action instanceof Action.Drop || action instanceof Action.Return;
        if (!isVerdict || !action.equals(other.action)) {
            return false;
        }
        boolean haveOneSourceEach = sources().size() == 1 && other.sources().size() == 1;
        return haveOneSourceEach && otherConditions().equals(other.otherConditions());
    }
}
