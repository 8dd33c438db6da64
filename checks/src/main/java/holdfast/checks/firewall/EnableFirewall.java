package holdfast.checks.firewall;

import static holdfast.remote.remedy.Remedy.refused;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.checks.firewall.FirewallEdit.AddManagement;
import holdfast.checks.firewall.FirewallEdit.AddRules;
import holdfast.checks.firewall.FirewallEdit.Entry;
import holdfast.checks.firewall.FirewallEdit.SetOption;
import holdfast.checks.firewall.FirewallLines.Kind;
import holdfast.checks.firewall.FirewallObstacles.Harm;
import holdfast.model.netfilter.FirewallPreview;
import holdfast.model.netfilter.Nat;
import holdfast.model.netfilter.ProxmoxChains;
import holdfast.model.policy.InputPolicy;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.PrivateService;
import holdfast.model.proxmox.Membership;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.EditException;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The fix that enables the firewall without locking out required clients. It first gives them access, through existing
 * rules or the IP set 'management'. It refuses if a rule or a port in use makes the change unsafe.
 */
final class EnableFirewall {

    static final String CLUSTER_FILE = "/etc/pve/firewall/cluster.fw";

    private static final String ENABLE = "pvesh set /cluster/firewall/options --enable";

    /**
     * For pve-firewall, 2 means "enabled for the next minute". proxmox-firewall, the nftables back end, accepts only 0
     * and 1.
     */
    private static final String TRIAL =
            "enable the firewall for a one-minute trial: %s 2\nif a new login works, enable it permanently: %s 1"
                    .formatted(ENABLE, ENABLE);

    private static final String CONNTRACK_ZONE = "iptables -t raw -I PREROUTING -i fwbr+ -j CT --zone 1";

    private static final Pattern PROTOCOL = Pattern.compile("(?<= -p )\\d+");

    private final Enabled.Facts facts;
    private final Policy policy;
    private final NetworkEnvironment environment;
    private final Membership membership;
    private final FirewallFile cluster;

    private final boolean nftables;
    private final FirewallObstacles obstacles;

    /** The required clients, and the firewall's files before the fix. */
    private final RequiredAccess current;

    /** The input policy after the fix. */
    private final InputPolicy targetPolicy;

    private final KnownClient.QueryResult clients;

    private EnableFirewall(Enabled.Facts facts, Policy policy, KnownClient.QueryResult clients) {
        this.facts = facts;
        this.clients = clients;
        this.policy = policy;
        this.current = RequiredAccess.of(facts, policy).orThrow();
        this.environment = current.environment();
        this.membership = current.membership();
        this.cluster = current.cluster();
        this.nftables = current.nftables();
        this.obstacles = new FirewallObstacles(current);
        InputPolicy required = policy.get(PolicyKeys.FIREWALL_INPUT_POLICY);
        this.targetPolicy = Enabled.isWeaker(facts.inputPolicy(), required) ? required : facts.inputPolicy();
    }

    static Remedy remedy(Enabled.Facts facts, Policy policy) {
        if (facts.environment() instanceof Reading.Unknown(var why)) {
            return refused(
                    "could not determine which addresses must keep access: " + why,
                    "check the connection to the node, then scan again");
        }
        if (facts.membership() instanceof Reading.Unknown(var why)) {
            return refused(
                    "the cluster members could not be determined: " + why,
                    "check the connection to the node, then scan again");
        }
        return new EnableFirewall(facts, policy, KnownClient.QueryResult.NOT_RUN).remedy();
    }

    private Remedy remedy() {
        try {
            Remedy.Steps steps = steps();
            // The last query refuses, with its own reasons too.
            return obstacles.isEmpty() || clients.hasRun() ? steps : refusalBeforeQueries(steps);
        } catch (FirewallRefusal refusal) {
            obstacles.add(Harm.LOCKOUT, refusal);
            return obstacles.refusal();
        }
    }

    /** A scan knows only some of the reasons. The refusal keeps the steps, so that a plan can run their queries. */
    private Remedy.Refused refusalBeforeQueries(Remedy.Steps steps) {
        Remedy.Refused known = obstacles.refusal();
        boolean hasQuery = steps.changes().stream()
                .anyMatch(change -> change instanceof Change.Precondition query
                        && query.keeping().isPresent());
        if (!hasQuery) {
            return known;
        }
        List<Advice> advice = new ArrayList<>(known.instead());
        advice.addFirst(Advice.holdfast("a plan lists any further reasons", "fix --checks firewall.enabled --check"));
        return new Remedy.Refused(known.reasons(), List.copyOf(advice), Optional.empty(), Optional.of(steps));
    }

    /** The rules that the fix adds: at the top of host.fw, at its end, and at the end of cluster.fw. */
    private record NewRules(List<String> first, List<String> host, List<String> cluster) {
        List<String> all() {
            return Stream.of(first, host, cluster)
                    .flatMap(List::stream)
                    .distinct()
                    .toList();
        }

        NewRules withFirst(List<String> more) {
            return new NewRules(concat(first, more), host, cluster);
        }

        NewRules withHost(List<String> more) {
            return new NewRules(first, concat(host, more), cluster);
        }

        NewRules withCluster(List<String> more) {
            return new NewRules(first, host, concat(cluster, more));
        }

        private static List<String> concat(List<String> rules, List<String> more) {
            return Stream.concat(rules.stream(), more.stream()).toList();
        }
    }

    private Remedy.Steps steps() throws FirewallRefusal {
        new ForeignRules(current, obstacles).refuse(facts);
        Traffic traffic = traffic();
        return isFiltering(traffic) ? stepsForActiveFirewall(traffic) : stepsToStartFiltering(traffic);
    }

    /** With iptables, the probe reads the kernel settings only if the firewall does not filter yet. */
    private boolean isFiltering(Traffic traffic) {
        boolean blocksByDefault = isLoaded() && facts.inputPolicy() != InputPolicy.ACCEPT;
        return blocksByDefault && (nftables || traffic.settings().isEmpty());
    }

    /** Adds only what the required clients lack. Where the firewall filters already, a closed port stays closed. */
    private Remedy.Steps stepsForActiveFirewall(Traffic traffic) throws FirewallRefusal {
        List<String> policyRules = PolicyRules.missing(current, current.reach(targetPolicy), obstacles);
        ServicesInUse beforeRules = servicesWith(current.withFirstRules(policyRules));
        NewRules rules = new NewRules(policyRules, List.of(), beforeRules.missingRules());
        RequiredAccess planned = beforeRules.access().withRules(rules.cluster(), rules.host());
        ServicesInUse afterRules = servicesWith(planned);
        List<Entry> additions = planned.planManagementEntries(afterRules.reach(), obstacles);

        afterRules.refuseInterruptions(traffic, /* undecided= */ Set.of());
        refuseOutputPolicy();
        if (!obstacles.isEmpty()) {
            // No query can withdraw these obstacles, so the refusal needs no steps.
            return Remedy.steps();
        }

        List<Change> changes = accessEdits(rules, additions, /* subnet= */ Optional.empty());
        changes.addAll(optionEdits());
        changes.addAll(new MissingLines(current, afterRules.reach()).changes());
        requireEditableFiles(changes);

        Remedy.Steps activated = new Activation(facts, current).activated(changes, traffic);
        Remedy.Steps noted = withSubnetNote(withNotes(activated, rules.all(), additions));
        return withGuestQueries(noted, afterRules, traffic)
                .describing(portRules(afterRules, additions).compare());
    }

    /** Also keeps the services in use, and compares the node's traffic before and after the fix. */
    private Remedy.Steps stepsToStartFiltering(Traffic traffic) throws FirewallRefusal {
        if (!current.hasChosenNetwork(targetPolicy)) {
            current.requireAdminNetworks();
        }
        Optional<LocalSubnet> subnet = LocalSubnet.unapproved(facts, current).filter(LocalSubnet::canBeRestricted);
        RequiredAccess restricted = subnet.isPresent() ? current.withoutSubnet() : current;

        // Find the rules and the entries of the IP set 'management' that the clients need.
        List<String> policyRules = PolicyRules.missing(restricted, restricted.reach(targetPolicy), obstacles);
        ServicesInUse beforeRules = servicesWith(restricted.withFirstRules(policyRules));
        ServiceRules services = ServiceRules.plan(beforeRules, clients);
        NewRules withoutPing = new NewRules(policyRules, services.lines(), beforeRules.missingRules());
        NewRules rules = withPingRules(withoutPing, beforeRules);
        RequiredAccess planned = beforeRules.access().withRules(rules.cluster(), rules.host());
        ServicesInUse afterRules = servicesWith(planned);
        List<Entry> additions = planned.planManagementEntries(afterRules.reach(), obstacles);

        // Refuse whatever the firewall would still interrupt.
        Set<Integer> undecidedPorts = new HashSet<>(services.undecidedPorts());
        undecidedPorts.addAll(beforeRules.refuseClosingPublicPorts());
        afterRules.refuseInterruptions(traffic, undecidedPorts);
        refuseOutputPolicy();

        List<Change> changes = accessEdits(rules, additions, subnet);
        changes.addAll(optionEdits());
        FirewallPreview.Edited clusterText = edited(Kind.CLUSTER, changes);
        FirewallPreview.Edited hostText = edited(Kind.HOST, changes);

        Remedy.Steps activated = new Activation(facts, current).activated(changes, traffic);
        Remedy.Steps noted = withNotes(activated, rules.all(), additions);
        Remedy.Steps withSubnet = subnet.isPresent() ? subnet.get().described(noted) : withSubnetNote(noted);
        Remedy.Steps steps = withGuestQueries(withSubnet, afterRules, traffic)
                .describing(portRules(afterRules, additions).compareItemized())
                .caveat("existing connections survive only if the kernel tracks them");
        if (!clients.hasRun()) {
            return withClientQuery(steps);
        }
        return new TrafficComparison(steps, planned, beforeRules.reach(), startsGuests(), facts.members(), obstacles)
                .planned(clusterText, hostText);
    }

    private ServicesInUse servicesWith(RequiredAccess files) {
        return new ServicesInUse(files, files.reach(targetPolicy), obstacles);
    }

    /** Whether the files enable the firewall for this node, and the kernel has its rules. */
    private boolean isLoaded() {
        return facts.isEnabledForNode() && new Activation(facts, current).isLoaded();
    }

    private NewRules withPingRules(NewRules rules, ServicesInUse services) throws FirewallRefusal {
        List<String> ping = services.pingRules();
        if (services.reach().catchAlls().findAny().isPresent()) {
            // The first rules of host.fw come before a rule that blocks everything.
            return rules.withFirst(ping);
        }
        // The other members' rules do not change if they filter already.
        boolean othersFilter = facts.isClusterEnabled() && targetPolicy == facts.inputPolicy();
        return othersFilter ? rules.withHost(ping) : rules.withCluster(ping);
    }

    private PortRules portRules(ServicesInUse planned, List<Entry> additions) {
        Optional<ReachModel> before = isLoaded() ? Optional.of(current.reach(facts.inputPolicy())) : Optional.empty();
        List<Cidr> added = additions.stream().map(Entry::network).toList();
        return new PortRules(planned.access(), before, planned.reach(), added, List.of());
    }

    private Remedy.Steps withClientQuery(Remedy.Steps steps) throws FirewallRefusal {
        String why = "the firewall would block the services of " + nodeName(membership);
        return steps.given(Change.Precondition.keeps(KnownClient.QUERY, why, new ForClients(facts, policy)));
    }

    private Traffic traffic() throws FirewallRefusal {
        if (facts.traffic() instanceof Reading.Unknown(var why)) {
            throw new FirewallRefusal(
                    "the established connections could not be listed: " + why,
                    "check that this works on the node: ss -tn state established");
        }
        return facts.traffic().orThrow();
    }

    /** Returns the edits that allow the required clients, and the one that restricts the node's subnet. */
    private List<Change> accessEdits(NewRules rules, List<Entry> additions, Optional<LocalSubnet> subnet)
            throws FirewallRefusal {
        List<Change> changes = new ArrayList<>();
        if (!rules.first().isEmpty()) {
            changes.add(edit(AddRules.atTop(Kind.HOST, rules.first())));
        }
        if (!additions.isEmpty()) {
            changes.add(edit(new AddManagement(additions)));
        }
        if (subnet.isPresent()) {
            changes.add(edit(subnet.get().restriction()));
        }
        if (!rules.cluster().isEmpty()) {
            changes.add(edit(new AddRules(Kind.CLUSTER, rules.cluster())));
        }
        if (!rules.host().isEmpty()) {
            changes.add(edit(new AddRules(Kind.HOST, rules.host())));
        }
        return changes;
    }

    /** Returns the edits of the options. Enabling the firewall comes last. */
    private List<Change> optionEdits() throws FirewallRefusal {
        List<Change> changes = new ArrayList<>();
        boolean isLive = facts.isClusterLive();
        if (!isLive && hasInvalidOption("enable")) {
            // Rewrite the value in valid syntax, so that validation does not fail on a line that is about to be
            // replaced.
            changes.add(edit(new SetOption(Kind.CLUSTER, "enable", "0")));
        }
        if (targetPolicy != facts.inputPolicy() || (!isLive && hasInvalidOption("policy_in"))) {
            changes.add(edit(new SetOption(Kind.CLUSTER, "policy_in", targetPolicy.name())));
        }
        if (facts.isHostDisabled()) {
            changes.add(Change.editLive(hostFile(membership), new SetOption(Kind.HOST, "enable", "1")));
        }
        if (!facts.isClusterEnabled()) {
            String manual = nftables
                    ? "keep a console open, because nftables has no trial mode: %s 1".formatted(ENABLE)
                    : TRIAL;
            changes.add(Change.editLive(CLUSTER_FILE, new SetOption(Kind.CLUSTER, "enable", "1"))
                    .manual(manual));
        }
        return changes;
    }

    /** If the firewall is already enabled, an edit takes effect within ten seconds. */
    private Change edit(FirewallEdit edit) throws FirewallRefusal {
        return new Change.EditFile(current.path(edit.kind()), edit, facts.isClusterLive());
    }

    /** A record, so that equal facts give equal remedies. */
    private record ForClients(Enabled.Facts facts, Policy policy) implements Function<List<String>, Remedy> {
        @Override
        public Remedy apply(List<String> clients) {
            return new EnableFirewall(facts, policy, KnownClient.QueryResult.of(clients)).remedy();
        }
    }

    private Remedy.Steps withGuestQueries(Remedy.Steps steps, ServicesInUse planned, Traffic traffic)
            throws FirewallRefusal {
        return withGuestFirewallQuery(planned.endangersNat(traffic) ? withNatQuery(steps) : steps);
    }

    /** Adds the query for the guests behind NAT that have a firewall bridge. */
    private Remedy.Steps withNatQuery(Remedy.Steps steps) throws FirewallRefusal {
        String node = nodeName(membership);
        String why =
                "guests behind NAT on %s would lose their outbound connections, because their fwbr bridges have no conntrack zone"
                        .formatted(node);
        String advice = "add the zone now, and as a post-up line in /etc/network/interfaces: " + CONNTRACK_ZONE;
        return steps.noting(
                        "%s uses NAT, so a guest behind it with firewall=1 will need a conntrack zone on that node: %s",
                        node, CONNTRACK_ZONE)
                .given(Change.Precondition.unused(Nat.FUNCTIONS + "nat_firewall_guests", why, advice));
    }

    /** Adds the query for the guests whose own firewall would start to block everything. */
    private Remedy.Steps withGuestFirewallQuery(Remedy.Steps steps) throws FirewallRefusal {
        String node = nodeName(membership);
        if (!startsGuests()) {
            return steps;
        }
        String why =
                "guests on %s would lose all incoming connections, because their own firewall is enabled and has no rule that accepts traffic"
                        .formatted(node);
        String advice = "under Firewall for each guest, add its rules, set its input policy, or disable its firewall";
        return steps.given(Change.Precondition.unused(Perl.command(GuestTraffic.GUESTS, "unconfigured"), why, advice));
    }

    /** Whether the guests' own firewalls start to filter. */
    private boolean startsGuests() {
        boolean areActive = facts.isClusterEnabled()
                && facts.isPveFirewallActive()
                && facts.kernel().stream().allMatch(chains -> chains.matches(ProxmoxChains::hooked));
        return !areActive;
    }

    /** The servers that a node connects to cannot be listed. */
    private void refuseOutputPolicy() {
        String out = cluster.options().getOrDefault("policy_out", "ACCEPT");
        if (!facts.isClusterEnabled() && !out.equalsIgnoreCase("ACCEPT")) {
            String why =
                    "cluster.fw sets policy_out: %s, so the nodes would lose every DNS, NTP, update and storage server that no rule allows"
                            .formatted(out.toUpperCase(Locale.ROOT));
            String advice =
                    "set policy_out: ACCEPT in cluster.fw for now, and restrict it once the firewall is enabled";
            obstacles.add(Harm.CLUSTER, why).advising(advice);
        }
    }

    private boolean hasInvalidOption(String key) {
        return cluster.ignored().stream()
                .anyMatch(line -> line.toLowerCase(Locale.ROOT).matches("line \\d+: " + key + "\\b.*"));
    }

    static String hostFile(Membership membership) throws FirewallRefusal {
        return "/etc/pve/nodes/%s/host.fw".formatted(nodeName(membership));
    }

    static String nodeName(Membership membership) throws FirewallRefusal {
        if (!membership.nodeName().matches("[A-Za-z0-9]([A-Za-z0-9-]{0,61})")) {
            throw new FirewallRefusal(
                    "'%s' is not a valid Proxmox VE node name, so its host.fw cannot be located"
                            .formatted(Clean.line(membership.nodeName(), TextSize.NAME)),
                    "pvesh set /nodes/localhost/firewall/options --enable 1");
        }
        return membership.nodeName();
    }

    private void requireEditableFiles(List<Change> changes) throws FirewallRefusal {
        edited(Kind.CLUSTER, changes);
        edited(Kind.HOST, changes);
    }

    /**
     * Applies the edits in memory, so that an impossible edit is refused now and does not fail halfway through the fix.
     */
    private FirewallPreview.Edited edited(Kind kind, List<Change> changes) throws FirewallRefusal {
        String before = facts.text(kind).orElse("");
        String text = before;
        for (Change change : changes) {
            if (change instanceof Change.EditFile file
                    && file.edit() instanceof FirewallEdit edit
                    && edit.kind() == kind) {
                try {
                    text = edit.apply(Optional.of(text));
                } catch (EditException e) {
                    throw new FirewallRefusal(e.why(), "then scan again");
                }
            }
        }
        return new FirewallPreview.Edited(before, text);
    }

    private Remedy.Steps withSubnetNote(Remedy.Steps steps) {
        List<String> subnets = LocalSubnet.of(facts).stream()
                .filter(subnet -> !current.ownAddress().equals(Optional.of(subnet)))
                .map(Cidr::shortest)
                .toList();
        if (subnets.isEmpty()) {
            return steps;
        }
        String text =
                "Proxmox VE lets the node's own subnet %s reach SSH and the API".formatted(Plural.list(subnets, 5));
        if (LocalSubnet.unapproved(facts, current).isPresent()
                || !LocalSubnet.unchosen(facts, current.policy()).isEmpty()) {
            return steps.noting("%s; it is public, so firewall.exposure will fail and show how to restrict it", text);
        }
        return LocalSubnet.of(facts).stream().allMatch(Cidr::isPrivate) ? steps.caveat(text) : steps.noting("%s", text);
    }

    private Remedy.Steps withNotes(Remedy.Steps steps, List<String> rules, List<Entry> additions) {
        Remedy.Steps noted = steps;
        if (facts.hasMisplacedFile()) {
            noted = noted.noting(
                    "the rules in %s will not apply; move those that you need to /etc/pve/local/host.fw",
                    IgnoredLine.MISPLACED);
        }
        String out = cluster.options().getOrDefault("policy_out", "ACCEPT");
        if (!out.equalsIgnoreCase("ACCEPT")) {
            noted = noted.noting(
                    "cluster.fw sets policy_out: %s, so the nodes' outbound traffic (DNS, NTP, updates, storage) is also blocked unless a rule allows it",
                    out.toUpperCase(Locale.ROOT));
        }
        if (!current.hasAdminNetworks()) {
            noted = noted.noting(
                    "the policy sets no firewall.admin_networks: apart from existing rules, %s access",
                    additions.isEmpty()
                            ? "only the node's local network has"
                            : "only the node's local network and the added addresses have");
        }
        noted = environment.notingTunnel(noted);
        boolean addsController =
                additions.stream().anyMatch(entry -> environment.client().equals(Optional.of(entry.network())));
        if (addsController && !current.hasAdminNetworks()) {
            noted = noted.noting(
                    "this machine's address %s is not in an admin network, and stays in the IP set 'management' until you remove it",
                    environment.client().orElseThrow().shortest());
        }
        return withRuleNotes(noted, rules);
    }

    private Remedy.Steps withRuleNotes(Remedy.Steps steps, List<String> rules) {
        Remedy.Steps noted = steps;
        for (String rule : rules) {
            String text = "new rule: "
                    + PROTOCOL.matcher(rule.replaceFirst(" #.*", ""))
                            .replaceAll(number -> PrivateService.name(number.group()));
            // The lines on access already show the effect of these.
            noted = rule.startsWith("IN Ping(") ? noted.caveat(text) : noted.noting("%s", text);
        }
        if (rules.stream().anyMatch(RequiredPath::isLeaseRule)) {
            noted = noted.noting("the rules for UDP port 68 or 546 keep the node's own DHCP and DHCPv6 leases");
        }
        if (nftables && environment.insecureMigration()) {
            noted = noted.noting(
                    "insecure migration is configured, and with nftables, ports 60000 to 60050 need a separate rule");
        }
        return noted;
    }
}
