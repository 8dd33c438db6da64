package holdfast.operation.fix.plan;

import holdfast.model.accounts.AccessComparison;
import holdfast.operation.access.Reversal;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How a plan changes access, in addition to what its checks end.
 *
 * @param gains the accounts, keys and permissions that it adds
 * @param ends those that an undo removes
 * @param remains where a removed key still works
 * @param reversal present for an undo that changes access
 * @param nodes the logins and ports of each node
 * @param isUnknown whether it undoes a change of sshd or the firewall whose journal lacks that data
 */
public record AccessSummary(
        List<String> gains,
        List<String> ends,
        List<String> remains,
        Optional<Reversal> reversal,
        List<AccessComparison> nodes,
        boolean isUnknown) {
    public static final AccessSummary NONE = new AccessSummary(List.of(), List.of(), List.of(), Optional.empty());

    public AccessSummary(List<String> gains, List<String> ends, List<String> remains, Optional<Reversal> reversal) {
        this(gains, ends, remains, reversal, List.of(), false);
    }

    public AccessSummary remaining(List<String> more) {
        return new AccessSummary(
                gains, ends, Stream.concat(remains.stream(), more.stream()).toList(), reversal, nodes, isUnknown);
    }

    public AccessSummary ending(List<String> more) {
        return new AccessSummary(
                gains, Stream.concat(ends.stream(), more.stream()).toList(), remains, reversal, nodes, isUnknown);
    }

    public AccessSummary comparing(List<AccessComparison> compared) {
        return new AccessSummary(gains, ends, remains, reversal, compared, isUnknown);
    }

    public AccessSummary unknown() {
        return new AccessSummary(gains, ends, remains, reversal, nodes, true);
    }

    /** Returns every widening. */
    public List<String> grants() {
        return Stream.concat(gains.stream(), nodes.stream().flatMap(node -> node.grants().stream()))
                .distinct()
                .toList();
    }

    public List<String> keeps() {
        return nodes.stream().flatMap(node -> node.keeps().stream()).toList();
    }
}
