package holdfast.model.netfilter;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Evaluates one ruleset on a host with one address. */
final class Rulesets {

    private Rulesets() {}

    static Reachability evaluate(Ruleset rules, ConnectionAttempt connection, int budget) {
        Interfaces interfaces = new Interfaces(
                Map.of(connection.arrival(), List.of(connection.to())), Map.of(), Map.of(), List.of(), List.of());
        Endpoint socket = new Endpoint(connection.to(), connection.port());
        Routing routing = new Routing(interfaces, Optional.empty(), Optional.empty());
        return Netfilter.of(rules.ipv6(), PacketKind.TCP, routing, List.of(rules), budget)
                .evaluate(
                        connection,
                        new Goal(socket, packet -> packet.destination().equals(socket)));
    }
}
