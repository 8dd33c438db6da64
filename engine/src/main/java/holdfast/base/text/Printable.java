package holdfast.base.text;

/**
 * A value that is safe to write to a configuration file: it cannot contain a line break, a comment or a second
 * directive. Implementations must validate this in their constructor.
 */
public interface Printable {

    /** Returns the value as written in a configuration file. */
    String text();
}
