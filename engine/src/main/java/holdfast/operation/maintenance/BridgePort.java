package holdfast.operation.maintenance;

/** An interface that is up, and the bridge of which it is a port. */
public record BridgePort(String name, String bridge) {

    /** Parses a row of {@code ports.pl}. */
    public static BridgePort parse(String row) {
        String[] words = row.split(" ", 2);
        return new BridgePort(words[0], words[1]);
    }
}
