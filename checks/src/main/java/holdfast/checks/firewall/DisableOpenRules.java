package holdfast.checks.firewall;

import static holdfast.remote.remedy.Remedy.refused;

import holdfast.audit.check.Verdict;
import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.checks.firewall.FirewallEdit.AddManagement;
import holdfast.checks.firewall.FirewallEdit.AddRules;
import holdfast.checks.firewall.FirewallEdit.DisableRules;
import holdfast.checks.firewall.FirewallEdit.Entry;
import holdfast.checks.firewall.FirewallEdit.RemoveManagement;
import holdfast.checks.firewall.FirewallFile.Rule;
import holdfast.checks.firewall.FirewallLines.Kind;
import holdfast.checks.firewall.FirewallObstacles.Harm;
import holdfast.checks.firewall.NetworkEnvironment.Listener;
import holdfast.model.accounts.AccessEffect;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.PacketFilter;
import holdfast.model.netfilter.TrafficObservation;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.EditException;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The fix that disables rules which open management ports to untrusted addresses. It first adds the networks that need
 * access to the IP set 'management', which opens the same ports. It removes the {@link OutdatedLines} even if other
 * lines need a decision.
 */
final class DisableOpenRules {

    private DisableOpenRules() {}

    static Remedy remedy(
            Enabled.Facts facts,
            RequiredAccess present,
            PacketFilter filter,
            List<OpenPort> openPorts,
            OutdatedLines outdated) {
        if (new Enabled().evaluateFixed(facts, present.policy()) instanceof Verdict.Fail fail) {
            return refused(
                    "firewall.enabled must pass first: " + fail.because(),
                    Advice.holdfast("fix the firewall first", "fix --checks firewall.enabled"));
        }
        Remedy entire = closing(facts, present, filter, openPorts, outdated, Optional.empty());
        OutdatedLines removable = new OutdatedLines(outdated.entries(), outdated.rules(), List.of());
        boolean hasRemovals = !removable.equals(OutdatedLines.NONE)
                || !PolicyRules.outdated(present).isEmpty();
        return entire instanceof Remedy.Refused rest
                        && hasRemovals
                        && closing(facts, present, filter, List.of(), removable, Optional.of(rest))
                                instanceof Remedy.Steps part
                ? part
                : entire;
    }

    /**
     * Closes these ports, and removes the outdated lines.
     *
     * @param rest why the other ports stay open
     */
    private static Remedy closing(
            Enabled.Facts facts,
            RequiredAccess present,
            PacketFilter filter,
            List<OpenPort> openPorts,
            OutdatedLines outdated,
            Optional<Remedy.Refused> rest) {
        OpenRules lines = new OpenRules(facts, present, filter, openPorts, outdated);
        if (present.policy().get(PolicyKeys.FIREWALL_ADMIN_NETWORKS).isEmpty()
                && !openPorts.isEmpty()
                && (!openPorts.stream().allMatch(port -> port.isPrivate(present.policy()))
                        || lines.mayAdmitAdministrators())) {
            return refused(
                    "the policy sets no firewall.admin_networks, so other administrators would be locked out",
                    PolicyEntry.add(PolicyKeys.FIREWALL_ADMIN_NETWORKS, PolicyEntry.Placeholder.NETWORK)
                            .step("before you scan again, list the administrators' networks in the policy"));
        }
        FirewallObstacles obstacles = new FirewallObstacles(present);
        try {
            outdated.kept()
                    .forEach(line -> obstacles.add(Harm.LOCKOUT, line.why()).advising(line.advice()));
            Optional<LocalSubnet> subnet = LocalSubnet.unapproved(facts, present)
                    .filter(local -> openPorts.stream().anyMatch(port -> reaches(local.subnet(), port)));
            if (lines.needsOperator()) {
                lines.refuse(obstacles);
            }
            refuseOthers(
                    new ForeignRules(present, obstacles),
                    openPorts.stream()
                            .filter(port -> port.through().isPresent()
                                    || isForeign(port)
                                    || !(lines.explains(port)
                                            || subnet.filter(local -> reaches(local.subnet(), port))
                                                    .isPresent()))
                            .toList());
            List<Change> alias = subnet.isEmpty()
                    ? List.of()
                    : List.of(new Change.EditFile(
                            EnableFirewall.CLUSTER_FILE, subnet.get().restriction(), true));
            if (!obstacles.isEmpty()) {
                return obstacles.refusal();
            }
            RequiredAccess remaining = subnet.isPresent() ? lines.without().withoutSubnet() : lines.without();
            List<Change> changes = new ArrayList<>();
            List<String> entries =
                    outdated.entries().stream().map(FirewallFile.Entry::text).toList();
            MissingLines successors = new MissingLines(present, remaining.reach(facts.configured()));
            RequiredAccess callers = keepClients(remaining, successors, entries, changes, obstacles);
            changes.addAll(alias);
            if (!entries.isEmpty()) {
                changes.add(new Change.EditFile(EnableFirewall.CLUSTER_FILE, new RemoveManagement(entries), true)
                        .manual(outdated.entries().stream()
                                .map(OpenRules::deletion)
                                .collect(Collectors.joining("\n"))));
            }
            disable(facts, present, lines.rules(), changes);
            if (!obstacles.isEmpty()) {
                return obstacles.refusal();
            }
            ReachModel after = callers.reach(facts.configured());
            AccessEffect access = new PortRules(
                            callers,
                            Optional.of(present.reach(facts.configured())),
                            after,
                            callers.additions(after, obstacles).stream()
                                    .map(Entry::network)
                                    .toList(),
                            openPorts)
                    .compare(false);
            Remedy.Steps described = described(
                    outdated.namedIn(
                            new Activation(facts, callers).reloaded(changes).describing(access)),
                    facts,
                    callers,
                    lines.rules().stream()
                            .filter(rule -> !outdated.rules().contains(rule))
                            .toList(),
                    subnet);
            Remedy.Steps steps = rest.map(described::leaving).orElse(described);
            return steps.given(Change.Precondition.keeps(
                    "(%s) && (%s)".formatted(Tunnels.QUERY, TrafficObservation.QUERY),
                    "the fix may block clients of " + callers.node(),
                    new WithObserved(
                            steps,
                            callers,
                            callers.sshClients(),
                            present.reach(facts.configured()),
                            callers.reach(facts.configured()),
                            Tunnels.Routes.of(filter))));
        } catch (FirewallRefusal refusal) {
            obstacles.add(Harm.EXPOSURE, refusal);
            return obstacles.refusal();
        }
    }

    private static boolean reaches(Cidr network, OpenPort port) {
        return !port.untrusted()
                .and(AddressSet.of(port.untrusted().isIpv6(), List.of(network)))
                .isEmpty();
    }

    private static boolean isForeign(OpenPort port) {
        return port.rule()
                .filter(rule -> rule.matches("-A (?!PVEFW-|GROUP-).*"))
                .isPresent();
    }

    /** Adds the ports that no line of the firewall's files opens. */
    private static void refuseOthers(ForeignRules foreign, List<OpenPort> ports) throws FirewallRefusal {
        List<OpenPort> direct =
                ports.stream().filter(port -> port.through().isEmpty()).toList();
        foreign.narrow(
                        "a rule outside cluster.fw and host.fw opens "
                                + Plural.list(
                                        direct.stream()
                                                .map(OpenPort::service)
                                                .distinct()
                                                .toList(),
                                        8),
                        direct.stream()
                                .map(port -> port.rule().orElse("see holdfast firewall can"))
                                .toList())
                .ifPresent(reason -> direct.stream()
                        .filter(port -> !port.isPublic())
                        .forEach(port -> reason.approving(
                                port.transport().word(),
                                port.port(),
                                port.untrusted().networks(64))));
        for (OpenPort port : ports) {
            if (port.through().isPresent()) {
                foreign.obstacles()
                        .add(
                                Harm.EXPOSURE,
                                "a NAT rule redirects port %d to this service, and holdfast does not edit NAT rules"
                                        .formatted(port.through().get()))
                        .advising("add a copy of this rule for each of the sources %s, and only then remove it: %s"
                                .formatted(
                                        Cidr.list(foreign.access().essentialClients()),
                                        Clean.line(port.rule().orElse("see holdfast firewall can"), 200)));
            }
        }
    }

    /**
     * Adds the edits that allow the required clients, and returns the files after them.
     *
     * @param outdated the entries of the IP set 'management' that the fix removes
     */
    private static RequiredAccess keepClients(
            RequiredAccess rest,
            MissingLines successors,
            List<String> outdated,
            List<Change> changes,
            FirewallObstacles obstacles)
            throws FirewallRefusal {
        ReachModel reach = successors.reach();
        List<String> first = new ArrayList<>(PolicyRules.missing(rest, reach, obstacles));
        // A member that removes a shared rule must replace it for the other members too.
        List<String> shared = new ArrayList<>();
        (successors.isShared(Mark.SSH_PORT) ? shared : first)
                .addAll(new ServicesInUse(rest, reach, obstacles).sshPortRules());
        if (!first.isEmpty()) {
            changes.add(new Change.EditFile(
                    EnableFirewall.hostFile(rest.membership()), new AddRules(Kind.HOST, first, true), true));
        }
        if (!shared.isEmpty()) {
            changes.add(new Change.EditFile(EnableFirewall.CLUSTER_FILE, new AddRules(Kind.CLUSTER, shared), true));
        }
        changes.addAll(successors.changes());
        RequiredAccess callers = rest.withFirstRules(first).withRules(shared, List.of());
        List<Entry> additions = callers.additions(callers.reach(reach.policy()), obstacles);
        if (!additions.isEmpty()) {
            changes.add(new Change.EditFile(EnableFirewall.CLUSTER_FILE, new AddManagement(additions, outdated), true));
        }
        return callers;
    }

    private static void disable(Enabled.Facts facts, RequiredAccess access, List<Rule> rules, List<Change> changes)
            throws FirewallRefusal {
        for (Kind kind : List.of(Kind.CLUSTER, Kind.HOST)) {
            DisableRules edit = new DisableRules(
                    kind,
                    rules.stream()
                            .filter(rule -> rule.file().equals(kind.file))
                            .map(Rule::text)
                            .distinct()
                            .toList());
            try {
                edit.apply(kind == Kind.CLUSTER ? facts.clusterText() : facts.hostText());
            } catch (EditException e) {
                throw new FirewallRefusal(e.why(), "then scan again");
            }
            if (!edit.rules().isEmpty()) {
                changes.add(new Change.EditFile(
                        kind == Kind.CLUSTER
                                ? EnableFirewall.CLUSTER_FILE
                                : EnableFirewall.hostFile(access.membership()),
                        edit,
                        true));
            }
        }
    }

    private static Remedy.Steps described(
            Remedy.Steps plain,
            Enabled.Facts facts,
            RequiredAccess callers,
            List<Rule> rules,
            Optional<LocalSubnet> subnet) {
        List<Opening> outdated =
                rules.stream().flatMap(rule -> Opening.writtenAs(rule).stream()).toList();
        Remedy.Steps steps = plain.caveat("a connection that is open stays open until its client or service restarts");
        if (outdated.size() < rules.size() || subnet.isPresent()) {
            steps = steps.noting(
                    "ports 22, 8006, 3128 and 5900 to 5999 stay open to the IP set 'management'%s",
                    subnet.isPresent() ? "" : " and to the node's own subnet " + Cidr.list(LocalSubnet.of(facts)));
        }
        return callers.environment()
                .notingTunnel(withSourceAdvice(subnet.isPresent() ? subnet.get().described(steps) : steps, rules));
    }

    /**
     * Adds the observed traffic that the fix ends, and refuses to close the port of an administrators' tunnel.
     *
     * @param required the clients that are or will be in the IP set 'management'
     */
    private record WithObserved(
            Remedy.Steps steps,
            RequiredAccess access,
            List<Cidr> required,
            ReachModel before,
            ReachModel after,
            Tunnels.Routes routes)
            implements Function<List<String>, Remedy> {
        @Override
        public Remedy apply(List<String> output) {
            Sections sections = Sections.parse(String.join("\n", output));
            TrafficFindings findings = new TrafficFindings(access);
            new ObservedTraffic(access, sections, findings).name(this::ends, flow -> true, true);
            try {
                new Tunnels(access, after, routes, findings.obstacles()).verify(sections, this::sources);
            } catch (FirewallRefusal refusal) {
                return refusal.refused();
            }
            return findings.addTo(steps);
        }

        private List<Tunnels.Sources> sources(Listener socket) {
            return Stream.of(false, true)
                    .map(ipv6 -> {
                        boolean isManaged = socket.protocol().equals("tcp") && after.managed(socket.port());
                        AddressSet kept =
                                accepted(after, socket, ipv6).or(AddressSet.of(ipv6, isManaged ? required : List.of()));
                        return new Tunnels.Sources(
                                kept, accepted(before, socket, ipv6).minus(kept));
                    })
                    .toList();
        }

        private static AddressSet accepted(ReachModel reach, Listener socket, boolean ipv6) {
            return reach.activeRules()
                    .filter(rule -> ReachModel.accepts(rule, socket.protocol(), socket.port()))
                    .flatMap(rule -> reach.sources(rule, ipv6).stream())
                    .reduce(AddressSet.none(ipv6), AddressSet::or);
        }

        private boolean ends(TrafficObservation.Flow flow) {
            Cidr source = Cidr.of(flow.source());
            int port = flow.connection().port();
            return flow.protocol().equals("tcp")
                    && before.tcp(source, port) instanceof ReachModel.Decision.Allowed
                    && !(after.tcp(source, port) instanceof ReachModel.Decision.Allowed)
                    && required.stream().noneMatch(network -> network.covers(source));
        }
    }

    /** A rule with a source may be intended, so the advice first says how to keep it. */
    private static Remedy.Steps withSourceAdvice(Remedy.Steps planned, List<Rule> disabled) {
        Remedy.Steps steps = planned;
        List<CharSequence> advice = new ArrayList<>();
        for (Rule rule : disabled) {
            if (rule.parameter("source").isPresent() && Opening.writtenAs(rule).isEmpty()) {
                advice.add(
                        "%s allows this access: if that is intended, add its port and source to firewall.private_services, and skip the steps below"
                                .formatted(Clean.line(rule.where())));
                steps = steps.noting(
                        "%s will be disabled; to keep it, add its port and source to firewall.private_services",
                        Clean.line(rule.where()));
            }
        }
        advice.addAll(steps.advice());
        return steps.advising(advice);
    }
}
