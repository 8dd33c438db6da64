package holdfast.audit.scan;

import holdfast.audit.check.Check;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.base.template.Templates;
import holdfast.base.text.Clean;
import holdfast.inventory.Assignment;
import holdfast.inventory.ClusterHosts;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.OverrideGap;
import holdfast.model.access.ApiUse;
import holdfast.model.accounts.LoginExpiry;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.ConfigFiles;
import holdfast.model.proxmox.Membership;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.CaIdentity;
import holdfast.remote.cached.ClusterIdentity;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.cached.KnownAuthorities;
import holdfast.remote.node.LoginFailure;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.Sessions;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks all selected nodes in parallel without changing anything, and evaluates each cluster as a unit. */
public final class Scan {

    /** This text is stored and compared, so its limit must not change. */
    private static final int STORED_CLUSTER_NAME_LENGTH = 100;

    private static final Reading<Source> NOT_KEPT = Reading.unknown("probe output is retained only for a fix");

    /**
     * Evaluation uses at most half of the cores. If it falls behind collection, it catches up while the slowest nodes
     * finish.
     */
    private static final int EVALUATOR_THREADS = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 4);

    private final NodeReader reader;
    private final List<Check<?>> checks;
    private final Clock time;
    private final Templates templates;
    private final ScanCache past;
    private final Purpose purpose;
    private final boolean isForFix;
    private final List<Host> inventory;

    private enum Purpose {
        REPORT,
        FIX,
        DRY_RUN_WITH_DRIFT
    }

    /**
     * Creates a scan.
     *
     * @param checks the selected checks, in catalog order
     * @param forks the maximum number of concurrent connections, at least 1
     * @param progress receives each node's phases
     * @param templates renders the files that a failed check suggests
     */
    public Scan(Sessions sessions, List<Check<?>> checks, int forks, Progress progress, Templates templates) {
        this(
                new NodeReader(sessions, forks, progress),
                List.copyOf(checks),
                sessions.time(),
                templates,
                ScanCache.NONE,
                Purpose.REPORT,
                List.of());
    }

    private Scan(
            NodeReader reader,
            List<Check<?>> checks,
            Clock time,
            Templates templates,
            ScanCache past,
            Purpose purpose,
            List<Host> inventory) {
        this.inventory = inventory;
        this.reader = reader;
        this.checks = checks;
        this.time = time;
        this.templates = templates;
        this.past = past;
        this.purpose = purpose;
        this.isForFix = purpose != Purpose.REPORT;
    }

    /** Returns a copy that uses data stored by earlier scans. */
    public Scan remembering(ScanCache known) {
        return new Scan(reader.withCache(known), checks, time, templates, known, purpose, inventory);
    }

    /** Returns a copy whose result retains everything needed to plan a fix. */
    public Scan forFix() {
        return new Scan(reader, checks, time, templates, past, Purpose.FIX, inventory);
    }

    /** Like {@link #forFix}, and also compares the configuration with the baseline. The run must change nothing. */
    public Scan forDryRunWithDrift() {
        return new Scan(reader, checks, time, templates, past, Purpose.DRY_RUN_WITH_DRIFT, inventory);
    }

    /** Returns a copy that compares the clusters with all hosts of an inventory, unless it includes a host list. */
    public Scan against(Inventory entire, List<String> sources) {
        boolean hasList = sources.stream().anyMatch(source -> source.contains(","));
        return new Scan(reader, checks, time, templates, past, purpose, hasList ? List.of() : entire.hosts());
    }

    /**
     * The result of a scan.
     *
     * @param nodes in the given order
     * @param clusters in the order of their first members
     * @param seen the data collected from each node, in the same order as {@code nodes}
     * @param aliases the nodes that are the same machine as another; evaluated individually, but counted as one cluster
     *     member
     * @param uses the API usage of each cluster and standalone node, to be stored for later scans; keyed by CA and
     *     name, since a cloned node has the CA of the original
     */
    public record Result(
            List<NodeResult> nodes,
            List<ClusterResult> clusters,
            List<Seen> seen,
            List<Alias> aliases,
            Map<String, ApiUse> uses) {
        public Result {
            aliases = List.copyOf(aliases);
            nodes = List.copyOf(nodes);
            clusters = List.copyOf(clusters);
            seen = List.copyOf(seen);
            uses = Map.copyOf(uses);
        }

        /** Returns the result without these hosts. Their clusters keep their findings. */
        public Result without(Set<String> hosts) {
            return new Result(
                    nodes.stream().filter(node -> !hosts.contains(node.name())).toList(),
                    clusters.stream()
                            .map(cluster -> cluster.without(hosts))
                            .filter(cluster -> !cluster.members().isEmpty())
                            .toList(),
                    seen.stream()
                            .filter(node ->
                                    !hosts.contains(node.assignment().target().name()))
                            .toList(),
                    aliases,
                    uses);
        }

        /** Returns a note for each override that misses a member of a cluster. */
        public List<String> missedMembers(Inventory entire) {
            return entire.overrides().isEmpty()
                    ? List.of()
                    : OverrideGap.all(entire, clusterHosts(entire)).stream()
                            // The inventory has a note for an unmatched name.
                            .filter(gap -> gap.unmatched().isEmpty())
                            .map(gap -> "%s %s; to extend it: holdfast inventory sync"
                                    .formatted(gap.override(), gap.problem()))
                            .toList();
        }

        /** Returns a note for each account or password that expires soon and that this run logs in with. */
        public List<String> expiringLogins() {
            Map<LoginExpiry, List<String>> hosts = new LinkedHashMap<>();
            for (Seen node : seen) {
                for (LoginExpiry expiry : node.loginExpiries()) {
                    hosts.computeIfAbsent(expiry, first -> new ArrayList<>())
                            .add(node.assignment().target().name());
                }
            }
            List<String> notes = new ArrayList<>();
            hosts.forEach((expiry, names) -> notes.add(expiry.note(names)));
            return notes;
        }

        /** Returns the hosts of each cluster, in the order of {@code clusters}. */
        public List<ClusterHosts> clusterHosts(Inventory entire) {
            Map<String, Membership> read = new HashMap<>();
            seen.forEach(node -> node.membership()
                    .ifKnown(known -> read.put(node.assignment().target().name(), known)));
            return clusters.stream()
                    .map(cluster -> ClusterHosts.of(
                            cluster.members().stream()
                                    .collect(Collectors.toMap(
                                            host -> host, host -> Objects.requireNonNull(read.get(host)))),
                            read.keySet(),
                            entire))
                    .toList();
        }
    }

    /**
     * A node's collected data, from which a fix is planned.
     *
     * @param assignment the node and its policy
     * @param source the collected data, or why there is none; retained only if the scan was for a fix
     * @param membership the cluster it belongs to
     * @param loginFailure the cause, if the login failed
     * @param loginExpiries what will soon end the login of this run
     * @param cachedChecks the ids of the checks that have read an earlier scan's output of this node; only for a fix
     */
    public record Seen(
            Assignment assignment,
            Reading<Source> source,
            Reading<Membership> membership,
            Optional<CaIdentity> authority,
            Optional<LoginFailure> loginFailure,
            List<LoginExpiry> loginExpiries,
            Set<String> cachedChecks) {

        public boolean failedWith(LoginFailure failure) {
            return loginFailure.equals(Optional.of(failure));
        }
    }

    /**
     * Collects from all nodes and evaluates the checks. A failing node never stops the others.
     *
     * @throws InterruptedException if the thread is interrupted; running collections are canceled
     */
    public Result run(List<Assignment> assignments) throws InterruptedException {
        ExecutorService evaluators = Executors.newFixedThreadPool(
                EVALUATOR_THREADS,
                Thread.ofPlatform().daemon().name("evaluate-", 0).factory());
        try (Spool spool = new Spool()) {
            return new Pass(assignments, spool, evaluators).result();
        } finally {
            evaluators.shutdownNow();
        }
    }

    /** A node and the pending findings of its node checks. */
    private record Evaluated(ScannedNode node, Future<List<Finding>> findings) {}

    /**
     * One pass over all nodes. Evaluation runs while other nodes are still being collected.
     */
    private final class Pass {
        private final List<Assignment> assignments;
        private final Spool spool;
        private final ExecutorService evaluators;
        private final Arrivals arrivals;
        private final KnownAuthorities earlierAuthorities = past.authorities();
        private final Interner interner = new Interner();
        private final RefusalForecast forecast = new RefusalForecast(interner);
        private final Assessor assessor;

        /** Keyed by identity, since comparing policies is slow. Fully populated before the first connection. */
        private final IdentityHashMap<Policy, ProbePlan> probePlans = new IdentityHashMap<>();

        /** An early evaluation is used only if the datacenter is unchanged once all nodes have responded. */
        private final Map<Datacenter, Future<Assessor.DatacenterResult>> assessed = new ConcurrentHashMap<>();

        private final Map<Datacenter, Optional<ClusterIdentity>> recognized = new ConcurrentHashMap<>();

        Pass(List<Assignment> assignments, Spool spool, ExecutorService evaluators) {
            this.assignments = assignments;
            this.spool = spool;
            this.evaluators = evaluators;
            this.arrivals = new Arrivals(assignments);
            Map<Policy, ProbePlan> distinct = new HashMap<>();
            for (Assignment assignment : assignments) {
                probePlans.computeIfAbsent(
                        assignment.policy(),
                        policy -> distinct.computeIfAbsent(
                                policy, first -> new ProbePlan(checks, first, interner, isForFix)));
            }
            this.assessor =
                    new Assessor(checks, distinct.size(), new Findings(templates, time, isForFix, interner, forecast));
        }

        private ProbePlan probePlans(Assignment assignment) {
            return Objects.requireNonNull(probePlans.get(assignment.policy()));
        }

        /** Data of an earlier version lacks the CA's key. The digests show whether a new certificate has the same one. */
        private List<ProbeCommand> commands(Assignment assignment) {
            List<ProbeCommand> ofChecks = probePlans(assignment).commands();
            return earlierAuthorities.lacksKeyOf(assignment.target().name())
                    ? ProbeCommand.merge(Stream.concat(ofChecks.stream(), ConfigFiles.DIGESTS_OF_CA.commands())
                            .toList())
                    : ofChecks;
        }

        private Evaluated startEvaluation(NodeReader.NodeReading reading) {
            ScannedNode node = new ScannedNode(reading, probePlans(reading.assignment()), spool, interner);
            Future<List<Finding>> findings = evaluators.submit(() -> assessor.assessNode(node));
            for (Datacenter complete : Datacenter.among(arrivals.completedBy(node))) {
                // A list that names a CA can belong to a cluster that has not responded yet.
                if (complete.policies().stream().noneMatch(Policy::namesAuthority)) {
                    assess(complete, KnownAuthorities.NONE);
                }
            }
            return new Evaluated(node, findings);
        }

        private void assess(Datacenter datacenter, KnownAuthorities authorities) {
            if (!assessed.containsKey(datacenter)) {
                assessed.put(
                        datacenter,
                        evaluators.submit(() -> assessor.assessDatacenter(
                                datacenter,
                                memory(datacenter),
                                approvedConfig(datacenter),
                                past.review(),
                                past.accessLedger(identity(datacenter), datacenter.hosts()),
                                authorities)));
            }
        }

        private Optional<ClusterIdentity> identity(Datacenter datacenter) {
            return recognized.computeIfAbsent(
                    datacenter,
                    _ -> datacenter
                            .identity()
                            .map(present -> past.recognize(present, datacenter.hosts(), datacenter::digestsOfCa)));
        }

        /** Returns the CAs of earlier scans and of this one, if an access list needs them. */
        private KnownAuthorities authorities(List<Datacenter> datacenters) {
            if (probePlans.keySet().stream().noneMatch(Policy::namesAuthority)) {
                return KnownAuthorities.NONE;
            }
            List<KnownAuthorities.Sighting> present = new ArrayList<>();
            for (Datacenter datacenter : datacenters) {
                identity(datacenter)
                        .ifPresent(
                                cluster -> present.addAll(KnownAuthorities.sightingsOf(cluster, datacenter.hosts())));
            }
            return earlierAuthorities.plus(KnownAuthorities.of(present));
        }

        private ClusterResult.Lineage lineage(Datacenter datacenter, Clusters.Group<ScannedNode> group) {
            return new ClusterResult.Lineage(
                    group.authority().map(CaIdentity::key),
                    identity(datacenter)
                            .map(ClusterIdentity::earlierCertificates)
                            .orElse(List.of()));
        }

        /** A fix must not fail for the differences that it makes itself. */
        private Optional<ConfigSnapshot.Approved> approvedConfig(Datacenter datacenter) {
            return purpose == Purpose.FIX || datacenter.nodes().stream().noneMatch(ScannedNode::wasRead)
                    ? Optional.empty()
                    : past.approvedConfig(identity(datacenter), datacenter.hosts());
        }

        private Assessor.DatacenterResult together(Datacenter datacenter) throws InterruptedException {
            return Parallel.outcome(Objects.requireNonNull(assessed.get(datacenter)));
        }

        private ApiUsageHistory memory(Datacenter datacenter) {
            return identity(datacenter).map(past::ofCluster).orElse(ApiUsageHistory.NONE);
        }

        Result result() throws InterruptedException {
            List<Evaluated> all = reader.readAll(
                    assignments,
                    this::commands,
                    assignment -> probePlans(assignment).logins(),
                    reading -> startEvaluation(
                            LocalCommands.run(probePlans(reading.assignment()).locals(), reading, reader.factor())));
            List<ScannedNode> scanned = all.stream().map(Evaluated::node).toList();
            List<Datacenter> datacenters = Datacenter.among(scanned);
            KnownAuthorities authorities = authorities(datacenters);
            datacenters.forEach(datacenter -> assess(datacenter, authorities));
            // Store only now, so that no login waits for a lock on the history.
            datacenters.stream()
                    .filter(this::isLasting)
                    .forEach(datacenter -> datacenter.nodes().forEach(node -> node.saveTo(past)));
            Map<ScannedNode, List<Finding>> found = new HashMap<>();
            for (Evaluated one : all) {
                found.put(one.node(), Parallel.outcome(one.findings()));
            }
            Map<ScannedNode, Datacenter> homes = new HashMap<>();
            List<ClusterResult> clusters = new ArrayList<>();
            Map<String, ApiUse> uses = new HashMap<>();
            for (Datacenter datacenter : datacenters) {
                Assessor.DatacenterResult together = together(datacenter);
                datacenter.cluster().ifPresent(group -> assessor.reassess(datacenter, found));
                PendingResults pending = PendingResults.of(datacenter);
                List<Finding> shared = pending.ofCluster(withRefusals(datacenter, together, found));
                datacenter.nodes().forEach(node -> found.computeIfPresent(node, pending::ofNode));
                datacenter.nodes().forEach(node -> homes.put(node, datacenter));
                identity(datacenter)
                        .ifPresent(cluster -> together.use().ifPresent(use -> uses.put(cluster.storageKey(), use)));
                together.config()
                        .filter(config -> isLasting(datacenter))
                        .ifPresent(config ->
                                past.keepConfig(identity(datacenter), datacenter.hosts(), config, together.accepted()));
                datacenter
                        .cluster()
                        .ifPresent(group -> clusters.add(new ClusterResult(
                                name(group),
                                group.id(),
                                lineage(datacenter, group),
                                group.members().stream().map(ScannedNode::name).toList(),
                                together.count(),
                                shared,
                                List.of())));
            }
            List<NodeResult> nodes = new ArrayList<>();
            List<Seen> seen = new ArrayList<>();
            Map<Datacenter, List<Source>> members = new HashMap<>();
            for (Evaluated one : all) {
                ScannedNode node = one.node();
                Datacenter home = Objects.requireNonNull(homes.get(node));
                nodes.add(node.result(home.cluster().map(Scan::name), Objects.requireNonNull(found.get(node))));
                seen.add(new Seen(
                        node.assignment.knowing(authorities),
                        isForFix
                                ? node.source(memory(home), members.computeIfAbsent(home, Datacenter::sources))
                                : NOT_KEPT,
                        node.membership,
                        node.cluster.authority(),
                        node.loginFailure,
                        node.loginExpiries,
                        isForFix ? cachedChecks(node) : Set.of()));
            }
            return compared(new Result(nodes, clusters, seen, ScannedNode.aliases(scanned), uses), datacenters);
        }

        private Set<String> cachedChecks(ScannedNode node) {
            return checks.stream().filter(node::hasCachedOutput).map(Check::id).collect(Collectors.toUnmodifiableSet());
        }

        /** Data that was read for a fix, or during a change, is about to change. */
        private boolean isLasting(Datacenter datacenter) {
            return !isForFix && PendingResults.of(datacenter).isSettled();
        }

        /** Completes the findings of the nodes, and returns those of their cluster. A standalone node gets both. */
        private List<Finding> withRefusals(
                Datacenter datacenter, Assessor.DatacenterResult together, Map<ScannedNode, List<Finding>> found) {
            Map<ScannedNode, List<Finding>> members = new LinkedHashMap<>();
            datacenter.nodes().forEach(node -> members.put(node, Objects.requireNonNull(found.get(node))));
            RefusalForecast.Home home = new RefusalForecast.Home(members, together.count());
            members.forEach((node, own) -> found.put(
                    node,
                    forecast.applied(
                            datacenter.cluster().isPresent() ? own : assessor.merged(own, together),
                            node,
                            home,
                            false)));
            return forecast.applied(together.findings(), datacenter.nodes().getFirst(), home, true);
        }

        private Result compared(Result result, List<Datacenter> datacenters) {
            if (inventory.isEmpty() || checks.stream().noneMatch(Check.OfInventory.class::isInstance)) {
                return result;
            }
            InventoryGaps gaps = new InventoryGaps(inventory, result);
            Iterator<Datacenter> homes = datacenters.stream()
                    .filter(one -> one.cluster().isPresent())
                    .iterator();
            List<ClusterResult> clusters = new ArrayList<>();
            for (ClusterResult cluster : result.clusters()) {
                clusters.add(cluster.withFindings(assessor.compared(homes.next(), cluster, gaps.of(cluster))));
            }
            return new Result(result.nodes(), clusters, result.seen(), result.aliases(), result.uses());
        }
    }

    private static String name(Clusters.Group<ScannedNode> cluster) {
        return Clean.line(cluster.name(), STORED_CLUSTER_NAME_LENGTH);
    }
}
