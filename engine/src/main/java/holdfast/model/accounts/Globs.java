package holdfast.model.accounts;

import holdfast.base.text.Cidr;
import holdfast.base.text.Glob;
import java.util.Optional;
import java.util.stream.Stream;

/** The patterns of ssh_config(5): {@code *}, {@code ?}, comma lists with {@code !}, and networks. */
public final class Globs {

    /** Both the patterns and the names come from the node, and every pattern is matched against every name. */
    private static final long STEPS = 100_000_000;

    private Globs() {}

    /**
     * Rejects input that would stall a scan.
     *
     * @param length the total length of the patterns that will be matched against the names
     */
    public static void requireShort(long length, String names) {
        if (length * names.length() > STEPS) {
            throw new IllegalArgumentException("sshd's lists of users, groups and addresses are too long to evaluate");
        }
    }

    /** Whether an address matches a network or a pattern. */
    public static boolean address(String pattern, String address) {
        Optional<Cidr> network = Cidr.parse(pattern);
        return network.isPresent()
                ? Cidr.address(address).map(network.get()::contains).orElse(false)
                : Glob.matches(pattern, address);
    }

    /** Whether a value matches a comma-separated list, and none of its negated patterns. */
    public static boolean list(String patterns, String value, boolean addresses) {
        boolean matched = false;
        for (String entry : patterns.split(",")) {
            boolean negated = entry.startsWith("!");
            String pattern = negated ? entry.substring(1) : entry;
            boolean hit = addresses ? address(pattern, value) : Glob.matches(pattern, value);
            if (hit && negated) {
                return false;
            }
            matched |= hit;
        }
        return matched;
    }

    public static Stream<String> words(String text) {
        return Stream.of(text.strip().split("[\\s=]+"))
                .map(word -> word.replace("\"", ""))
                .filter(word -> !word.isEmpty());
    }
}
