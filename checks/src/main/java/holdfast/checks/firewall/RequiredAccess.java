package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.checks.firewall.FirewallEdit.Entry;
import holdfast.model.policy.InputPolicy;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.Membership;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The clients that must keep access to a node when a fix changes its firewall: administrators, members and the
 * controller.
 *
 * @param cluster cluster.fw after the fix
 * @param host host.fw after the fix
 * @param nftables whether the nftables back end is used
 */
record RequiredAccess(
        Policy policy,
        NetworkEnvironment environment,
        Membership membership,
        FirewallFile cluster,
        FirewallFile host,
        boolean nftables) {

    private static final int API = 8006;
    private static final int SSH = 22;

    /** The first and last port for migration outside the SSH tunnel. */
    private static final List<Integer> MIGRATION = List.of(60_000, 60_050);

    /** A network that must keep access, and the ports that it needs. */
    private record RequiredClient(Cidr network, String label, List<Integer> ports) {}

    /** The node's name, for messages. */
    String node() {
        return Clean.line(membership.nodeName(), 64);
    }

    /** The same after these rules are appended. The lines keep their present numbers, which messages refer to. */
    RequiredAccess withRules(List<String> inCluster, List<String> inHost) {
        return new RequiredAccess(
                policy, environment, membership, cluster.withRules(inCluster), host.withRules(inHost), nftables);
    }

    /** The same after the alias local_network is set to the node's own address. */
    RequiredAccess withoutSubnet() {
        return new RequiredAccess(
                policy,
                environment,
                membership,
                cluster.withAlias(LocalSubnet.ALIAS, ownAddress().orElseThrow()),
                host,
                nftables);
    }

    /** Returns what the firewall would allow with these files and this input policy. */
    ReachModel reach(InputPolicy then) {
        // proxmox-firewall before 1.2.0 omits the local network if the IP set 'management' is defined.
        return new ReachModel(cluster, host, nftables ? Optional.empty() : localNetwork(), nftables, then);
    }

    private Optional<Cidr> localNetwork() {
        return Optional.ofNullable(cluster.aliases().get(LocalSubnet.ALIAS))
                .or(() -> ownAddress().flatMap(environment::localNetwork));
    }

    /**
     * Returns the node's address as Proxmox VE determines it: from pmxcfs for a member, otherwise by resolving its
     * name.
     */
    Optional<Cidr> ownAddress() {
        return ownAddress(membership, environment);
    }

    static Optional<Cidr> ownAddress(Membership membership, NetworkEnvironment environment) {
        return membership
                .members()
                .toOptional()
                .flatMap(members -> Optional.ofNullable(members.nodes().get(membership.nodeName())))
                .flatMap(Membership.MemberNode::ip)
                .flatMap(Cidr::enclosing)
                .or(environment::self);
    }

    private Optional<Membership.Members> members() {
        return membership.members().toOptional();
    }

    /** Returns all networks that must keep access, with their ports. */
    private List<RequiredClient> callers() throws Refusal {
        List<Integer> ssh = environment.sshPorts();
        if (ssh.isEmpty()) {
            throw new Refusal(
                    "no listening SSH server was found, so the port that must stay open is unknown",
                    "list the listening sockets: ss -ltnp");
        }
        List<Integer> adminPorts = union(ssh.contains(SSH) ? List.of(SSH) : ssh, List.of(API));
        List<Integer> nodes = nftables ? adminPorts : union(adminPorts, MIGRATION);
        List<RequiredClient> callers = new ArrayList<>();
        policy.firewall()
                .adminNetworks()
                .forEach(network -> callers.add(new RequiredClient(network, "admin network", adminPorts)));
        environment
                .clusterNetworks()
                .forEach(
                        network -> callers.add(new RequiredClient(network, "migration or replication network", nodes)));
        if (membership.clustered()) {
            memberAddresses()
                    .forEach((address, name) -> callers.add(new RequiredClient(address, "member " + name, nodes)));
        }
        if (nftables) {
            localNetwork().ifPresent(network -> callers.add(new RequiredClient(network, "local network", adminPorts)));
        }
        environment
                .client()
                // A source of the policy's logins gets a rule for SSH alone, if administrators have other networks.
                .filter(client -> policy.firewall().adminNetworks().isEmpty()
                        || client.isWithin(policy.firewall().adminNetworks())
                        || !client.isWithin(loginSources()))
                .ifPresent(client -> callers.add(new RequiredClient(
                        client,
                        "holdfast controller",
                        union(adminPorts, environment.clientPort().stream().toList()))));
        return callers;
    }

    /** Returns the remote sources of the SSH logins that the policy lists. */
    List<Cidr> loginSources() {
        return Cidr.widest(policy.sshd().exceptions().sources()).stream()
                .filter(source -> !source.isLoopback())
                .toList();
    }

    /** Returns the networks that may use sshd on any of its ports, omitting those that another one covers. */
    List<Cidr> sshClients() throws Refusal {
        return widest(localNetwork().stream());
    }

    /** Returns the networks that keep ping. All members must plan the same rules, so a subnet counts only if they share it. */
    List<Cidr> pingClients() throws Refusal {
        Map<Cidr, String> members = membership.clustered() ? memberAddresses() : Map.of();
        return widest(Stream.concat(
                localNetwork()
                        .filter(subnet ->
                                membership.clustered() || !ownAddress().equals(Optional.of(subnet)))
                        .filter(subnet -> members.keySet().stream()
                                .filter(subnet::covers)
                                .map(members::get)
                                .collect(Collectors.toSet())
                                .containsAll(members.values()))
                        .stream(),
                environment.storageNetworks().stream()));
    }

    private List<Cidr> widest(Stream<Cidr> others) throws Refusal {
        Set<Cidr> all = new LinkedHashSet<>();
        callers().forEach(caller -> all.add(caller.network()));
        others.forEach(all::add);
        return Cidr.widest(all);
    }

    private static List<Integer> union(List<Integer> some, List<Integer> more) {
        Set<Integer> all = new LinkedHashSet<>(some);
        all.addAll(more);
        return List.copyOf(all);
    }

    /** Returns the addresses of all members, including this node, so that every member plans the same change. */
    Map<Cidr, String> memberAddresses() throws Refusal {
        Membership.Members known = members()
                .orElseThrow(() -> new Refusal(
                        "the addresses of the cluster members are unknown: /etc/pve/.members could not be read",
                        "fix pve-cluster on this node, then scan again"));
        Map<String, List<String>> addresses = new LinkedHashMap<>();
        known.nodes()
                .forEach((name, node) -> node.ip()
                        .ifPresent(ip -> addresses
                                .computeIfAbsent(name, key -> new ArrayList<>())
                                .add(ip)));
        membership
                .corosync()
                .ifPresent(conf -> conf.nodes()
                        .forEach(node -> addresses
                                .computeIfAbsent(node.name(), key -> new ArrayList<>())
                                .addAll(node.addresses())));
        Map<Cidr, String> networks = new LinkedHashMap<>();
        for (String name : membership.memberNames()) {
            List<Cidr> own = addresses.getOrDefault(name, List.of()).stream()
                    .flatMap(text ->
                            Cidr.enclosing(text)
                                    .or(() -> Optional.ofNullable(
                                            environment.names().get(text)))
                                    .stream())
                    .toList();
            if (own.isEmpty()) {
                throw new Refusal(
                        "the address of cluster member %s is unknown, so the firewall would block it"
                                .formatted(Clean.line(name, 60)),
                        "make sure that its name in /etc/corosync/corosync.conf resolves on this node");
            }
            own.forEach(address -> networks.putIfAbsent(address, name));
        }
        return networks;
    }

    /** Returns the networks to add to the IP set 'management'. Refuses if adding a network would not give it access. */
    List<Entry> additions(ReachModel reach) throws Refusal {
        Map<Cidr, String> missing = new LinkedHashMap<>();
        for (RequiredClient caller : callers()) {
            for (int port : caller.ports()) {
                switch (reach.tcp(caller.network(), port)) {
                    case ReachModel.Decision.Allowed() -> {}
                    case ReachModel.Decision.Blocked(var by, var surely) ->
                        throw new Refusal(
                                "%s %s %s (%s) from port %d once the firewall is enabled, and holdfast does not reorder rules"
                                        .formatted(
                                                Clean.line(by),
                                                surely ? "blocks" : "may block",
                                                caller.network().shortest(),
                                                Clean.line(caller.label(), 80),
                                                port),
                                "narrow or move that line, or insert this rule above it: "
                                        + rule(caller.network(), port));
                    case ReachModel.Decision.NoMatch() -> {
                        if (!reach.managed(port)) {
                            throw new Refusal(
                                    "%s (%s) would lose access to SSH port %d: no rule allows it, and the IP set 'management' allows SSH only on port 22"
                                            .formatted(
                                                    caller.network().shortest(), Clean.line(caller.label(), 80), port),
                                    "add to [RULES] in cluster.fw: " + rule(caller.network(), port));
                        }
                        missing.putIfAbsent(caller.network(), caller.label());
                    }
                }
            }
        }
        List<Entry> entries = new ArrayList<>();
        for (Map.Entry<Cidr, String> one : missing.entrySet()) {
            if (one.getKey().prefix() == 0) {
                throw new Refusal(
                        "an IP set cannot contain %s (%s)"
                                .formatted(one.getKey().shortest(), one.getValue()),
                        "list specific networks in firewall.admin_networks");
            }
            boolean covered = missing.keySet().stream()
                    .anyMatch(other -> other.covers(one.getKey()) && !other.equals(one.getKey()));
            if (!covered) {
                entries.add(new Entry(one.getKey(), one.getValue()));
            }
        }
        return entries;
    }

    /** The first rules of host.fw come before all others. */
    static String hostAdvice(String node, String rule) {
        return "add this at the top of [RULES] in /etc/pve/nodes/%s/host.fw: %s".formatted(node, rule);
    }

    static String rule(Cidr source, int port) {
        return "IN ACCEPT -source %s -p tcp -dport %d".formatted(source.shortest(), port);
    }
}
