package holdfast.model.netfilter;

import holdfast.model.netfilter.RuleCondition.Fit;
import java.net.InetAddress;
import java.util.Optional;

/**
 * The first packet of a connection, as the rules so far have left it.
 *
 * @param nat what a destination NAT rule has set, even if to the same value
 * @param proxy the transparent socket that it is assigned to
 * @param exit the outgoing interface; empty unless it is forwarded
 * @param source its address after source NAT
 */
record Packet(
        Endpoint to,
        Nat nat,
        Tracking tracking,
        Marks marks,
        Optional<Endpoint> proxy,
        String exit,
        Optional<InetAddress> source) {

    enum Nat {
        NONE,
        ADDRESS,
        PORT
    }

    /** The connection tracking state. */
    enum Tracking {
        /** Connection tracking has not seen the packet yet. */
        INVALID,
        UNTRACKED,
        NEW,
        /** New, and destination NAT has changed it. */
        TRANSLATED
    }

    /** The two marks that rules can set and test. */
    enum MarkKind {
        PACKET,
        CONNECTION;

        /** Moves the bits of this mark to their place in {@link Marks}. */
        long bits(long written) {
            return (written & Marks.ALL_BITS) << (this == CONNECTION ? 32 : 0);
        }
    }

    /**
     * The packet mark in the lower 32 bits and the connection mark in the upper 32 bits.
     *
     * @param unknown the bits whose value is not known
     */
    record Marks(long value, long unknown) {

        /** All bits of one mark, as a rule writes them. */
        static final long ALL_BITS = 0xffffffffL;

        Marks after(Action.Mark mark) {
            // A rotation by 32 bits swaps the packet mark and the connection mark.
            long unknownBits = (unknown & ~mark.clear()) | (Long.rotateLeft(unknown, 32) & mark.copy()) | mark.forget();
            long bits = (value & ~mark.clear()) ^ mark.flip() ^ (Long.rotateLeft(value, 32) & mark.copy());
            return new Marks(bits & ~unknownBits, unknownBits);
        }

        Fit fit(RuleCondition.Marked wanted) {
            long unknownBits = unknown & wanted.mask();
            boolean equal = (value & wanted.mask()) == (wanted.value() & ~unknownBits);
            return equal && unknownBits != 0 ? Fit.PERHAPS : Fit.of(equal != wanted.negated());
        }
    }

    Packet(Endpoint to) {
        this(to, Nat.NONE, Tracking.INVALID, new Marks(0, 0), Optional.empty(), "", Optional.empty());
    }

    /** Where it is delivered. */
    Endpoint destination() {
        return proxy.orElse(to);
    }

    boolean isForwarded() {
        return !exit.isEmpty();
    }

    /** Only the first of NOTRACK and connection tracking has an effect. */
    Packet tracked(Tracking state) {
        return tracking == Tracking.INVALID ? new Packet(to, nat, state, marks, proxy, exit, source) : this;
    }

    Packet marked(Action.Mark mark) {
        return new Packet(to, nat, tracking, marks.after(mark), proxy, exit, source);
    }

    Packet translated(Endpoint target, boolean withPort) {
        Tracking state = target.equals(to) ? tracking : Tracking.TRANSLATED;
        return new Packet(target, withPort ? Nat.PORT : Nat.ADDRESS, state, marks, proxy, exit, source);
    }

    Packet diverted(Endpoint socket) {
        return new Packet(to, nat, tracking, marks, Optional.of(socket), exit, source);
    }

    Packet leaving(String link) {
        return new Packet(to, nat, tracking, marks, proxy, link, source);
    }

    Packet from(InetAddress address) {
        return new Packet(to, nat, tracking, marks, proxy, exit, Optional.of(address));
    }
}
