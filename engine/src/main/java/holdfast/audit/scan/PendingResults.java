package holdfast.audit.scan;

import holdfast.audit.check.SkipReason;
import holdfast.audit.result.Finding;
import holdfast.model.record.NodeWork;
import holdfast.model.record.PendingChange;
import holdfast.remote.probe.Reading;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Makes the results of a datacenter unknown that an unconfirmed change can affect, because a timer may revert it.
 *
 * @param changes those that are pending on its nodes
 */
record PendingResults(List<PendingChange> changes) {

    static PendingResults of(Datacenter datacenter) {
        return new PendingResults(NodeWork.pendingAmong(
                datacenter.nodes().stream().flatMap(node -> node.work.stream()).toList()));
    }

    /** Whether the data of the datacenter may be kept for later runs. */
    boolean isSettled() {
        return changes.stream().allMatch(change -> change.state() == PendingChange.State.INVALID);
    }

    List<Finding> ofNode(ScannedNode node, List<Finding> findings) {
        if (!node.wasRead()) {
            return findings;
        }
        return switch (node.work) {
            case Reading.Unknown<NodeWork>(var why) ->
                findings.stream()
                        .map(finding -> isDecidedByNode(finding) && !finding.undetermined()
                                ? finding.unsettled(
                                        "the lock of the node could not be read, so a change may be pending: " + why)
                                : finding)
                        .toList();
            case Reading.Known<NodeWork>(var work) ->
                replace(findings, (change, check) -> change.affects(work.member(), check));
        };
    }

    List<Finding> ofCluster(List<Finding> findings) {
        return replace(findings, PendingChange::affectsCluster);
    }

    private List<Finding> replace(List<Finding> findings, BiPredicate<PendingChange, String> affects) {
        return changes.isEmpty()
                ? findings
                : findings.stream().map(finding -> replace(finding, affects)).toList();
    }

    private Finding replace(Finding finding, BiPredicate<PendingChange, String> affects) {
        Optional<PendingChange> cause = changes.stream()
                .filter(change -> isDecidedByNode(finding) && affects.test(change, finding.check()))
                .findFirst();
        return cause.map(change -> finding.unsettled(change.explanation())).orElse(finding);
    }

    /** The policy alone decides the other results. */
    private static boolean isDecidedByNode(Finding finding) {
        return !finding.isNewerThanPolicy() && !finding.has(SkipReason.NOT_CONFIGURED);
    }
}
