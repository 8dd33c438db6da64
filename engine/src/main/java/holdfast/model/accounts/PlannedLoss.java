package holdfast.model.accounts;

import holdfast.base.text.AdviceLayout;
import holdfast.model.policy.PolicyEntries;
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
 * @param keptBy the policy entries that keep it; the text ends with them
 */
public record PlannedLoss(String text, List<String> keys, boolean isOwn, boolean isUrgent, List<PolicyEntry> keptBy) {

    public PlannedLoss(String text, List<String> keys, boolean isOwn, boolean isUrgent) {
        this(text, keys, isOwn, isUrgent, List.of());
    }

    PlannedLoss keptBy(List<PolicyEntry> entries) {
        return new PlannedLoss(text + KeptAccess.advice(entries), keys, isOwn, isUrgent, entries);
    }

    /** Creates the loss from the lines that its query printed. */
    public static PlannedLoss of(Change.Precondition query, String text, List<String> users) {
        Change.Precondition.Identity identity = query.identity();
        List<String> keys = !identity.keys().isEmpty()
                ? identity.keys()
                : users.stream()
                        .map(user -> query.why() + ": " + (identity.byFirstWord() ? user.split(" ", 2)[0] : user))
                        .toList();
        return new PlannedLoss(
                        text + commandThatKeeps(query),
                        identity.equals(Change.Precondition.Identity.NONE)
                                ? List.of()
                                : keys.isEmpty() ? List.of(text) : keys,
                        /* isOwn= */ false,
                        !query.instead().isEmpty())
                .keptBy(PolicyEntries.of(query.instead()));
    }

    /** Returns the lines for a loss that a command on the node prevents, instead of a policy entry. */
    private static String commandThatKeeps(Change.Precondition query) {
        if (!PolicyEntries.of(query.instead()).isEmpty()) {
            return "";
        }
        AdviceLayout layout = AdviceLayout.of(query.instead().toString());
        return layout.command().isEmpty() ? "" : "\n%s:\n  %s".formatted(layout.instruction(), layout.command());
    }
}
