package holdfast.model.service;

import holdfast.base.text.Cidr;
import holdfast.model.netfilter.ProxyAccess;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.PrivateService;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.LoadAction;
import holdfast.remote.remedy.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the API clients that pveproxy's files would refuse, in the output of {@code pveproxy.pl}. */
record ProxyLoad(Sections output, List<String> changed, NextLoad.Clients clients) {

    private static final String FILE = "/etc/default/pveproxy";

    /**
     * A client of the API.
     *
     * @param destination the node's address that it connects to; empty if that is not known
     */
    private record Client(LoadFault.Kind kind, String name, Cidr source, List<String> destination) {

        LoadFault refusedBy(String setting, LoadAction needs) {
            return new LoadFault(
                    Service.PVEPROXY,
                    kind,
                    "API access from %s (%s)".formatted(source.text(), name),
                    setting + " in " + FILE,
                    List.of(FILE),
                    needs);
        }
    }

    private enum Peer {
        CONTROLLER(LoadFault.Kind.CONTROLLER, "this machine"),
        MEMBER(LoadFault.Kind.CLIENT, "a cluster member"),
        LOCAL(LoadFault.Kind.CLIENT, "a reverse proxy or tunnel on the node");

        final LoadFault.Kind kind;
        final String description;

        Peer(LoadFault.Kind kind, String description) {
            this.kind = kind;
            this.description = description;
        }
    }

    private record ClientRow(
            Peer peer, String source, @FieldSyntax("\\S+") String destination) {}

    List<LoadFault> faults() {
        List<LoadFault> faults = new ArrayList<>();
        if (output.section("pair").isPresent()) {
            // The certificate, the key, and the error.
            List<String> lines = output.required("pair").lines().toList();
            String error = lines.get(2);
            List<String> files = lines.subList(0, 2);
            faults.add(new LoadFault(
                    Service.PVEPROXY, LoadFault.Kind.CERTIFICATE, "the API", error, files, LoadAction.RELOAD));
        }
        List<String> settings = output.required("settings").lines().toList();
        List<BoundSocket> listeners = BoundSocket.parse(output.required("sockets"));
        Optional<BoundSocket> nextListener = listenIp(settings);
        for (Client client : apiClients()) {
            boolean isReached = listeners.stream().anyMatch(listener -> listener.accepts(client.destination));
            boolean mayHaveAccess = isReached || client.destination.isEmpty();
            if (mayHaveAccess && changed.contains(FILE) && !ProxyAccess.admits(settings, client.source)) {
                faults.add(client.refusedBy("the access list (ALLOW_FROM, DENY_FROM, POLICY)", LoadAction.RELOAD));
            }
            // A reload keeps the socket.
            if (isReached && nextListener.isPresent() && !nextListener.get().accepts(client.destination)) {
                faults.add(client.refusedBy("LISTEN_IP=" + nextListener.get().address(), LoadAction.RESTART));
            }
        }
        return faults;
    }

    private static Optional<BoundSocket> listenIp(List<String> settings) {
        for (String line : settings) {
            if (line.startsWith("LISTEN_IP=")) {
                String address = line.substring(line.indexOf('=') + 1);
                return Optional.of(BoundSocket.parse((address.equals("::") ? "*" : address) + ":8006")
                        .getFirst());
            }
        }
        return Optional.empty();
    }

    private List<Client> apiClients() {
        List<Client> all = new ArrayList<>();
        Optional<Cidr> controller = Optional.empty();
        for (ClientRow row : output.rows("clients", ClientRow.class)) {
            Cidr source = Cidr.parse(row.source()).orElseThrow();
            all.add(new Client(row.peer().kind, row.peer().description, source, List.of(row.destination())));
            if (row.peer() == Peer.CONTROLLER) {
                controller = Optional.of(source);
            }
        }
        Policy policy = clients.policy();
        for (Cidr network : policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS)) {
            LoadFault.Kind kind =
                    controller.filter(network::covers).isPresent() ? LoadFault.Kind.CONTROLLER : LoadFault.Kind.CLIENT;
            all.add(new Client(kind, PolicyKeys.FIREWALL_ADMIN_NETWORKS.path(), network, List.of()));
        }
        String port = Integer.toString(policy.get(PolicyKeys.PVEPROXY_PORT));
        for (PrivateService service : policy.get(PolicyKeys.FIREWALL_PRIVATE_SERVICES)) {
            if (service.protocol().equals("tcp") && service.ports().contains(port)) {
                String name = PolicyKeys.FIREWALL_PRIVATE_SERVICES.path();
                service.from().forEach(source -> all.add(new Client(LoadFault.Kind.CLIENT, name, source, List.of())));
            }
        }
        return all;
    }
}
