package holdfast.model.fact;

import java.util.List;

/**
 * A property of an observed item that a check can compare.
 *
 * @param name the key in a check file, in snake case; an adjective for a boolean, otherwise a noun
 * @param description a short phrase for editors
 * @param choices all possible values, so that a misspelled one is an error; empty if they are not limited
 */
public record Attribute(String name, ValueType type, String description, List<String> choices) {

    public Attribute(String name, ValueType type, String description) {
        this(name, type, description, List.of());
    }

    public static Attribute choice(String name, String... choices) {
        return new Attribute(name, ValueType.TEXT, String.join(", ", choices), List.of(choices));
    }

    /** The name as it is written in a message. */
    public String words() {
        return name.replace('_', ' ');
    }
}
