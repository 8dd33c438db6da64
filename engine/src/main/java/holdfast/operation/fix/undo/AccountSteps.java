package holdfast.operation.fix.undo;

import java.util.List;

/** Describes the reversal of the steps that set up the administrator account. It only selects a text. */
final class AccountSteps {

    private record Step(String forward, String backward) {}

    private static final List<Step> STEPS = List.of(
            new Step("install sudo if it is missing", "remove sudo only if the fix installed it"),
            new Step("create the account %s without a password", "remove the account %s"),
            new Step("authorize the listed keys for %s", "remove the keys that the fix authorized for %s"),
            new Step("expire the account %s", "renew the expired account %s"),
            new Step("allow %s to use sudo without a password", "remove the sudo rule for %s"));

    private AccountSteps() {}

    /** Returns the purpose of the opposite step. Both directions are needed, because an undo can be undone. */
    static String reverse(String purpose) {
        String user = purpose.replaceFirst("^.*?\\b(?:account|for|allow) (\\S+).*", "$1");
        for (Step step : STEPS) {
            if (purpose.equals(step.forward().formatted(user))) {
                return step.backward().formatted(user);
            }
            if (purpose.equals(step.backward().formatted(user))) {
                return step.forward().formatted(user);
            }
        }
        return "undo: " + purpose;
    }
}
