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
 */
public final class AddressSet {

    /** Combines the membership of an address in two sets. */
    private interface Rule {
        boolean has(boolean one, boolean other);
    }

    /** The IPv6 addresses that are valid on one link only. */
    public static final AddressSet LINK_LOCAL =
            of(true, Cidr.parse("fe80::/10").stream().toList());

    private final boolean ipv6;

    /**
     * The upper and lower half of each boundary, ascending and unsigned. With an odd count, the last range extends to
     * the last address.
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
        List<long[]> parts = new ArrayList<>(networks.size());
        for (Cidr network : networks) {
            if (network.isIpv6() == ipv6) {
                parts.add(part(network));
            }
        }
        return ofParts(ipv6, parts);
    }

    /** Returns the union of sets of one family. */
    static AddressSet union(List<AddressSet> sets) {
        List<long[]> parts = new ArrayList<>();
        for (AddressSet set : sets) {
            for (int i = 0; i < set.high.length; i += 2) {
                boolean endless = i + 1 == set.high.length;
                parts.add(new long[] {
                    set.high[i],
                    set.low[i],
                    endless ? 0 : set.high[i + 1],
                    endless ? 0 : set.low[i + 1],
                    endless ? 1 : 0
                });
            }
        }
        return ofParts(sets.getFirst().ipv6, parts);
    }

    /** Returns an inclusive range of addresses. */
    public static AddressSet range(InetAddress from, InetAddress to) {
        boolean ipv6 = from.getAddress().length == 16;
        long[] first = halves(from.getAddress());
        long[] last = halves(to.getAddress());
        long[] end = next(last, ipv6);
        return ofParts(ipv6, List.of(new long[] {first[0], first[1], end[0], end[1], isEnd(end, ipv6) ? 1 : 0}));
    }

    /** Returns the start and end of a network as two halves each, and whether it includes the last address. */
    private static long[] part(Cidr network) {
        byte[] bytes = network.address().getAddress();
        boolean ipv6 = bytes.length == 16;
        long[] first = halves(bytes);
        int bits = bytes.length * 8 - network.prefix();
        long[] last = {
            first[0] | (bits > 64 ? mask(bits - 64) : 0), first[1] | (bits >= 64 ? -1L : mask(bits)),
        };
        long[] end = next(last, ipv6);
        return new long[] {first[0], first[1], end[0], end[1], isEnd(end, ipv6) ? 1 : 0};
    }

    private static long mask(int bits) {
        return bits >= 64 ? -1L : (1L << bits) - 1;
    }

    private static long[] halves(byte[] bytes) {
        BigInteger value = new BigInteger(1, bytes);
        return new long[] {value.shiftRight(64).longValue(), value.longValue()};
    }

    private static long[] next(long[] address, boolean ipv6) {
        long lower = address[1] + 1;
        return new long[] {ipv6 && lower == 0 ? address[0] + 1 : address[0], lower};
    }

    /** The value after the last IPv6 address wraps around to 0; for IPv4 it does not. */
    private static boolean isEnd(long[] place, boolean ipv6) {
        return ipv6 && place[0] == 0 && place[1] == 0;
    }

    private static AddressSet ofParts(boolean ipv6, List<long[]> parts) {
        parts = new ArrayList<>(parts);
        parts.sort(Comparator.<long[]>comparingLong(part -> part[0] ^ Long.MIN_VALUE)
                .thenComparingLong(part -> part[1] ^ Long.MIN_VALUE));
        long[] high = new long[parts.size() * 2];
        long[] low = new long[parts.size() * 2];
        int count = 0;
        boolean endless = false;
        for (long[] part : parts) {
            if (endless) {
                break;
            }
            boolean touches = count > 0 && compare(part[0], part[1], high[count - 1], low[count - 1]) <= 0;
            if (!touches) {
                high[count] = part[0];
                low[count] = part[1];
                count += 2;
            }
            endless = part[4] == 1;
            if (endless) {
                count--;
            } else if (!touches || compare(part[2], part[3], high[count - 1], low[count - 1]) > 0) {
                high[count - 1] = part[2];
                low[count - 1] = part[3];
            }
        }
        return new AddressSet(ipv6, Arrays.copyOf(high, count), Arrays.copyOf(low, count));
    }

    private static int compare(long high, long low, long otherHigh, long otherLow) {
        int first = Long.compareUnsigned(high, otherHigh);
        return first != 0 ? first : Long.compareUnsigned(low, otherLow);
    }

    private AddressSet with(AddressSet other, Rule rule) {
        if (ipv6 != other.ipv6) {
            throw new IllegalArgumentException("cannot combine IPv4 and IPv6 address sets");
        }
        long[] newHigh = new long[high.length + other.high.length];
        long[] newLow = new long[newHigh.length];
        int count = 0;
        int index = 0;
        int otherIndex = 0;
        boolean inside = false;
        while (index < high.length || otherIndex < other.high.length) {
            int order = index == high.length
                    ? 1
                    : otherIndex == other.high.length
                            ? -1
                            : compare(high[index], low[index], other.high[otherIndex], other.low[otherIndex]);
            long placeHigh = order <= 0 ? high[index] : other.high[otherIndex];
            long placeLow = order <= 0 ? low[index] : other.low[otherIndex];
            index += order <= 0 ? 1 : 0;
            otherIndex += order >= 0 ? 1 : 0;
            boolean now = rule.has(index % 2 == 1, otherIndex % 2 == 1);
            if (now != inside) {
                newHigh[count] = placeHigh;
                newLow[count++] = placeLow;
                inside = now;
            }
        }
        return new AddressSet(ipv6, Arrays.copyOf(newHigh, count), Arrays.copyOf(newLow, count));
    }

    /** Returns the union. */
    public AddressSet or(AddressSet other) {
        return isEmpty() ? other : other.isEmpty() ? this : with(other, (one, two) -> one || two);
    }

    /** Returns the intersection. */
    public AddressSet and(AddressSet other) {
        return with(other, (one, two) -> one && two);
    }

    /** Returns the difference. */
    public AddressSet minus(AddressSet other) {
        return other.isEmpty() ? this : with(other, (one, two) -> one && !two);
    }

    /** All other addresses if {@code not} is set, otherwise this set. */
    AddressSet complement(boolean not) {
        return not ? all(ipv6).minus(this) : this;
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
        long[] wanted = halves(address.getAddress());
        int from = 0;
        int to = high.length;
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (compare(high[middle], low[middle], wanted[0], wanted[1]) <= 0) {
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
        AddressSet there = and(of(ipv6, List.of(network)));
        double size = 0;
        for (int i = 0; i < there.high.length; i += 2) {
            boolean endless = i + 1 == there.high.length;
            // Subtract as integers: a double cannot distinguish the two ends of a small IPv6 network.
            long upper = endless ? 0 : there.high[i + 1];
            long lower = endless ? 0 : there.low[i + 1];
            long borrow = Long.compareUnsigned(lower, there.low[i]) < 0 ? 1 : 0;
            double length = number(upper - there.high[i] - borrow, lower - there.low[i]);
            size += length == 0 ? IPV6_SIZE : length;
        }
        return size / Math.pow(2, (ipv6 ? 128.0 : 32.0) - network.prefix());
    }

    private static final double IPV6_SIZE = Math.pow(2, 128);

    private static double number(long high, long low) {
        return unsigned(high) * Math.pow(2, 64) + unsigned(low);
    }

    private static double unsigned(long half) {
        return half >= 0 ? half : half + Math.pow(2, 64);
    }

    /** Returns the smallest list of networks that forms the set, in order, up to a limit. */
    public List<Cidr> networks(int limit) {
        List<Cidr> networks = new ArrayList<>();
        for (int i = 0; i < high.length && networks.size() < limit; i += 2) {
            boolean endless = i + 1 == high.length;
            networks.addAll(Cidr.range(
                            address(high[i], low[i]),
                            endless
                                    ? address(-1L, -1L)
                                    : address(low[i + 1] == 0 ? high[i + 1] - 1 : high[i + 1], low[i + 1] - 1))
                    .orElse(List.of()));
        }
        return List.copyOf(networks.subList(0, Math.min(limit, networks.size())));
    }

    private String address(long upper, long lower) {
        byte[] bytes = ipv6
                ? ByteBuffer.allocate(16).putLong(upper).putLong(lower).array()
                : ByteBuffer.allocate(4).putInt((int) lower).array();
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
