package holdfast.result;

import holdfast.check.Severity;
import holdfast.discovery.Comparison;
import holdfast.policy.Waiver;
import holdfast.proxmox.NodeFacts;
import holdfast.text.Clean;
import holdfast.text.Digests;
import holdfast.text.Plural;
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
 * The shards of a run, put together.
 *
 * @param run the whole run: each node once, in the order of names
 * @param split the clusters of which something is unknown, and whose members were asked in different shards
 */
public record Merge(Run run, List<String> split) {

    private static final DateTimeFormatter ID_TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private static final Pattern NUMBER = Pattern.compile("\\d+");

    public Merge {
        split = List.copyOf(split);
    }

    /**
     * What is known of the checks, beside the parts.
     *
     * @param ids all that there are, selected or not
     * @param shared those that any one member answers for its whole cluster, from files that all members share
     * @param ofEach those that each member answers for itself: one that fails is a failure of the cluster
     */
    public record Checks(Collection<String> ids, Predicate<String> shared, Predicate<String> ofEach) {}

    /** @param parts one at least; of a node that several know, the last to be asked counts */
    public static Merge of(List<Run> parts, Checks checks) {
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
        List<ClusterResult> whole = sorted(
                clusters.values().stream()
                        .map(several -> several.size() == 1 ? several.getFirst() : cluster(several, checks))
                        .toList(),
                cluster -> cluster.members().isEmpty()
                        ? cluster.name()
                        : cluster.members().getFirst());
        Run run = head(inOrder, sorted, whole);
        return new Merge(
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
     * Why reports are not the parts of one run, each once; empty where they are.
     *
     * @param parts by what they are called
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
                return Optional.of("%s is a whole run, made without --shard".formatted(name));
            }
            if (shard.get().count() != count) {
                return Optional.of("%s is shard %s, and %s is one of %d"
                        .formatted(name, shard.get().label(), first, count));
            }
            String round = one.context().shard().map(Shard::round).orElse("");
            if (!shard.get().round().equals(round)) {
                return Optional.of(
                        "%s and %s are from different rounds ('%s' and '%s'): remove the report of the earlier round, and run its shard again"
                                .formatted(
                                        first,
                                        name,
                                        Clean.line(round, 100),
                                        Clean.line(shard.get().round(), 100)));
            }
            String twin = numbers.putIfAbsent(shard.get().number(), name);
            if (twin != null) {
                return Optional.of("%s and %s are both shard %s: leave the older one out"
                        .formatted(twin, name, shard.get().label()));
            }
            if (!run.context().policyDigest().equals(one.context().policyDigest())
                    || !run.context().limit().equals(one.context().limit())) {
                return Optional.of(
                        "%s and %s were made with other hosts or another policy: give all shards the same -i, -l, -e and --policy"
                                .formatted(first, name));
            }
            if (!run.checks().equals(one.checks())) {
                return Optional.of("%s and %s did not ask the same checks".formatted(first, name));
            }
            for (NodeResult node : run.nodes()) {
                String other = nodes.putIfAbsent(node.name(), name);
                if (other != null) {
                    return Optional.of("%s is in %s and in %s: %s".formatted(node.name(), other, name, DIVIDED));
                }
            }
        }
        List<String> missing = IntStream.rangeClosed(1, count)
                .filter(number -> !numbers.containsKey(number))
                .mapToObj(number -> number + "/" + count)
                .toList();
        if (!missing.isEmpty()) {
            return Optional.of("there is no report of shard %s: name it, too, or scan again with --shard %s"
                    .formatted(String.join(", ", missing), missing.getFirst()));
        }
        // Of an inventory that changed in between, the most that one of them knew.
        int hosts = parts.values().stream()
                .flatMap(part -> part.context().shard().stream())
                .mapToInt(Shard::hosts)
                .max()
                .orElse(0);
        return nodes.size() == hosts
                ? Optional.empty()
                : Optional.of("they have %d nodes of %d: %s".formatted(nodes.size(), hosts, DIVIDED));
    }

    private static final String DIVIDED =
            "the inventory changed in between, or the shards did not know the same clusters when they divided the hosts; give them one inventory, and one --store, or --store none";

    private static Run head(List<Run> parts, List<NodeResult> nodes, List<ClusterResult> clusters) {
        Instant started = parts.stream()
                .map(Run::startedAt)
                .min(Comparator.naturalOrder())
                .orElseThrow();
        Run.Context context = parts.getLast().context();
        return new Run(
                // The same parts make the same run.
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
                        context.series()),
                parts.getLast().checks(),
                nodes,
                clusters);
    }

    private static String policies(List<Run> parts) {
        List<String> digests = parts.stream()
                .map(part -> part.context().policyDigest())
                .distinct()
                .sorted()
                .toList();
        return digests.size() == 1 ? digests.getFirst() : Digests.sha256(String.join("\n", digests));
    }

    /** What most often is the same everywhere; of many machines the first three. */
    private static String all(List<Run> parts, Function<Run.Context, String> of) {
        List<String> different =
                parts.stream().map(Run::context).map(of).distinct().sorted().toList();
        return Plural.list(different, 3);
    }

    /** {@code pve2} before {@code pve10}. */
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

    /** A cluster whose CA nobody could read is the only one of its name, where there is only one. */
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
        return new ClusterResult(
                parts.getFirst().name(),
                parts.stream().flatMap(part -> part.id().stream()).findFirst(),
                sorted(
                        parts.stream()
                                .flatMap(part -> part.members().stream())
                                .collect(Collectors.toCollection(LinkedHashSet::new)),
                        name -> name),
                parts.stream()
                        .flatMap(part -> part.count().stream())
                        .max(Comparator.comparing(ClusterResult.Count::quorate)
                                .thenComparingInt(ClusterResult.Count::votes)),
                byCheck.values().stream().map(told -> finding(told, checks)).toList(),
                parts.stream().flatMap(part -> part.changes().stream()).toList());
    }

    /**
     * What fails in one part fails, unless another passes what members can only tell together. Of what passes in each part
     * nobody knows whether the parts agree, unless one member can tell it for all.
     */
    private static Finding finding(List<Finding> told, Checks checks) {
        Finding first = told.getFirst();
        boolean ofEach = checks.ofEach().test(first.check());
        List<Finding> failing = told.stream().filter(Finding::failing).toList();
        if (!failing.isEmpty()
                && (ofEach || told.stream().noneMatch(finding -> finding.status() == Finding.Status.PASS))) {
            return failed(failing);
        }
        if ((ofEach || checks.shared().test(first.check())) && areSame(told)) {
            return first;
        }
        boolean contradicted = told.stream().anyMatch(finding -> finding.status() != Finding.Status.UNKNOWN);
        String messages = told.stream()
                .map(finding -> contradicted
                        ? "%s: %s".formatted(finding.status().label(), finding.message())
                        : finding.message())
                .distinct()
                .collect(Collectors.joining("; "));
        Severity severity = told.stream()
                .map(Finding::severity)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        return new Finding(
                first.check(),
                first.title(),
                severity,
                Finding.Status.UNKNOWN,
                contradicted
                        ? "its members were asked in different shards, and not compared with each other (%s)"
                                .formatted(messages)
                        : messages,
                "",
                "",
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                Fingerprint.of(Finding.Status.UNKNOWN, severity, List.of()));
    }

    private static boolean areSame(List<Finding> told) {
        return told.stream().map(Finding::groupingKey).distinct().count() == 1;
    }

    /** The worst failure, with what the others say. */
    private static Finding failed(List<Finding> failing) {
        Finding worst = failing.stream()
                .max(Comparator.comparing((Finding finding) -> finding.status() == Finding.Status.FAIL)
                        .thenComparing(Finding::severity))
                .orElseThrow();
        return areSame(failing)
                ? worst
                : new Finding(
                        worst.check(),
                        worst.title(),
                        worst.severity(),
                        worst.status(),
                        failing.stream().map(Finding::message).distinct().collect(Collectors.joining("; ")),
                        worst.expected(),
                        worst.actual(),
                        some(failing, Finding::evidence),
                        some(failing, Finding::advice),
                        worst.snippet(),
                        Optional.empty(),
                        worst.waiver(),
                        worst.fixable(),
                        Fingerprint.ofParts(
                                worst.status(),
                                worst.severity(),
                                failing.stream().map(Finding::fingerprint).toList()));
    }

    private static List<String> some(List<Finding> findings, Function<Finding, List<String>> of) {
        return findings.stream()
                .flatMap(finding -> of.apply(finding).stream())
                .distinct()
                .limit(40)
                .toList();
    }

    // ------------------------------------------------------------------ what is said of the whole

    private static List<WaiverReview> waivers(Run run, List<Run> parts, Checks checks) {
        Map<Waiver, Set<String>> holders = new LinkedHashMap<>();
        for (Run part : parts) {
            for (WaiverReview review : part.waivers()) {
                part.nodes()
                        .forEach(node -> holders.computeIfAbsent(review.waiver(), waiver -> new LinkedHashSet<>())
                                .add(node.name()));
            }
        }
        // Where a pattern selected the hosts, there may be others, which nobody knows here.
        Stream<String> others = run.context().limit().isEmpty() ? Stream.empty() : Stream.of("");
        return WaiverReview.of(
                holders,
                run.nodes(),
                run.clusters(),
                new WaiverReview.Known(
                        checks.ids(),
                        Stream.concat(run.nodes().stream().map(NodeResult::name), others)
                                .toList()),
                LocalDate.ofInstant(run.finishedAt(), ZoneOffset.UTC));
    }

    private static Run discovery(Run run, List<Run> parts) {
        List<Comparison> found =
                parts.stream().flatMap(part -> part.discovery().stream()).toList();
        if (found.isEmpty()) {
            return run;
        }
        // A member that another shard asked has told it itself.
        Set<List<String>> present = run.nodes().stream()
                .flatMap(node -> node.facts().map(NodeFacts::hostname).stream()
                        .map(name -> List.of(node.cluster().orElse(""), name)))
                .collect(Collectors.toSet());
        return run.withDiscovery(new Comparison(
                run.clusters().size(),
                once(
                        found.stream()
                                .flatMap(one -> one.missing().stream())
                                .filter(one -> !present.contains(List.of(one.cluster(), one.member()))),
                        one -> List.of(one.cluster(), one.clusterId(), one.member())),
                once(found.stream().flatMap(one -> one.strangers().stream()), Comparison.NotInCluster::host),
                once(found.stream().flatMap(one -> one.unknown().stream()), Comparison.Unknown::host)));
    }

    private static <T> List<T> once(Stream<T> all, Function<T, Object> keyOf) {
        Map<Object, T> first = new LinkedHashMap<>();
        all.forEach(one -> first.putIfAbsent(keyOf.apply(one), one));
        return List.copyOf(first.values());
    }
}
