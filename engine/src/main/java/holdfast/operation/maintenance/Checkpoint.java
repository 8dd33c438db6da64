package holdfast.operation.maintenance;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import holdfast.base.text.Plural;
import holdfast.operation.journal.Entry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.EnumNamingStrategies;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The step that a node has reached, and everything needed to continue or abort from there.
 *
 * @param values the value of each key that is set
 */
public record Checkpoint(Step step, Map<CheckpointKey<?>, Object> values) {

    public static final Checkpoint EMPTY = new Checkpoint(Step.GATE, Map.of());

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(MapperFeature.INFER_RECORD_GETTERS_FROM_COMPONENTS_ONLY)
            .enumNamingStrategy(EnumNamingStrategies.KEBAB_CASE)
            // A lock is untrusted, so no field and no item may be null.
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .changeDefaultNullHandling(nulls -> JsonSetter.Value.forContentNulls(Nulls.FAIL))
            .build();

    public Checkpoint {
        values = Map.copyOf(values);
    }

    @SuppressWarnings("unchecked") // Only with() and read() add a value, and both use the key's type.
    public <T> T get(CheckpointKey<T> key) {
        return (T) values.getOrDefault(key, key.unset());
    }

    /** Whether a flag is true, a list has items, or an optional value is present. */
    public boolean has(CheckpointKey<?> key) {
        return values.containsKey(key);
    }

    public <T> Checkpoint with(CheckpointKey<T> key, T value) {
        Map<CheckpointKey<?>, Object> changed = new HashMap<>(values);
        changed.put(key, value);
        changed.remove(key, key.unset());
        return new Checkpoint(step, changed);
    }

    public <T> Checkpoint without(CheckpointKey<T> key) {
        return with(key, key.unset());
    }

    public <T> Checkpoint adding(CheckpointKey<List<T>> key, Collection<T> more) {
        Set<T> all = new LinkedHashSet<>(get(key));
        all.addAll(more);
        return with(key, List.copyOf(all));
    }

    public Checkpoint at(Step other) {
        return new Checkpoint(other, values);
    }

    public List<GuestMove> guests() {
        return get(CheckpointKey.GUESTS);
    }

    /** Describes what holdfast has set and not cleared yet, given the guests that are not known to run on the node. */
    public List<String> stillSet(List<String> away) {
        List<String> set = new ArrayList<>();
        if (has(CheckpointKey.HA_MAINTENANCE)) {
            set.add("HA maintenance mode");
        }
        if (has(CheckpointKey.NOOUT)) {
            set.add("noout on " + String.join(", ", get(CheckpointKey.NOOUT)));
        }
        if (step.holdsNode() && !away.isEmpty()) {
            set.add("guests to return or start:  " + Plural.list(away, 20));
        }
        return set;
    }

    public Entry.Checkpoint entry(Instant at, String target) {
        return new Entry.Checkpoint(at, target, step.label(), write(CheckpointKey.all()));
    }

    public static Checkpoint of(Entry.Checkpoint entry) {
        return read(entry.step(), entry.values(), CheckpointKey.all());
    }

    /** Returns the values of these keys as JSON. */
    ObjectNode write(List<CheckpointKey<?>> keys) {
        ObjectNode json = MAPPER.createObjectNode();
        for (CheckpointKey<?> key : keys) {
            if (has(key)) {
                json.set(key.name(), MAPPER.valueToTree(get(key)));
            }
        }
        return json;
    }

    /** Reverses {@link #write}, and ignores all other keys. */
    static Checkpoint read(String step, JsonNode json, List<CheckpointKey<?>> keys) {
        Map<CheckpointKey<?>, Object> values = new HashMap<>();
        for (CheckpointKey<?> key : keys) {
            if (json.hasNonNull(key.name())) {
                values.put(key, MAPPER.treeToValue(json.get(key.name()), key.type()));
                values.remove(key, key.unset());
            }
        }
        return new Checkpoint(MaintenanceRequest.constant(Step.class, step), values);
    }
}
