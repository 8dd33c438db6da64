package holdfast.model.netfilter;

import holdfast.model.netfilter.RuleCondition.Fit;
import holdfast.model.netfilter.RuleCondition.Side;

/** Tests the conditions of rules for one client, and records which other clients would get the same results. */
final class Matching {

    /**
     * The result of a match.
     *
     * @param addresses the source addresses that {@code fit} applies to; all others do not match
     */
    record Match(Fit fit, AddressSet addresses) {}

    private final Netfilter netfilter;
    private final ConnectionAttempt connection;
    private final int sourcePort;
    private final boolean adjusting;
    private int lastSourcePort = RuleCondition.Ports.ALL.to();
    private int lastPort = RuleCondition.Ports.ALL.to();
    private boolean metAdjustable;

    /** Creates a matcher for an ordinary client. */
    Matching(Netfilter netfilter, ConnectionAttempt connection, int sourcePort) {
        this(netfilter, connection, sourcePort, /* adjusting= */ false);
    }

    /**
     * Creates a matcher for one client.
     *
     * @param adjusting whether the client tries to influence rate limits and similar conditions
     */
    Matching(Netfilter netfilter, ConnectionAttempt connection, int sourcePort, boolean adjusting) {
        this.netfilter = netfilter;
        this.connection = connection;
        this.sourcePort = sourcePort;
        this.adjusting = adjusting;
    }

    /** All source ports from the given one to this one had the same results. */
    int lastSourcePort() {
        return lastSourcePort;
    }

    /** All destination ports from the connection's to this one had the same results. */
    int lastPort() {
        return lastPort;
    }

    /** Whether a condition was tested that the client can influence. */
    boolean metAdjustable() {
        return metAdjustable;
    }

    Match match(Rule rule, Packet packet, AddressSet all) {
        AddressSet addresses = all;
        Fit fit = Fit.YES;
        for (RuleCondition written : rule.conditions()) {
            RuleCondition condition = written instanceof RuleCondition.Adjustable some ? adjusted(some, rule) : written;
            if (condition instanceof RuleCondition.Sources(AddressSet sources)) {
                addresses = addresses.and(sources);
            } else {
                fit = fit.and(fit(condition, packet));
            }
            if (fit == Fit.NO || addresses.isEmpty()) {
                return new Match(Fit.NO, all);
            }
        }
        return new Match(fit, addresses);
    }

    private RuleCondition adjusted(RuleCondition.Adjustable condition, Rule rule) {
        // Matching a drop rule more often does not help a client.
        boolean helps = !(condition.widens() && rule.action() instanceof Action.Drop);
        metAdjustable |= helps;
        return helps && adjusting ? RuleCondition.UNDECIDED : condition.usual();
    }

    private Fit fit(RuleCondition condition, Packet packet) {
        return switch (condition) {
            case RuleCondition.Always(Fit fit) -> fit;
            case RuleCondition.LargeSet set -> netfilter.outsideLargeSets() ? Fit.of(set.negated()) : Fit.PERHAPS;
            case RuleCondition.Destinations(AddressSet where, boolean original) ->
                Fit.of(where.contains(original ? connection.to() : packet.to().address()));
            case RuleCondition.Local(boolean negated) ->
                Fit.of(netfilter.routing().interfaces().isOwn(packet.to().address()) != negated);
            case RuleCondition.Port port -> Fit.of(port.matches(testPort(port, packet)));
            case RuleCondition.Link link ->
                Fit.of(link.matches(link.outgoing() ? packet.exit() : connection.arrival()));
            case RuleCondition.Marked marked -> packet.marks().fit(marked);
            case RuleCondition.State(var states) -> Fit.of(states.contains(packet.tracking()));
            default -> Fit.PERHAPS;
        };
    }

    /** Returns the port that a condition tests, and narrows the range of ports that have the same results. */
    private int testPort(RuleCondition.Port condition, Packet packet) {
        if (condition.side() == Side.SOURCE) {
            lastSourcePort = Math.min(lastSourcePort, condition.sameUpTo(sourcePort));
            return sourcePort;
        }
        if (condition.side() == Side.DESTINATION && packet.nat() == Packet.Nat.PORT) {
            return packet.to().port();
        }
        lastPort = Math.min(lastPort, condition.sameUpTo(connection.port()));
        return connection.port();
    }
}
