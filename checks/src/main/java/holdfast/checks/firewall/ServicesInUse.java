package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.checks.firewall.FirewallObstacles.Harm;
import holdfast.checks.firewall.NetworkEnvironment.Listener;
import holdfast.checks.firewall.ReachModel.Decision;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.PrivateService;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The services in use on a node that the firewall would block. Each one gets a new rule, or is a reason to refuse the
 * fix.
 */
record ServicesInUse(RequiredAccess access, ReachModel reach, FirewallObstacles obstacles) {

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_SERVICE_LENGTH = 60;

    /** The monitor ports, and both ends of the range in Proxmox VE's Ceph macro. */
    private static final List<Integer> CEPH = List.of(3300, 6789, 6800, 7300);

    /** The QDevice, and NFS, SMB, iSCSI, NVMe over TCP, GlusterFS and Proxmox Backup Server. */
    private static final Set<Integer> ESSENTIAL = Set.of(5403, 2049, 445, 3260, 4420, 24_007, 8007);

    /** The rules that keep Ceph and sshd's other ports reachable, as lines of cluster.fw. */
    List<String> missingRules() throws FirewallRefusal {
        List<String> rules = new ArrayList<>();
        for (Cidr network : access.environment().storageNetworks()) {
            if (cephNeedsRule(network)) {
                rules.add(cephRule(network) + " # holdfast: Ceph network");
            }
        }
        rules.addAll(sshPortRules());
        return rules;
    }

    /** The rules for sshd's ports other than 22, which the IP set 'management' does not open. */
    List<String> sshPortRules() throws FirewallRefusal {
        List<String> rules = new ArrayList<>();
        for (int port : access.environment().sshPorts()) {
            if (!reach.isManagementPort(port)) {
                for (Cidr network : access.sshClients()) {
                    if (sshNeedsRule(network, port)) {
                        rules.add(Mark.SSH_PORT.on(RequiredAccess.acceptRule(network, port)));
                    }
                }
            }
        }
        return rules;
    }

    /** The rules that keep ping for the administrators and the members, unless a rule already decides on it. */
    List<String> pingRules() throws FirewallRefusal {
        return access.pingClients().stream()
                .filter(source -> lacksPing(reach, source))
                .map(ServicesInUse::pingRule)
                .toList();
    }

    static boolean lacksPing(ReachModel reach, Cidr source) {
        return switch (reach.decide("ping", source, 0)) {
            case ReachModel.Decision.Allowed() -> false;
            case ReachModel.Decision.Blocked(var by, var isDefinite, var _) ->
                !isDefinite || reach.catchAlls().anyMatch(rule -> rule.where().equals(by));
            case ReachModel.Decision.NoMatch() -> true;
        };
    }

    static String pingRule(Cidr source) {
        return Mark.PING.on("IN Ping(ACCEPT) -source " + source.shortest());
    }

    /** Adds a reason for each listening port of firewall.public_ports on which no rule decides, and returns them. */
    Set<Integer> refuseClosingPublicPorts() {
        Set<Integer> closed = new HashSet<>();
        for (Listener listener : access.environment().listeners()) {
            String protocol = listener.protocol();
            int port = listener.port();
            // A container's port is forwarded, and stays open.
            boolean isClosed =
                    !reach.decidesOn(protocol, port) && !listener.program().equals("docker-proxy");
            if (isClosed
                    && access.policy().get(PolicyKeys.FIREWALL_PUBLIC_PORTS).contains(port)) {
                closed.add(port);
                String why = "the firewall would close %s on %s, which firewall.public_ports lists"
                        .formatted(service(protocol, port), access.node());
                CharSequence alternative = PolicyEntry.remove(PolicyKeys.FIREWALL_PUBLIC_PORTS, port)
                        .alternative("remove the port from the policy");
                obstacles.add(Harm.SERVICE, why).publishing(protocol, port).advising(alternative);
            }
        }
        return closed;
    }

    /** Adds an obstacle instead if a line blocks one of the ports, because a rule below it would have no effect. */
    private boolean cephNeedsRule(Cidr source) {
        for (int port : CEPH) {
            if (reach.tcp(source, port) instanceof Decision.Blocked block) {
                obstacles.addBlocked(Harm.CLUSTER, block, describe(source, "Ceph", port), cephRule(source));
                return false;
            }
        }
        return CEPH.stream().anyMatch(port -> reach.tcp(source, port) instanceof Decision.NoMatch);
    }

    /** Adds an obstacle instead if a line blocks the port. */
    private boolean sshNeedsRule(Cidr source, int port) {
        Decision decision = reach.tcp(source, port);
        if (decision instanceof Decision.Blocked block) {
            obstacles.addBlocked(
                    Harm.LOCKOUT, block, describe(source, "sshd", port), RequiredAccess.acceptRule(source, port));
        }
        return decision instanceof Decision.NoMatch;
    }

    private static String cephRule(Cidr source) {
        return "IN Ceph(ACCEPT) -source " + source.shortest();
    }

    private static String describe(Cidr source, String service, int port) {
        return "%s from %s on port %d".formatted(source.shortest(), service, port);
    }

    /** Whether guests or the cluster's quorum depend on a service. */
    boolean isEssential(String protocol, int port) {
        boolean isCeph = access.environment().listeners().stream()
                .anyMatch(listener -> listener.port() == port && listener.belongsToCeph());
        return protocol.equals("tcp") && (ESSENTIAL.contains(port) || isCeph);
    }

    /** Whether a rule blocks a client on purpose. For storage and the QDevice, it must name that client. */
    boolean isUnwanted(Opening client, boolean essential) throws FirewallRefusal {
        if (!(reach.decide(client) instanceof Decision.Blocked block)) {
            return false;
        }
        boolean isDeliberate = block.namesSource() ? block.definite() : block.namesPort() && !essential;
        return isDeliberate && !isProtected(client.source());
    }

    private boolean isProtected(Cidr source) throws FirewallRefusal {
        return source.isWithin(access.essentialClients());
    }

    /**
     * Adds a reason for each service whose clients would be cut off. Only the operator knows whether they are wanted.
     *
     * @param singular what one client does, with the service as its object
     */
    void refuseClients(List<Opening> clients, String singular, String plural) throws FirewallRefusal {
        Map<String, List<Opening>> byService = new LinkedHashMap<>();
        for (Opening client : clients) {
            if (!reach.allows(client) && !isUnwanted(client, isEssential(client.protocol(), client.first()))) {
                byService
                        .computeIfAbsent(client.service(), _ -> new ArrayList<>())
                        .add(client);
            }
        }
        for (List<Opening> ofService : byService.values()) {
            List<Cidr> sources =
                    ofService.stream().map(Opening::source).distinct().toList();
            refuseClientsOfService(ofService, sources, sources.size() > 1 ? plural : singular);
        }
    }

    private void refuseClientsOfService(List<Opening> clients, List<Cidr> sources, String verb) throws FirewallRefusal {
        String protocol = clients.getFirst().protocol();
        int port = clients.getFirst().first();
        boolean isEssential = isEssential(protocol, port);
        String addresses = Plural.list(sources.stream().map(Cidr::shortest).toList(), 5);
        String why = "%s %s %s on %s, and the firewall would block it"
                .formatted(addresses, verb, service(protocol, port), access.node());
        FirewallObstacles.Reason reason = obstacles.add(isEssential ? Harm.CLUSTER : Harm.SERVICE, why);
        reason.about(protocol, port).approving(protocol, port, sources);
        for (Opening client : clients) {
            if (reach.decide(client) instanceof Decision.Blocked block && block.namesSource()) {
                reason.advising("narrow or remove " + block.by());
            } else if (!isProtected(client.source()) && !isEssential) {
                reason.orDropping(client.rule());
            }
        }
    }

    /** Proxmox VE accepts corosync only after the rules of the files. */
    private void refuseBlockedLinks() throws FirewallRefusal {
        for (Listener link : access.environment().listeners()) {
            if (!link.program().equals("corosync")) {
                continue;
            }
            for (Cidr member : access.memberAddresses()) {
                Opening opening = new Opening(link.protocol(), link.port(), member);
                if (reach.decide(opening) instanceof Decision.Blocked block && block.namesPort()) {
                    obstacles.addBlocked(Harm.CLUSTER, block, "the members from " + link, opening.rule());
                }
            }
        }
    }

    /**
     * Adds a reason for everything in use that would still be cut off.
     *
     * @param undecided the ports that may still get rules
     */
    void refuseInterruptions(Traffic traffic, Set<Integer> undecided) throws FirewallRefusal {
        refuseBlockedLinks();
        List<Opening> connected = traffic.clients().stream()
                .filter(client -> !isManagement(client.port()) && !undecided.contains(client.port()))
                .map(client -> new Opening("tcp", client.port(), client.address()))
                .toList();
        refuseClients(connected, "is connected to", "are connected to");
        traffic.protocols().forEach(this::refuseBlockedProtocol);
        refuseBlockedForwarding(traffic);
    }

    private void refuseBlockedProtocol(String name) {
        String protocol = PrivateService.canonical(name);
        if (!reach.decidesOnProtocol(protocol)) {
            String why = "a daemon uses %s, and the firewall would block it".formatted(name.toUpperCase(Locale.ROOT));
            obstacles.add(Harm.CLUSTER, why).about(protocol, 0).approving(protocol, 0, access.privateNetworks());
        }
    }

    private void refuseBlockedForwarding(Traffic traffic) {
        boolean isRouter = "1".equals(traffic.settings().get("ipv4/ip_forward"));
        String forwardPolicy = access.cluster().options().getOrDefault("policy_forward", "ACCEPT");
        if (access.nftables() && isRouter && !forwardPolicy.equalsIgnoreCase("ACCEPT")) {
            String why =
                    "this node routes traffic for guests, and policy_forward in cluster.fw would block all traffic that no FORWARD rule allows";
            String advice =
                    "set policy_forward: ACCEPT in cluster.fw for now, and restrict it once the firewall is enabled";
            obstacles.add(Harm.GUESTS, why).advising(advice);
        }
    }

    /** Whether a guest behind NAT is cut off as soon as it has a firewall bridge. The nftables back end has no such bridges. */
    boolean endangersNat(Traffic traffic) {
        boolean hasBridgeNetfilter = "1".equals(traffic.settings().get("bridge/bridge-nf-call-iptables"));
        boolean startsBridgeNetfilter = !access.nftables() && !hasBridgeNetfilter;
        return startsBridgeNetfilter && traffic.nat() && !traffic.conntrackZone();
    }

    private boolean isManagement(int port) {
        return reach.isManagementPort(port) || access.environment().sshPorts().contains(port);
    }

    private String service(String protocol, int port) {
        Listener service = access.environment().listeners().stream()
                .filter(listener -> listener.protocol().equals(protocol) && listener.port() == port)
                .findFirst()
                .orElse(new Listener(protocol, port, ""));
        return Clean.line(service.toString(), SAVED_PLAN_SERVICE_LENGTH);
    }
}
