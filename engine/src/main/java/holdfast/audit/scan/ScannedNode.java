package holdfast.audit.scan;

import holdfast.audit.check.Check;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.inventory.Assignment;
import holdfast.model.accounts.LoginExpiry;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.NodeFacts;
import holdfast.model.proxmox.Pmxcfs;
import holdfast.model.record.NodeWork;
import holdfast.model.service.LoadFault;
import holdfast.remote.cached.AccessLedger;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.cached.Review;
import holdfast.remote.node.LoginFailure;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A compact record of one scanned node. Compared by identity, since two nodes may have equal data. */
final class ScannedNode {

    private static final Pattern READS_PMXCFS = Pattern.compile("/etc/pve|pve-cluster|PVE::|\\bpve(?:sh|um|sm|cm)\\b");

    final Assignment assignment;
    final ProbePlan probePlan;
    final Reading<NodeFacts> facts;
    final Reading<Membership> membership;
    final Reading<NodeWork> work;
    final Optional<Machine> machine;
    final ClusterKey cluster;
    final List<LoadFault> loadFaults;
    /** When each reused output was collected, by probe name. */
    final Map<String, Instant> asOf;

    final Optional<LoginFailure> loginFailure;

    /** Empty unless a selected check reads the accounts. */
    final List<LoginExpiry> loginExpiries;

    private final boolean isPmxcfsDown;
    private final Set<String> timedOut;
    private final String address;
    private final NodeResult.State state;
    private final Optional<NodeResult.NodeError> failure;
    private final long millis;
    private final Reading<SpooledOutputs> outputs;

    ScannedNode(NodeReader.NodeReading reading, ProbePlan probePlan, Spool spool, Interner interner) {
        this.assignment = reading.assignment();
        this.probePlan = probePlan;
        this.state = reading.state();
        this.failure = reading.failure();
        this.millis = reading.millis();
        Reading<Source> source = reading.source();
        this.facts = source.then(NodeFacts.PROBE::read).map(known -> shared(known, interner));
        this.membership = source.then(Membership.EVEN_IF_INVALID::read).map(known -> shared(known, interner));
        this.work = source.then(NodeWork.PROBE::read);
        this.machine = Machine.of(assignment.target(), reading.data());
        this.cluster = interner.intern(ClusterKey.of(source));
        Optional<NodeData> collected = reading.data().toOptional();
        this.loginFailure = reading.loginFailure();
        this.loadFaults = source.map(known -> probePlan.loadFaults(known, collected.flatMap(NodeData::hostKey)))
                .orElse(List.of());
        this.loginExpiries = assignment.target().local()
                ? List.of()
                : source.then(probePlan.loginExpiry()::read).orElse(List.of());
        this.isPmxcfsDown = source.then(Pmxcfs.PROBE::read).matches(Pmxcfs::isDown);
        this.timedOut = collected.map(data -> data.readings().timedOut()).orElse(Set.of());
        this.address =
                collected.map(NodeData::address).orElse(assignment.target().host());
        this.asOf = collected.map(NodeData::asOf).orElse(Map.of());
        this.outputs = reading.data().map(all -> new SpooledOutputs(all, spool, interner));
    }

    private static NodeFacts shared(NodeFacts own, Interner interner) {
        return new NodeFacts(
                own.hostname(),
                interner.intern(own.os()),
                interner.intern(own.kernel()),
                interner.intern(own.packages()));
    }

    /** Every member has the entire cluster's member list. */
    private static Membership shared(Membership own, Interner interner) {
        return new Membership(
                own.nodeName(),
                interner.intern(own.corosyncText()),
                interner.intern(own.corosync()),
                own.members().map(seen -> shared(seen, interner)));
    }

    private static Membership.Members shared(Membership.Members own, Interner interner) {
        Map<String, Membership.MemberNode> nodes = new LinkedHashMap<>();
        own.nodes().forEach((name, node) -> nodes.put(interner.intern(name), interner.intern(node)));
        return new Membership.Members(own.nodeName(), own.clusterName(), own.quorate(), nodes);
    }

    String name() {
        return assignment.target().name();
    }

    Optional<LoginUsed> login() {
        return outputs.toOptional().map(SpooledOutputs::login);
    }

    /** Whether one of the check's probes reached a time limit. */
    boolean timedOut(Check<?> check) {
        return !timedOut.isEmpty() && !Collections.disjoint(timedOut, probePlan.names(check));
    }

    boolean hasCachedOutput(Check<?> check) {
        return !Collections.disjoint(asOf.keySet(), probePlan.names(check));
    }

    /** Whether the check reads {@code /etc/pve}, and that is not available. */
    boolean lacksClusterFiles(Check<?> check) {
        return isPmxcfsDown
                && probePlan.probe(check).commands().map(ProbeCommand::command).anyMatch(READS_PMXCFS.asPredicate());
    }

    boolean wasRead() {
        return outputs.isKnown();
    }

    /** Unpacks the node's outputs and combines them with the stored history of its cluster. */
    Reading<Source> source(ApiUsageHistory memory) {
        return source(memory, Optional.empty(), Optional.empty(), AccessLedger.EMPTY);
    }

    /** As {@link #source(ApiUsageHistory)}, with the data of the cluster's members. */
    Reading<Source> source(ApiUsageHistory memory, List<Source> members) {
        return outputs.then(SpooledOutputs::readings)
                .map(readings -> new CachingSource(
                        readings.among(members), memory, Optional.empty(), Optional.empty(), AccessLedger.EMPTY));
    }

    Reading<Source> source(
            ApiUsageHistory memory,
            Optional<ConfigSnapshot.Approved> approved,
            Optional<Review> review,
            AccessLedger ledger) {
        return outputs.then(SpooledOutputs::readings)
                .map(readings -> new CachingSource(readings, memory, approved, review, ledger));
    }

    /** Caches the node's outputs for the next scan. */
    void saveTo(ScanCache past) {
        outputs.ifKnown(spooled -> spooled.saveTo(assignment.target(), past));
    }

    /** The node's membership, if it is known to be in a cluster. */
    Optional<Membership> clustered() {
        return membership instanceof Reading.Known<Membership>(var known) && known.clustered()
                ? Optional.of(known)
                : Optional.empty();
    }

    NodeResult result(Optional<String> cluster, List<Finding> findings) {
        return new NodeResult(
                name(), address, cluster, state, failure, facts.toOptional(), millis, findings, List.of());
    }

    /** Returns the nodes that are the same machine as another. */
    static List<Alias> aliases(List<ScannedNode> nodes) {
        return Alias.among(nodes.stream().flatMap(node -> node.machine.stream()).toList());
    }

    /** Removes aliases, so that each machine counts as one member. */
    static List<ScannedNode> machines(List<ScannedNode> nodes) {
        Set<String> repeated = aliases(nodes).stream().map(Alias::name).collect(Collectors.toSet());
        return nodes.stream().filter(node -> !repeated.contains(node.name())).toList();
    }
}
