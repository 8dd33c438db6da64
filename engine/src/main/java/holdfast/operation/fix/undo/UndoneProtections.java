package holdfast.operation.fix.undo;

import holdfast.model.policy.PolicyKeys;
import holdfast.model.record.EntryChange;
import holdfast.model.retention.HigherRetention;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.journal.Entry;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * What an undo means for a node's backups and logs.
 *
 * @param files the undo's plan for each file of the entry, in the same order
 */
record UndoneProtections(Entry.Planned entry, List<PlannedFile> files) {

    /** Returns what an undo or a rollback makes of a file with this content. */
    static Optional<String> restored(Entry.FileChange file, Optional<String> present) {
        return HigherRetention.keptIn(file.path(), file.before().map(Undoer::text), present);
    }

    /** Returns a note for each file that keeps a higher retention. */
    List<String> retained() {
        return IntStream.range(0, files.size())
                .filter(i -> isRetained(entry.files().get(i), files.get(i)))
                .mapToObj(i ->
                        "%s keeps the higher retention, because the former one would delete data; only 'fix --reconcile' lowers it"
                                .formatted(files.get(i).named()))
                .toList();
    }

    private static boolean isRetained(Entry.FileChange recorded, PlannedFile file) {
        return !restored(recorded, file.before()).equals(recorded.before().map(Undoer::text));
    }

    /** Names the loss if the backups continue without their encryption. */
    List<String> ended() {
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
