package holdfast.checks.firewall;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Cidr;
import holdfast.model.netfilter.ListeningSocket;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.RefusedClient;
import holdfast.model.netfilter.TcpWrappers;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the listed clients that a service's own access list refuses. No fix edits those lists. */
final class ServiceLists {

    private ServiceLists() {}

    /**
     * A client that an access list refuses, or may refuse.
     *
     * @param client its source, and the service's port
     */
    private record Refused(Opening client, RefusedClient list) {
        FaultId id() {
            return FaultId.of("refused-client", client);
        }

        String text() {
            return "%s is refused by %s".formatted(client, list.by());
        }

        Verdict asUnknown() {
            Advice advice = list.advice();
            return Verdict.unknown("%s may be refused by %s; %s", client, list.by(), advice.toString())
                    .loading(advice.loads());
        }
    }

    /** Returns a failure or an unknown result; empty if the lists admit every client. */
    static Optional<Verdict> evaluate(RequiredAccess access, PacketFilter filter, TcpWrappers wrappers) {
        List<Refused> all = find(listedClients(access), filter, wrappers);
        List<Refused> certain =
                all.stream().filter(fault -> fault.list().isCertain()).toList();
        return certain.isEmpty() ? all.stream().findFirst().map(Refused::asUnknown) : Optional.of(failure(certain));
    }

    /** Returns SSH and the API for the admin networks, and what else the policy approves. */
    private static List<Opening> listedClients(RequiredAccess access) {
        List<Integer> adminPorts = new ArrayList<>(access.environment().sshPorts());
        adminPorts.add(access.policy().get(PolicyKeys.PVEPROXY_PORT));
        List<Opening> clients = new ArrayList<>();
        for (Cidr network : access.adminNetworks()) {
            adminPorts.forEach(port -> clients.add(new Opening("tcp", port, network)));
        }
        clients.addAll(access.openings());
        return clients;
    }

    /** Returns one fault for each source and port. A list that certainly refuses it has precedence. */
    private static List<Refused> find(List<Opening> clients, PacketFilter filter, TcpWrappers wrappers) {
        Map<Opening, Refused> faults = new LinkedHashMap<>();
        for (Opening opening : clients) {
            Cidr source = opening.source();
            for (ListeningSocket socket : filter.sockets()) {
                if (!opening.isFor(socket.transport().word(), socket.port())
                        || !socket.acceptsFamily(source.isIpv6())) {
                    continue;
                }
                Opening client = new Opening(opening.protocol(), socket.port(), source);
                for (RefusedClient list : refusingLists(socket, source, filter, wrappers)) {
                    faults.merge(
                            client,
                            new Refused(client, list),
                            (first, later) -> first.list().isCertain() ? first : later);
                }
            }
        }
        return List.copyOf(faults.values());
    }

    private static List<RefusedClient> refusingLists(
            ListeningSocket socket, Cidr source, PacketFilter filter, TcpWrappers wrappers) {
        Optional<RefusedClient> wrapped =
                wrappers.appliesTo(socket.program()) ? wrappers.refusal(socket.program(), source) : Optional.empty();
        return Stream.concat(filter.refusal(socket, source).stream(), wrapped.stream())
                .toList();
    }

    private static Verdict failure(List<Refused> faults) {
        String text = faults.stream().map(Refused::text).collect(Collectors.joining("; "));
        List<Advice> advice =
                faults.stream().map(fault -> fault.list().advice()).distinct().toList();
        return FaultId.addTo(Verdict.fail("%s", text), faults.stream().map(Refused::id))
                .expected("access for every client that the policy lists")
                .actual("refused")
                .advice(advice);
    }
}
