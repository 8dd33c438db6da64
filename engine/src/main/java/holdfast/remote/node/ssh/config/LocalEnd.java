package holdfast.remote.node.ssh.config;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The local end of a connection.
 *
 * @param family {@code AddressFamily}
 * @param address {@code BindAddress}
 * @param networkInterface {@code BindInterface}, which ssh also resolves to one of the interface's addresses
 */
public record LocalEnd(Family family, Optional<String> address, Optional<String> networkInterface) {

    public enum Family {
        ANY("", InetAddress.class),
        INET("IPv4 ", Inet4Address.class),
        INET6("IPv6 ", Inet6Address.class);

        private final String label;
        private final Class<? extends InetAddress> kind;

        Family(String label, Class<? extends InetAddress> kind) {
            this.label = label;
            this.kind = kind;
        }

        /** The family's name with a trailing space; empty for any family. */
        public String label() {
            return label;
        }

        public List<InetAddress> of(List<InetAddress> addresses) {
            return addresses.stream().filter(kind::isInstance).toList();
        }
    }

    /** The configured setting, for messages. */
    public String text() {
        return address.map(value -> "BindAddress " + value)
                .or(() -> networkInterface.map(value -> "BindInterface " + value))
                .orElse("any address");
    }

    /**
     * Returns the interface's address for connecting to a remote address. Loopback and link-local addresses are the
     * last choice.
     */
    public static Optional<InetAddress> of(String networkInterface, InetAddress remote) throws SocketException {
        NetworkInterface found = NetworkInterface.getByName(networkInterface);
        if (found == null || !found.isUp()) {
            return Optional.empty();
        }
        return found.getInterfaceAddresses().stream()
                .map(InterfaceAddress::getAddress)
                .filter(address -> address.getClass() == remote.getClass())
                .min(Comparator.comparing(address -> address.isLoopbackAddress()
                        || (address instanceof Inet6Address && address.isLinkLocalAddress())));
    }
}
