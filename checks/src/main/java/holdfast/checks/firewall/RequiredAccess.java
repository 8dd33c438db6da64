package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.checks.firewall.FirewallEdit.Entry;
import holdfast.checks.firewall.FirewallLines.Kind;
import holdfast.checks.firewall.FirewallObstacles.Harm;
import holdfast.model.policy.InputPolicy;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Membership;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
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
 * controller, which is the machine that runs holdfast.
 *
 * <p>The lists of networks build on each other:
 *
 * <ul>
 *   <li>{@link #adminNetworks} are those of the policy. {@link #administrators} adds the controller.
 *   <li>{@link #essentialClients} adds the members, and the migration and storage networks. A manual step must keep them.
 *   <li>{@link #sshClients} and {@link #pingClients} are the networks that a fix writes rules for.
 * </ul>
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

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_CLIENT_LENGTH = 80;

    static final int API = 8006;
    private static final int SSH = 22;

    /** The first and last port for migration outside the SSH tunnel. */
    private static final List<Integer> MIGRATION = List.of(60_000, 60_050);

    /** A network that must keep access, and the ports that it needs. */
    private record RequiredClient(Cidr network, String label, List<Integer> ports) {

        /** Whether the input policy blocks one of its ports. */
        boolean lacksRule(ReachModel reach) {
            return ports.stream().anyMatch(port -> reach.tcp(network, port) instanceof ReachModel.Decision.NoMatch);
        }

        /** Returns the ports that a line of the files blocks, by that line. */
        Map<ReachModel.Decision.Blocked, List<Integer>> blockedPorts(ReachModel reach) {
            Map<ReachModel.Decision.Blocked, List<Integer>> blocked = new LinkedHashMap<>();
            for (int port : ports) {
                if (reach.tcp(network, port) instanceof ReachModel.Decision.Blocked block) {
                    blocked.computeIfAbsent(block, _ -> new ArrayList<>()).add(port);
                }
            }
            return blocked;
        }
    }

    /** Returns the clients and the files as they are now. */
    static Reading<RequiredAccess> of(Enabled.Facts facts, Policy policy) {
        return facts.environment()
                .then(environment -> facts.membership().map(membership -> of(facts, policy, environment, membership)));
    }

    private static RequiredAccess of(
            Enabled.Facts facts, Policy policy, NetworkEnvironment environment, Membership membership) {
        return new RequiredAccess(
                policy, environment, membership, facts.clusterOrEmpty(), facts.hostOrEmpty(), facts.usesNftables());
    }

    List<Cidr> adminNetworks() {
        return policy.get(PolicyKeys.FIREWALL_ADMIN_NETWORKS);
    }

    boolean hasAdminNetworks() {
        return !adminNetworks().isEmpty();
    }

    /** Returns the path of cluster.fw, or of this node's host.fw. */
    String path(Kind kind) throws FirewallRefusal {
        return kind == Kind.CLUSTER ? EnableFirewall.CLUSTER_FILE : EnableFirewall.hostFile(membership);
    }

    /** The node's name, for messages. */
    String node() {
        return Clean.line(membership.nodeName(), TextSize.NAME);
    }

    /** The same after these rules are appended. The lines keep their present numbers, which messages refer to. */
    RequiredAccess withRules(List<String> inCluster, List<String> inHost) {
        return new RequiredAccess(
                policy,
                environment,
                membership,
                cluster.withLastRules(inCluster),
                host.withLastRules(inHost),
                nftables);
    }

    /** The same after these rules are inserted at the top of host.fw. */
    RequiredAccess withFirstRules(List<String> rules) {
        return new RequiredAccess(policy, environment, membership, cluster, host.withFirstRules(rules), nftables);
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

    /** The same for any controller. */
    RequiredAccess withoutController() {
        return new RequiredAccess(policy, environment.withoutClient(), membership, cluster, host, nftables);
    }

    /** Returns the lines of the IP set 'management'. */
    List<FirewallFile.Entry> management() {
        return cluster.sets().getOrDefault(FirewallEdit.MANAGEMENT, List.of());
    }

    /** Returns the rules of both files, without those of security groups. */
    List<FirewallFile.Rule> ownRules() {
        return Stream.concat(host.rules().stream(), cluster.rules().stream()).toList();
    }

    /** Returns the node's own subnet, which either back end may admit by itself. */
    List<Cidr> subnet() {
        return localNetwork().stream().toList();
    }

    /** Whether the policy approves SSH from this address, on the port that this run uses. */
    boolean hasSshOpening(Cidr client) {
        Opening login = new Opening("tcp", environment.clientPort().orElse(SSH), client);
        return openings().stream().anyMatch(opening -> opening.covers(login));
    }

    /** Returns what the firewall would allow with these files and this input policy. */
    ReachModel reach(InputPolicy inputPolicy) {
        // proxmox-firewall before 1.2.0 omits the local network if the IP set 'management' is defined.
        return new ReachModel(cluster, host, nftables ? Optional.empty() : localNetwork(), nftables, inputPolicy);
    }

    private Optional<Cidr> approvedSubnet() {
        return localNetwork().filter(subnet -> LocalSubnet.isApproved(subnet, policy));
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

    /** Returns all networks that must keep access, with their ports. */
    private List<RequiredClient> requiredClients() throws FirewallRefusal {
        List<Integer> sshPorts = environment.sshPorts();
        if (sshPorts.isEmpty()) {
            throw new FirewallRefusal(
                    "no listening SSH server was found, so the port that must stay open is unknown",
                    "list the listening sockets: ss -ltnp");
        }
        List<Integer> adminPorts = union(sshPorts.contains(SSH) ? List.of(SSH) : sshPorts, List.of(API));
        List<Integer> memberPorts = nftables ? adminPorts : union(adminPorts, MIGRATION);
        List<Integer> controllerPorts =
                union(adminPorts, environment.clientPort().stream().toList());
        List<RequiredClient> clients = new ArrayList<>();
        for (Cidr network : adminNetworks()) {
            clients.add(new RequiredClient(network, Mark.ADMIN_NETWORK.label, adminPorts));
        }
        for (Cidr network : environment.clusterNetworks()) {
            clients.add(new RequiredClient(network, Mark.MIGRATION_NETWORK.label, memberPorts));
        }
        if (membership.clustered()) {
            for (Map.Entry<Cidr, String> member : memberNamesByAddress().entrySet()) {
                String label = Mark.MEMBER.label + " " + member.getValue();
                clients.add(new RequiredClient(member.getKey(), label, memberPorts));
            }
        }
        Optional<Cidr> subnet = approvedSubnet();
        if (nftables && subnet.isPresent()) {
            clients.add(new RequiredClient(subnet.get(), "local network", adminPorts));
        }
        Optional<Cidr> controller = environment.client();
        if (controller.isPresent() && !needsOnlySsh(controller.get())) {
            clients.add(new RequiredClient(controller.get(), Mark.CONTROLLER.label, controllerPorts));
        }
        return clients;
    }

    /** A source that the policy approves for SSH gets a rule for that alone, if administrators have other networks. */
    private boolean needsOnlySsh(Cidr controller) {
        return hasAdminNetworks() && !controller.isWithin(adminNetworks()) && hasSshOpening(controller);
    }

    /** Returns what the policy approves, apart from SSH for the admin networks, which have their own rules. */
    List<Opening> openings() {
        return Opening.of(policy, environment.sshPorts()).stream()
                .filter(opening -> !isAdministratorSsh(opening))
                .toList();
    }

    private boolean isAdministratorSsh(Opening opening) {
        return isSsh(opening) && opening.source().isWithin(adminNetworks());
    }

    boolean isSsh(Opening opening) {
        return opening.protocol().equals("tcp")
                && opening.first() == opening.last()
                && environment.sshPorts().contains(opening.first());
    }

    /** Returns the admin networks and the source of the present login. */
    List<Cidr> administrators() {
        return Cidr.widest(Stream.concat(adminNetworks().stream(), environment.client().stream())
                .toList());
    }

    /** Returns the addresses of all members; empty on a standalone node. */
    List<Cidr> memberAddresses() throws FirewallRefusal {
        return membership.clustered() ? List.copyOf(memberNamesByAddress().keySet()) : List.of();
    }

    /** Returns the clients that a manual step must allow before it removes a rule. */
    List<Cidr> essentialClients() throws FirewallRefusal {
        return Cidr.widest(Stream.of(
                        administrators(),
                        memberAddresses(),
                        environment.clusterNetworks(),
                        environment.storageNetworks())
                .flatMap(List::stream)
                .toList());
    }

    /**
     * Returns the node's name in the paths of pvesh. The members' advice is merged when their firewall is to be enabled.
     * Other advice is printed once for all nodes with the same finding, so it must work on each.
     */
    String apiNode() {
        boolean isEnabled = "1".equals(cluster.options().get("enable"));
        return membership.clustered() && !isEnabled ? node() : FirewallObstacles.LOCAL_NODE;
    }

    /** Whether firewall.exposure accepts this source for any port. Without admin networks, it accepts every source. */
    boolean isApproved(Cidr source) throws FirewallRefusal {
        return !hasAdminNetworks() || isTrusted(source);
    }

    /** Whether firewall.exposure would fail on a rule for this opening, unless the policy lists it. */
    boolean needsApproval(Opening opening) throws FirewallRefusal {
        String protocol = opening.protocol();
        int port = opening.first();
        if (!ExposedPorts.examines(policy, protocol, port)
                || policy.get(PolicyKeys.FIREWALL_PUBLIC_PORTS).contains(port)) {
            return false;
        }
        boolean isAccepted = ExposedPorts.isPrivate(policy, protocol, port)
                ? isTrusted(opening.source())
                : isApproved(opening.source());
        return !isAccepted;
    }

    /** Whether the source is in an admin network or belongs to the cluster. */
    boolean isTrusted(Cidr source) throws FirewallRefusal {
        return Stream.of(
                        adminNetworks(),
                        memberAddresses(),
                        environment.clusterNetworks(),
                        environment.storageNetworks(),
                        environment.ownAddresses(),
                        approvedSubnet().stream().toList())
                .anyMatch(source::isWithin);
    }

    /** Returns the private networks in the routing table, as a proposal for clients that are unknown. */
    List<Cidr> privateNetworks() {
        return Cidr.widest(environment.routes().stream()
                .filter(route -> route.isPrivate() && !route.isLinkLocal() && !route.isLoopback())
                .toList());
    }

    /** Returns the networks that may use sshd on any of its ports, omitting those that another one covers. */
    List<Cidr> sshClients() throws FirewallRefusal {
        return requiredNetworksWith(approvedSubnet().stream());
    }

    /** Returns the networks that keep ping. All members must plan the same rules, so a subnet counts only if they share it. */
    List<Cidr> pingClients() throws FirewallRefusal {
        Map<Cidr, String> members = membership.clustered() ? memberNamesByAddress() : Map.of();
        Optional<Cidr> sharedSubnet = localNetwork()
                .filter(subnet -> membership.clustered() || !ownAddress().equals(Optional.of(subnet)))
                .filter(subnet -> containsEveryMember(subnet, members));
        return requiredNetworksWith(Stream.concat(sharedSubnet.stream(), environment.storageNetworks().stream()));
    }

    private static boolean containsEveryMember(Cidr subnet, Map<Cidr, String> members) {
        Set<String> inSubnet = members.keySet().stream()
                .filter(subnet::covers)
                .map(members::get)
                .collect(Collectors.toSet());
        return inSubnet.containsAll(members.values());
    }

    /** Returns the networks of the required clients and these others, omitting those that another one covers. */
    private List<Cidr> requiredNetworksWith(Stream<Cidr> others) throws FirewallRefusal {
        Set<Cidr> all = new LinkedHashSet<>();
        requiredClients().forEach(client -> all.add(client.network()));
        others.forEach(all::add);
        return Cidr.widest(all);
    }

    private static List<Integer> union(List<Integer> some, List<Integer> more) {
        Set<Integer> all = new LinkedHashSet<>(some);
        all.addAll(more);
        return List.copyOf(all);
    }

    /**
     * Returns the addresses of all members with their names. It includes this node, so that every member plans the same
     * change.
     */
    Map<Cidr, String> memberNamesByAddress() throws FirewallRefusal {
        Membership.Members known = membership
                .members()
                .toOptional()
                .orElseThrow(() -> new FirewallRefusal(
                        "the addresses of the cluster members are unknown: /etc/pve/.members could not be read",
                        "fix pve-cluster on this node, then scan again"));
        Map<Cidr, String> networks = new LinkedHashMap<>();
        for (String name : membership.memberNames()) {
            List<Cidr> own = hostsOf(name, known)
                    .flatMap(host -> environment.resolve(host).stream())
                    .toList();
            if (own.isEmpty()) {
                throw new FirewallRefusal(
                        "the address of cluster member %s is unknown, so the firewall would block it"
                                .formatted(Clean.line(name, TextSize.NAME)),
                        "make sure that its name in /etc/corosync/corosync.conf resolves on this node");
            }
            own.forEach(address -> networks.putIfAbsent(address, name));
        }
        return networks;
    }

    /** Returns a member's main address, and then the addresses or host names of its corosync links. */
    private Stream<String> hostsOf(String member, Membership.Members members) {
        Optional<String> mainAddress =
                Optional.ofNullable(members.nodes().get(member)).flatMap(Membership.MemberNode::ip);
        Stream<String> links = membership.corosync().stream()
                .flatMap(conf -> conf.nodes().stream())
                .filter(node -> node.name().equals(member))
                .flatMap(node -> node.addresses().stream());
        return Stream.concat(mainAddress.stream(), links);
    }

    /** Returns the networks to add to the IP set 'management'. Adds an obstacle if an entry would not give one access. */
    List<Entry> planManagementEntries(ReachModel reach, FirewallObstacles obstacles) throws FirewallRefusal {
        Map<Cidr, String> missing = new LinkedHashMap<>();
        for (RequiredClient client : requiredClients()) {
            // The other ports of sshd have their own rules.
            if (client.lacksRule(reach)) {
                missing.putIfAbsent(client.network(), client.label());
            }
            Map<ReachModel.Decision.Blocked, List<Integer>> blockedPorts = client.blockedPorts(reach);
            blockedPorts.forEach((block, ports) -> refuseBlocked(client, block, ports, obstacles));
            boolean lacksAccess = !blockedPorts.isEmpty() || missing.containsKey(client.network());
            if (lacksAccess && !isApproved(client.network())) {
                refuseUnapprovedController(obstacles);
            }
        }
        return managementEntries(missing);
    }

    private static void refuseBlocked(
            RequiredClient client,
            ReachModel.Decision.Blocked block,
            List<Integer> ports,
            FirewallObstacles obstacles) {
        String source = client.network().shortest();
        // The two migration ports stand for their range.
        String portList = ports.stream()
                .map(Object::toString)
                .collect(Collectors.joining(","))
                .replace("60000,", "60000:");
        String blocked = "%s (%s) from port %s once the firewall is enabled"
                .formatted(source, Clean.line(client.label(), SAVED_PLAN_CLIENT_LENGTH), portList);
        String rule = "IN ACCEPT -source %s -p tcp -dport %s".formatted(source, portList);
        obstacles.addBlocked(Harm.LOCKOUT, block, blocked, rule);
    }

    /** Returns an entry for each of these labeled networks, unless another one covers it. */
    private static List<Entry> managementEntries(Map<Cidr, String> labels) throws FirewallRefusal {
        List<Entry> entries = new ArrayList<>();
        for (Map.Entry<Cidr, String> labeled : labels.entrySet()) {
            Cidr network = labeled.getKey();
            if (network.prefix() == 0) {
                throw new FirewallRefusal(
                        "an IP set cannot contain %s (%s)".formatted(network.shortest(), labeled.getValue()),
                        "list specific networks in firewall.admin_networks");
            }
            boolean isCovered =
                    labels.keySet().stream().anyMatch(other -> other.covers(network) && !other.equals(network));
            if (!isCovered) {
                entries.add(new Entry(network, labeled.getValue()));
            }
        }
        return entries;
    }

    /**
     * Whether this run's access would rest on a network that the owner has chosen: one in the firewall's files, or the
     * node's private subnet. A public subnet belongs to the provider.
     */
    boolean hasChosenNetwork(InputPolicy inputPolicy) {
        if (environment.client().isEmpty()) {
            // A connection through the loopback interface depends on no rule.
            return true;
        }
        Cidr controller = environment.client().get();
        Optional<Cidr> chosenSubnet = localNetwork()
                .filter(local -> local.isPrivate() || cluster.aliases().containsKey(LocalSubnet.ALIAS));
        if (environment.ownAddresses().contains(controller)) {
            // holdfast runs on the node, so its address shows nothing about the administrators' addresses.
            return chosenSubnet.isPresent() || !management().isEmpty();
        }
        return controller.isWithin(chosenSubnet.stream().toList()) || isAllowedByOwner(controller, inputPolicy);
    }

    /** Whether the files allow SSH and the API for the controller, and not because an earlier fix has added it. */
    private boolean isAllowedByOwner(Cidr controller, InputPolicy inputPolicy) {
        boolean wasAddedByFix = management().stream()
                .filter(entry -> Mark.CONTROLLER.isOn(entry.text()))
                .anyMatch(entry -> entry.network().equals(Optional.of(controller)));
        ReachModel withoutSubnet = new ReachModel(cluster, host, Optional.empty(), nftables, inputPolicy);
        return !wasAddedByFix
                && withoutSubnet.allowsTcp(controller, environment.clientPort().orElse(SSH))
                && withoutSubnet.allowsTcp(controller, API);
    }

    /** Refuses to use the controller's present address in place of the admin networks. */
    void requireAdminNetworks() throws FirewallRefusal {
        if (!hasAdminNetworks()) {
            String occasion = environment
                    .client()
                    .filter(client -> !environment.ownAddresses().contains(client))
                    .map(client -> " when this machine's address %s changes".formatted(client.shortest()))
                    .orElse("");
            throw new FirewallRefusal(
                    "the policy lists no admin network, so the firewall could lock you out" + occasion,
                    PolicyEntry.add(PolicyKeys.FIREWALL_ADMIN_NETWORKS, PolicyEntry.Placeholder.NETWORK)
                            .step("list a network or a fixed address that you always connect from in the policy"),
                    Advice.holdfast("without one, leave SSH open to any address, and accept this failure", "waive"));
        }
    }

    /** A rule for an address that the policy does not approve would fail the next scan. */
    void refuseUnapprovedController(FirewallObstacles obstacles) {
        String address = environment.client().map(Cidr::shortest).orElse("");
        obstacles
                .add(
                        Harm.LOCKOUT,
                        "this machine connects from %s, which is not in firewall.admin_networks".formatted(address))
                .advising(PolicyEntry.add(PolicyKeys.FIREWALL_ADMIN_NETWORKS, address)
                        .step("run holdfast from an admin network, or add this address to the policy"));
    }

    static String acceptRule(Cidr source, int port) {
        return "IN ACCEPT -source %s -p tcp -dport %d".formatted(source.shortest(), port);
    }
}
