package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.checks.firewall.FirewallObstacles.Harm;
import holdfast.checks.firewall.NetworkEnvironment.Listener;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.ListeningSocket;
import holdfast.model.netfilter.Loss;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.Reachability;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
        if (api.isEmpty()) {
            return;
        }
        boolean servesNoAdmin = indirect.equals(admins);
        if (servesNoAdmin) {
            api.forEach(socket -> verifyRemoteProxy(socket, tcp.getOrDefault(socket.port(), List.of())));
        }
        if (servesNoAdmin || tcp.containsKey(HTTPS)) {
            indirect.forEach(admin -> verifyLocalProxy(admin, tcp));
        }
    }

    /** A proxy on the node uses the HTTPS port, or else any one of the candidates. One of them must remain. */
    private void verifyLocalProxy(Cidr admin, SortedMap<Integer, List<Loss>> tcp) {
        Map<Listener, List<Loss>> candidates = new LinkedHashMap<>();
        for (Listener listener : access.environment().listeners()) {
            List<Loss> usable = tcp.getOrDefault(listener.port(), List.of()).stream()
                    .filter(loss -> loss.isIpv6() == admin.isIpv6())
                    .map(loss -> loss.from(AddressSet.of(admin)))
                    .filter(loss -> !loss.formerSources().isEmpty())
                    .toList();
            if (mayBeProxy(listener) && !usable.isEmpty()) {
                candidates.put(listener, usable);
            }
        }
        if (candidates.keySet().stream().anyMatch(listener -> listener.port() == HTTPS)) {
            candidates.keySet().removeIf(listener -> listener.port() != HTTPS);
        }
        boolean keepsOnePort = candidates.values().stream()
                .flatMap(List::stream)
                .anyMatch(loss -> !loss.kept().isEmpty());
        if (keepsOnePort) {
            return;
        }
        candidates.forEach((listener, losses) -> {
            if (losses.stream().noneMatch(Loss::isDeliberate)) {
                refuse(listener, admin);
            }
        });
    }

    /** Any port may belong to the proxy, unless a service is known by its port or program. */
    private static boolean mayBeProxy(Listener listener) {
        boolean hasKnownProgram =
                listener.belongsToKernel() || listener.program().matches("sshd|pveproxy|spiceproxy|rpc.*|ceph-.*");
        return listener.isTcp() && !hasKnownProgram && !listener.isWellKnown();
    }

    /** A proxy in a guest or on another host is among the few hosts that pveproxy serves. One of them must remain. */
    private void verifyRemoteProxy(ListeningSocket socket, List<Loss> losses) {
        List<Loss> served = losses.stream()
                .map(loss -> loss.from(clients(socket, loss.isIpv6())))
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
        return clients(socket, admin.isIpv6()).overlaps(AddressSet.of(admin));
    }

    /** An address on another interface is for that network, although the kernel would accept it on any. */
    private AddressSet clients(ListeningSocket socket, boolean ipv6) {
        AddressSet clients = AddressSet.none(ipv6);
        for (String link : filter.links()) {
            boolean listensOnLink =
                    socket.address().map(filter.addresses(link, ipv6)::contains).orElse(true);
            Optional<Reachability> callers = listensOnLink ? filter.callers(socket, ipv6, link) : Optional.empty();
            if (callers.isPresent()) {
                clients = clients.or(callers.get().allowed().and(filter.routedThrough(link, ipv6)));
            }
        }
        return clients;
    }

    private void refuse(Listener listener, Cidr admin) {
        String why =
                "pveproxy on %s does not accept connections from every admin network, and the firewall would block %s, which may lead to the web interface"
                        .formatted(access.node(), listener.describe());
        findings.obstacles()
                .add(Harm.LOCKOUT, why)
                .approving("tcp", listener.port(), List.of(admin))
                .orDropping(RequiredAccess.acceptRule(admin, listener.port()));
    }
}
