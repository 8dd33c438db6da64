package holdfast.model.netfilter;

import holdfast.base.text.Cidr;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A listening socket.
 *
 * @param address empty if it listens on all addresses of its families
 * @param ipv4 whether it accepts IPv4 connections
 * @param ipv6 whether it accepts IPv6 connections
 * @param link the interface that it is bound to, if any
 * @param program the program name without a suffix such as in "pveproxy worker"; empty for a kernel socket
 */
public record ListeningSocket(
        Transport transport,
        Optional<InetAddress> address,
        boolean ipv4,
        boolean ipv6,
        Optional<String> link,
        int port,
        String program) {

    private static final Pattern LINE = Pattern.compile("(?<transport>tcp|udp)\\s+(?:LISTEN|UNCONN)\\s+\\d+\\s+\\d+\\s+"
            + "(?<address>\\S+?)(?:%(?<link>[^\\s:\\]]+))?\\]?:(?<port>\\d{1,5})\\s.*");
    private static final Pattern PROGRAM = Pattern.compile("users:\\(\\(\"(?<name>[^\" ]*)");

    /** These hold a published container port open while destination NAT sends its connections to the container. */
    private static final Set<String> PUBLISHERS = Set.of("docker-proxy", "dockerd", "conmon");

    /** Parses {@code ss -H -ltunp}: {@code *} means both families, {@code [::]} only IPv6. */
    static List<ListeningSocket> parse(String sockets) {
        return sockets.lines()
                .map(line -> LINE.matcher(line.strip() + " "))
                .filter(Matcher::matches)
                .flatMap(line -> of(line).stream())
                .toList();
    }

    static List<String> unrecognized(String sockets) {
        return sockets.isBlank()
                ? List.of("ss lists no listening socket")
                : sockets.lines()
                        .filter(line -> parse(line).isEmpty())
                        .map(line -> "ss: " + line.strip())
                        .toList();
    }

    private static Optional<ListeningSocket> of(Matcher line) {
        String written = line.group("address").replaceAll("[\\[\\]]", "");
        Optional<InetAddress> address = Cidr.address(written);
        boolean isDualStack = written.equals("*");
        if (address.isEmpty() && !isDualStack) {
            return Optional.empty();
        }
        boolean isWildcard = address.isEmpty() || address.get().isAnyLocalAddress();
        // An IPv4-mapped address takes IPv4 connections.
        boolean isIpv6 = address.filter(one -> one.getAddress().length == 16).isPresent();
        Matcher program = PROGRAM.matcher(line.group());
        return Optional.of(new ListeningSocket(
                line.group("transport").equals("tcp") ? Transport.TCP : Transport.UDP,
                isWildcard ? Optional.empty() : address,
                !isIpv6,
                isIpv6 || isDualStack,
                Optional.ofNullable(line.group("link")),
                Integer.parseInt(line.group("port")),
                program.find() ? program.group("name") : ""));
    }

    public boolean acceptsFamily(boolean wantsIpv6) {
        return wantsIpv6 ? ipv6 : ipv4;
    }

    boolean listensOn(Endpoint endpoint) {
        return port == endpoint.port()
                && acceptsFamily(endpoint.isIpv6())
                && address.map(endpoint.address()::equals).orElse(true);
    }

    public boolean publishesContainer() {
        return PUBLISHERS.contains(program);
    }

    /** Whether only this machine can reach it. */
    public boolean isLocal() {
        return address.filter(InetAddress::isLoopbackAddress).isPresent()
                || link.filter("lo"::equals).isPresent();
    }
}
