package holdfast.model.netfilter;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/** What a rule does with a matching packet. */
sealed interface Action {

    /** Accepts it, as far as this base chain is concerned. */
    record Accept() implements Action {}

    /** Drops or rejects it. */
    record Drop() implements Action {}

    /** Runs another chain and continues after this rule. */
    record Jump(String chain) implements Action {}

    /** Runs another chain and does not come back here. */
    record Goto(String chain) implements Action {}

    /** Leaves this chain. In a base chain, the policy applies. */
    record Return() implements Action {}

    /**
     * Runs the remaining statements of a rule, or the entries of a map.
     *
     * @param firstMatch whether a packet leaves the block after the first rule that it matches
     */
    record Block(List<Rule> rules, boolean firstMatch) implements Action {
        public Block {
            rules = List.copyOf(rules);
        }
    }

    /**
     * Changes the marks, in the layout of {@link Packet.Marks}.
     *
     * @param clear the bits that are cleared first
     * @param flip the bits that are inverted then
     * @param copy the bits that are inverted where the other mark has them set
     * @param forget the bits that get an unknown value
     */
    record Mark(long clear, long flip, long copy, long forget) implements Action {
        static final Mark UNKNOWN = forgetting(-1);

        static Mark setting(long clear, long flip) {
            return new Mark(clear, flip, 0, 0);
        }

        static Mark copying(long clear, long copy) {
            return new Mark(clear, 0, copy, 0);
        }

        static Mark forgetting(long bits) {
            return new Mark(0, 0, 0, bits);
        }
    }

    /** Exempts the packet from connection tracking. */
    record Untrack() implements Action {}

    /**
     * Destination NAT.
     *
     * @param addresses the possible new addresses; empty if the address is kept
     * @param ports the possible new ports; empty if the port is kept
     * @param redirect whether the new address is that of the incoming interface
     */
    record Translate(Optional<AddressSet> addresses, Optional<RuleCondition.Ports> ports, boolean redirect)
            implements Action {

        static Translate unknown(boolean ipv6) {
            return new Translate(
                    Optional.of(AddressSet.all(ipv6)), Optional.of(RuleCondition.Ports.ALL), /* redirect= */ false);
        }
    }

    /**
     * TPROXY: assigns the packet to a transparent socket without changing its header.
     *
     * @param address empty for the address of the incoming interface
     * @param port 0 for the packet's own port
     * @param then what follows if there is such a socket
     * @param otherwise what follows if there is none
     */
    record Divert(Optional<InetAddress> address, int port, Action then, Action otherwise) implements Action {}

    /**
     * Source NAT.
     *
     * @param address empty for an address of the outgoing interface
     */
    record Masquerade(Optional<InetAddress> address) implements Action {}

    /** Counts, logs or does something else that has no effect on the result. */
    record Nothing() implements Action {}

    /** Not recognized: it may accept, drop, mark or translate the packet, or do nothing. */
    record Unknown() implements Action {}
}
