package holdfast.model.access;

import java.time.Instant;

/**
 * One entry of a cluster's logs.
 *
 * @param node the node that logged it
 * @param user the user or token that the log names; empty if the author is unknown
 * @param address the source address of an API call; empty for other entries
 * @param what a call's method and path without the query string, a task's type and subject, or a message
 * @param status a call's HTTP status or a task's result; empty if there is none
 */
public record Activity(Instant at, String node, Kind kind, String user, String address, String what, String status) {

    /** The log that an entry is from. */
    public enum Kind {
        API,
        TASK,
        CLUSTER
    }

    /** Converts the time from the node's clock, which is this many seconds ahead, to the controller's. */
    public Activity corrected(long offset) {
        return new Activity(at.minusSeconds(offset), node, kind, user, address, what, status);
    }
}
