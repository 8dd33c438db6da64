package holdfast.checks.firewall;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Verdict;
import holdfast.model.netfilter.ListeningSocket;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.RefusedClient;
import holdfast.model.netfilter.TcpWrappers;
import holdfast.model.policy.PolicyKeys;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the listed clients that a service's own access list refuses. No fix edits those lists. */
final class ServiceLists {

    private ServiceLists() {}

    /** Returns a failure or an unknown result; empty if the lists admit every client. */
    static Optional<Verdict> evaluate(RequiredAccess access, PacketFilter filter, TcpWrappers wrappers) {
        List<Integer> adminPorts = Stream.concat(
                        access.environment().sshPorts().stream(),
                        Stream.of(access.policy().get(PolicyKeys.PVEPROXY_PORT)))
                .toList();
        Stream<Opening> administrators = access.policy().get(PolicyKeys.FIREWALL_ADMIN_NETWORKS).stream()
                .flatMap(network -> adminPorts.stream().map(port -> new Opening("tcp", port, network)));
        Map<Opening, RefusedClient> refused = new LinkedHashMap<>();
        for (Opening opening :
                Stream.concat(administrators, access.openings().stream()).toList()) {
            for (ListeningSocket socket : filter.sockets()) {
                if (opening.isFor(socket.transport().word(), socket.port())
                        && socket.acceptsFamily(opening.source().isIpv6())) {
                    Optional<RefusedClient> wrapped = wrappers.appliesTo(socket.program())
                            ? wrappers.refusal(socket.program(), opening.source())
                            : Optional.empty();
                    Stream.concat(filter.refusal(socket, opening.source()).stream(), wrapped.stream())
                            .forEach(one -> refused.merge(
                                    new Opening(opening.protocol(), socket.port(), opening.source()),
                                    one,
                                    (first, later) -> first.isCertain() ? first : later));
                }
            }
        }
        if (refused.values().stream().noneMatch(RefusedClient::isCertain)) {
            return refused.entrySet().stream()
                    .findFirst()
                    .map(one -> Verdict.unknown(
                                    "%s may be refused by %s; %s",
                                    one.getKey(),
                                    one.getValue().by(),
                                    one.getValue().advice().toString())
                            .loading(one.getValue().advice().loads()));
        }
        refused.values().removeIf(one -> !one.isCertain());
        return Optional.of(FaultId.addTo(
                        Verdict.fail(
                                "%s",
                                refused.entrySet().stream()
                                        .map(one -> "%s is refused by %s"
                                                .formatted(
                                                        one.getKey(),
                                                        one.getValue().by()))
                                        .collect(Collectors.joining("; "))),
                        refused.keySet().stream().map(opening -> FaultId.of("refused-client", opening)))
                .expected("access for every client that the policy lists")
                .actual("refused")
                .advice(refused.values().stream()
                        .map(RefusedClient::advice)
                        .distinct()
                        .toArray(CharSequence[]::new)));
    }
}
