package holdfast.operation.maintenance;

/**
 * An interface or a storage of a node that works.
 *
 * @param bridge the bridge or bond of a {@link Kind#PORT}; otherwise empty
 */
public record NodeResource(Kind kind, String name, String bridge) {

    /** What works. */
    public enum Kind {
        /** The interface exists, and is up. */
        UP,
        CARRIER,
        /** The interface is a port of a bridge or a bond. */
        PORT,
        /** The storage is active. */
        STORAGE;

        public NodeResource of(String name) {
            return new NodeResource(this, name, "");
        }
    }

    /** Parses a row of {@code interfaces.pl}. */
    public static NodeResource parse(String row) {
        String[] words = row.split(" ", 3);
        return new NodeResource(
                MaintenanceRequest.constant(Kind.class, words[0]), words[1], words.length > 2 ? words[2] : "");
    }

    public boolean isStorage() {
        return kind == Kind.STORAGE;
    }
}
