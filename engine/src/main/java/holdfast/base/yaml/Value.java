package holdfast.base.yaml;

import holdfast.base.problem.SourceLocation;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A value in a document, with its location. */
public sealed interface Value {

    SourceLocation where();

    /** Describes the value's type for messages. */
    String what();

    /** The type of a scalar according to YAML 1.1, which Ansible uses. */
    enum Kind {
        STRING("a string"),
        BOOL("a boolean"),
        INT("an integer"),
        FLOAT("a decimal number"),
        NULL("an empty value"),
        /** {@code !vault}: the text is encrypted. */
        VAULT("an encrypted value (!vault)"),
        /** {@code !unsafe}: text that Ansible does not template. */
        UNSAFE("a value tagged !unsafe");

        private final String what;

        Kind(String what) {
            this.what = what;
        }
    }

    /**
     * A scalar.
     *
     * @param text the text as written, without quotes
     */
    record Scalar(SourceLocation where, String text, Kind kind) implements Value {
        @Override
        public String what() {
            return kind.what;
        }
    }

    record Sequence(SourceLocation where, List<Value> items) implements Value {
        public Sequence {
            items = List.copyOf(items);
        }

        @Override
        public String what() {
            return "a list";
        }
    }

    /**
     * A map.
     *
     * @param entries the entries by key, in document order
     */
    record Mapping(SourceLocation where, Map<String, Entry> entries) implements Value {
        public Mapping {
            entries = Collections.unmodifiableMap(new LinkedHashMap<>(entries));
        }

        public Optional<Value> get(String key) {
            return Optional.ofNullable(entries.get(key)).map(Entry::value);
        }

        @Override
        public String what() {
            return "a map";
        }

        /** Returns this map with {@code over} merged into it. Maps merge key by key; other values are replaced. */
        public Mapping merge(Mapping over) {
            Map<String, Entry> merged = new LinkedHashMap<>(entries);
            over.entries.forEach((key, entry) -> merged.merge(
                    key,
                    entry,
                    (mine, otherValue) ->
                            mine.value() instanceof Mapping lower && otherValue.value() instanceof Mapping upper
                                    ? new Entry(otherValue.where(), lower.merge(upper))
                                    : otherValue));
            return new Mapping(over.where, merged);
        }
    }

    /**
     * A map entry.
     *
     * @param where the location of the key
     */
    record Entry(SourceLocation where, Value value) {}

    /** Whether the value is empty, as in {@code key:} with nothing after it. */
    default boolean isNull() {
        return this instanceof Scalar scalar && scalar.kind() == Kind.NULL;
    }
}
