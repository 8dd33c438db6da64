package holdfast.audit.scan;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.InventoryGap;
import holdfast.audit.check.Member;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.model.access.AccessFiles;
import holdfast.model.access.AccessLog;
import holdfast.model.access.ApiUse;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.Waiver;
import holdfast.model.proxmox.ConfigFiles;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.NodeFacts;
import holdfast.model.proxmox.Quorum;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.MemberState;
import holdfast.remote.cached.AccessLedger;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.cached.KnownAuthorities;
import holdfast.remote.cached.Review;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Evaluates checks against probe results: node checks for each node, and cluster checks for each datacenter. */
final class Assessor {

    private static final List<Finding.Status> STATUSES = List.of(
            Finding.Status.FAIL,
            Finding.Status.UNKNOWN,
            Finding.Status.WAIVED,
            Finding.Status.PASS,
            Finding.Status.SKIP);
    private static final Comparator<Finding> WORST_FIRST = Comparator.<Finding>comparingInt(
                    finding -> STATUSES.indexOf(finding.status()))
            .thenComparing(Finding::severity, Comparator.reverseOrder());

    private final List<Check<?>> checks;
    private final int nodeChecks;
    private final Findings findings;
    private final SharedFindings shared;

    /**
     * Creates an assessor.
     *
     * @param policies the number of distinct policies, whose nodes may alternate
     */
    Assessor(List<Check<?>> checks, int policies, Findings findings) {
        this.shared = new SharedFindings(policies);
        this.checks = checks;
        this.nodeChecks =
                (int) checks.stream().filter(Check.OfNode.class::isInstance).count();
        this.findings = findings;
    }

    /**
     * The results for a datacenter.
     *
     * @param findings the findings of the cluster checks, in check order
     * @param count the vote count, if it is a cluster
     * @param use the API usage, if the logs were collected
     * @param config the configuration, if it was collected
     * @param accepted its changes that are routine work
     */
    record DatacenterResult(
            List<Finding> findings,
            Optional<ClusterResult.Count> count,
            Optional<ApiUse> use,
            Optional<ConfigSnapshot> config,
            Optional<ConfigSnapshot.Accepted> accepted) {}

    /** Evaluates the node checks, in order. */
    List<Finding> assessNode(ScannedNode node) {
        Reading<Source> source = node.source(ApiUsageHistory.NONE);
        List<Waiver> waivers = node.assignment.policy().get(PolicyKeys.WAIVERS).stream()
                .filter(waiver -> waiver.names(List.of(node.name())))
                .toList();
        SharedFindings.Traits traits = new SharedFindings.Traits(lacksProxmox(node), waivers, findings.today());
        Function<Check.OfNode<?>, Finding> evaluation = check -> finding(check, evaluate(check, node, source), node);
        Finding[] found = new Finding[nodeChecks];
        for (CheckGroup group : node.probePlan.groups()) {
            boolean isComparable = group.reads.isComparable() && node.loadFaults.isEmpty();
            List<Finding> own = isComparable && source instanceof Reading.Known<Source>(var known)
                    ? shared.of(group, known, node.asOf, traits, evaluation)
                    : group.entries.stream()
                            .map(entry -> evaluation.apply(entry.check()))
                            .toList();
            for (int i = 0; i < own.size(); i++) {
                found[group.entries.get(i).position()] = own.get(i);
            }
        }
        return List.of(found);
    }

    /** Evaluates the members' node checks again that have not passed, and that read the other members. */
    void reassess(Datacenter cluster, Map<ScannedNode, List<Finding>> found) {
        List<Source> members = List.of();
        for (ScannedNode node : cluster.nodes()) {
            List<Finding> own = new ArrayList<>(Objects.requireNonNull(found.get(node)));
            List<CheckGroup.Entry> open = node.probePlan.groups().stream()
                    .flatMap(group -> group.entries.stream())
                    .filter(entry -> entry.readsMembers() && !isSettled(own.get(entry.position())))
                    .toList();
            if (!open.isEmpty()) {
                members = members.isEmpty() ? cluster.sources() : members;
                Reading<Source> source = node.source(ApiUsageHistory.NONE, members);
                open.forEach(entry ->
                        own.set(entry.position(), finding(entry.check(), evaluate(entry.check(), node, source), node)));
                found.put(node, List.copyOf(own));
            }
        }
    }

    private static boolean isSettled(Finding finding) {
        return finding.status() == Finding.Status.PASS || finding.has(SkipReason.NOT_CONFIGURED);
    }

    /** Evaluates the cluster checks. Synchronized because a large cluster uses a lot of memory. */
    synchronized DatacenterResult assessDatacenter(
            Datacenter datacenter,
            ApiUsageHistory memory,
            Optional<ConfigSnapshot.Approved> approved,
            Optional<Review> review,
            AccessLedger ledger,
            KnownAuthorities authorities) {
        List<ScannedNode> members = ScannedNode.machines(datacenter.nodes());
        List<Evaluator.Read> read = members.stream()
                .map(member -> new Evaluator.Read(
                        member.name(), member.source(memory, approved, review, ledger), member.assignment.policy()))
                .toList();
        List<String> names = datacenter.hosts();
        List<Policy> policies = datacenter.policies().stream()
                .map(policy -> policy.knowing(authorities))
                .toList();
        List<Finding> found = new ArrayList<>();
        for (Check<?> check : checks) {
            if (check instanceof Check.OfCluster<?> ofCluster) {
                found.add(datacenter
                        .cluster()
                        .map(cluster -> worst(
                                policies,
                                policy -> findings.of(
                                        check,
                                        evaluate(ofCluster, members, read, policy),
                                        waiver -> waiver.namesCluster(cluster.name(), names),
                                        policy,
                                        members)))
                        .orElseGet(() -> withoutCluster(ofCluster, members.getFirst(), read, policies.getFirst())));
            }
        }
        return new DatacenterResult(
                List.copyOf(found),
                datacenter.cluster().flatMap(cluster -> count(read)),
                datacenter.identity().flatMap(_ -> apiUse(read)),
                // Only a scan that shows the differences may keep the configuration for an approval.
                checks.stream().anyMatch(Check.OfConfig.class::isInstance) ? config(read) : Optional.empty(),
                approved.flatMap(any -> accepted(read, policies)));
    }

    /** Work is accepted only if the policy of every member accepts the same. */
    private Optional<ConfigSnapshot.Accepted> accepted(List<Evaluator.Read> read, List<Policy> policies) {
        Set<Optional<ConfigSnapshot.Accepted>> results = new HashSet<>();
        for (Check<?> check : checks) {
            if (check instanceof Check.OfConfig<?> ofConfig) {
                policies.forEach(policy -> results.add(Evaluator.accepted(ofConfig, read, policy)));
            }
        }
        return results.size() == 1 ? results.iterator().next() : Optional.empty();
    }

    /** A cluster must meet the policy of every member. */
    private static Finding worst(List<Policy> policies, Function<Policy, Finding> evaluation) {
        return policies.stream().map(evaluation).min(WORST_FIRST).orElseThrow();
    }

    /** Returns a cluster's findings with the results of the checks that compare it with the inventory. */
    List<Finding> compared(Datacenter datacenter, ClusterResult cluster, InventoryGap gap) {
        List<Finding> all = new ArrayList<>(cluster.findings());
        for (Check<?> check : checks) {
            if (check instanceof Check.OfInventory<?> ofInventory) {
                Verdict verdict = ofInventory.compare(gap);
                all.replaceAll(first -> !first.check().equals(check.id())
                                || first.isUnsettled()
                                || (first.undetermined() && !(verdict instanceof Verdict.Fail))
                        ? first
                        : worst(
                                datacenter.policies(),
                                policy -> findings.of(
                                        check,
                                        verdict,
                                        waiver -> waiver.namesCluster(cluster.name(), cluster.members()),
                                        policy,
                                        ScannedNode.machines(datacenter.nodes()))));
            }
        }
        return all;
    }

    /** Merges a standalone node's findings from both kinds of checks, in check order. */
    List<Finding> merged(List<Finding> nodeFindings, DatacenterResult datacenter) {
        Iterator<Finding> ofNode = nodeFindings.iterator();
        Iterator<Finding> ofCluster = datacenter.findings().iterator();
        List<Finding> all = new ArrayList<>();
        checks.forEach(check -> all.add(check instanceof Check.OfNode<?> ? ofNode.next() : ofCluster.next()));
        return all;
    }

    private Finding finding(Check<?> check, Verdict verdict, ScannedNode node) {
        return findings.of(
                check, verdict, waiver -> waiver.names(List.of(node.name())), node.assignment.policy(), List.of(node));
    }

    private static <F> Verdict evaluate(Check.OfNode<F> check, ScannedNode node, Reading<Source> source) {
        return notProxmox(check, node).orElseGet(() -> switch (source) {
            case Reading.Known<Source>(var known) ->
                Evaluator.node(check, node.probePlan.probe(check), known, node.probePlan.policy());
            case Reading.Unknown<Source>(var why) -> new Verdict.Unknown(why);
        });
    }

    private static <F> Verdict evaluate(
            Check.OfCluster<F> check, List<ScannedNode> members, List<Evaluator.Read> read, Policy policy) {
        IdentityHashMap<Policy, Probe<F>> probes = new IdentityHashMap<>(2);
        members.forEach(member -> probes.put(member.assignment.policy(), member.probePlan.probe(check)));
        return Evaluator.cluster(check, own -> Objects.requireNonNull(probes.get(own)), read, policy);
    }

    private Finding withoutCluster(
            Check.OfCluster<?> check, ScannedNode node, List<Evaluator.Read> read, Policy policy) {
        Verdict verdict = notProxmox(check, node).orElseGet(() -> switch (node.membership) {
            case Reading.Known<Membership>(var known) ->
                check.appliesToStandalone() ? evaluate(check, List.of(node), read, policy) : standalone(node, known);
            case Reading.Unknown<Membership>(var why) -> new Verdict.Unknown(why);
        });
        return finding(check, verdict, node);
    }

    private static Verdict standalone(ScannedNode node, Membership membership) {
        return membership.members() instanceof Reading.Unknown<Membership.Members>(var why) && isProxmox(node)
                ? Verdict.notApplicable("standalone node: no corosync.conf (%s)", why)
                : Verdict.notApplicable("standalone node: not a cluster member");
    }

    private static boolean isProxmox(ScannedNode node) {
        return node.facts.matches(NodeFacts::isProxmox);
    }

    private static boolean lacksProxmox(ScannedNode node) {
        return node.facts.matches(facts -> !facts.isProxmox());
    }

    private static Optional<Verdict> notProxmox(Check<?> check, ScannedNode node) {
        return check.definition().proxmoxOnly() && lacksProxmox(node)
                ? Optional.of(Verdict.notApplicable("not a Proxmox VE node: the pve-manager package is not installed"))
                : Optional.empty();
    }

    private static Optional<ClusterResult.Count> count(List<Evaluator.Read> members) {
        List<Quorum> counts = members.stream()
                .flatMap(member -> member.source().then(Quorum.PROBE::read).stream())
                .toList();
        return counts.stream()
                .max((one, other) -> one.quorate() != other.quorate()
                        ? Boolean.compare(one.quorate(), other.quorate())
                        : Integer.compare(one.total(), other.total()))
                .map(best -> new ClusterResult.Count(
                        best.quorate(), best.total(), best.expected(), best.needed(), margin(best, counts, members)));
    }

    /** Each member counts a QDevice's votes separately, so the lowest margin in the partition applies. */
    private static int margin(Quorum best, List<Quorum> counts, List<Evaluator.Read> members) {
        boolean isDeviceOnMember = best.deviceVotes() > 0 && hasDeviceOnMember(members);
        return counts.stream()
                .filter(count ->
                        count.quorate() == best.quorate() && count.ringId().equals(best.ringId()))
                .mapToInt(count -> ClusterState.margin(count, isDeviceOnMember))
                .min()
                .orElseThrow();
    }

    private static boolean hasDeviceOnMember(List<Evaluator.Read> members) {
        return new ClusterState(members.stream()
                        .map(member -> new ClusterState.MemberView(
                                member.name(), member.source().then(MemberState.PROBE::read)))
                        .toList())
                .deviceMember()
                .isPresent();
    }

    private static Optional<ConfigSnapshot> config(List<Evaluator.Read> members) {
        return Optional.of(Member.known(members.stream()
                                .map(member -> new Member<>(
                                        member.name(), member.source().then(ConfigFiles.PROBE::read)))
                                .toList())
                        .values())
                .filter(read -> !read.isEmpty())
                .map(ConfigFiles::snapshot);
    }

    /** Returns the API usage from these members' logs; empty if no log was collected. */
    private Optional<ApiUse> apiUse(List<Evaluator.Read> members) {
        List<AccessLog> logs = new ArrayList<>();
        Set<String> accounts = new HashSet<>();
        Set<String> reporting = new HashSet<>();
        Set<String> wanted = new HashSet<>();
        for (Evaluator.Read member : members) {
            if (member.source().then(Membership.PROBE::read) instanceof Reading.Known<Membership>(var known)) {
                wanted.addAll(known.memberNames());
                if (member.source().then(AccessLog.PROBE::read) instanceof Reading.Known<AccessLog>(var log)) {
                    logs.add(log);
                    reporting.add(known.nodeName());
                    if (member.source().then(AccessFiles.PROBE::read)
                            instanceof Reading.Known<AccessFiles>(var files)) {
                        accounts.addAll(files.config().users().keySet());
                        accounts.addAll(files.config().tokens().keySet());
                    }
                }
            }
        }
        AccessLog log = AccessLog.merge(logs);
        return logs.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new ApiUse(log, reporting.containsAll(wanted) && !log.truncated(), accounts, findings.today()));
    }
}
