package holdfast.model.fact;

import holdfast.remote.probe.Reading;
import java.util.HashMap;
import java.util.Map;

/**
 * One item found on a node, such as a file or an account.
 *
 * @param name identifies the item across runs and members, so it contains no wording or measurement
 * @param context distinguishes observations of one item, such as "after the next boot"; may be empty
 * @param origin where the value comes from
 * @param values the values by attribute, in the form of {@link ValueType#parse}, or why one could not be read
 */
public record Observation(String name, String context, ValueOrigin origin, Map<String, Reading<String>> values) {

    /** Creates an observation. The map must not be modified afterward. */
    public static Observation of(String name, Map<String, String> values) {
        Map<String, Reading<String>> known = new HashMap<>();
        values.forEach((attribute, value) -> known.put(attribute, Reading.known(value)));
        return new Observation(name, "", ValueOrigin.NONE, known);
    }

    public Observation in(String otherContext) {
        return new Observation(name, otherContext, origin, values);
    }

    public Observation from(String description) {
        return from(ValueOrigin.other(description));
    }

    public Observation from(ValueOrigin otherOrigin) {
        return new Observation(name, context, otherOrigin, values);
    }

    public Observation with(String attribute, Reading<String> value) {
        Map<String, Reading<String>> all = new HashMap<>(values);
        all.put(attribute, value);
        return new Observation(name, context, origin, all);
    }

    public Reading<String> value(String attribute) {
        Reading<String> value = values.get(attribute);
        return value == null ? Reading.unknown("no value for '%s'", attribute) : value;
    }

    /** The name and context, for messages. */
    public String label() {
        return context.isEmpty() ? name : name + " " + context;
    }
}
