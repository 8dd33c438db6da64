package holdfast.model.netfilter;

import holdfast.model.netfilter.RuleCondition.Fit;
import holdfast.model.netfilter.RuleCondition.Side;

/** Tests the conditions of rules for one client, and records which other clients would get the same results. */
final class Matching {

    /**
     * The result of a match.
     *
     * @param who the source addresses that {@code fit} applies to; all others do not match
     */
    record Match(Fit fit, AddressSet who) {}

    private final Netfilter netfilter;
    private final ConnectionAttempt connection;
    private final int sourcePort;
    private final boolean adjusting;
    private int lastSourcePort = RuleCondition.Ports.ALL.to();
    private int lastPort = RuleCondition.Ports.ALL.to();
    private boolean adjustable;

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
        return adjustable;
    }

    Match match(Rule rule, Packet packet, AddressSet all) {
        AddressSet who = all;
        Fit fit = Fit.YES;
        for (RuleCondition written : rule.conditions()) {
            RuleCondition condition = written instanceof RuleCondition.Adjustable some ? adjusted(some, rule) : written;
            if (condition instanceof RuleCondition.Sources(AddressSet sources)) {
                who = who.and(sources);
            } else {
                Fit one = fit(condition, packet);
                fit = one.compareTo(fit) < 0 ? one : fit;
            }
            if (fit == Fit.NO || who.isEmpty()) {
                return new Match(Fit.NO, all);
            }
        }
        return new Match(fit, who);
    }

    private RuleCondition adjusted(RuleCondition.Adjustable condition, Rule rule) {
        // Matching a drop rule more often does not help a client.
        boolean helps = !(condition.widens() && rule.action() instanceof Action.Drop);
        adjustable |= helps;
        return helps && adjusting ? RuleCondition.UNDECIDED : condition.usual();
    }

    private Fit fit(RuleCondition condition, Packet packet) {
        return switch (condition) {
            case RuleCondition.Always(Fit fit) -> fit;
            case RuleCondition.LargeSet set -> netfilter.outsideLargeSets() ? Fit.of(set.not()) : Fit.PERHAPS;
            case RuleCondition.Destinations(AddressSet where, boolean original) ->
                Fit.of(where.contains(original ? connection.to() : packet.to().address()));
            case RuleCondition.Local(boolean not) ->
                Fit.of(netfilter.routing().interfaces().isOwn(packet.to().address()) != not);
            case RuleCondition.Port port -> Fit.of(port.matches(port(port, packet)));
            case RuleCondition.Link link ->
                Fit.of(link.matches(link.outgoing() ? packet.exit() : connection.arrival()));
            case RuleCondition.Marked marked -> packet.marks().fit(marked);
            case RuleCondition.State(var states) -> Fit.of(states.contains(packet.tracking()));
            default -> Fit.PERHAPS;
        };
    }

    private int port(RuleCondition.Port condition, Packet packet) {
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
