package holdfast.base.text;

import java.math.BigInteger;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A network such as {@code 10.1.0.0/16} or {@code 2001:db8::/32}, with no host bits set. A bare address is a
 * single-address network.
 *
 * @param address the network's first address, without a zone
 * @param prefix 0 to 32 for IPv4, 0 to 128 for IPv6
 */
public record Cidr(InetAddress address, int prefix) implements Printable {

    /**
     * Validates the prefix.
     *
     * @throws IllegalArgumentException if it is out of range for the address
     */
    public Cidr {
        if (prefix < 0 || prefix > address.getAddress().length * 8) {
            throw new IllegalArgumentException("invalid prefix length " + prefix);
        }
    }

    /** Java would treat text that starts with a dot as a host name and look it up in DNS. */
    private static final Pattern IPV6 = Pattern.compile("[0-9a-fA-F:][0-9a-fA-F:.]{1,44}");

    /** The private, shared, link-local and loopback ranges. */
    public static final List<Cidr> PRIVATE = Stream.of(
                    "10.0.0.0/8 172.16.0.0/12 192.168.0.0/16 100.64.0.0/10 169.254.0.0/16 127.0.0.0/8 fc00::/7 fe80::/10 ::1"
                            .split(" "))
            .map(text -> parse(text).orElseThrow())
            .toList();

    /** Parses an address or network without resolving names; empty if {@code text} is invalid or has host bits set. */
    public static Optional<Cidr> parse(String text) {
        int slash = text.indexOf('/');
        return enclosing(text)
                .filter(cidr -> slash < 0 || address(text.substring(0, slash)).equals(Optional.of(cidr.address)));
    }

    /** Like {@link #parse}, but clears host bits instead of rejecting them. */
    public static Optional<Cidr> enclosing(String text) {
        String[] parts = text.split("/", -1);
        if (parts.length > 2 || (parts.length == 2 && !isSmallNumber(parts[1]))) {
            return Optional.empty();
        }
        Optional<InetAddress> literal = address(parts[0]);
        if (literal.isEmpty()) {
            return Optional.empty();
        }
        byte[] bytes = literal.get().getAddress();
        int prefix = parts.length == 2 ? Integer.parseInt(parts[1]) : bytes.length * 8;
        if (prefix > bytes.length * 8) {
            return Optional.empty();
        }
        for (int bit = prefix; bit < bytes.length * 8; bit++) {
            bytes[bit / 8] &= (byte) ~(0x80 >> (bit % 8));
        }
        try {
            return Optional.of(new Cidr(InetAddress.getByAddress(bytes), prefix));
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Parses an IP address literal without brackets or zone. Never queries DNS. */
    public static Optional<InetAddress> address(String text) {
        try {
            if (text.indexOf(':') < 0) {
                return ipv4(text);
            }
            // A literal with a colon is parsed, never looked up.
            return IPV6.matcher(text).matches() ? Optional.of(InetAddress.getByName(text)) : Optional.empty();
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    /** Parses IPv4 manually, because Java would treat 999.1.1.1 as a host name and look it up in DNS. */
    private static Optional<InetAddress> ipv4(String text) throws UnknownHostException {
        String[] parts = text.split("\\.", 5);
        if (parts.length != 4) {
            return Optional.empty();
        }
        byte[] bytes = new byte[4];
        for (int i = 0; i < 4; i++) {
            int octet = isSmallNumber(parts[i]) ? Integer.parseInt(parts[i]) : Integer.MAX_VALUE;
            if (octet > 255) {
                return Optional.empty();
            }
            bytes[i] = (byte) octet;
        }
        return Optional.of(InetAddress.getByAddress(bytes));
    }

    /** Whether the text has one to three digits. */
    private static boolean isSmallNumber(String text) {
        boolean fits = !text.isEmpty() && text.length() <= 3;
        for (int i = 0; fits && i < text.length(); i++) {
            fits = text.charAt(i) >= '0' && text.charAt(i) <= '9';
        }
        return fits;
    }

    /** Whether {@code candidate} is in this network; false across address families. */
    public boolean contains(InetAddress candidate) {
        byte[] networkBytes = address.getAddress();
        byte[] candidateBytes = candidate.getAddress();
        if (networkBytes.length != candidateBytes.length) {
            return false;
        }
        int shift = networkBytes.length * 8 - prefix;
        return new BigInteger(1, networkBytes)
                .shiftRight(shift)
                .equals(new BigInteger(1, candidateBytes).shiftRight(shift));
    }

    /** Whether {@code other} is entirely within this network; false across address families. */
    public boolean covers(Cidr other) {
        return prefix <= other.prefix && contains(other.address);
    }

    /** Whether the networks share an address, which means that one covers the other. */
    public boolean overlaps(Cidr other) {
        return covers(other) || other.covers(this);
    }

    /** Returns the networks that no other one covers, each once and in their order. */
    public static List<Cidr> widest(Collection<Cidr> networks) {
        return networks.stream()
                .distinct()
                .filter(network ->
                        networks.stream().noneMatch(other -> other.covers(network) && !other.equals(network)))
                .toList();
    }

    /** Whether this network is not routed on the internet. */
    public boolean isPrivate() {
        return PRIVATE.stream().anyMatch(network -> network.covers(this));
    }

    /** Returns the network that consists of one address. */
    public static Cidr of(InetAddress address) {
        return new Cidr(address, address.getAddress().length * 8);
    }

    /** Whether this is a loopback network. */
    public boolean isLoopback() {
        return address.isLoopbackAddress();
    }

    public boolean isLinkLocal() {
        return address.isLinkLocalAddress();
    }

    /**
     * Returns the smallest ordered list of networks that covers {@code low} to {@code high}; empty if they are not
     * addresses of the same family in ascending order.
     */
    public static Optional<List<Cidr>> range(String low, String high) {
        Optional<InetAddress> from = address(low);
        Optional<InetAddress> to = address(high);
        if (from.isEmpty()
                || to.isEmpty()
                || from.get().getAddress().length != to.get().getAddress().length) {
            return Optional.empty();
        }
        int bits = from.get().getAddress().length * 8;
        BigInteger next = new BigInteger(1, from.get().getAddress());
        BigInteger last = new BigInteger(1, to.get().getAddress());
        if (next.compareTo(last) > 0) {
            return Optional.empty();
        }
        List<Cidr> networks = new ArrayList<>();
        while (next.compareTo(last) <= 0) {
            int size = next.signum() == 0 ? bits : Math.min(bits, next.getLowestSetBit());
            while (next.add(BigInteger.ONE.shiftLeft(size))
                            .subtract(BigInteger.ONE)
                            .compareTo(last)
                    > 0) {
                size--;
            }
            networks.add(new Cidr(address(next, bits / 8), bits - size));
            next = next.add(BigInteger.ONE.shiftLeft(size));
        }
        return Optional.of(networks);
    }

    private static InetAddress address(BigInteger value, int length) {
        byte[] digits = value.toByteArray();
        byte[] bytes = new byte[length];
        int copied = Math.min(length, digits.length);
        System.arraycopy(digits, digits.length - copied, bytes, length - copied, copied);
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the conventional notation: no prefix for a single address, and shortened IPv6 (RFC 5952). */
    public String shortest() {
        int bits = address.getAddress().length * 8;
        String text = isIpv6() ? shortIpv6(address.getHostAddress().split(":")) : address.getHostAddress();
        return prefix == bits ? text : text + "/" + prefix;
    }

    private static String shortIpv6(String[] groups) {
        int start = -1;
        int longest = 1;
        for (int i = 0; i < groups.length; i++) {
            int end = i;
            while (end < groups.length && groups[end].equals("0")) {
                end++;
            }
            if (end - i > longest) {
                start = i;
                longest = end - i;
            }
        }
        List<String> all = List.of(groups);
        return start < 0
                ? String.join(":", all)
                : String.join(":", all.subList(0, start)) + "::"
                        + String.join(":", all.subList(start + longest, all.size()));
    }

    /** Returns an example host address: the first after the network address, or the only one. */
    public String sample() {
        byte[] bytes = address.getAddress();
        if (prefix < bytes.length * 8) {
            bytes[bytes.length - 1] |= 1;
        }
        try {
            return InetAddress.getByAddress(bytes).getHostAddress();
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the first and the last address, and the two addresses next to the network where they exist. */
    public List<Cidr> boundaries() {
        int bits = address.getAddress().length * 8;
        BigInteger first = new BigInteger(1, address.getAddress());
        BigInteger next = first.add(BigInteger.ONE.shiftLeft(bits - prefix));
        return Stream.of(first, next.subtract(BigInteger.ONE), next, first.subtract(BigInteger.ONE))
                .filter(value -> value.signum() >= 0 && value.bitLength() <= bits)
                .distinct()
                .map(value -> of(address(value, bits / 8)))
                .toList();
    }

    /** Whether one of the networks covers this one. */
    public boolean isWithin(Collection<Cidr> networks) {
        return networks.stream().anyMatch(network -> network.covers(this));
    }

    /** Whether the networks together are an entire address family. */
    public static boolean coverAll(Collection<Cidr> networks, boolean ipv6) {
        return widest(networks).stream()
                .filter(network -> network.isIpv6() == ipv6)
                .map(network -> BigInteger.ONE.shiftLeft(128 - network.prefix()))
                .reduce(BigInteger.ZERO, BigInteger::add)
                .testBit(128);
    }

    /** Lists networks for a message. */
    public static String list(Collection<Cidr> networks) {
        return networks.stream().map(Cidr::text).collect(Collectors.joining(", "));
    }

    public boolean isIpv6() {
        return address instanceof Inet6Address;
    }

    public boolean isIpv4() {
        return address instanceof Inet4Address;
    }

    /** Returns the address with its prefix, or without for a single address. IPv6 uses the short form of RFC 5952. */
    @Override
    public String text() {
        byte[] bytes = address.getAddress();
        String bare = bytes.length == 4 ? address.getHostAddress() : shortened(bytes);
        return prefix == bytes.length * 8 ? bare : bare + "/" + prefix;
    }

    /** Replaces the longest run of at least two zero groups with {@code ::}. The first run wins a tie. */
    private static String shortened(byte[] bytes) {
        int bestStart = -1;
        int bestLength = 1;
        for (int start = 0; start < 8; start++) {
            int length = 0;
            while (start + length < 8 && group(bytes, start + length) == 0) {
                length++;
            }
            if (length > bestLength) {
                bestStart = start;
                bestLength = length;
            }
        }
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < 8; i++) {
            if (i == bestStart) {
                text.append("::");
                i += bestLength - 1;
            } else {
                text.append(text.isEmpty() || text.charAt(text.length() - 1) == ':' ? "" : ":")
                        .append(Integer.toHexString(group(bytes, i)));
            }
        }
        return text.toString();
    }

    private static int group(byte[] bytes, int index) {
        return (bytes[2 * index] & 0xff) << 8 | (bytes[2 * index + 1] & 0xff);
    }

    @Override
    public String toString() {
        return address.getHostAddress() + "/" + prefix;
    }
}
