package holdfast.model.fact;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Remedy;
import java.util.List;
import java.util.Optional;

/**
 * A kind of fact, such as {@code sysctl}: how it is read, how a deviation is described, and how it is fixed and undone.
 * All methods are pure.
 *
 * @param <S> the parsed output of the probe, which all queries of this kind share
 */
public interface Fact<S> {

    FactSchema schema();

    /** Returns why the query is invalid and what is expected instead; empty if it is valid. */
    Optional<String> problem(Query query);

    /** Returns the probe for a valid query. With a {@link FactProbe}, all queries on a node are read together. */
    Probe<S> probe(Query query, Policy policy);

    /** Returns the items that the query names; an empty list only if they are known not to exist. */
    Reading<List<Observation>> observe(S state, Query query);

    /** Returns the command or file that shows the items of a query on a node, for the evidence of a pass. */
    String shownBy(Query query);

    /** Returns the standard spelling of a found or required value, so that synonyms are equal. */
    default String canonical(Query query, String attribute, String value) {
        return value;
    }

    /** Describes a value that violates a condition. */
    default String describe(Observation found, Condition condition, String value) {
        String label = condition.attribute().equals(schema().main())
                        || condition.attribute().type() == ValueType.BOOLEAN
                ? found.label()
                : "the %s of %s".formatted(condition.attribute().words(), found.label());
        if (found.origin().equals(ValueOrigin.DEFAULT)) {
            return "%s; %s is the default"
                    .formatted(
                            condition.describe(label, value),
                            Clean.line(condition.attribute().type().show(value), TextSize.NAME));
        }
        return condition.describe(label, value) + found.origin().remark();
    }

    /** Whether an item's content cannot hold a secret, so that messages may quote it. */
    default boolean isPublic(Observation found) {
        return false;
    }

    /** Describes a query that matches nothing. */
    default String describeMissing(Query query) {
        return "%s %s was not found".formatted(schema().name(), query.subject());
    }

    /** Describes an item that must not exist. */
    default String describePresent(Query query, Observation found) {
        return "%s %s exists".formatted(schema().name(), found.label())
                + found.origin().remark();
    }

    /**
     * Returns the fix for {@code fix: auto}. It corrects all deviations or is a refusal, and every command has an undo
     * that restores the observed state.
     *
     * @return empty if this kind has no fix
     */
    default Optional<Remedy> fix(S state, Query query, List<Deviation> deviations) {
        return Optional.empty();
    }

    /** Whether the attribute's numbers identify things, so that a fix must not use the limit of a range. */
    default boolean isIdentifier(Attribute attribute) {
        return false;
    }

    /** Returns the manual steps for deviations that have no fix. */
    default List<String> advice(Query query, List<Deviation> deviations) {
        return List.of();
    }

    /** The attributes that {@code same_on_all_members} compares. */
    default List<Attribute> compared() {
        return List.of(schema().main());
    }

    /** Whether the subject is shell text, in which variables are shell variables and are never substituted. */
    default boolean takesShell() {
        return false;
    }

    /** Interprets an item that a test case gives in place of a node's output. */
    default Reading<List<Observation>> given(Query query, Observation item) {
        return Reading.known(List.of(item));
    }

    /** Returns the observations as a probe, for checks that are written in Java. */
    default Probe<Reading<List<Observation>>> observations(Query query, Policy policy) {
        return Probe.both(probe(query, policy), new Probe.Now(), (state, now) -> observe(state, query));
    }
}
