package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A set of addresses of one family, stored as the sorted boundaries of its ranges. Every operation on two sets is a
 * single pass over both, however many networks they were built from.
 *
 * <p>For example, the networks 10.0.0.0/24 and 10.0.2.0/24 have the boundaries 10.0.0.0, 10.0.1.0, 10.0.2.0 and 10.0.3.0.
 * An address is in the set if an odd number of boundaries is at or below it.
 */
public final class AddressSet {

    /** Decides whether an address is in the result of an operation on two sets. */
    private interface Operation {
        boolean includes(boolean isInFirst, boolean isInSecond);
    }

    /** An address as an unsigned number of 128 bits. */
    private record Boundary(long high, long low) implements Comparable<Boundary> {
        static final Boundary ZERO = new Boundary(0, 0);

        static Boundary of(InetAddress address) {
            BigInteger value = new BigInteger(1, address.getAddress());
            return new Boundary(value.shiftRight(Long.SIZE).longValue(), value.longValue());
        }

        Boundary next() {
            return new Boundary(low == -1 ? high + 1 : high, low + 1);
        }

        Boundary previous() {
            return new Boundary(low == 0 ? high - 1 : high, low - 1);
        }

        Boundary withLowestBitsSet(int count) {
            return new Boundary(high | lowestBits(Math.max(0, count - Long.SIZE)), low | lowestBits(count));
        }

        private static long lowestBits(int count) {
            return count >= Long.SIZE ? -1L : (1L << count) - 1;
        }

        @Override
        public int compareTo(Boundary other) {
            return compare(high, low, other.high, other.low);
        }
    }

    /**
     * A range of addresses.
     *
     * @param end the address after the last one, which wraps around to zero after the last IPv6 address
     */
    private record Range(Boundary start, Boundary end) {
        private static final double IPV6_SIZE = Math.pow(2, 128);

        static Range of(Cidr network) {
            Boundary first = Boundary.of(network.address());
            int hostBits = network.address().getAddress().length * Byte.SIZE - network.prefix();
            return new Range(first, first.withLowestBitsSet(hostBits).next());
        }

        boolean isEndless() {
            return end.equals(Boundary.ZERO);
        }

        /** Whether there is no gap between this range and one that starts later. */
        boolean touches(Range later) {
            return isEndless() || later.start.compareTo(end) <= 0;
        }

        Range mergedWith(Range later) {
            if (isEndless()) {
                return this;
            }
            return later.isEndless() || later.end.compareTo(end) > 0 ? new Range(start, later.end) : this;
        }

        double size() {
            // Subtract as integers: a double cannot distinguish the two ends of a small IPv6 network.
            long borrow = Long.compareUnsigned(end.low, start.low) < 0 ? 1 : 0;
            double size = unsigned(end.high - start.high - borrow) * Math.pow(2, 64) + unsigned(end.low - start.low);
            return size == 0 ? IPV6_SIZE : size;
        }

        private static double unsigned(long half) {
            return half >= 0 ? half : half + Math.pow(2, 64);
        }
    }

    /** The IPv6 addresses that are valid on one link only. */
    public static final AddressSet LINK_LOCAL = of(Cidr.parse("fe80::/10").orElseThrow());

    private final boolean ipv6;

    /**
     * The upper and lower half of each boundary, ascending and unsigned. With an odd count, the last range extends to
     * the last address. They are primitive arrays, because a blocklist can have a hundred thousand entries.
     */
    private final long[] high;

    private final long[] low;

    private AddressSet(boolean ipv6, long[] high, long[] low) {
        this.ipv6 = ipv6;
        this.high = high;
        this.low = low;
    }

    /** Returns the empty set. */
    public static AddressSet none(boolean ipv6) {
        return new AddressSet(ipv6, new long[0], new long[0]);
    }

    /** Returns the set of all addresses. */
    public static AddressSet all(boolean ipv6) {
        return ipv6
                ? new AddressSet(true, new long[] {0}, new long[] {0})
                : new AddressSet(false, new long[] {0, 0}, new long[] {0, 1L << 32});
    }

    /** Returns the addresses of these networks, ignoring those of the other family. */
    public static AddressSet of(boolean ipv6, Collection<Cidr> networks) {
        List<Range> ranges = new ArrayList<>(networks.size());
        for (Cidr network : networks) {
            if (network.isIpv6() == ipv6) {
                ranges.add(Range.of(network));
            }
        }
        return ofRanges(ipv6, ranges);
    }

    /** Returns the union of sets of one family. */
    static AddressSet union(List<AddressSet> sets) {
        List<Range> ranges = new ArrayList<>();
        for (AddressSet set : sets) {
            for (int i = 0; i < set.rangeCount(); i++) {
                ranges.add(set.rangeAt(i));
            }
        }
        return ofRanges(sets.getFirst().ipv6, ranges);
    }

    /** Returns an inclusive range of addresses. */
    public static AddressSet range(InetAddress from, InetAddress to) {
        boolean ipv6 = from.getAddress().length == 16;
        return ofRanges(
                ipv6, List.of(new Range(Boundary.of(from), Boundary.of(to).next())));
    }

    private static AddressSet ofRanges(boolean ipv6, List<Range> ranges) {
        List<Boundary> boundaries = new ArrayList<>();
        for (Range range : merged(ranges)) {
            boundaries.add(range.start());
            if (!range.isEndless()) {
                boundaries.add(range.end());
            }
        }
        long[] high = new long[boundaries.size()];
        long[] low = new long[boundaries.size()];
        Arrays.setAll(high, i -> boundaries.get(i).high());
        Arrays.setAll(low, i -> boundaries.get(i).low());
        return new AddressSet(ipv6, high, low);
    }

    /** Sorts ranges, and joins those that overlap or are adjacent. */
    private static List<Range> merged(List<Range> ranges) {
        List<Range> sorted = new ArrayList<>(ranges);
        sorted.sort(Comparator.comparing(Range::start));
        List<Range> merged = new ArrayList<>();
        for (Range range : sorted) {
            if (!merged.isEmpty() && merged.getLast().touches(range)) {
                Range previous = merged.removeLast();
                merged.add(previous.mergedWith(range));
            } else {
                merged.add(range);
            }
        }
        return merged;
    }

    private int rangeCount() {
        return (high.length + 1) / 2;
    }

    private Range rangeAt(int index) {
        int start = 2 * index;
        int end = start + 1;
        return new Range(
                new Boundary(high[start], low[start]),
                end < high.length ? new Boundary(high[end], low[end]) : Boundary.ZERO);
    }

    private static int compare(long high, long low, long otherHigh, long otherLow) {
        int first = Long.compareUnsigned(high, otherHigh);
        return first != 0 ? first : Long.compareUnsigned(low, otherLow);
    }

    /** Visits the boundaries of both sets in ascending order, and keeps those at which the result changes. */
    private AddressSet combine(AddressSet other, Operation operation) {
        if (ipv6 != other.ipv6) {
            throw new IllegalArgumentException("cannot combine IPv4 and IPv6 address sets");
        }
        long[] newHigh = new long[high.length + other.high.length];
        long[] newLow = new long[newHigh.length];
        int count = 0;
        int index = 0;
        int otherIndex = 0;
        boolean wasIncluded = false;
        while (index < high.length || otherIndex < other.high.length) {
            int order = compareNextBoundaries(index, other, otherIndex);
            long boundaryHigh = order <= 0 ? high[index] : other.high[otherIndex];
            long boundaryLow = order <= 0 ? low[index] : other.low[otherIndex];
            if (order <= 0) {
                index++;
            }
            if (order >= 0) {
                otherIndex++;
            }
            boolean isIncluded = operation.includes(index % 2 == 1, otherIndex % 2 == 1);
            if (isIncluded != wasIncluded) {
                newHigh[count] = boundaryHigh;
                newLow[count] = boundaryLow;
                count++;
                wasIncluded = isIncluded;
            }
        }
        return new AddressSet(ipv6, Arrays.copyOf(newHigh, count), Arrays.copyOf(newLow, count));
    }

    /** A set that has no further boundary comes last. */
    private int compareNextBoundaries(int index, AddressSet other, int otherIndex) {
        if (index == high.length) {
            return 1;
        }
        if (otherIndex == other.high.length) {
            return -1;
        }
        return compare(high[index], low[index], other.high[otherIndex], other.low[otherIndex]);
    }

    /** Returns the union. */
    public AddressSet or(AddressSet other) {
        if (isEmpty()) {
            return other;
        }
        return other.isEmpty() ? this : combine(other, (inThis, inOther) -> inThis || inOther);
    }

    /** Returns the intersection. */
    public AddressSet and(AddressSet other) {
        return combine(other, (inThis, inOther) -> inThis && inOther);
    }

    /** Returns the difference. */
    public AddressSet minus(AddressSet other) {
        return other.isEmpty() ? this : combine(other, (inThis, inOther) -> inThis && !inOther);
    }

    /** Whether an address is in both sets. */
    public boolean overlaps(AddressSet other) {
        return !and(other).isEmpty();
    }

    /** Whether every address of the other set is in this one. */
    public boolean covers(AddressSet other) {
        return other.minus(this).isEmpty();
    }

    /** Returns all other addresses of the family. */
    AddressSet complement() {
        return all(ipv6).minus(this);
    }

    AddressSet complementIf(boolean negated) {
        return negated ? complement() : this;
    }

    /** This set, or no address if it is of the other family. */
    AddressSet inFamily(boolean wantsIpv6) {
        return ipv6 == wantsIpv6 ? this : none(wantsIpv6);
    }

    /** The addresses that are not routed on the internet. */
    public static AddressSet privateNetworks(boolean ipv6) {
        return of(ipv6, Cidr.PRIVATE);
    }

    public static AddressSet of(Cidr network) {
        return of(network.isIpv6(), List.of(network));
    }

    /** The lowest address. */
    public Optional<InetAddress> first() {
        return networks(1).stream().findFirst().map(Cidr::address);
    }

    boolean isSingle() {
        return first().filter(address -> equals(range(address, address))).isPresent();
    }

    public boolean isIpv6() {
        return ipv6;
    }

    public boolean isEmpty() {
        return high.length == 0;
    }

    public boolean contains(InetAddress address) {
        Boundary wanted = Boundary.of(address);
        // A binary search for the number of boundaries at or below the address.
        int from = 0;
        int to = high.length;
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (compare(high[middle], low[middle], wanted.high(), wanted.low()) <= 0) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from % 2 == 1;
    }

    /** Whether it holds more than half of all addresses of its family. */
    public boolean isMajority() {
        return share(Cidr.enclosing(ipv6 ? "::/0" : "0.0.0.0/0").orElseThrow()) > 0.5;
    }

    /** Returns the fraction of a network that is in the set, from 0 to 1. */
    public double share(Cidr network) {
        AddressSet inNetwork = and(of(ipv6, List.of(network)));
        double size = 0;
        for (int i = 0; i < inNetwork.rangeCount(); i++) {
            size += inNetwork.rangeAt(i).size();
        }
        return size / Math.pow(2, (ipv6 ? 128.0 : 32.0) - network.prefix());
    }

    /** Returns the smallest list of networks that forms the set, in order, up to a limit. */
    public List<Cidr> networks(int limit) {
        List<Cidr> networks = new ArrayList<>();
        for (int i = 0; i < rangeCount() && networks.size() < limit; i++) {
            Range range = rangeAt(i);
            Cidr.range(text(range.start()), text(range.end().previous())).ifPresent(networks::addAll);
        }
        return List.copyOf(networks.subList(0, Math.min(limit, networks.size())));
    }

    private String text(Boundary address) {
        byte[] bytes = ipv6
                ? ByteBuffer.allocate(16)
                        .putLong(address.high())
                        .putLong(address.low())
                        .array()
                : ByteBuffer.allocate(4).putInt((int) address.low()).array();
        try {
            return InetAddress.getByAddress(bytes).getHostAddress();
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AddressSet set
                && ipv6 == set.ipv6
                && Arrays.equals(high, set.high)
                && Arrays.equals(low, set.low);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(high) * 31 + Arrays.hashCode(low);
    }
}
