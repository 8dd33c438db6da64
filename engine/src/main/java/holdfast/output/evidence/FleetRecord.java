package holdfast.output.evidence;

import holdfast.audit.result.AppliedChange;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Counts;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.audit.result.WaiverReview;
import holdfast.model.policy.Waiver;
import holdfast.model.proxmox.NodeFacts;
import holdfast.output.report.Scope;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What the scans of a period found. It takes one run at a time, so that a year needs little more memory than a day. */
final class FleetRecord {

    /** One node during the period. */
    static final class Node {
        final BitSet read = new BitSet();
        final BitSet unread = new BitSet();
        String cluster = "";
        String version = "";

        /** The days on which every attempt to read it failed. */
        boolean wasMissed(int day) {
            return unread.get(day) && !read.get(day);
        }
    }

    /** A run without its findings. */
    record Scan(
            String id, String command, Instant at, Run.Context context, Counts counts, int unread, boolean isPartial) {}

    /** A waiver, with the days on which a policy had it and the most findings that it covered. */
    record WaiverUse(Period days, int findings) {}

    final Period period;
    final NavigableMap<String, CheckRecord> checks = new TreeMap<>();
    final Map<String, Node> nodes = new LinkedHashMap<>();
    final List<Scan> scans = new ArrayList<>();
    final Map<Waiver, WaiverUse> waivers = new LinkedHashMap<>();

    /** The waivers of the last complete scan and of later runs. */
    final Set<Waiver> lastWaivers = new LinkedHashSet<>();

    final Set<String> releases = new HashSet<>();

    /** The days of the scans in which a pass has no observed values. */
    final BitSet withoutValues = new BitSet();

    /** The times of all runs that were pruned or are corrupt, also before the period. */
    final NavigableSet<Instant> lost = new TreeSet<>(Set.of(Instant.MIN));

    /** The ids of the fixes that changed nothing, such as dry runs. */
    final Set<String> idleFixes = new HashSet<>();

    private final Map<String, Map<String, CheckRecord.Observation>> before = new HashMap<>();
    private final Map<String, Integer> clusterSizes = new HashMap<>();

    FleetRecord(Period period) {
        this.period = period;
    }

    /** Takes the last scan before the period, which shows the failures that began earlier. */
    void precededBy(Run run) {
        for (Scope scope : Scope.of(run)) {
            isPartOfCluster(scope, "");
            Map<String, CheckRecord.Observation> findings = before.computeIfAbsent(name(scope), key -> new HashMap<>());
            scope.findings().forEach(finding -> findings.put(finding.check(), seen(scope, run, finding)));
        }
    }

    private static CheckRecord.Observation seen(Scope scope, Run run, Finding finding) {
        return new CheckRecord.Observation(name(scope), run.startedAt(), run.id(), finding);
    }

    /**
     * Adds the next run.
     *
     * @param series the series of the complete scans with the same frameworks
     */
    void add(Run run, Series series) {
        Instant at = run.startedAt();
        boolean isPartial = !run.context().series().equals(series);
        Set<String> unread = Set.copyOf(run.unread());
        scans.add(new Scan(run.id(), run.command(), at, run.context(), run.counts(), unread.size(), isPartial));
        run.nodes().forEach(node -> add(node, period.index(Period.day(at))));
        // A fix leaves out some checks, such as config.drift.
        boolean hasAllChecks = !isPartial && run.command().equals("scan");
        CheckRecord.Origin origin =
                new CheckRecord.Origin(series, hasAllChecks, run.context(), Objects.requireNonNull(lost.lower(at)));
        if (run.command().equals("fix")) {
            addFixed(run);
        }
        Scope.of(run).forEach(scope -> add(scope, run, origin));
        if (hasAllChecks) {
            lastWaivers.clear();
            // A cluster has no findings if none of its members could be read.
            Predicate<String> mayBeUnread =
                    subject -> unread.contains(subject) || (!unread.isEmpty() && !nodes.containsKey(subject));
            checks.values().forEach(check -> check.closeMissing(series, run.id(), at, mayBeUnread));
        }
        Period today = new Period(Period.day(at), Period.day(at));
        for (WaiverReview review : run.waivers()) {
            lastWaivers.add(review.waiver());
            waivers.merge(
                    review.waiver(),
                    new WaiverUse(today, review.state() == WaiverReview.State.USED ? review.findings() : 0),
                    (known, now) -> new WaiverUse(
                            new Period(known.days().from(), today.to()), Math.max(known.findings(), now.findings())));
        }
    }

    private void addFixed(Run fix) {
        idleFixes.add(fix.id());
        for (Scope scope : Scope.of(fix)) {
            List<AppliedChange> changes = scope.node()
                    .map(NodeResult::changes)
                    .or(() -> scope.clusterResult().map(ClusterResult::changes))
                    .orElse(List.of());
            if (changes.stream().anyMatch(change -> change.state() != AppliedChange.State.PLANNED)) {
                idleFixes.remove(fix.id());
            }
            List<String> affected = new ArrayList<>(
                    scope.clusterResult().map(ClusterResult::members).orElse(List.of()));
            affected.add(name(scope));
            changes.stream()
                    .filter(change -> change.state() == AppliedChange.State.APPLIED)
                    .flatMap(change -> Stream.of(change.check().split(", ?", -1)))
                    .distinct()
                    .flatMap(id -> fix.findings()
                            .filter(finding -> finding.check().equals(id))
                            .limit(1))
                    .forEach(finding -> check(finding).addFixed(name(scope), affected, fix));
        }
    }

    private CheckRecord check(Finding finding) {
        return checks.computeIfAbsent(finding.check(), id -> new CheckRecord(finding, period));
    }

    private void add(Scope scope, Run run, CheckRecord.Origin origin) {
        boolean isRead =
                scope.node().map(node -> node.state() == NodeResult.State.OK).orElse(true);
        boolean isPartOfCluster = isPartOfCluster(scope, run.context().limit());
        Map<String, CheckRecord.Observation> earlier = before.getOrDefault(name(scope), Map.of());
        for (Finding finding : scope.findings()) {
            if (!isRead) {
                check(finding).addUnread(seen(scope, run, finding), origin);
            } else if (!isPartOfCluster || Result.of(finding).ignoringWaiver() == Result.FAILED) {
                check(finding)
                        .add(seen(scope, run, finding), origin, Optional.ofNullable(earlier.get(finding.check())));
            }
            if (finding.status() == Finding.Status.PASS && finding.evidence().isEmpty()) {
                withoutValues.set(period.index(Period.day(run.startedAt())));
            }
        }
    }

    private void add(NodeResult result, int day) {
        Node node = nodes.computeIfAbsent(result.name(), name -> new Node());
        if (result.state() == NodeResult.State.OK) {
            node.read.set(day);
            node.cluster = result.cluster().orElse("");
            node.version = result.facts().flatMap(NodeFacts::pveVersion).orElse("");
            result.facts().flatMap(NodeFacts::debianRelease).ifPresent(releases::add);
        } else {
            node.unread.set(day);
        }
    }

    /** With {@code --limit}, a cluster check can pass because the faulty member was left out. */
    private boolean isPartOfCluster(Scope scope, String limit) {
        int size =
                scope.clusterResult().map(cluster -> cluster.members().size()).orElse(0);
        if (scope.cluster() && limit.isEmpty()) {
            clusterSizes.put(scope.label(), size);
        }
        return scope.cluster() && size < clusterSizes.getOrDefault(scope.label(), 0);
    }

    private static String name(Scope scope) {
        return (scope.cluster() ? "cluster " : "") + scope.label();
    }

    Stream<Episode> failures() {
        return checks.values().stream()
                .flatMap(check -> check.episodes.stream())
                .filter(episode -> episode.result == Result.FAILED);
    }

    /** Whether an episode's node or check was missing from the scans of the last scanned day. */
    boolean isStale(Episode episode) {
        return Period.day(episode.last).isBefore(lastDay());
    }

    /** For each day, the failures that had been found and were not yet over at its end. */
    int[] openFailures() {
        int[] open = new int[period.days()];
        failures().forEach(failure -> {
            int end = failure.end.isPresent() ? period.index(Period.day(failure.ended)) : open.length;
            for (int day = period.index(Period.day(failure.first)); day < end; day++) {
                open[day]++;
            }
        });
        return open;
    }

    /** The day of the last scan. */
    LocalDate lastDay() {
        return Period.day(scans.getLast().at());
    }

    EndState state(String check) {
        return Optional.ofNullable(checks.get(check)).map(CheckRecord::state).orElse(EndState.Kind.UNCHECKED.state());
    }

    /** The id of a check's details on the page. */
    String anchor(String check) {
        return "c" + checks.headMap(check).size();
    }
}
