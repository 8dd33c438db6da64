package holdfast.operation.maintenance.run;

import holdfast.audit.check.BootFaultKind;
import holdfast.audit.check.FaultEntry;
import holdfast.base.text.Digests;
import holdfast.base.text.Plural;
import holdfast.model.proxmox.CephStatus;
import holdfast.operation.maintenance.Checkpoint;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.Gate;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.OpenFinding;
import holdfast.operation.maintenance.Operations;
import holdfast.remote.node.NodeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Compares the high and critical findings of a node and its cluster before and after the maintenance. */
record FindingComparison(MaintainedNode node, MaintenanceRequest request, Operations operations, NodeTracker tracker) {

    /** How long a node may take after its return to pass its checks, such as to synchronize its clock. */
    private static final Duration SETTLING = Duration.ofMinutes(3);

    /** Scans before the maintenance. A severe check that is unknown is repeated, because the node is still busy. */
    List<OpenFinding> before() throws StopException, InterruptedException {
        List<OpenFinding> findings = new ArrayList<>(tracker.retry(() -> scan(check -> true)));
        Set<String> unknown = severe(findings).stream()
                .filter(finding -> !finding.failed())
                .map(OpenFinding::check)
                .collect(Collectors.toSet());
        if (!unknown.isEmpty()) {
            findings.removeIf(finding -> unknown.contains(finding.check()));
            findings.addAll(tracker.retry(() -> scan(unknown::contains)));
        }
        return findings;
    }

    private List<OpenFinding> scan(Predicate<String> checks) throws NodeException, InterruptedException {
        return new Gate(operations, request).scan(node, checks);
    }

    private static List<OpenFinding> severe(List<OpenFinding> findings) {
        return findings.stream().filter(OpenFinding::severe).toList();
    }

    /** Returns the checkpoint with the severe findings of this scan. */
    Checkpoint record(Checkpoint state, List<OpenFinding> scanned) {
        Checkpoint recorded = state.without(CheckpointKey.FAILED_CHECKS).without(CheckpointKey.UNKNOWN_CHECKS);
        List<String> digests = new ArrayList<>();
        for (OpenFinding finding : severe(scanned)) {
            recorded = recorded.adding(
                    finding.failed() ? CheckpointKey.FAILED_CHECKS : CheckpointKey.UNKNOWN_CHECKS,
                    List.of(finding.check()));
            finding.faults().forEach(fault -> digests.add(digest(finding, withoutPort(fault))));
        }
        return recorded.with(CheckpointKey.FAULTS, Optional.of(new CheckpointKey.KnownFaults(digests)));
    }

    /** Ceph's daemons and NFS choose other ports at each start, so an open port is identified by its program. */
    private static FaultEntry withoutPort(FaultEntry fault) {
        return fault.key().startsWith("open-to-")
                ? new FaultEntry(fault.key(), fault.value().map(socket -> socket.replaceFirst("^(\\w+) \\d+ ", "$1 ")))
                : fault;
    }

    /** A guest's fault names the member that runs it, and is no new fault if the guest has stayed on another one. */
    private String digest(OpenFinding finding, FaultEntry fault) {
        List<String> words = new ArrayList<>(List.of(fault.toString().split("[= ]", -1)));
        if (words.stream().anyMatch(word -> word.matches("(?:vm|ct):\\d+"))) {
            words.removeIf(word -> word.equals(node.member()) || node.members().contains(word));
        }
        return Digests.sha256(finding.check() + " " + words).substring(0, 12);
    }

    /** Waits until no finding is worse than before. */
    void require() throws StopException, InterruptedException {
        tracker.announce("scan the node and its cluster");
        tracker.await(Collections.min(List.of(SETTLING, request.waitLimit())), () -> {
            List<OpenFinding> findings = severe(scan(check -> true));
            List<String> worse = new ArrayList<>();
            Set<String> advice = new LinkedHashSet<>();
            for (OpenFinding finding : findings) {
                worsening(finding).ifPresent(description -> {
                    worse.add(description);
                    advice.addAll(advice(finding));
                });
            }
            if (!worse.isEmpty()) {
                worse.addAll(advice);
                return worse;
            }
            List<String> codes = findings.stream()
                    .flatMap(finding -> finding.faults().stream().filter(fault -> isKeyMigration(finding, fault)))
                    .flatMap(fault -> fault.value().stream())
                    .distinct()
                    .toList();
            if (!codes.isEmpty()) {
                tracker.add(
                        CheckpointKey.WARNINGS,
                        List.of("Ceph reports %s; migrate its keys when all nodes are upgraded"
                                .formatted(String.join(", ", codes))));
            }
            return List.of();
        });
    }

    private List<String> advice(OpenFinding finding) {
        List<String> added = addedFaults(finding);
        List<String> overrides = finding.overrides(node, fault -> added.contains(fault.toString()));
        if (overrides.isEmpty() || request.inPlace()) {
            return List.of("fix the cause, or accept the finding with 'holdfast waive', before you resume the run");
        }
        List<String> advice = new ArrayList<>(overrides);
        advice.addFirst(
                "fix the cause of %s before you resume the run; a waiver does not count".formatted(finding.check()));
        return advice;
    }

    private static boolean isKeyMigration(OpenFinding finding, FaultEntry fault) {
        return finding.check().startsWith("ceph.")
                && fault.key().equals("health")
                && fault.value().filter(CephStatus.KEY_MIGRATION::contains).isPresent();
    }

    /** A check that can no longer be evaluated has not passed. */
    private Optional<String> worsening(OpenFinding finding) {
        Checkpoint before = tracker.state();
        List<String> added = addedFaults(finding);
        if (before.get(CheckpointKey.FAILED_CHECKS).contains(finding.check())) {
            boolean hasNewFault = before.has(CheckpointKey.FAULTS) && !added.isEmpty();
            return hasNewFault
                    ? Optional.of("new fault (%s) in a check that already failed: %s"
                            .formatted(Plural.list(added, 3), finding.describe()))
                    : Optional.empty();
        }
        boolean wasUnknown = before.get(CheckpointKey.UNKNOWN_CHECKS).contains(finding.check());
        boolean hasOnlyHarmlessFaults = added.isEmpty() && !finding.faults().isEmpty();
        if ((wasUnknown && !finding.failed()) || hasOnlyHarmlessFaults) {
            return Optional.empty();
        }
        return Optional.of((wasUnknown ? "a check was unknown before, so this finding may be old: " : "new finding: ")
                + finding.describe());
    }

    private List<String> addedFaults(OpenFinding finding) {
        List<String> known = tracker.state()
                .get(CheckpointKey.FAULTS)
                .map(CheckpointKey.KnownFaults::digests)
                .orElse(List.of());
        return finding.faults().stream()
                // A stored digest may include the port. No upgrade can detect or remove that.
                .filter(fault ->
                        !known.contains(digest(finding, withoutPort(fault))) && !known.contains(digest(finding, fault)))
                .filter(fault -> !isKeyMigration(finding, fault) && !BootFaultKind.isWarning(fault))
                .map(FaultEntry::toString)
                .toList();
    }
}
