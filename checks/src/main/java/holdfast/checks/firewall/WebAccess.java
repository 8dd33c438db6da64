package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.checks.firewall.FirewallObstacles.Harm;
import holdfast.checks.firewall.NetworkEnvironment.Listener;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.ListeningSocket;
import holdfast.model.netfilter.Loss;
import holdfast.model.netfilter.PacketFilter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** Keeps a way to the web interface if pveproxy does not serve the administrators itself, as behind a reverse proxy. */
record WebAccess(RequiredAccess access, PacketFilter filter, TrafficFindings findings) {

    private static final int HTTPS = 443;

    /**
     * Refuses the fix unless each admin network keeps a port that may lead to pveproxy.
     *
     * @param tcp the results for all TCP sockets, by port
     */
    void verify(SortedMap<Integer, List<Loss>> tcp) {
        List<Cidr> admins = access.hasAdminNetworks()
                ? access.adminNetworks()
                : access.environment().client().stream().toList();
        List<ListeningSocket> api = filter.allSockets().stream()
                .filter(socket -> socket.program().startsWith("pveproxy"))
                .toList();
        List<Cidr> indirect = admins.stream()
                .filter(admin -> api.stream().noneMatch(socket -> serves(socket, admin)))
                .toList();
        if (api.isEmpty() || (!indirect.equals(admins) && !tcp.containsKey(HTTPS))) {
            return;
        }
        if (indirect.equals(admins)) {
            api.forEach(socket -> verifyRemoteProxy(socket, tcp.getOrDefault(socket.port(), List.of())));
        }
        indirect.forEach(admin -> verifyLocalProxy(admin, tcp));
    }

    /** Any port may belong to the proxy, unless a service is known by its port or program. */
    private void verifyLocalProxy(Cidr admin, SortedMap<Integer, List<Loss>> tcp) {
        Map<Listener, List<Loss>> candidates = new LinkedHashMap<>();
        for (Listener listener : access.environment().listeners()) {
            List<Loss> usable = tcp.getOrDefault(listener.port(), List.of()).stream()
                    .filter(loss -> loss.ends().isIpv6() == admin.isIpv6())
                    .map(loss -> loss.from(AddressSet.of(admin)))
                    .filter(loss -> !loss.kept().or(loss.lost()).isEmpty())
                    .toList();
            if (listener.protocol().equals("tcp")
                    && !usable.isEmpty()
                    && !listener.program().matches("|sshd|pveproxy|spiceproxy|rpc.*|ceph-.*")
                    && !listener.isWellKnown()) {
                candidates.put(listener, usable);
            }
        }
        if (candidates.keySet().stream().anyMatch(listener -> listener.port() == HTTPS)) {
            candidates.keySet().removeIf(listener -> listener.port() != HTTPS);
        }
        if (candidates.values().stream()
                .flatMap(List::stream)
                .allMatch(loss -> loss.kept().isEmpty())) {
            candidates.forEach((listener, losses) -> {
                if (losses.stream().noneMatch(Loss::isDeliberate)) {
                    refuse(listener, admin);
                }
            });
        }
    }

    /** A proxy in a guest or on another host is among the few hosts that pveproxy serves. One of them must remain. */
    private void verifyRemoteProxy(ListeningSocket socket, List<Loss> losses) {
        List<Loss> served = losses.stream()
                .map(loss -> loss.from(clients(socket, loss.ends().isIpv6())))
                .toList();
        List<Cidr> lost = served.stream()
                .flatMap(loss -> loss.lost().networks(5).stream())
                .distinct()
                .toList();
        if (!lost.isEmpty() && served.stream().allMatch(loss -> loss.kept().isEmpty() && !loss.isDeliberate())) {
            String why =
                    "pveproxy on %s does not accept connections from the admin networks, and the firewall would block the hosts that it serves: %s"
                            .formatted(access.node(), Cidr.list(lost));
            boolean servesMostAddresses =
                    served.stream().anyMatch(loss -> loss.lost().isMajority());
            findings.obstacles()
                    .add(Harm.LOCKOUT, why)
                    .approving("tcp", socket.port(), servesMostAddresses ? List.of() : lost);
        }
    }

    private boolean serves(ListeningSocket socket, Cidr admin) {
        return !clients(socket, admin.isIpv6()).and(AddressSet.of(admin)).isEmpty();
    }

    /** An address on another interface is for that network, although the kernel would accept it on any. */
    private AddressSet clients(ListeningSocket socket, boolean ipv6) {
        return filter.links().stream()
                .filter(link -> socket.address()
                        .map(filter.addresses(link, ipv6)::contains)
                        .orElse(true))
                .flatMap(link -> filter.callers(socket, ipv6, link).stream()
                        .map(callers -> callers.allowed().and(filter.routedThrough(link, ipv6))))
                .reduce(AddressSet.none(ipv6), AddressSet::or);
    }

    private void refuse(Listener listener, Cidr admin) {
        String why =
                "pveproxy on %s does not accept connections from every admin network, and the firewall would block %s, which may lead to the web interface"
                        .formatted(access.node(), listener.describe());
        findings.obstacles()
                .add(Harm.LOCKOUT, why)
                .approving("tcp", listener.port(), List.of(admin))
                .orDropping(RequiredAccess.rule(admin, listener.port()));
    }
}
