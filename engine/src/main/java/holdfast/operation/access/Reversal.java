package holdfast.operation.access;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * The change that an undo reverses.
 *
 * @param planned the node's state when the undo was planned
 */
public record Reversal(AccountChanges change, AccessState planned) {

    /** Returns a subject that has changed since the plan, other than through an earlier stage of the undo. */
    public Optional<String> modified(AccessState now) {
        return change.subjects().stream()
                .filter(subject -> Stream.of(planned, change.after())
                        .noneMatch(state -> state.of(subject).equals(now.of(subject))))
                .findFirst();
    }
}
