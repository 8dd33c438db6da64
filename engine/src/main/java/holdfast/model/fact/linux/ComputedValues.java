package holdfast.model.fact.linux;

import holdfast.model.fact.Attribute;
import holdfast.model.fact.FactSchema;
import holdfast.operation.journal.Entry;
import holdfast.remote.probe.Reading;
import java.util.AbstractMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The values of an observation, computed as they are read. */
final class ComputedValues extends AbstractMap<String, Reading<String>> {

    interface Computation {
        /** Returns a text, number or boolean; null if the item has no value for the attribute. */
        @Nullable
        Object value(String attribute);
    }

    private final FactSchema schema;
    private final Computation computation;

    ComputedValues(FactSchema schema, Computation computation) {
        this.schema = schema;
        this.computation = computation;
    }

    @Override
    public @Nullable Reading<String> get(@Nullable Object attribute) {
        Object value = attribute instanceof String name ? computation.value(name) : null;
        return value == null ? null : Reading.known(value.toString());
    }

    @Override
    public Set<Entry<String, Reading<String>>> entrySet() {
        Map<String, Reading<String>> all = new HashMap<>();
        for (Attribute attribute : schema.attributes()) {
            all.computeIfAbsent(attribute.name(), this::get);
        }
        return all.entrySet();
    }
}
