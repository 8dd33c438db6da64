package holdfast.operation.fix.plan;

import holdfast.operation.journal.Entry;
import java.util.Locale;
import java.util.stream.Stream;

/** The kinds of targets, in the order in which a fix applies them. */
public enum Stage {
    /** The administrator account on a node. */
    ACCOUNT,
    /** A node's login variables in the inventory. */
    INVENTORY,
    NODE,
    CLUSTER;

    /** The value in a journal. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Stage of(Entry.Planned entry) {
        return Stream.of(values())
                .filter(stage -> entry.stage().equals(stage.label()))
                .findFirst()
                .orElse(NODE);
    }
}
