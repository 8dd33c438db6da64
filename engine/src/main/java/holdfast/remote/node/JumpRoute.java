package holdfast.remote.node;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The jump hosts through which this machine has reached a host.
 *
 * @param hops nearest first
 * @param personal the route as a value of {@code ProxyJump}, with the aliases and users that apply only to this user
 */
public record JumpRoute(List<Hop> hops, String personal) {

    public JumpRoute {
        hops = List.copyOf(hops);
    }

    /** A jump host, and the key that it has presented and that the user trusts. */
    public record Hop(String host, int port, HostKey key) {

        private String address() {
            return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        }

        private String keyLine() {
            return "%s %s %s".formatted(HostKeyScanner.Endpoint.nameOf(host, port), key.type(), key.base64());
        }
    }

    /** Returns the route as a value of {@code ProxyJump} that works without the user's SSH configuration. */
    public String shared() {
        return hops.stream().map(Hop::address).collect(Collectors.joining(","));
    }

    /** Returns the value of {@code ansible_ssh_common_args} for the hosts on this route. */
    public String sshArguments() {
        return "-o ProxyJump=" + shared();
    }

    /** Returns the keys as lines of {@code known_hosts}. */
    public List<String> keyLines() {
        return hops.stream().map(Hop::keyLine).toList();
    }
}
