package holdfast.model.netfilter;

import java.net.InetAddress;

/**
 * An attempted new connection.
 *
 * @param to the destination address on the node
 * @param arrival the incoming interface
 */
public record ConnectionAttempt(InetAddress to, int port, String arrival) {}
