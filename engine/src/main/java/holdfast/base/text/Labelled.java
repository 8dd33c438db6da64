package holdfast.base.text;

/** An enum whose constants have a label for display and for configuration files. */
public interface Labelled {

    /** Returns the value used in the policy and in configuration files. */
    String label();
}
