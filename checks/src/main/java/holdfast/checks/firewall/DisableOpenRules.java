package holdfast.checks.firewall;

import static holdfast.remote.remedy.Remedy.refused;

import holdfast.audit.check.Verdict;
import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.checks.firewall.FirewallEdit.AddManagement;
import holdfast.checks.firewall.FirewallEdit.DisableRules;
import holdfast.checks.firewall.FirewallEdit.Entry;
import holdfast.checks.firewall.FirewallFile.Rule;
import holdfast.checks.firewall.FirewallLines.Kind;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.Observation;
import holdfast.model.netfilter.Transport;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.Membership;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Edit;
import holdfast.remote.remedy.EditException;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The fix that disables rules which open management ports to untrusted addresses. It first adds the networks that need
 * access to the IP set 'management', which opens the same ports.
 */
final class DisableOpenRules {

    private DisableOpenRules() {}

    static Remedy remedy(Enabled.Facts facts, Policy policy, List<OpenPort> openPorts) {
        if (new Enabled().evaluate(facts, policy) instanceof Verdict.Fail fail) {
            return refused(
                    "firewall.enabled must pass first: " + fail.because(),
                    "fix the firewall first: holdfast fix --checks firewall.enabled");
        }
        if (policy.firewall().adminNetworks().isEmpty()) {
            return refused(
                    "the policy sets no firewall.admin_networks, so other administrators would be locked out",
                    "list the administrators' networks in firewall.admin_networks, then scan again");
        }
        if (!(facts.environment() instanceof Reading.Known<NetworkEnvironment>(var environment))
                || !(facts.membership() instanceof Reading.Known<Membership>(var membership))) {
            return refused(
                    "could not determine which addresses must keep access",
                    "check the connection to the node, then scan again");
        }
        try {
            return steps(facts, policy, openPorts, environment, membership);
        } catch (Refusal refusal) {
            return refusal.refused();
        }
    }

    private static Remedy.Steps steps(
            Enabled.Facts facts,
            Policy policy,
            List<OpenPort> openPorts,
            NetworkEnvironment environment,
            Membership membership)
            throws Refusal {
        FirewallFile cluster = facts.cluster().orElse(FirewallFile.empty(Kind.CLUSTER));
        FirewallFile host = facts.host().orElse(FirewallFile.empty(Kind.HOST));
        RequiredAccess present =
                new RequiredAccess(policy, environment, membership, cluster, host, facts.usesNftables());
        ReachModel before = present.reach(facts.configured());
        List<Rule> inCluster = new ArrayList<>();
        List<Rule> inHost = new ArrayList<>();
        refuseRedirects(openPorts);
        for (int port : new TreeSet<>(
                openPorts.stream().map(openPort -> openPort.port()).toList())) {
            boolean tcp = openPorts.stream()
                    .anyMatch(openPort -> openPort.port() == port && openPort.transport() == Transport.TCP);
            if (!tcp || !(before.managed(port) || environment.sshPorts().contains(port))) {
                throw new Refusal(
                        "the IP set 'management' does not cover port %d, and holdfast cannot determine which clients need that port"
                                .formatted(port),
                        "limit %s to a -source within firewall.admin_networks, or add the port to firewall.public_ports"
                                .formatted(openPorts.stream()
                                        .filter(open -> open.port() == port)
                                        .flatMap(open -> before.origin(open).stream())
                                        .map(rule -> Clean.line(rule.where()))
                                        .findFirst()
                                        .orElse("the rule for that port")));
            }
            List<Cidr> untrusted = openPorts.stream()
                    .filter(openPort -> openPort.port() == port)
                    .flatMap(openPort -> openPort.largest().stream())
                    .toList();
            inHost.addAll(opening(host, port, untrusted, before));
            inCluster.addAll(opening(cluster, port, untrusted, before));
        }
        refuseGroups(openPorts, before, policy);
        Optional<LocalSubnet> subnet = LocalSubnet.unapproved(facts, present)
                .filter(local -> openPorts.stream()
                        .map(OpenPort::untrusted)
                        .anyMatch(sources -> !sources.and(AddressSet.of(sources.isIpv6(), List.of(local.subnet())))
                                .isEmpty()));
        Optional<Edit> alias = subnet.isPresent() ? Optional.of(subnet.get().restriction()) : Optional.empty();
        boolean onlySubnet = subnet.isPresent()
                && removals(cluster, openPorts).findAny().isEmpty()
                && openPorts.stream()
                        .map(OpenPort::untrusted)
                        .allMatch(sources -> sources.minus(AddressSet.of(sources.isIpv6(), LocalSubnet.of(facts)))
                                .isEmpty());
        if (inCluster.isEmpty() && inHost.isEmpty() && !onlySubnet) {
            throw new Refusal(
                    "access is allowed by a network in the IP set 'management', or by a rule outside cluster.fw and host.fw",
                    Stream.concat(
                                    removals(cluster, openPorts),
                                    Stream.of(
                                            "find the kernel rule that allows the connection: holdfast firewall can ADDRESS PORT"))
                            .toArray(String[]::new));
        }
        List<Change> changes = new ArrayList<>();
        DisableRules clusterEdit = new DisableRules(Kind.CLUSTER, texts(inCluster));
        DisableRules hostEdit = new DisableRules(Kind.HOST, texts(inHost));
        FirewallFile editedCluster = FirewallFile.parse(Kind.CLUSTER, edited(clusterEdit, facts.clusterText()));
        FirewallFile editedHost = FirewallFile.parse(Kind.HOST, edited(hostEdit, facts.hostText()));
        RequiredAccess callers =
                new RequiredAccess(policy, environment, membership, editedCluster, editedHost, facts.usesNftables());
        if (subnet.isPresent()) {
            refuseUnapprovedController(environment, policy, subnet.get().subnet());
            callers = callers.withoutSubnet();
        }
        ServicesInUse remaining = new ServicesInUse(callers, callers.reach(facts.configured()));
        List<String> kept = new ArrayList<>(remaining.loginRules());
        if (openPorts.stream().anyMatch(open -> !before.managed(open.port()))) {
            kept.addAll(remaining.sshPortRules());
        }
        callers = callers.withRules(List.of(), kept);
        if (!kept.isEmpty()) {
            changes.add(new Change.EditFile(
                    EnableFirewall.hostFile(membership), new FirewallEdit.AddRules(Kind.HOST, kept), true));
        }
        List<Entry> additions = callers.additions(callers.reach(facts.configured()));
        if (!additions.isEmpty()) {
            changes.add(new Change.EditFile(EnableFirewall.CLUSTER_FILE, new AddManagement(additions), true));
        }
        alias.ifPresent(edit -> changes.add(new Change.EditFile(EnableFirewall.CLUSTER_FILE, edit, true)));
        if (!inCluster.isEmpty()) {
            changes.add(new Change.EditFile(EnableFirewall.CLUSTER_FILE, clusterEdit, true));
        }
        if (!inHost.isEmpty()) {
            changes.add(new Change.EditFile(EnableFirewall.hostFile(membership), hostEdit, true));
        }
        Remedy.Steps steps = new Activation(facts, callers)
                .reloaded(changes)
                .noting(
                        "ports 22, 8006, 3128 and 5900 to 5999 stay open to the IP set 'management'%s",
                        subnet.isPresent()
                                ? ""
                                : " and to the node's own subnet "
                                        + Plural.list(
                                                LocalSubnet.of(facts).stream()
                                                        .map(Cidr::shortest)
                                                        .toList(),
                                                5))
                .given(Change.Precondition.ends(
                        "access to %s from outside the approved networks"
                                .formatted(Clean.line(membership.nodeName(), 64)),
                        openPorts.stream()
                                .map(port -> port.service() + " from " + port.sources())
                                .distinct()
                                .toList()))
                .given(ManagementClients.ending(callers, callers.reach(facts.configured())));
        steps = withSourceAdvice(
                subnet.isPresent() ? subnet.get().described(steps) : steps,
                Stream.concat(inHost.stream(), inCluster.stream()).distinct().toList());
        steps = callers.environment().notingTunnel(steps);
        return steps.given(Change.Precondition.keeps(
                Observation.QUERY,
                "the fix may block observed clients of " + callers.node(),
                new WithObserved(steps, callers, callers.sshClients(), before, callers.reach(facts.configured()))));
    }

    /**
     * Adds the observed traffic that the fix ends.
     *
     * @param required the clients that are or will be in the IP set 'management'
     */
    private record WithObserved(
            Remedy.Steps steps, RequiredAccess access, List<Cidr> required, ReachModel before, ReachModel after)
            implements Function<List<String>, Remedy> {
        @Override
        public Remedy apply(List<String> output) {
            TrafficFindings findings = new TrafficFindings();
            new ObservedTraffic(access, Sections.parse(String.join("\n", output)), findings)
                    .name(this::ends, flow -> true, true);
            return findings.addTo(steps);
        }

        private boolean ends(Observation.Flow flow) {
            Cidr source = Cidr.of(flow.source());
            int port = flow.connection().port();
            return flow.protocol().equals("tcp")
                    && before.tcp(source, port) instanceof ReachModel.Decision.Allowed
                    && !(after.tcp(source, port) instanceof ReachModel.Decision.Allowed)
                    && required.stream().noneMatch(network -> network.covers(source));
        }
    }

    /** Guests may use the same group, so holdfast does not edit it. */
    private static void refuseGroups(List<OpenPort> openPorts, ReachModel reach, Policy policy) throws Refusal {
        List<Rule> rules = openPorts.stream()
                .flatMap(open -> reach.origin(open).stream())
                .filter(rule -> rule.group().isPresent())
                .distinct()
                .toList();
        if (!rules.isEmpty()) {
            throw new Refusal(
                    "access is allowed by a security group, which guests may also use",
                    Stream.concat(
                                    Stream.of(
                                            "if guests need the group's present rules, first give them a copy of the group"),
                                    rules.stream().flatMap(rule -> replacement(rule, policy)))
                            .map(Clean::line)
                            .toArray(String[]::new));
        }
    }

    private static Stream<String> replacement(Rule rule, Policy policy) {
        String group = "[group %s] in cluster.fw".formatted(rule.group().orElseThrow());
        String open = rule.text().replaceAll("\\s*#.*| --?source \\S+", "");
        return Stream.concat(
                policy.firewall().adminNetworks().stream()
                        .map(admin -> "add to %s: %s -source %s".formatted(group, open, admin.shortest())),
                Stream.of("then remove from %s: %s".formatted(group, rule.text())));
    }

    /** Its address would have to stay in the IP set 'management', and the check would still fail. */
    private static void refuseUnapprovedController(NetworkEnvironment environment, Policy policy, Cidr subnet)
            throws Refusal {
        Optional<Cidr> client =
                environment.client().filter(subnet::covers).filter(address -> !LocalSubnet.isApproved(address, policy));
        if (client.isPresent()) {
            throw new Refusal(
                    "this machine connects from %s, which only the node's own subnet allows"
                            .formatted(client.get().shortest()),
                    "add that address to firewall.admin_networks, then scan again");
        }
    }

    /** Returns the advice for each entry of the IP set 'management' that includes untrusted addresses. */
    private static Stream<String> removals(FirewallFile cluster, List<OpenPort> openPorts) {
        return cluster.sets().getOrDefault("management", List.of()).stream()
                .filter(entry -> !entry.excluded())
                .filter(entry -> openPorts.stream()
                        .flatMap(port -> port.largest().stream())
                        .anyMatch(untrusted ->
                                entry.network().filter(untrusted::overlaps).isPresent()))
                .map(entry -> Clean.line(entry.text(), 100).split("[\\s#]", 2)[0])
                .map(name -> "add %s to firewall.admin_networks, or remove it if it is unused: pvesh delete %s"
                        .formatted(name, Shell.word("/cluster/firewall/ipset/management/" + name)));
    }

    /** A rule with a source may be intended, so the advice first says how to keep it. */
    private static Remedy.Steps withSourceAdvice(Remedy.Steps planned, List<Rule> disabled) {
        Remedy.Steps steps = planned;
        List<String> advice = new ArrayList<>();
        for (Rule rule : disabled) {
            if (rule.parameter("source").isPresent()) {
                advice.add(
                        "%s allows this access: if that is intended, add its source to firewall.admin_networks and skip the steps below"
                                .formatted(Clean.line(rule.where())));
                steps = steps.noting(
                        "%s will be disabled; to keep it, add its source to firewall.admin_networks",
                        Clean.line(rule.where()));
            }
        }
        advice.addAll(steps.advice());
        return steps.advising(advice);
    }

    private static void refuseRedirects(List<OpenPort> openPorts) throws Refusal {
        for (OpenPort openPort : openPorts) {
            if (openPort.through().isPresent()) {
                throw new Refusal(
                        "a NAT rule redirects port %d to this service, and holdfast does not edit NAT rules"
                                .formatted(openPort.through().get()),
                        "limit this rule to approved source addresses, or remove it: "
                                + Clean.line(openPort.rule().orElse("see holdfast firewall can"), 200));
            }
        }
    }

    private static List<String> texts(List<Rule> rules) {
        return rules.stream().map(Rule::text).distinct().toList();
    }

    private static String edited(Edit edit, Optional<String> text) throws Refusal {
        try {
            return edit.apply(text);
        } catch (EditException e) {
            throw new Refusal(e.why(), "then scan again");
        }
    }

    private static String advice(Rule rule) {
        return (rule.parameter("source").isPresent()
                        ? "add the source of %s to firewall.admin_networks, or remove the rule"
                        : "add a -source to %s, or remove the rule")
                .formatted(Clean.line(rule.where()));
    }

    /** Returns the rules that open a port to untrusted addresses. Refuses if one of them has any other effect. */
    private static List<Rule> opening(FirewallFile file, int port, List<Cidr> untrusted, ReachModel reach)
            throws Refusal {
        List<Rule> opening = new ArrayList<>();
        for (Rule rule : file.rules()) {
            if (rule.type().equals("group")) {
                continue;
            }
            if (rule.type().equals("in")
                    && rule.action().equals("ACCEPT")
                    && ReachModel.matchesPort(rule, port)
                    && untrusted.stream().anyMatch(untrustedNetwork -> reach.coversSource(rule, untrustedNetwork))) {
                if (rule.parameter("iface").isPresent()
                        || rule.parameter("dest").isPresent()) {
                    throw new Refusal(
                            "%s applies to a specific interface or address, and holdfast cannot determine which clients need it"
                                    .formatted(rule.where()),
                            advice(rule));
                }
                if (!reach.opensOnlyManagedPorts(rule)
                        && !rule.parameter("dport").equals(Optional.of(Integer.toString(port)))) {
                    throw new Refusal(
                            "%s opens more ports than the IP set 'management' does, and holdfast cannot determine which clients need them"
                                    .formatted(rule.where()),
                            advice(rule));
                }
                opening.add(rule);
            }
        }
        return opening;
    }
}
