package holdfast.operation.fix.undo;

import holdfast.base.text.Plural;
import holdfast.operation.fix.plan.Disclosure;
import holdfast.operation.fix.plan.PlanException;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.journal.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Collects the files that keep one target of a run from being undone, so that a refusal names all of them. */
final class UndoConflicts {

    private final String run;
    private final List<String> modified = new ArrayList<>();
    private final List<String> ofRelease = new ArrayList<>();
    private final List<String> diffs = new ArrayList<>();
    private boolean closesRoot;

    UndoConflicts(String run) {
        this.run = run;
    }

    /** Takes a file that does not have its previous content yet. */
    void compare(Entry.FileChange file, Optional<String> present, boolean isAsWritten) {
        if (!isAsWritten) {
            modified.add(file.path());
            Optional<String> written = file.after().map(Undoer::text);
            Disclosure ofRun =
                    Disclosure.ofWrite(file.before().map(Undoer::text).orElse(""), written.orElse(""));
            diffs.addAll(PlannedFile.diff(file.path(), written, present, ofRun));
            closesRoot |= present.filter(UndoGuard::closesRoot).isPresent();
        } else if (ReleaseChange.isOfRelease(file)) {
            ofRelease.add(file.path());
        }
    }

    /** After a major upgrade, restoring what the run wrote would also bring back the former release. */
    void requireNone(Optional<ReleaseChange> upgrade) throws PlanException {
        if (upgrade.isPresent() && !(modified.isEmpty() && ofRelease.isEmpty())) {
            throw upgrade.get().refusal(run, ofRelease, modified);
        }
        if (modified.isEmpty()) {
            return;
        }
        List<String> steps = new ArrayList<>(diffs);
        // An older list of root's sources may omit a present member.
        steps.add(
                closesRoot
                        ? "undo the later change first, or, " + UndoMembers.LEAVE
                        : "resolve the conflict manually, or restore the %s to the content that run %s wrote"
                                .formatted(Plural.of(modified.size(), "file", "files"), run));
        throw new PlanException(
                "%s %s been modified since run %s and will not be overwritten"
                        .formatted(String.join(", ", modified), Plural.of(modified.size(), "has", "have"), run),
                steps.toArray(String[]::new));
    }
}
