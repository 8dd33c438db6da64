package holdfast.model.netfilter;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One condition of a rule, as it applies to the first packet of a connection. A negated condition, such as
 * {@code ! --dport 22}, is met if its test fails, which the code writes as {@code result != negated}.
 */
sealed interface RuleCondition {

    RuleCondition UNRECOGNIZED = new Unrecognized();

    /** Recognized, but it depends on something that is not read, such as a MAC address. */
    RuleCondition UNDECIDED = new Always(Fit.PERHAPS);

    RuleCondition TRACKED = new State(Set.of(Packet.Tracking.NEW, Packet.Tracking.TRANSLATED));

    static RuleCondition always(boolean met) {
        return new Always(met ? Fit.YES : Fit.NO);
    }

    /** A condition that an ordinary first packet meets or not, and that the client can change. */
    static RuleCondition usually(boolean met) {
        return new Adjustable(always(met), !met);
    }

    /** Whether a packet meets it. */
    enum Fit {
        NO,
        PERHAPS,
        YES;

        static Fit of(boolean fits) {
            return fits ? YES : NO;
        }

        /** Returns the weaker of the two. */
        Fit and(Fit other) {
            return other.compareTo(this) < 0 ? other : this;
        }
    }

    /** The source address. */
    record Sources(AddressSet addresses) implements RuleCondition {}

    /**
     * The source address is in a set that is too large to transfer.
     *
     * @param share an upper bound for the part of the address space that the set holds
     */
    record LargeSet(String name, double share, boolean negated) implements RuleCondition {}

    /**
     * The destination address.
     *
     * @param original before destination NAT
     */
    record Destinations(AddressSet where, boolean original) implements RuleCondition {}

    /** The destination is an address of the node. */
    record Local(boolean negated) implements RuleCondition {}

    /** A range of ports, including both ends. */
    record Ports(int from, int to) {
        static final Ports ALL = new Ports(1, 65_535);

        boolean has(int port) {
            return from <= port && port <= to;
        }
    }

    /** Which port a condition tests. */
    enum Side {
        SOURCE,
        DESTINATION,
        /** The destination port before destination NAT. */
        ORIGINAL
    }

    record Port(Side side, List<Ports> ports, boolean negated) implements RuleCondition {
        public Port {
            ports = List.copyOf(ports);
        }

        boolean matches(int port) {
            return ports.stream().anyMatch(range -> range.has(port)) != negated;
        }

        /** The end of the run of ports from this one upwards that all have the same result. */
        int sameUpTo(int port) {
            return ports.stream()
                    .filter(range -> port <= range.to())
                    .mapToInt(range -> port < range.from() ? range.from() - 1 : range.to())
                    .min()
                    .orElse(Ports.ALL.to());
        }
    }

    /** The incoming or outgoing interface. A plus or an asterisk at the end of a name matches any suffix. */
    record Link(boolean outgoing, List<String> names, boolean negated) implements RuleCondition {
        public Link {
            names = List.copyOf(names);
        }

        boolean matches(String link) {
            return names.stream().anyMatch(name -> matchesName(name, link)) != negated;
        }

        private static boolean matchesName(String name, String link) {
            boolean isPrefix = name.endsWith("+") || name.endsWith("*");
            return isPrefix ? link.startsWith(name.substring(0, name.length() - 1)) : link.equals(name);
        }
    }

    /** The packet mark or the connection mark, in the layout of {@link Packet.Marks}. */
    record Marked(long value, long mask, boolean negated) implements RuleCondition {}

    /** The connection tracking state is one of these. */
    record State(Set<Packet.Tracking> states) implements RuleCondition {
        public State {
            states = Set.copyOf(states);
        }

        static State of(Predicate<Packet.Tracking> matches) {
            return new State(Stream.of(Packet.Tracking.values()).filter(matches).collect(Collectors.toSet()));
        }
    }

    /** The same for every new connection. */
    record Always(Fit fit) implements RuleCondition {}

    /**
     * A condition that the client can influence: a rate limit, a list of recent clients, an optional header.
     *
     * @param usual the condition for an ordinary first packet
     * @param widens whether the client can only make it match more often
     */
    record Adjustable(RuleCondition usual, boolean widens) implements RuleCondition {}

    /** Not recognized: both outcomes are followed. */
    record Unrecognized() implements RuleCondition {}
}
