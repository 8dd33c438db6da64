package holdfast.remote.probe;

import java.util.List;

/**
 * A parsed value that leaves out input which the parser did not recognize. No check that reads it can pass or be skipped while there
 * is such input; a failure still counts.
 */
public interface Partial {

    /** The lines that were not recognized, each with enough context to find it on the node. */
    List<String> unrecognized();
}
