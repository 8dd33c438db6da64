package holdfast.cli.init;

import holdfast.base.text.BackupTarget;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Prompts for the destination of the configuration backups, until the nodes can use it or the operator insists. */
final class BackupQuestion {

    private final Survey nodes;
    private final Dialog dialog;
    private final Set<BackupTarget> refused = new HashSet<>();

    BackupQuestion(Survey nodes, Dialog dialog) {
        this.nodes = nodes;
        this.dialog = dialog;
    }

    /** Returns the destination. An accepted recommendation needs a prompt only if it fails the test. */
    Optional<BackupTarget> decide(boolean isRecommendationAccepted) {
        Optional<BackupTarget> target =
                isRecommendationAccepted ? nodes.backupTarget().map(BackupTarget::new) : prompt(nodes.backupTarget());
        while (target.isPresent()
                && !refused.contains(target.get())
                && !dialog.isUsable().test(nodes, target.get())) {
            refused.add(target.get());
            dialog.prompts()
                    .terminal()
                    .say("Enter another destination, or the same one again to keep it and correct this later.");
            target = prompt(Optional.empty());
        }
        return target;
    }

    private Optional<BackupTarget> prompt(Optional<String> proposed) {
        return dialog.prompts()
                .optional(
                        "Destination of the configuration backups (DIRECTORY on another disk or storage, or USER@HOST:DIRECTORY)",
                        proposed,
                        answer -> Answers.target("", answer));
    }
}
