package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.checks.firewall.NetworkEnvironment.Listener;
import holdfast.checks.firewall.Traffic.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The services in use on a node that the firewall would block. Each one gets a new rule, or is a reason to refuse the
 * fix.
 */
record ServicesInUse(RequiredAccess callers, ReachModel reach) {

    /** The monitor ports, and both ends of the range in Proxmox VE's Ceph macro. */
    private static final List<Integer> CEPH = List.of(3300, 6789, 6800, 7300);

    /** The rules that keep Ceph and sshd's other ports reachable, as lines of cluster.fw. */
    List<String> missingRules() throws Refusal {
        List<String> rules = new ArrayList<>();
        for (Cidr network : callers.environment().storageNetworks()) {
            if (needsRule(network, CEPH, "Ceph")) {
                rules.add("IN Ceph(ACCEPT) -source %s # holdfast: Ceph network".formatted(network.shortest()));
            }
        }
        rules.addAll(sshPortRules());
        return rules;
    }

    /** The rules for sshd's ports other than 22, which the IP set 'management' does not open. */
    List<String> sshPortRules() throws Refusal {
        List<String> rules = new ArrayList<>();
        for (int port : callers.environment().sshPorts()) {
            if (!reach.managed(port)) {
                for (Cidr network : callers.sshClients()) {
                    if (needsRule(network, List.of(port), "sshd")) {
                        rules.add(RequiredAccess.rule(network, port) + " # holdfast: SSH port");
                    }
                }
            }
        }
        return rules;
    }

    /** The rules for the SSH logins that the policy lists, as lines of host.fw, because members can have different policies. */
    List<String> loginRules() throws Refusal {
        List<String> rules = new ArrayList<>();
        for (Cidr source : callers.loginSources()) {
            for (int port : callers.environment().sshPorts()) {
                if (!source.isWithin(callers.policy().firewall().adminNetworks())
                        && needsRule(source, List.of(port), "sshd")) {
                    rules.add(RequiredAccess.rule(source, port) + " # holdfast: SSH login in the policy");
                }
            }
        }
        return rules;
    }

    /** The rules that keep ping for the administrators and the members, unless a rule already decides on it. */
    List<String> pingRules() throws Refusal {
        return callers.pingClients().stream()
                .filter(source -> switch (reach.decide("ping", source, 0)) {
                    case ReachModel.Decision.Allowed() -> false;
                    case ReachModel.Decision.Blocked(var by, var surely) ->
                        !surely
                                || reach.catchAlls()
                                        .anyMatch(rule -> rule.where().equals(by));
                    case ReachModel.Decision.NoMatch() -> true;
                })
                .map(source -> "IN Ping(ACCEPT) -source %s # holdfast: ping".formatted(source.shortest()))
                .toList();
    }

    private boolean needsRule(Cidr source, List<Integer> ports, String service) throws Refusal {
        boolean missing = false;
        for (int port : ports) {
            switch (reach.tcp(source, port)) {
                case ReachModel.Decision.Allowed() -> {}
                case ReachModel.Decision.NoMatch() -> missing = true;
                case ReachModel.Decision.Blocked(var by, var surely) ->
                    throw new Refusal(
                            "%s %s %s from %s on port %d, and holdfast does not reorder rules"
                                    .formatted(
                                            Clean.line(by),
                                            surely ? "blocks" : "may block",
                                            source.shortest(),
                                            service,
                                            port),
                            "narrow or move that line, or insert this rule above it: "
                                    + (ports.equals(CEPH)
                                            ? "IN Ceph(ACCEPT) -source " + source.shortest()
                                            : RequiredAccess.rule(source, port)));
            }
        }
        return missing;
    }

    /**
     * Refuses if something in use would still be cut off. Only the operator knows which networks such a service is for.
     *
     * @param undecided the ports that may still get rules
     */
    void refuseInterruptions(Traffic traffic, Set<Integer> undecided) throws Refusal {
        for (Client client : blocked(traffic)) {
            if (!isManagement(client.port()) && !undecided.contains(client.port())) {
                throw new Refusal(
                        "%s is connected to %s, and the firewall would block it"
                                .formatted(client.address().shortest(), service(client.port())),
                        "allow its network under [RULES] in cluster.fw: "
                                + RequiredAccess.rule(client.address(), client.port()),
                        "or stop that client, then run the fix again");
            }
        }
        for (String protocol : traffic.protocols()) {
            int number = protocol.equals("ospf") ? 89 : 112;
            if (!reach.opensProtocol(protocol, number)) {
                throw new Refusal(
                        "a daemon uses %s, and the firewall would block it"
                                .formatted(protocol.toUpperCase(Locale.ROOT)),
                        "allow its peers under [RULES] in cluster.fw: IN ACCEPT -source NETWORK -p " + number);
            }
        }
        if (callers.nftables()
                && "1".equals(traffic.settings().get("ipv4/ip_forward"))
                && !callers.cluster()
                        .options()
                        .getOrDefault("policy_forward", "ACCEPT")
                        .equalsIgnoreCase("ACCEPT")) {
            throw new Refusal(
                    "this node routes traffic for guests, and policy_forward in cluster.fw would block all traffic that no FORWARD rule allows",
                    "set policy_forward: ACCEPT in cluster.fw for now, and restrict it once the firewall is enabled");
        }
    }

    /** Whether a guest behind NAT is cut off as soon as it has a firewall bridge. The nftables back end has no such bridges. */
    boolean endangersNat(Traffic traffic) {
        return !callers.nftables()
                && traffic.nat()
                && !traffic.conntrackZone()
                && !"1".equals(traffic.settings().get("bridge/bridge-nf-call-iptables"));
    }

    private List<Client> blocked(Traffic traffic) {
        return traffic.clients().stream()
                .filter(client -> !(reach.tcp(client.address(), client.port()) instanceof ReachModel.Decision.Allowed))
                .toList();
    }

    private boolean isManagement(int port) {
        return reach.managed(port) || callers.environment().sshPorts().contains(port);
    }

    private String service(int port) {
        return Clean.line(
                callers.environment().listeners().stream()
                        .filter(listener -> listener.protocol().equals("tcp") && listener.port() == port)
                        .findFirst()
                        .orElse(new Listener("tcp", port, ""))
                        .toString(),
                60);
    }
}
