package holdfast.model.netfilter;

import java.util.function.Predicate;

/**
 * Where a packet must arrive to count as accepted.
 *
 * @param endpoint where a translation with an unknown target is assumed to lead
 * @param destination tests the packet after the routing decision
 * @param source tests the packet after source NAT
 */
record Goal(Endpoint endpoint, Predicate<Packet> destination, Predicate<Packet> source) {

    Goal(Endpoint endpoint, Predicate<Packet> destination) {
        this(endpoint, destination, _ -> true);
    }

    /** The same, for packets that a rule has moved to another port. */
    Goal redirected() {
        return new Goal(
                endpoint,
                destination.and(packet ->
                        packet.nat() == Packet.Nat.PORT || packet.proxy().isPresent()),
                source);
    }
}
