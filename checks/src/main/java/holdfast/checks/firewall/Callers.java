package holdfast.checks.firewall;

import holdfast.checks.firewall.FirewallEdit.Entry;
import holdfast.policy.InputPolicy;
import holdfast.policy.Policy;
import holdfast.probe.Reading;
import holdfast.proxmox.Membership;
import holdfast.text.Cidr;
import holdfast.text.Clean;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Who must have access to a node, whatever a fix does to its firewall: administrators, members, and whoever runs the fix.
 *
 * @param cluster cluster.fw as it will be
 * @param host host.fw as it will be
 * @param nftables which back end
 */
record Callers(
        Policy policy,
        Surroundings around,
        Membership membership,
        FirewallFile cluster,
        FirewallFile host,
        boolean nftables) {

    private static final int API = 8006;
    private static final int SSH = 22;

    /** The first and the last of the ports that guests move through outside of SSH. */
    private static final List<Integer> MIGRATION = List.of(60_000, 60_050);

    /** Somebody who must have access, and the ports. */
    private record Caller(Cidr network, String what, List<Integer> ports) {}

    /** What becomes of callers once the files say this. */
    Reach reach(InputPolicy then) {
        // proxmox-firewall before 1.2.0 forgets the local network where the set 'management' is defined.
        return new Reach(cluster, host, nftables ? Optional.empty() : localNetwork(), nftables, then);
    }

    private Optional<Cidr> localNetwork() {
        return Optional.ofNullable(cluster.aliases().get("local_network"))
                .or(() -> ownAddress().flatMap(around::localNetwork));
    }

    /** The node's address as Proxmox sees it: pmxcfs knows the members', else the name is resolved. */
    Optional<Cidr> ownAddress() {
        return members()
                .flatMap(members -> Optional.ofNullable(members.nodes().get(membership.nodeName())))
                .flatMap(Membership.MemberNode::ip)
                .flatMap(Cidr::enclosing)
                .or(around::self);
    }

    private Optional<Membership.Members> members() {
        return membership.members() instanceof Reading.Known<Membership.Members>(var members)
                ? Optional.of(members)
                : Optional.empty();
    }

    /** Everybody who must keep access, and by which doors. */
    private List<Caller> callers() throws Refusal {
        List<Integer> ssh = around.sshPorts();
        if (ssh.isEmpty()) {
            throw new Refusal(
                    "no SSH server was seen to wait for connections, so that nobody can say which port must stay open",
                    "ss -ltnp shows what waits");
        }
        List<Integer> people = doors(ssh.contains(SSH) ? List.of(SSH) : ssh, List.of(API));
        List<Integer> nodes = nftables ? people : doors(people, MIGRATION);
        List<Caller> callers = new ArrayList<>();
        policy.firewall().adminNetworks().forEach(network -> callers.add(new Caller(network, "admin network", people)));
        around.clusterNetworks()
                .forEach(network -> callers.add(new Caller(network, "network of migration or replication", nodes)));
        if (membership.clustered()) {
            memberAddresses().forEach((address, name) -> callers.add(new Caller(address, "member " + name, nodes)));
        }
        if (nftables) {
            localNetwork().ifPresent(network -> callers.add(new Caller(network, "the node's own network", people)));
        }
        around.client()
                .ifPresent(client -> callers.add(new Caller(
                        client,
                        "where holdfast came from",
                        doors(people, around.clientPort().stream().toList()))));
        return callers;
    }

    /** The networks that may use sshd on any of its ports, without those that another one covers. */
    List<Cidr> sshClients() throws Refusal {
        Set<Cidr> all = new LinkedHashSet<>();
        callers().forEach(caller -> all.add(caller.network()));
        localNetwork().ifPresent(all::add);
        return all.stream()
                .filter(network -> all.stream().noneMatch(other -> other.covers(network) && !other.equals(network)))
                .toList();
    }

    private static List<Integer> doors(List<Integer> some, List<Integer> more) {
        Set<Integer> all = new LinkedHashSet<>(some);
        all.addAll(more);
        return List.copyOf(all);
    }

    /** All members' addresses, this node's among them, so that every member proposes the same. */
    private Map<Cidr, String> memberAddresses() throws Refusal {
        Membership.Members known = members()
                .orElseThrow(() -> new Refusal(
                        "the addresses of the cluster's members are not known: /etc/pve/.members could not be read",
                        "mend pve-cluster on this node, and scan again"));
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
                                    .or(() -> Optional.ofNullable(around.names().get(text)))
                                    .stream())
                    .toList();
            if (own.isEmpty()) {
                throw new Refusal(
                        "no address of the cluster member %s is known, and it would be shut out"
                                .formatted(Clean.line(name, 60)),
                        "see that its name in /etc/corosync/corosync.conf resolves on this node");
            }
            own.forEach(address -> networks.putIfAbsent(address, name));
        }
        return networks;
    }

    /** Who is missing from what lets people in today; refuses where an addition would not help. */
    List<Entry> additions(Reach reach) throws Refusal {
        Map<Cidr, String> missing = new LinkedHashMap<>();
        for (Caller caller : callers()) {
            for (int port : caller.ports()) {
                switch (reach.tcp(caller.network(), port)) {
                    case Reach.Answer.Let() -> {}
                    case Reach.Answer.Kept(var by, var surely) ->
                        throw new Refusal(
                                "%s %s %s (%s) from port %d once the firewall is on; holdfast does not reorder people's rules"
                                        .formatted(
                                                Clean.line(by),
                                                surely ? "keeps" : "may keep",
                                                caller.network().shortest(),
                                                Clean.line(caller.what(), 80),
                                                port),
                                "narrow or move that line, or put above it: " + rule(caller.network(), port));
                    case Reach.Answer.Unnamed() -> {
                        if (!reach.managed(port)) {
                            throw new Refusal(
                                    "%s (%s) would lose port %d, which sshd waits on: the IP set 'management' opens 22 only, and no rule allows it"
                                            .formatted(
                                                    caller.network().shortest(), Clean.line(caller.what(), 80), port),
                                    "add to [RULES] of cluster.fw: " + rule(caller.network(), port));
                        }
                        missing.putIfAbsent(caller.network(), caller.what());
                    }
                }
            }
        }
        List<Entry> entries = new ArrayList<>();
        for (Map.Entry<Cidr, String> one : missing.entrySet()) {
            if (one.getKey().prefix() == 0) {
                throw new Refusal(
                        "an IP set cannot hold %s (%s)".formatted(one.getKey().shortest(), one.getValue()),
                        "name the networks that are meant in firewall.admin_networks");
            }
            boolean covered = missing.keySet().stream()
                    .anyMatch(other -> other.covers(one.getKey()) && !other.equals(one.getKey()));
            if (!covered) {
                entries.add(new Entry(one.getKey(), one.getValue()));
            }
        }
        return entries;
    }

    static String rule(Cidr source, int port) {
        return "IN ACCEPT -source %s -p tcp -dport %d".formatted(source.shortest(), port);
    }
}
