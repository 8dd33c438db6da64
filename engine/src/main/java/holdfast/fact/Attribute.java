package holdfast.fact;

/**
 * A property of an observed item that a check can compare.
 *
 * @param name the key in a check file, in snake case; an adjective for a boolean, otherwise a noun
 * @param description a short phrase for editors
 */
public record Attribute(String name, ValueType type, String description) {

    /** The name as it is written in a message. */
    public String words() {
        return name.replace('_', ' ');
    }
}
