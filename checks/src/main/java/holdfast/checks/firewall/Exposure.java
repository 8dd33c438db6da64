package holdfast.checks.firewall;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.KernelRules;
import holdfast.model.netfilter.MemberAccess;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.ProxyAccess;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Membership;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that only approved networks can connect to the node's services, according to the rules in the kernel. */
@CheckInfo(
        id = "firewall.exposure",
        title = "Node services are not reachable from untrusted networks",
        problem = "Node services are reachable from untrusted networks",
        severity = Severity.HIGH,
        tags = {"network"},
        references = {"Proxmox VE Administration Guide, Firewall", "iptables-extensions(8), nft(8)"})
public final class Exposure implements Check.OfNode<Exposure.Facts> {

    /**
     * The firewall configuration and the loaded rules.
     *
     * @param firewall the firewall's files and the node's network environment
     * @param filter the rules in the kernel
     */
    record Facts(Enabled.Facts firewall, Reading<PacketFilter> filter) {}

    private static final List<Cidr> LOOPBACK = Stream.of("127.0.0.0/8", "::1")
            .flatMap(network -> Cidr.enclosing(network).stream())
            .toList();

    private static final String LIST_IGNORED =
            "; pveproxy ignores its access list, because www-data cannot read /etc/default/pveproxy";
    private static final Advice READ_LIST = Advice.onNode(
                    "if the access list has the addresses of all administrators and members, activate it",
                    "chmod 644 /etc/default/pveproxy && systemctl reload pveproxy spiceproxy")
            .loading(Service.PVEPROXY.reload());

    @Override
    public Probe<Facts> probe(Policy policy) {
        return Probe.both(
                Enabled.facts(policy),
                KernelRules.PROBE,
                (firewall, rules) -> new Facts(firewall, rules.packetFilter()));
    }

    @Override
    public Verdict evaluate(Facts facts, Policy policy) {
        if (!policy.get(PolicyKeys.FIREWALL_ENABLED)) {
            return Enabled.notRequired();
        }
        if (facts.filter() instanceof Reading.Unknown(var why)) {
            return unknown("the kernel's firewall rules could not be read: %s", why);
        }
        PacketFilter filter = facts.filter().orThrow();
        return switch (examine(facts.firewall(), filter, policy)) {
            case Reading.Unknown(var why) -> unknown("the approved networks could not be determined: %s", why);
            case Reading.Known(var ports) -> evaluate(facts.firewall(), filter, ports, policy);
        };
    }

    private static Reading<ExposedPorts> examine(Enabled.Facts firewall, PacketFilter filter, Policy policy) {
        return RequiredAccess.of(firewall, policy)
                .then(access -> MemberAccess.of(filter, access.membership())
                        .map(members -> examine(firewall, access, members)));
    }

    private static ExposedPorts examine(Enabled.Facts firewall, RequiredAccess access, MemberAccess members) {
        List<Cidr> approved = approvedNetworks(firewall, access);
        List<Cidr> neighbors = LocalSubnet.unchosen(firewall, access.policy());
        List<Integer> sshPorts = access.environment().sshPorts();
        return new ExposedPorts(members, approved, neighbors, management(firewall), access.policy(), sshPorts);
    }

    private static List<Cidr> management(Enabled.Facts facts) {
        return facts.cluster().stream()
                .flatMap(file -> file.sets().getOrDefault(FirewallEdit.MANAGEMENT, List.of()).stream())
                .filter(entry -> !entry.excluded())
                .flatMap(entry -> entry.network().stream())
                .filter(network -> !ExposedPorts.isLargeShare(AddressSet.of(network)))
                .toList();
    }

    /** The networks that the policy approves or that the cluster needs. The members must be known. */
    private static List<Cidr> approvedNetworks(Enabled.Facts facts, RequiredAccess access) {
        NetworkEnvironment environment = access.environment();
        Policy policy = access.policy();
        List<Cidr> approved = new ArrayList<>(LOOPBACK);
        approved.addAll(environment.clusterNetworks());
        approved.addAll(environment.storageNetworks());
        memberHosts(access.membership())
                .flatMap(host -> environment.resolve(host).stream())
                .forEach(approved::add);
        approved.addAll(environment.ownAddresses());
        approved.addAll(OutdatedLines.unseenMembers(access.membership(), environment, access.management()));
        ownSubnets(facts)
                .filter(subnet -> LocalSubnet.isApproved(subnet, policy))
                .filter(subnet -> !LocalSubnet.unchosen(facts, policy).contains(subnet))
                .forEach(approved::add);
        // Only the policy can approve a large part of the internet, not a file on the node.
        approved.removeIf(network -> ExposedPorts.isLargeShare(AddressSet.of(network.isIpv6(), List.of(network))));
        approved.addAll(access.adminNetworks());
        return approved;
    }

    /** The addresses and host names of the members in pmxcfs and in corosync.conf. */
    private static Stream<String> memberHosts(Membership membership) {
        Stream<String> mainAddresses =
                membership.members().orThrow().nodes().values().stream().flatMap(node -> node.ip().stream());
        Stream<String> linkAddresses = membership.corosync().stream()
                .flatMap(conf -> conf.nodes().stream())
                .flatMap(node -> node.addresses().stream());
        return Stream.concat(mainAddresses, linkAddresses);
    }

    private static Stream<Cidr> ownSubnets(Enabled.Facts facts) {
        return Stream.concat(LocalSubnet.of(facts).stream(), LocalSubnet.detected(facts));
    }

    private static Verdict evaluate(Enabled.Facts firewall, PacketFilter filter, ExposedPorts ports, Policy policy) {
        List<OpenPort> open = ports.open();
        RequiredAccess access = RequiredAccess.of(firewall, policy).orThrow();
        OutdatedLines marked = OutdatedLines.NONE;
        try {
            marked = OutdatedLines.of(access);
        } catch (FirewallRefusal refusal) {
            if (open.isEmpty()) {
                return unknown(
                        "holdfast's lines in the firewall could not be compared: %s",
                        refusal.refused().why());
            }
        }
        if (!open.isEmpty()) {
            boolean isListIgnored = filter.ignoresProxyAccessList()
                    && open.stream().anyMatch(port -> port.port() == policy.get(PolicyKeys.PVEPROXY_PORT));
            OpenServices fault = new OpenServices(open, cause(open.getFirst(), firewall), isListIgnored);
            Remedy remedy = DisableOpenRules.remedy(firewall, access, filter, open, marked);
            return fault.failure(access).evidence(ports.evidence()).remedy(fault.withAdvice(remedy));
        }
        OutdatedAccess outdated = new OutdatedAccess(outdatedOpenings(access), marked);
        if (!outdated.described().isEmpty()) {
            return outdated.failure().remedy(DisableOpenRules.remedy(firewall, access, filter, open, marked));
        }
        if (!ports.uncertain().isEmpty()) {
            return undetermined(ports.uncertain());
        }
        if (!filter.unrecognized().isEmpty()) {
            return Verdict.unrecognized(filter.unrecognized());
        }
        return pass("TCP and unauthenticated UDP services are %s", describeReach(firewall, access, ports))
                .and(describeOpenings(access))
                .evidence(passEvidence(access), "ss -tulnp; iptables-save; nft list ruleset")
                .exempting(PolicyKeys.FIREWALL_PUBLIC_PORTS, policy.get(PolicyKeys.FIREWALL_PUBLIC_PORTS));
    }

    private static List<String> outdatedOpenings(RequiredAccess access) {
        return PolicyRules.outdated(access).stream()
                .flatMap(rule -> Opening.writtenAs(rule).stream())
                .map(Opening::toString)
                .toList();
    }

    private static Verdict undetermined(List<OpenPort> uncertain) {
        OpenPort first = uncertain.getFirst();
        String cause =
                first.rule().map(rule -> Clean.line(rule, TextSize.VALUE)).orElse("more rules than can be evaluated");
        List<String> rules = uncertain.stream()
                .flatMap(port -> port.rule().stream())
                .distinct()
                .toList();
        return unknown(
                        "cannot determine whether %s can reach %s: it depends on %s",
                        first.sources(), first.service(), cause)
                .loading(ProxyAccess.advisedBy(first.rule()))
                .evidence(rules);
    }

    private static String describeReach(Enabled.Facts firewall, RequiredAccess access, ExposedPorts ports) {
        List<String> subnets = ownSubnets(firewall)
                .distinct()
                .filter(ports::isReachedFrom)
                .map(Cidr::shortest)
                .toList();
        String text = access.hasAdminNetworks()
                ? "reachable only by administrators, cluster members and storage servers"
                : "not open to the internet";
        if (!subnets.isEmpty()) {
            text += access.hasAdminNetworks() ? ", and from" : ", but reachable from";
            text += " the node's own subnet " + Plural.list(subnets, 5);
        }
        return ports.servesInternalDns() ? text + "; DNS is also open to the node's internal networks" : text;
    }

    private static String describeOpenings(RequiredAccess access) {
        List<String> openings =
                access.openings().stream().map(Opening::toString).toList();
        return openings.isEmpty() ? "" : "; the policy also approves " + Plural.list(openings, 10);
    }

    private static String passEvidence(RequiredAccess access) {
        if (access.hasAdminNetworks()) {
            return "no listening port is accepted from an unapproved address";
        }
        boolean hasPrivateServices =
                !access.policy().get(PolicyKeys.FIREWALL_PRIVATE_SERVICES).isEmpty();
        return "no listening port is accepted from a public address"
                + (hasPrivateServices ? ", and no private service from an unapproved one" : "");
    }

    /** Names the rule as the user wrote it, or else as the kernel lists it. */
    private static Optional<String> cause(OpenPort port, Enabled.Facts firewall) {
        ReachModel reach = new ReachModel(
                firewall.clusterOrEmpty(),
                firewall.hostOrEmpty(),
                Optional.empty(),
                firewall.usesNftables(),
                firewall.inputPolicy());
        return reach.origin(port)
                .map(FirewallFile.Rule::where)
                .or(() -> causeInManagementSet(port, firewall))
                .or(port::rule);
    }

    /** Names the entry or the subnet, if the kernel's rule is the one for the IP set 'management'. */
    private static Optional<String> causeInManagementSet(OpenPort port, Enabled.Facts firewall) {
        if (port.rule().filter(ReachModel.MANAGEMENT_SET.asPredicate()).isEmpty()) {
            return Optional.empty();
        }
        List<FirewallFile.Entry> entries = OpenRules.entries(firewall.clusterOrEmpty(), List.of(port));
        if (!entries.isEmpty()) {
            return Optional.of(OpenRules.where(entries.getFirst()));
        }
        return LocalSubnet.of(firewall).stream()
                .filter(subnet ->
                        port.untrusted().first().filter(subnet::contains).isPresent())
                .map(subnet -> "Proxmox VE's default for the node's own subnet " + subnet.shortest())
                .findFirst();
    }

    /**
     * Services that unapproved addresses can reach.
     *
     * @param cause the rule that opens the first port
     * @param isListIgnored whether pveproxy is among them, and cannot read its access list
     */
    private record OpenServices(List<OpenPort> ports, Optional<String> cause, boolean isListIgnored) {

        Verdict.Fail failure(RequiredAccess access) {
            return FaultId.addTo(fail("%s", text()), ports.stream().map(OpenPort::id))
                    .expected(expected(access))
                    .actual(actual());
        }

        /** Builds one clause for each group of addresses, the widest first. */
        private String text() {
            Map<String, Set<String>> servicesBySources = new LinkedHashMap<>();
            for (OpenPort port : ports) {
                servicesBySources
                        .computeIfAbsent(port.sources(), _ -> new LinkedHashSet<>())
                        .add(port.service());
            }
            String clauses = servicesBySources.entrySet().stream()
                    .limit(3)
                    .map(entry -> "%s can reach %s".formatted(entry.getKey(), String.join(", ", entry.getValue())))
                    .collect(Collectors.joining("; "));
            String rule = cause.map(text -> " (allowed by " + Clean.line(text, TextSize.VALUE) + ")")
                    .orElse(" (no rule blocks it)");
            return clauses + rule + (isListIgnored ? LIST_IGNORED : "");
        }

        private String expected(RequiredAccess access) {
            if (access.hasAdminNetworks()) {
                return "access only for administrators, cluster members and storage servers";
            }
            return ports.stream().allMatch(port -> port.isPrivate(access.policy()))
                    ? "access only for the sources in firewall.private_services"
                    : "not open to the internet; list the approved networks in firewall.admin_networks in the policy";
        }

        private String actual() {
            return ports.stream()
                    .map(port -> port.service() + " from " + port.sources())
                    .distinct()
                    .collect(Collectors.joining("; "));
        }

        Remedy withAdvice(Remedy remedy) {
            if (!isListIgnored) {
                return remedy;
            }
            return remedy.advising(Stream.concat(Stream.of(READ_LIST), remedy.advice().stream())
                    .toList());
        }
    }

    /**
     * Access that an earlier fix has allowed, and that the policy no longer approves.
     *
     * @param openings the rules in host.fw for former entries of the policy
     * @param marked the lines for former admin networks and members
     */
    private record OutdatedAccess(List<String> openings, OutdatedLines marked) {

        List<String> described() {
            return Stream.concat(openings.stream(), marked.described().stream()).toList();
        }

        Verdict.Fail failure() {
            String place = marked.described().isEmpty() ? "host.fw" : "the firewall";
            String listed = Plural.list(described(), 5);
            return fail("%s still allows %s, which the policy no longer approves", place, listed)
                    .comparedOn("no-longer-approved", described())
                    .severity(severity())
                    .expected("no rule for an entry that was removed from the policy")
                    .actual(listed);
        }

        private Severity severity() {
            return openings.isEmpty() && marked.onlyAllowsPing() ? Severity.LOW : Severity.MEDIUM;
        }
    }
}
