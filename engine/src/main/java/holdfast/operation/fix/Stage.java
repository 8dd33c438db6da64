package holdfast.operation.fix;

import java.util.Optional;

/** The kinds of targets, in the order in which a fix applies them. The journal identifies them by their names. */
public enum Stage {
    /** The administrator account on a node. */
    ACCOUNT,
    /** A node's login variables in the inventory. */
    INVENTORY,
    NODE,
    CLUSTER;

    static String account(String user, String node) {
        return "account %s on %s".formatted(user, node);
    }

    static String inventory(String node) {
        return "inventory entry " + node;
    }

    /** Returns the user of an {@link #ACCOUNT} target. */
    public static Optional<String> user(String target) {
        return target.startsWith("account ") ? Optional.of(target.split(" ", 3)[1]) : Optional.empty();
    }

    static Stage of(String target, boolean ofCluster) {
        if (ofCluster) {
            return CLUSTER;
        }
        return user(target).isPresent() ? ACCOUNT : target.startsWith(inventory("")) ? INVENTORY : NODE;
    }
}
