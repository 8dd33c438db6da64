package holdfast.operation.fix.undo;

import holdfast.model.policy.PolicyKeys;
import holdfast.model.record.EntryChange;
import holdfast.operation.fix.plan.PlannedFile;
import java.util.List;
import java.util.Optional;

/** Finds the undo after which a node's configuration backups continue without their encryption. */
final class EndedEncryption {

    private EndedEncryption() {}

    /** Returns the plan's line for that loss, if the undo has it. */
    static List<String> in(List<PlannedFile> files) {
        return files.stream()
                .filter(file -> file.after().isPresent()
                        && hasRecipients(file.named(), file.before())
                        && !hasRecipients(file.named(), file.after()))
                .map(_ -> "the encryption of new configuration backups, which contain the cluster's private keys")
                .toList();
    }

    private static boolean hasRecipients(String path, Optional<String> text) {
        return EntryChange.ofFile(path, Optional.empty(), text).stream()
                .anyMatch(change -> change.entry().key().equals(PolicyKeys.BACKUP_RECIPIENTS));
    }
}
