package holdfast.checks.firewall;

import holdfast.base.text.Cidr;
import holdfast.base.text.Shell;
import holdfast.checks.firewall.FirewallFile.Rule;
import holdfast.checks.firewall.FirewallObstacles.Harm;
import holdfast.model.netfilter.ProxmoxChains;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Advice for a rule that accepts too much, and that holdfast does not edit. It may be the only rule that admits the
 * administrators, and a manual step has no rollback, so the advice allows them first.
 */
record ForeignRules(RequiredAccess access, FirewallObstacles obstacles) {

    static final String VPN_FIRST =
            "if administrators connect through a VPN on this node, first allow its port by a rule of its own, and list a TCP port in firewall.public_ports";

    private static final Pattern PORTS = Pattern.compile("-p (?<protocol>tcp|udp) .*--dports? (?<ports>[\\d:,]+)");
    private static final Pattern PROFILE = Pattern.compile("dapp_(?<name>[\\w%-]+)");

    /** Adds the rules that make an enabled firewall useless. */
    void refuse(Enabled.Facts facts) throws FirewallRefusal {
        List<String> bypass = new ArrayList<>();
        for (Reading<ProxmoxChains> reading : facts.kernel()) {
            if (!facts.usesNftables() && reading instanceof Reading.Unknown(var why)) {
                throw new FirewallRefusal(
                        "the kernel's firewall rules could not be read: " + why, "show the error: iptables-save");
            }
            reading.ifKnown(chains -> bypass.addAll(chains.bypass()));
            for (String rule : reading.map(ProxmoxChains::open).orElse(List.of())) {
                refuseOpen(rule);
            }
        }
        if (!facts.isEnabledForNode()) {
            Stream<Rule> configured = access.reach(facts.inputPolicy()).activeRules();
            for (Rule rule : configured.filter(ForeignRules::acceptsAll).toList()) {
                refuseOpen(rule.where());
            }
        }
        narrow("a third-party rule accepts traffic from any address before the Proxmox VE rules apply", bypass);
    }

    /** Returns the clients that a manual step must allow first. Adds an obstacle if the policy does not approve one. */
    private List<Cidr> verifyEssentialClients() throws FirewallRefusal {
        access.requireAdminNetworks();
        for (Cidr client : access.essentialClients()) {
            if (!access.isApproved(client)) {
                access.refuseUnapprovedController(obstacles);
            }
        }
        return access.essentialClients();
    }

    private List<String> adminPorts() {
        return Stream.concat(access.environment().sshPorts().stream(), Stream.of(8006))
                .map(Object::toString)
                .toList();
    }

    private static boolean acceptsAll(Rule rule) {
        return ReachModel.accepts(rule, "tcp", 1)
                && rule.macro().isEmpty()
                && rule.group().isEmpty()
                && Stream.of("source", "iface", "dest", "dport").noneMatch(rule::has);
    }

    private void refuseOpen(String rule) throws FirewallRefusal {
        FirewallObstacles.Reason reason = obstacles.add(
                Harm.EXPOSURE,
                "a rule accepts traffic from any address, and holdfast cannot determine which clients need it: "
                        + rule);
        for (Cidr client : verifyEssentialClients()) {
            // Members and storage use more ports than can be listed.
            String ports =
                    access.administrators().contains(client) ? " -p tcp -dport " + String.join(",", adminPorts()) : "";
            reason.allowing(
                    "IN ACCEPT -source " + client.shortest() + ports,
                    access.membership().clustered());
        }
        access.openings().forEach(opening -> reason.allowing(opening.markedRule()));
        reason.removing(
                VPN_FIRST,
                "find the rule: grep -rn 'IN ACCEPT' /etc/pve/firewall/cluster.fw /etc/pve/local/host.fw",
                "then add a -source or -dport to the rule, or remove it, under Firewall for the datacenter or the node");
    }

    /** Adds one reason for rules of other programs, as the kernel lists them. */
    Optional<FirewallObstacles.Reason> narrow(String why, List<String> rules) throws FirewallRefusal {
        if (rules.isEmpty()) {
            return Optional.empty();
        }
        FirewallObstacles.Reason reason =
                obstacles.add(Harm.EXPOSURE, why + ": " + String.join(", ", new LinkedHashSet<>(rules)));
        Set<String> ports = new LinkedHashSet<>(adminPorts());
        rules.forEach(rule -> ports.addAll(tcpPorts(rule)));
        boolean opensOtherPorts =
                ports.size() > adminPorts().size() || !rules.stream().allMatch(PORTS.asPredicate());
        if (opensOtherPorts) {
            reason.advising(VPN_FIRST);
        }
        Map<Cidr, String> portsByClient = portsByClient(ports);
        if (access.administrators().isEmpty()) {
            String step =
                    "to get the steps that keep the administrators' access from the next scan, list their networks in the policy";
            reason.advising(PolicyEntry.add(PolicyKeys.FIREWALL_ADMIN_NETWORKS, PolicyEntry.Placeholder.NETWORK)
                    .step(step));
        } else if (rules.stream().allMatch(rule -> rule.matches("-A ufw6?-user-.*"))) {
            reason.removing(ufw(portsByClient, rules), "delete a rule that remains by its number: ufw status numbered");
        } else {
            reason.removing(
                    "in the program that adds these rules, first allow TCP " + describe(portsByClient),
                    "then remove these rules there, or limit them to those sources");
        }
        return Optional.of(reason);
    }

    private static List<String> tcpPorts(String rule) {
        return PORTS.matcher(rule)
                .results()
                .filter(match -> match.group("protocol").equals("tcp"))
                .flatMap(match -> Stream.of(match.group("ports").split(",")))
                .toList();
    }

    /** A required client keeps all of these ports, and another source those that the policy approves for it. */
    private Map<Cidr, String> portsByClient(Set<String> ports) throws FirewallRefusal {
        Map<Cidr, String> portsByClient = new LinkedHashMap<>();
        for (Opening opening : access.openings()) {
            if (opening.protocol().equals("tcp") && ports.contains(opening.ports())) {
                portsByClient.merge(opening.source(), opening.ports(), (one, more) -> one + "," + more);
            }
        }
        verifyEssentialClients().forEach(client -> portsByClient.put(client, String.join(",", ports)));
        return portsByClient;
    }

    private static String describe(Map<Cidr, String> portsByClient) {
        List<String> parts = new ArrayList<>();
        portsByClient.forEach((client, ports) -> parts.add("%s from %s".formatted(ports, client.shortest())));
        return String.join(" and ", parts);
    }

    /** One chain of commands, so that nothing is deleted if a rule could not be added. */
    private CharSequence ufw(Map<Cidr, String> clients, List<String> rules) {
        Stream<String> allow = clients.entrySet().stream()
                .map(client -> "ufw allow from %s to any port %s proto tcp"
                        .formatted(client.getKey().shortest(), client.getValue()));
        List<String> wide = rules.stream()
                .filter(rule -> !rule.matches(".* -[sdi] .*"))
                .flatMap(rule -> ufwName(rule).stream())
                .toList();
        // A rule without a protocol looks like two rules in the kernel. Deleting a rule that does not exist is no
        // error.
        Stream<String> both = wide.stream()
                .filter(rule -> rule.matches("\\d+/udp") && wide.contains(rule.replace("udp", "tcp")))
                .map(rule -> rule.replace("/udp", ""));
        Stream<String> delete = Stream.concat(both, wide.stream()).map("ufw delete allow "::concat);
        return Advice.block(
                "on %s, allow the required clients, and only then delete the wide rules".formatted(access.node()),
                List.of(Stream.concat(allow, delete).distinct().collect(Collectors.joining(" &&\n"))));
    }

    /** Returns the name of a rule in ufw: its application profile, or else its ports, as in {@code 22/tcp}. */
    private static Optional<String> ufwName(String rule) {
        Stream<String> profile = PROFILE.matcher(rule)
                .results()
                .map(match -> Shell.word(match.group("name").replace("%20", " ")));
        Stream<String> ports =
                PORTS.matcher(rule).results().map(match -> match.group("ports") + "/" + match.group("protocol"));
        return Stream.concat(profile, ports).findFirst();
    }
}
