package holdfast.model.service;

import holdfast.base.text.Cidr;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A listening socket.
 *
 * @param address an IP address, or {@code *} for all addresses of both families
 */
record BoundSocket(String address, String port) {

    /** Parses the sockets that {@code ss} or {@code sshd -T} prints, separated by white space. */
    static List<BoundSocket> parse(String text) {
        List<BoundSocket> all = new ArrayList<>();
        for (String word : text.split("\\s+", -1)) {
            int colon = word.lastIndexOf(':');
            if (colon > 0) {
                all.add(new BoundSocket(
                        word.substring(0, colon).replaceAll("%.*|[\\[\\]]", ""), word.substring(colon + 1)));
            }
        }
        return all;
    }

    /** Whether it accepts a connection to one of these addresses of the node. */
    boolean accepts(List<String> destinations) {
        for (String destination : destinations) {
            String wildcard = destination.contains(":") ? "::" : "0.0.0.0";
            if (address.equals("*")
                    || address.equals(wildcard)
                    || Cidr.address(address).equals(Cidr.address(destination))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the ports that are open on one of these addresses. */
    static Set<String> ports(List<BoundSocket> listeners, List<String> destinations) {
        Set<String> ports = new TreeSet<>();
        for (BoundSocket listener : listeners) {
            if (listener.accepts(destinations)) {
                ports.add(listener.port);
            }
        }
        return ports;
    }
}
