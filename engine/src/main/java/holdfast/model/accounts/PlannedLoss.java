package holdfast.model.accounts;

import holdfast.model.policy.PolicyEntry;
import holdfast.remote.remedy.Change;
import java.util.List;

/**
 * An access that a fix ends.
 *
 * @param text the sentence for the operator
 * @param keys identify each of its users in a saved plan
 * @param isOwn whether it is the login of this run
 * @param isUrgent whether it is in use or a service of the owner, and therefore comes first
 */
public record PlannedLoss(String text, List<String> keys, boolean isOwn, boolean isUrgent) {

    /** Creates the loss from the lines that its query printed. */
    public static PlannedLoss of(Change.Precondition query, String text, List<String> users) {
        Change.Precondition.Identity identity = query.identity();
        List<String> keys = !identity.keys().isEmpty()
                ? identity.keys()
                : users.stream()
                        .map(user -> query.why() + ": " + (identity.byFirstWord() ? user.split(" ", 2)[0] : user))
                        .toList();
        return new PlannedLoss(
                text
                        + KeptAccess.advice(query.instead()
                                .lines()
                                .flatMap(line -> PolicyEntry.ofCommand(line).stream())
                                .toList()),
                identity.equals(Change.Precondition.Identity.NONE) ? List.of() : keys.isEmpty() ? List.of(text) : keys,
                /* isOwn= */ false,
                !query.instead().isEmpty());
    }
}
