package holdfast.audit.result;

import holdfast.audit.check.Severity;
import holdfast.base.text.Attribution;
import holdfast.base.text.Clean;
import holdfast.base.text.Digests;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.inventory.discovery.InventoryComparison;
import holdfast.model.policy.PolicySummary;
import holdfast.model.policy.Waiver;
import holdfast.model.proxmox.NodeFacts;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The merged shards of a run.
 *
 * @param run the complete run, with each node once, sorted by name
 * @param split the clusters that have unknown results and members in different shards
 */
public record ShardMerge(Run run, List<String> split) {

    private static final DateTimeFormatter ID_TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private static final Pattern NUMBER = Pattern.compile("\\d+");

    public ShardMerge {
        split = List.copyOf(split);
    }

    /**
     * The check metadata required for merging.
     *
     * @param ids all check ids, selected or not
     * @param shared the checks that any one member can evaluate for the cluster, from files that all members share
     * @param perMember the checks that are evaluated per member, where one failing member fails the cluster
     */
    public record Checks(Collection<String> ids, Predicate<String> shared, Predicate<String> perMember) {}

    /**
     * Merges shards.
     *
     * @param parts at least one run; if a node is in several, the latest result is used
     */
    public static ShardMerge of(List<Run> parts, Checks checks) {
        List<Run> inOrder =
                parts.stream().sorted(Comparator.comparing(Run::finishedAt)).toList();
        Map<String, NodeResult> nodes = new LinkedHashMap<>();
        Map<Key, List<ClusterResult>> clusters = new LinkedHashMap<>();
        for (Run part : inOrder) {
            part.nodes().forEach(node -> nodes.put(node.name(), node));
            part.clusters()
                    .forEach(cluster -> clusters.computeIfAbsent(key(cluster, inOrder), key -> new ArrayList<>())
                            .add(cluster));
        }
        List<NodeResult> sorted = sorted(nodes.values(), NodeResult::name);
        List<ClusterResult> mergedClusters = sorted(
                clusters.values().stream()
                        .map(several -> several.size() == 1 ? several.getFirst() : cluster(several, checks))
                        .toList(),
                cluster -> cluster.members().isEmpty()
                        ? cluster.name()
                        : cluster.members().getFirst());
        Run run = head(inOrder, sorted, mergedClusters);
        return new ShardMerge(
                discovery(run, inOrder).withWaivers(waivers(run, inOrder, checks)),
                clusters.values().stream()
                        .filter(several -> several.size() > 1)
                        .map(several -> cluster(several, checks))
                        .filter(cluster -> cluster.findings().stream()
                                .anyMatch(finding -> finding.status() == Finding.Status.UNKNOWN))
                        .map(ClusterResult::name)
                        .toList());
    }

    /**
     * Returns why the reports are not exactly the shards of one run; empty if they are.
     *
     * @param parts the reports by name
     */
    public static Optional<String> mismatch(Map<String, Run> parts) {
        Map<Integer, String> numbers = new TreeMap<>();
        Map<String, String> nodes = new HashMap<>();
        String first = parts.keySet().iterator().next();
        Run one = parts.values().iterator().next();
        int count = one.context().shard().map(Shard::count).orElse(0);
        for (Map.Entry<String, Run> part : parts.entrySet()) {
            String name = part.getKey();
            Run run = part.getValue();
            Optional<Shard> shard = run.context().shard();
            if (shard.isEmpty()) {
                return Optional.of("%s is not a shard: the run was started without --shard".formatted(name));
            }
            if (shard.get().count() != count) {
                return Optional.of("%s is shard %s, but %s is from a run with %d shards"
                        .formatted(name, shard.get().label(), first, count));
            }
            String round = one.context().shard().map(Shard::round).orElse("");
            if (!shard.get().round().equals(round)) {
                return Optional.of(
                        "%s and %s are from different rounds ('%s' and '%s'): remove the report from the earlier round and run that shard again"
                                .formatted(
                                        first,
                                        name,
                                        Clean.line(round, TextSize.NAME),
                                        Clean.line(shard.get().round(), TextSize.NAME)));
            }
            String duplicate = numbers.putIfAbsent(shard.get().number(), name);
            if (duplicate != null) {
                return Optional.of("%s and %s are both shard %s: omit the older report"
                        .formatted(duplicate, name, shard.get().label()));
            }
            if (!run.context().policyDigest().equals(one.context().policyDigest())
                    || !run.context().limit().equals(one.context().limit())) {
                return Optional.of(
                        "%s and %s used different hosts or policies: run all shards with the same -i, -l, -e, --policy and check files"
                                .formatted(first, name));
            }
            if (!run.checks().equals(one.checks())) {
                return Optional.of("%s and %s did not run the same checks".formatted(first, name));
            }
            for (NodeResult node : run.nodes()) {
                String other = nodes.putIfAbsent(node.name(), name);
                if (other != null) {
                    return Optional.of("%s appears in both %s and %s: %s"
                            .formatted(node.name(), other, name, SPLIT_MISMATCH_HINT));
                }
            }
        }
        List<String> missing = IntStream.rangeClosed(1, count)
                .filter(number -> !numbers.containsKey(number))
                .mapToObj(number -> number + "/" + count)
                .toList();
        if (!missing.isEmpty()) {
            return Optional.of("no report for shard %s: add the report, or scan again with --shard %s"
                    .formatted(String.join(", ", missing), missing.getFirst()));
        }
        // If the inventory changed between shards, use the largest host count.
        int hosts = parts.values().stream()
                .flatMap(part -> part.context().shard().stream())
                .mapToInt(Shard::hosts)
                .max()
                .orElse(0);
        return nodes.size() == hosts
                ? Optional.empty()
                : Optional.of("the shards contain %s instead of %d: %s"
                        .formatted(Plural.count(nodes.size(), "node"), hosts, SPLIT_MISMATCH_HINT));
    }

    private static final String SPLIT_MISMATCH_HINT =
            "the inventory changed between shards, or the shards divided the hosts based on different cluster data; use the same inventory and the same --store (or --store none) for all shards";

    private static Run head(List<Run> parts, List<NodeResult> nodes, List<ClusterResult> clusters) {
        Instant started = parts.stream()
                .map(Run::startedAt)
                .min(Comparator.naturalOrder())
                .orElseThrow();
        Run.Context context = parts.getLast().context();
        return new Run(
                // The same shards always produce the same run id.
                ID_TIME.format(started) + "-"
                        + Digests.sha256(parts.stream().map(Run::id).sorted().collect(Collectors.joining("\n")))
                                .substring(0, 6),
                parts.getLast().command(),
                started,
                parts.getLast().finishedAt(),
                new Run.Context(
                                all(parts, Run.Context::version),
                                all(parts, Run.Context::operator),
                                all(parts, Run.Context::controller),
                                context.inventory(),
                                policies(parts),
                                context.limit(),
                                context.series())
                        .with(attribution(parts))
                        .with(PolicySummary.merged(parts.stream()
                                .map(part -> part.context().policy())
                                .toList())),
                parts.getLast().checks(),
                nodes,
                clusters);
    }

    /** Each shard has its own job, so the run links to the last one. It has a commit only if all shards agree. */
    private static Attribution attribution(List<Run> parts) {
        Attribution last = parts.getLast().context().by();
        boolean hasOneCommit =
                parts.stream().allMatch(part -> part.context().by().commit().equals(last.commit()));
        return new Attribution(
                all(parts, Run.Context::operator),
                all(parts, context -> context.by().user()),
                hasOneCommit ? last.commit() : Optional.empty(),
                last.job());
    }

    private static String policies(List<Run> parts) {
        List<String> digests = parts.stream()
                .map(part -> part.context().policyDigest())
                .distinct()
                .sorted()
                .toList();
        return digests.size() == 1 ? digests.getFirst() : Digests.sha256(String.join("\n", digests));
    }

    /** Lists the distinct values, usually just one and at most three. */
    private static String all(List<Run> parts, Function<Run.Context, String> of) {
        List<String> different =
                parts.stream().map(Run::context).map(of).distinct().sorted().toList();
        return Plural.list(different, 3);
    }

    /** Sorts by name in natural order: {@code pve2} before {@code pve10}. */
    private static <T> List<T> sorted(Collection<T> all, Function<T, String> nameOf) {
        Map<String, String> keys = new HashMap<>();
        all.forEach(one -> keys.computeIfAbsent(
                nameOf.apply(one),
                name -> NUMBER.matcher(name)
                        .replaceAll(number ->
                                "0".repeat(Math.max(0, 12 - number.group().length())) + number.group())));
        return all.stream()
                .sorted(Comparator.comparing((T one) -> keys.getOrDefault(nameOf.apply(one), ""))
                        .thenComparing(nameOf))
                .toList();
    }

    // ------------------------------------------------------------------ clusters

    private record Key(String name, String id) {}

    /**
     * Returns the cluster's key. If its CA could not be read, uses the id of the only cluster with that name, if any.
     */
    private static Key key(ClusterResult cluster, List<Run> parts) {
        if (cluster.id().isPresent()) {
            return new Key(cluster.name(), cluster.id().get());
        }
        List<String> ids = parts.stream()
                .flatMap(part -> part.clusters().stream())
                .filter(other -> other.name().equals(cluster.name()))
                .flatMap(other -> other.id().stream())
                .distinct()
                .toList();
        return new Key(cluster.name(), ids.size() == 1 ? ids.getFirst() : "");
    }

    private static ClusterResult cluster(List<ClusterResult> parts, Checks checks) {
        Map<String, List<Finding>> byCheck = new LinkedHashMap<>();
        parts.forEach(part -> part.findings()
                .forEach(finding -> byCheck.computeIfAbsent(finding.check(), check -> new ArrayList<>())
                        .add(finding)));
        ClusterResult identified =
                parts.stream().filter(part -> part.id().isPresent()).findFirst().orElse(parts.getFirst());
        return new ClusterResult(
                parts.getFirst().name(),
                identified.id(),
                identified.lineage(),
                sorted(
                        parts.stream()
                                .flatMap(part -> part.members().stream())
                                .collect(Collectors.toCollection(LinkedHashSet::new)),
                        name -> name),
                parts.stream()
                        .flatMap(part -> part.count().stream())
                        .max(Comparator.comparing(ClusterResult.Count::quorate)
                                .thenComparingInt(ClusterResult.Count::votes)),
                byCheck.values().stream()
                        .map(findings -> finding(findings, checks))
                        .toList(),
                parts.stream().flatMap(part -> part.changes().stream()).toList());
    }

    /**
     * Merges a cluster finding. A failure in one shard is a failure, unless another shard passes a check that requires
     * all members together. If all shards pass, the result is unknown because the members were not compared, unless one
     * member is enough to evaluate the check.
     */
    private static Finding finding(List<Finding> findings, Checks checks) {
        Finding first = findings.getFirst();
        boolean perMember = checks.perMember().test(first.check());
        List<Finding> failing = findings.stream().filter(Finding::failing).toList();
        if (!failing.isEmpty()
                && (perMember || findings.stream().noneMatch(finding -> finding.status() == Finding.Status.PASS))) {
            return failed(failing);
        }
        if ((perMember || checks.shared().test(first.check())) && areSame(findings)) {
            return first;
        }
        boolean contradicted = findings.stream().anyMatch(finding -> finding.status() != Finding.Status.UNKNOWN);
        String messages = findings.stream()
                .map(finding -> contradicted
                        ? "%s: %s".formatted(finding.status().label(), finding.message())
                        : finding.message())
                .distinct()
                .collect(Collectors.joining("; "));
        Severity severity = findings.stream()
                .map(Finding::severity)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        return new Finding(
                first.check(),
                first.title(),
                severity,
                Finding.Status.UNKNOWN,
                contradicted
                        ? "the cluster members were scanned in different shards and could not be compared (%s)"
                                .formatted(messages)
                        : messages,
                Finding.Observation.NONE,
                Finding.Repair.NONE,
                Optional.empty(),
                Fingerprint.of(Finding.Status.UNKNOWN, severity, List.of()),
                Basis.NONE.with(gap(findings)));
    }

    private static DataGap gap(List<Finding> findings) {
        boolean timedOut = findings.stream().anyMatch(finding -> finding.gap().timedOut());
        return new DataGap(
                timedOut, 0, 0, distinct(findings, finding -> finding.gap().concerns()));
    }

    private static boolean areSame(List<Finding> findings) {
        return findings.stream().map(Finding::groupingKey).distinct().count() == 1;
    }

    /** Returns the worst failure, combined with the details of the others. */
    private static Finding failed(List<Finding> failing) {
        Finding worst = failing.stream()
                .max(Comparator.comparing((Finding finding) -> finding.status() == Finding.Status.FAIL)
                        .thenComparing(Finding::severity))
                .orElseThrow();
        if (areSame(failing)) {
            return worst;
        }
        List<String> evidence = Plural.firstLines(distinct(failing, Finding::evidence), 40);
        Optional<Finding.Triage> triage =
                worst.triage().map(own -> new Finding.Triage(own.resolution(), List.of(), own.refusal()));
        List<String> fingerprints = failing.stream().map(Finding::fingerprint).toList();
        Basis basis = worst.basis().isRecorded()
                ? Basis.of(
                        union(failing, Basis::subjects), union(failing, Basis::details), union(failing, Basis::waivers))
                : worst.basis();
        return new Finding(
                worst.check(),
                worst.title(),
                worst.severity(),
                worst.status(),
                failing.stream().map(Finding::message).distinct().collect(Collectors.joining("; ")),
                new Finding.Observation(worst.expected(), worst.actual(), evidence),
                new Finding.Repair(
                        distinct(failing, Finding::steps), worst.snippet(), Optional.empty(), worst.fixable(), triage),
                worst.waiver(),
                Fingerprint.ofParts(worst.status(), worst.severity(), fingerprints),
                basis);
    }

    private static <T> List<T> union(List<Finding> findings, Function<Basis, List<T>> of) {
        return findings.stream()
                .flatMap(finding -> of.apply(finding.basis()).stream())
                .distinct()
                .toList();
    }

    private static <T> List<T> distinct(List<Finding> findings, Function<Finding, List<T>> of) {
        return findings.stream()
                .flatMap(finding -> of.apply(finding).stream())
                .distinct()
                .toList();
    }

    // ------------------------------------------------------------------ waivers and discovery

    private static List<WaiverReview> waivers(Run run, List<Run> parts, Checks checks) {
        Map<Waiver, Set<String>> holders = new LinkedHashMap<>();
        for (Run part : parts) {
            for (WaiverReview review : part.waivers()) {
                part.nodes()
                        .forEach(node -> holders.computeIfAbsent(review.waiver(), waiver -> new LinkedHashSet<>())
                                .add(node.name()));
            }
        }
        // If a pattern selected the hosts, the inventory may contain others that are not known here.
        Stream<String> others = run.context().limit().isEmpty() ? Stream.empty() : Stream.of("");
        return WaiverReview.of(
                holders,
                run.nodes(),
                run.clusters(),
                new WaiverReview.KnownNames(
                        // The files of custom checks may exist only where the shards ran.
                        Stream.concat(checks.ids().stream(), run.checks().stream())
                                .toList(),
                        Stream.concat(run.nodes().stream().map(NodeResult::name), others)
                                .toList()),
                LocalDate.ofInstant(run.finishedAt(), ZoneOffset.UTC));
    }

    private static Run discovery(Run run, List<Run> parts) {
        List<InventoryComparison> found =
                parts.stream().flatMap(part -> part.discovery().stream()).toList();
        if (found.isEmpty()) {
            return run;
        }
        // A member that another shard scanned is not missing.
        Set<List<String>> present = run.nodes().stream()
                .flatMap(node -> node.facts().map(NodeFacts::hostname).stream()
                        .map(name -> List.of(node.cluster().orElse(""), name)))
                .collect(Collectors.toSet());
        return run.withDiscovery(new InventoryComparison(
                run.clusters().size(),
                once(
                        found.stream()
                                .flatMap(one -> one.missing().stream())
                                .filter(one -> !present.contains(List.of(one.cluster(), one.member()))),
                        one -> List.of(one.cluster(), one.clusterId(), one.member())),
                once(
                        found.stream().flatMap(one -> one.notInCluster().stream()),
                        InventoryComparison.NotInCluster::host),
                once(found.stream().flatMap(one -> one.unknown().stream()), InventoryComparison.Unknown::host)));
    }

    private static <T> List<T> once(Stream<T> all, Function<T, Object> keyOf) {
        Map<Object, T> first = new LinkedHashMap<>();
        all.forEach(one -> first.putIfAbsent(keyOf.apply(one), one));
        return List.copyOf(first.values());
    }
}
