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

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_RULE_LENGTH = 200;

    private static final String UNKNOWN_RULE = "see holdfast firewall can";

    private final Enabled.Facts facts;
    private final PacketFilter filter;
    private final List<OpenPort> openPorts;
    private final OutdatedLines outdated;
    private final OpenRules openRules;
    private final FirewallObstacles obstacles;

    /** The required clients, and the firewall's files before the fix. */
    private final RequiredAccess current;

    private DisableOpenRules(
            Enabled.Facts facts,
            RequiredAccess current,
            PacketFilter filter,
            List<OpenPort> openPorts,
            OutdatedLines outdated) {
        this.facts = facts;
        this.current = current;
        this.filter = filter;
        this.openPorts = openPorts;
        this.outdated = outdated;
        this.openRules = new OpenRules(facts, current, filter, openPorts, outdated);
        this.obstacles = new FirewallObstacles(current);
    }

    static Remedy remedy(
            Enabled.Facts facts,
            RequiredAccess current,
            PacketFilter filter,
            List<OpenPort> openPorts,
            OutdatedLines outdated) {
        if (new Enabled().evaluateFixed(facts, current.policy()) instanceof Verdict.Fail fail) {
            return refused(
                    "firewall.enabled must pass first: " + fail.because(),
                    Advice.holdfast("fix the firewall first", "fix --checks firewall.enabled"));
        }
        Remedy complete =
                new DisableOpenRules(facts, current, filter, openPorts, outdated).plan(/* unfixed= */ Optional.empty());
        OutdatedLines removable = new OutdatedLines(outdated.entries(), outdated.rules(), /* kept= */ List.of());
        boolean hasRemovals = !removable.equals(OutdatedLines.NONE)
                || !PolicyRules.outdated(current).isEmpty();
        if (complete instanceof Remedy.Refused refusal && hasRemovals) {
            Remedy removalsOnly = new DisableOpenRules(facts, current, filter, /* openPorts= */ List.of(), removable)
                    .plan(Optional.of(refusal));
            if (removalsOnly instanceof Remedy.Steps) {
                return removalsOnly;
            }
        }
        return complete;
    }

    /**
     * Closes the open ports, and removes the outdated lines.
     *
     * @param unfixed why other ports stay open
     */
    private Remedy plan(Optional<Remedy.Refused> unfixed) {
        if (mayLockOutAdministrators()) {
            return refused(
                    "the policy sets no firewall.admin_networks, so other administrators would be locked out",
                    PolicyEntry.add(PolicyKeys.FIREWALL_ADMIN_NETWORKS, PolicyEntry.Placeholder.NETWORK)
                            .step("before you scan again, list the administrators' networks in the policy"));
        }
        try {
            return stepsOrRefusal(unfixed);
        } catch (FirewallRefusal refusal) {
            obstacles.add(Harm.EXPOSURE, refusal);
            return obstacles.refusal();
        }
    }

    private boolean mayLockOutAdministrators() {
        if (current.hasAdminNetworks() || openPorts.isEmpty()) {
            return false;
        }
        boolean arePrivateServices = openPorts.stream().allMatch(port -> port.isPrivate(current.policy()));
        return !arePrivateServices || openRules.mayAdmitAdministrators();
    }

    private Remedy stepsOrRefusal(Optional<Remedy.Refused> unfixed) throws FirewallRefusal {
        Optional<LocalSubnet> subnet = LocalSubnet.unapproved(facts, current)
                .filter(local -> openPorts.stream().anyMatch(port -> reaches(local.subnet(), port)));
        refuseManualWork(subnet);
        List<Change> subnetEdits = subnet.isEmpty()
                ? List.of()
                : List.of(Change.editLive(
                        EnableFirewall.CLUSTER_FILE, subnet.get().restriction()));
        if (!obstacles.isEmpty()) {
            return obstacles.refusal();
        }

        // The edits that allow the required clients come before those that remove access.
        RequiredAccess closed =
                subnet.isPresent() ? openRules.withoutLines().withoutSubnet() : openRules.withoutLines();
        List<Change> changes = new ArrayList<>();
        RequiredAccess planned = allowRequiredClients(closed, changes);
        changes.addAll(subnetEdits);
        removeOutdatedEntries(changes);
        disableRules(changes);
        if (!obstacles.isEmpty()) {
            return obstacles.refusal();
        }

        AccessEffect effect = accessEffect(planned);
        Remedy.Steps reloaded = new Activation(facts, planned).reloaded(changes).describing(effect);
        Remedy.Steps described = withNotes(outdated.namedIn(reloaded), planned, subnet);
        return withTrafficQuery(unfixed.map(described::leaving).orElse(described), planned);
    }

    /** Adds an obstacle for each line or rule that the operator has to change. */
    private void refuseManualWork(Optional<LocalSubnet> subnet) throws FirewallRefusal {
        outdated.kept().forEach(line -> obstacles.add(Harm.LOCKOUT, line.why()).advising(line.advice()));
        if (openRules.needsOperator()) {
            openRules.refuse(obstacles);
        }
        List<OpenPort> unfixable =
                openPorts.stream().filter(port -> !isFixable(port, subnet)).toList();
        refuseForeignRules(
                unfixable.stream().filter(port -> port.through().isEmpty()).toList());
        for (OpenPort port : unfixable) {
            if (port.through().isPresent()) {
                refuseRedirect(port, port.through().get());
            }
        }
    }

    /** Whether a line of the firewall's files, or the default access of the node's subnet, opens the port. */
    private boolean isFixable(OpenPort port, Optional<LocalSubnet> subnet) {
        if (port.through().isPresent() || isForeign(port)) {
            return false;
        }
        return openRules.explains(port)
                || subnet.filter(local -> reaches(local.subnet(), port)).isPresent();
    }

    private static boolean reaches(Cidr network, OpenPort port) {
        return port.untrusted().overlaps(AddressSet.of(port.untrusted().isIpv6(), List.of(network)));
    }

    private static boolean isForeign(OpenPort port) {
        return port.rule()
                .filter(rule -> rule.matches("-A (?!PVEFW-|GROUP-).*"))
                .isPresent();
    }

    /** Adds the ports that no line of the firewall's files opens. */
    private void refuseForeignRules(List<OpenPort> ports) throws FirewallRefusal {
        List<String> services = ports.stream().map(OpenPort::service).distinct().toList();
        List<String> rules =
                ports.stream().map(port -> port.rule().orElse(UNKNOWN_RULE)).toList();
        String why = "a rule outside cluster.fw and host.fw opens " + Plural.list(services, 8);
        Optional<FirewallObstacles.Reason> reason = new ForeignRules(current, obstacles).narrow(why, rules);
        for (OpenPort port : ports) {
            if (reason.isPresent() && !port.isPublic()) {
                List<Cidr> sources = port.untrusted().networks(64);
                reason.get().approving(port.transport().word(), port.port(), sources);
            }
        }
    }

    private void refuseRedirect(OpenPort port, int redirectedPort) throws FirewallRefusal {
        String why = "a NAT rule redirects port %d to this service, and holdfast does not edit NAT rules"
                .formatted(redirectedPort);
        FirewallObstacles.Reason reason = obstacles.add(Harm.EXPOSURE, why);
        String rule = Clean.line(port.rule().orElse(UNKNOWN_RULE), SAVED_PLAN_RULE_LENGTH);
        reason.advising("add a copy of this rule for each of the sources %s, and only then remove it: %s"
                .formatted(Cidr.list(current.essentialClients()), rule));
    }

    /**
     * Adds the edits that allow the required clients, and returns the files after them.
     *
     * @param closed the files without the lines that open the ports
     */
    private RequiredAccess allowRequiredClients(RequiredAccess closed, List<Change> changes) throws FirewallRefusal {
        ReachModel reach = closed.reach(facts.inputPolicy());
        MissingLines missingLines = new MissingLines(current, reach);
        List<String> hostRules = new ArrayList<>(PolicyRules.missing(closed, reach, obstacles));
        List<String> clusterRules = new ArrayList<>();
        List<String> sshRules = new ServicesInUse(closed, reach, obstacles).sshPortRules();
        if (missingLines.isShared(Mark.SSH_PORT)) {
            // A member that removes a shared rule must replace it for the other members too.
            clusterRules.addAll(sshRules);
        } else {
            hostRules.addAll(sshRules);
        }
        if (!hostRules.isEmpty()) {
            changes.add(Change.editLive(current.path(Kind.HOST), AddRules.atTop(Kind.HOST, hostRules)));
        }
        if (!clusterRules.isEmpty()) {
            changes.add(Change.editLive(EnableFirewall.CLUSTER_FILE, new AddRules(Kind.CLUSTER, clusterRules)));
        }
        changes.addAll(missingLines.changes());

        RequiredAccess planned = closed.withFirstRules(hostRules).withRules(clusterRules, List.of());
        List<Entry> additions = planned.planManagementEntries(planned.reach(facts.inputPolicy()), obstacles);
        if (!additions.isEmpty()) {
            changes.add(Change.editLive(EnableFirewall.CLUSTER_FILE, new AddManagement(additions, outdatedEntries())));
        }
        return planned;
    }

    /** Returns the lines of the IP set 'management' that the fix removes. */
    private List<String> outdatedEntries() {
        return outdated.entries().stream().map(FirewallFile.Entry::text).toList();
    }

    private void removeOutdatedEntries(List<Change> changes) {
        if (!outdated.entries().isEmpty()) {
            String commands =
                    outdated.entries().stream().map(OpenRules::deletion).collect(Collectors.joining("\n"));
            changes.add(Change.editLive(EnableFirewall.CLUSTER_FILE, new RemoveManagement(outdatedEntries()))
                    .manual(commands));
        }
    }

    private void disableRules(List<Change> changes) throws FirewallRefusal {
        for (Kind kind : List.of(Kind.CLUSTER, Kind.HOST)) {
            List<String> rules = openRules.rules().stream()
                    .filter(rule -> rule.file().equals(kind.file))
                    .map(Rule::text)
                    .distinct()
                    .toList();
            DisableRules edit = new DisableRules(kind, rules);
            try {
                // A file that cannot be edited is refused now, and does not fail halfway through the fix.
                edit.apply(facts.text(kind));
            } catch (EditException e) {
                throw new FirewallRefusal(e.why(), "then scan again");
            }
            if (!rules.isEmpty()) {
                changes.add(Change.editLive(current.path(kind), edit));
            }
        }
    }

    private AccessEffect accessEffect(RequiredAccess planned) throws FirewallRefusal {
        ReachModel before = current.reach(facts.inputPolicy());
        ReachModel after = planned.reach(facts.inputPolicy());
        List<Cidr> added = planned.planManagementEntries(after, obstacles).stream()
                .map(Entry::network)
                .toList();
        return new PortRules(planned, Optional.of(before), after, added, openPorts).compare();
    }

    private Remedy.Steps withNotes(Remedy.Steps plain, RequiredAccess planned, Optional<LocalSubnet> subnet) {
        List<Rule> disabled = openRules.rules().stream()
                .filter(rule -> !outdated.rules().contains(rule))
                .toList();
        boolean disablesUnmarkedRule =
                disabled.stream().anyMatch(rule -> Opening.writtenAs(rule).isEmpty());
        Remedy.Steps steps = plain.caveat("a connection that is open stays open until its client or service restarts");
        if (disablesUnmarkedRule || subnet.isPresent()) {
            String ownSubnet =
                    subnet.isPresent() ? "" : " and to the node's own subnet " + Cidr.list(LocalSubnet.of(facts));
            steps = steps.noting(
                    "ports 22, 8006, 3128 and 5900 to 5999 stay open to the IP set 'management'%s", ownSubnet);
        }
        if (subnet.isPresent()) {
            steps = subnet.get().described(steps);
        }
        return planned.environment().notingTunnel(withSourceAdvice(steps, disabled));
    }

    private Remedy.Steps withTrafficQuery(Remedy.Steps steps, RequiredAccess planned) throws FirewallRefusal {
        ReachModel before = current.reach(facts.inputPolicy());
        ReachModel after = planned.reach(facts.inputPolicy());
        return steps.given(Change.Precondition.keeps(
                "(%s) && (%s)".formatted(Tunnels.QUERY, TrafficObservation.QUERY),
                "the fix may block clients of " + planned.node(),
                new WithObserved(steps, planned, planned.sshClients(), before, after, Tunnels.Routes.of(filter))));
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
            new ObservedTraffic(access, sections, findings).reportBlocked(this::isBlocked, _ -> true);
            try {
                new Tunnels(access, after, routes, findings.obstacles()).verify(sections, this::sources);
            } catch (FirewallRefusal refusal) {
                return refusal.refused();
            }
            return findings.addTo(steps);
        }

        private List<Tunnels.Sources> sources(Listener socket) {
            return Stream.of(false, true).map(ipv6 -> sources(socket, ipv6)).toList();
        }

        private Tunnels.Sources sources(Listener socket, boolean ipv6) {
            boolean isManaged = socket.isTcp() && after.isManagementPort(socket.port());
            AddressSet management = AddressSet.of(ipv6, isManaged ? required : List.of());
            AddressSet kept = accepted(after, socket, ipv6).or(management);
            AddressSet lost = accepted(before, socket, ipv6).minus(kept);
            return new Tunnels.Sources(kept, lost);
        }

        private static AddressSet accepted(ReachModel reach, Listener socket, boolean ipv6) {
            return reach.activeRules()
                    .filter(rule -> ReachModel.accepts(rule, socket.protocol(), socket.port()))
                    .flatMap(rule -> reach.sources(rule, ipv6).stream())
                    .reduce(AddressSet.none(ipv6), AddressSet::or);
        }

        private boolean isBlocked(TrafficObservation.Flow flow) {
            Cidr source = Cidr.of(flow.source());
            int port = flow.connection().port();
            return flow.protocol().equals("tcp")
                    && before.allowsTcp(source, port)
                    && !after.allowsTcp(source, port)
                    && required.stream().noneMatch(network -> network.covers(source));
        }
    }

    /** A rule with a source may be intended, so the advice first says how to keep it. */
    private static Remedy.Steps withSourceAdvice(Remedy.Steps planned, List<Rule> disabled) {
        Remedy.Steps steps = planned;
        List<CharSequence> advice = new ArrayList<>();
        for (Rule rule : disabled) {
            if (rule.has("source") && Opening.writtenAs(rule).isEmpty()) {
                String line = Clean.line(rule.where());
                advice.add(
                        "%s allows this access: if that is intended, add its port and source to firewall.private_services, and skip the steps below"
                                .formatted(line));
                steps = steps.noting(
                        "%s will be disabled; to keep it, add its port and source to firewall.private_services", line);
            }
        }
        advice.addAll(steps.advice());
        return steps.advising(advice);
    }
}
