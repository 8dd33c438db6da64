package holdfast.cli.status;

import holdfast.audit.check.ConfigNotes;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.ConfigFindings;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.audit.result.TrendPoint;
import holdfast.audit.result.WaiverReview;
import holdfast.cli.schedule.TimerState;
import holdfast.model.policy.Waiver;
import holdfast.model.proxmox.PinnedKernel;
import holdfast.operation.journal.RecordedRun;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state of a fleet as this machine knows it.
 *
 * @param project its name
 * @param run the latest run with results for the entire fleet
 * @param newer the fleet's latest scan in another series, if it is later
 * @param trend oldest first
 * @param policyErrors why the configured policy cannot be loaded
 */
record Status(
        Instant now,
        Optional<String> project,
        Series series,
        Optional<Run> run,
        Optional<Run> newer,
        List<TrendPoint> trend,
        OpenWork work,
        List<TimerState> timers,
        List<String> policyErrors,
        Optional<String> limit) {

    /** A nightly scan that is older than this has missed a night. */
    private static final Duration STALE = Duration.ofHours(50);

    /**
     * The open results of a cluster with its members, or of a node in no known cluster.
     *
     * @param failed the checks that fail, most severe first
     * @param unknown the checks with unknown results, on the nodes that were read
     */
    record Group(
            String name,
            boolean isCluster,
            int nodes,
            int failures,
            int unknownResults,
            List<String> failed,
            List<String> unknown,
            List<String> unread) {

        private static Group of(String name, boolean isCluster, List<NodeResult> nodes, List<Finding> own) {
            List<Finding> all = Stream.concat(
                            own.stream(),
                            nodes.stream().filter(Group::wasRead).flatMap(node -> node.findings().stream()))
                    .sorted(Comparator.comparing(Finding::severity).reversed())
                    .toList();
            List<String> failed = checks(all, Finding.Status.FAIL);
            List<String> unknown = checks(all, Finding.Status.UNKNOWN);
            return new Group(
                    name,
                    isCluster,
                    nodes.size(),
                    failed.size(),
                    unknown.size(),
                    failed.stream().distinct().toList(),
                    unknown.stream().distinct().toList(),
                    nodes.stream()
                            .filter(NodeResult::isMissing)
                            .map(NodeResult::name)
                            .toList());
        }

        private static boolean wasRead(NodeResult node) {
            return node.state() == NodeResult.State.OK;
        }

        private static List<String> checks(List<Finding> findings, Finding.Status status) {
            return findings.stream()
                    .filter(finding -> finding.status() == status)
                    .map(Finding::check)
                    .toList();
        }

        boolean isClean() {
            return failures + unknownResults == 0 && unread.isEmpty();
        }
    }

    List<Group> groups() {
        List<Group> groups = new ArrayList<>();
        run.ifPresent(last -> {
            Map<String, NodeResult> left = new LinkedHashMap<>();
            last.nodes().forEach(node -> left.put(node.name(), node));
            for (ClusterResult cluster : last.clusters()) {
                List<NodeResult> members = cluster.members().stream()
                        .flatMap(name -> Stream.ofNullable(left.remove(name)))
                        .toList();
                groups.add(Group.of(cluster.name(), true, members, cluster.findings()));
            }
            left.values().stream()
                    .filter(node -> !node.isWaivedAsOffline())
                    .forEach(node -> groups.add(Group.of(node.name(), false, List.of(node), List.of())));
        });
        return groups;
    }

    /** The nodes on which a pin keeps a newer kernel from running. */
    Map<PinnedKernel, List<String>> pinnedKernels() {
        Map<PinnedKernel, List<String>> nodes = new LinkedHashMap<>();
        for (NodeResult node : run.map(Run::nodes).orElse(List.of())) {
            node.findings().stream()
                    .flatMap(finding -> finding.basis().details().stream())
                    .flatMap(detail -> PinnedKernel.of(detail).stream())
                    .forEach(pin -> nodes.computeIfAbsent(pin, first -> new ArrayList<>())
                            .add(node.name()));
        }
        return nodes;
    }

    Optional<Duration> age() {
        return run.map(last -> Duration.between(last.finishedAt(), now));
    }

    /** The runs that have changed a node since the shown scan began. */
    List<RecordedRun.Summary> changedSince() {
        return run.stream()
                .flatMap(last -> work.changes().stream()
                        .filter(change -> !change.id().equals(last.id())
                                && change.lastAt().isAfter(last.startedAt())))
                .toList();
    }

    Map<String, ConfigNotes> configNotes() {
        return run.map(ConfigFindings::notes).orElse(Map.of());
    }

    boolean isStale() {
        return age().filter(age -> age.compareTo(STALE) > 0).isPresent();
    }

    LocalDate today() {
        return LocalDate.ofInstant(now, ZoneOffset.UTC);
    }

    /** Returns the waivers that have expired or expire soon, earliest first. */
    List<Waiver> endingWaivers() {
        return run.stream()
                .flatMap(last -> last.waivers().stream())
                .filter(review -> review.state() != WaiverReview.State.UNNEEDED)
                .map(WaiverReview::waiver)
                .filter(waiver -> waiver.endsSoon(today()))
                .sorted(Comparator.comparing(Waiver::expires))
                .toList();
    }

    /** Returns the arguments of the most urgent command; empty if there is nothing to do. */
    Optional<String> next() {
        if (!work.unfinished().isEmpty()) {
            return Optional.of(work.unfinished().getFirst().next());
        }
        for (TimerState timer : timers) {
            if (timer.oldLimit().isPresent()) {
                return Optional.of(timer.oldLimit().get().update());
            }
        }
        Optional<String> timer = timers.stream()
                .filter(one -> !one.isActive() || one.hasFailed() || isStale())
                .map(TimerState::statusArguments)
                .findFirst();
        if (run.isEmpty() || isStale()) {
            return timer.or(() -> Optional.of("scan"));
        }
        if (!changedSince().isEmpty()) {
            return Optional.of("scan");
        }
        if (groups().stream().anyMatch(group -> group.failed().contains("cluster.inventory"))) {
            return Optional.of("inventory sync");
        }
        if (run.get().findings().anyMatch(Finding::fixable)) {
            return Optional.of("fix");
        }
        if (!groups().stream().allMatch(Group::isClean)) {
            return Optional.of("report show " + run.get().id());
        }
        if (endingWaivers().stream().anyMatch(waiver -> waiver.expiredOn(today()))) {
            return Optional.of("scan");
        }
        return timers.isEmpty() ? Optional.of("schedule install") : timer;
    }
}
