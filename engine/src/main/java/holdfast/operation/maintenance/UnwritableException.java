package holdfast.operation.maintenance;

import holdfast.remote.node.NodeException;

/** The cause of a failure that waiting cannot end: {@code /etc/pve} has quorum, but refuses writes. */
public final class UnwritableException extends Exception {

    private static final long serialVersionUID = 1L;

    public static boolean caused(NodeException failure) {
        return failure.getCause() instanceof UnwritableException;
    }
}
