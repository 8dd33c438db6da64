package holdfast.operation.fix;

import holdfast.remote.remedy.Change;
import java.util.List;

/**
 * An access that a fix ends.
 *
 * @param text the sentence for the operator
 * @param keys identify each of its users in a saved plan
 * @param isOwn whether it is the login of this run
 */
public record PlannedLoss(String text, List<String> keys, boolean isOwn) {

    /** Creates the loss from the lines that its query printed. */
    static PlannedLoss of(Change.Precondition query, String text, List<String> users) {
        Change.Precondition.Identity identity = query.identity();
        List<String> keys = !identity.keys().isEmpty()
                ? identity.keys()
                : users.stream()
                        .map(user -> query.why() + ": " + (identity.byFirstWord() ? user.split(" ", 2)[0] : user))
                        .toList();
        return new PlannedLoss(text, keys.isEmpty() ? List.of(text) : keys, identity.isOwn());
    }
}
