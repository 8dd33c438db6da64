package holdfast.cli.baseline;

import com.google.errorprone.annotations.CheckReturnValue;
import holdfast.audit.baseline.ApprovedFleet;
import holdfast.audit.baseline.FixApproval;
import holdfast.audit.baseline.ScanApproval;
import holdfast.audit.result.ConfigFindings;
import holdfast.audit.result.Run;
import holdfast.audit.scan.Scan;
import holdfast.audit.scan.ScanCache;
import holdfast.base.problem.ProblemsException;
import holdfast.base.text.Shell;
import holdfast.cli.console.Notices;
import holdfast.cli.console.UsageError;
import holdfast.inventory.Assignment;
import holdfast.remote.cached.ConfigChange;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** One command's use of a baseline file: it gives the file to the scan, and writes the baseline that the run leads to. */
public final class ProjectBaseline {

    private final Optional<BaselineFile> file;
    private final Optional<Path> proposal;
    private @Nullable BaselineScanCache scan;

    ProjectBaseline(Optional<BaselineFile> file, Optional<Path> proposal) {
        this.file = file;
        this.proposal = proposal;
    }

    /** Returns the baseline of a command that has no options for it. */
    public static ProjectBaseline of(List<String> inventory) {
        return new BaselineOptions().open(inventory);
    }

    /** Returns the file; empty if the history has the baseline. */
    public Optional<BaselineFile> file() {
        return file;
    }

    /** Returns what a scan receives instead of the history's data. */
    public ScanCache before(ScanCache history) {
        if (file.isEmpty() && proposal.isEmpty()) {
            return history;
        }
        scan = new BaselineScanCache(history, file);
        return scan;
    }

    /**
     * Writes the baseline that accepts the finished scan, if that is wanted.
     *
     * @return false if it could not be written
     */
    @CheckReturnValue
    public boolean afterScan(Run run, Notices notices) {
        if (proposal.isEmpty() || scan == null) {
            return true;
        }
        ApprovedFleet earlier = file.map(BaselineFile::contentOrEmpty).orElse(ApprovedFleet.EMPTY);
        ScanApproval approval = new ScanApproval(earlier, run);
        // Some items are never drift. They alone must not give a quiet fleet a new baseline.
        List<ScanApproval.ReadConfig> changed = scan.read().stream()
                .filter(config -> !approval.isUnchanged(config))
                .toList();
        return write(proposal.get(), old -> approval.with(changed, ConfigFindings.returnedAccess(run)), notices);
    }

    /** Like {@link #afterChanges}, and also records the results that have improved between the two scans. */
    @CheckReturnValue
    public boolean afterFix(
            Scan.Result before,
            Scan.Result after,
            List<ConfigChange> changes,
            List<Assignment> nodes,
            Notices notices) {
        Map<String, String> approvedKeys = scan == null ? Map.of() : scan.approvedKeys();
        return afterChange(
                old -> new ChangeApproval(changes, nodes, approvedKeys).addTo(FixApproval.of(old, before, after)),
                notices);
    }

    /**
     * Adds the confirmed changes of a run to the baseline. It writes the proposal if one is wanted, and otherwise the
     * project's file.
     *
     * @return false if it could not be written
     */
    @CheckReturnValue
    public boolean afterChanges(List<ConfigChange> changes, List<Assignment> nodes, Notices notices) {
        return afterChange(new ChangeApproval(changes, nodes, Map.of())::addTo, notices);
    }

    private boolean afterChange(UnaryOperator<ApprovedFleet> change, Notices notices) {
        if (file.flatMap(BaselineFile::content).isPresent()) {
            return write(proposal.orElse(file.get().path()), change, notices);
        }
        proposal.ifPresent(path -> notices.accept(
                "no baseline is proposed, because there is no baseline file to add the changes to; to write the first one: holdfast scan --propose-baseline "
                        + Shell.word(path.toString())));
        return true;
    }

    /** A run can take hours, so the file is read again. An error must not hide the run's result. */
    private boolean write(Path target, UnaryOperator<ApprovedFleet> change, Notices notices) {
        try {
            Optional<BaselineFile> approved = file.map(named -> BaselineFile.read(named.path()));
            ApprovedFleet old = approved.map(BaselineFile::contentOrEmpty).orElse(ApprovedFleet.EMPTY);
            ApprovedFleet next = change.apply(old);
            boolean hasChanged = BaselineFile.read(target).write(next);
            if (approved.filter(named -> named.isAt(target)).isPresent()) {
                if (hasChanged) {
                    notices.accept("to commit: " + target);
                }
            } else if (approved.filter(named -> named.has(next)).isPresent()) {
                notices.accept("wrote %s, which equals the approved baseline".formatted(target));
            } else {
                notices.accept("wrote %s; to approve it, commit it as the project's baseline file".formatted(target));
            }
            return true;
        } catch (UsageError | ProblemsException e) {
            notices.error("failed to write the baseline, so the next scan can report drift: " + e.getMessage());
            return false;
        }
    }
}
