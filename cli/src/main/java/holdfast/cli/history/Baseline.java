package holdfast.cli.history;

import holdfast.audit.check.ConfigNotes;
import holdfast.audit.drift.Difference;
import holdfast.audit.drift.Drift;
import holdfast.audit.result.ConfigFindings;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Run;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.cli.baseline.BaselineFile;
import holdfast.cli.console.Notices;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.options.StoreOptions;
import holdfast.output.store.Approval;
import holdfast.output.store.StoreException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What the commands that offer to approve a baseline need from the history. */
public record Baseline(StoreOptions store, Notices notices) {

    /** Whether a scan of these inventory sources has been approved. */
    public boolean exists(List<String> sources) {
        Optional<Path> file = BaselineFile.ofInventory(sources);
        if (file.isPresent()) {
            return BaselineFile.read(file.get()).content().isPresent();
        }
        if (store.none() || !store.address().exists()) {
            return false;
        }
        try (Archive archive = Archive.existing(store, notices)) {
            return archive.store().approved(RunIdentity.seriesOf(sources)).isPresent();
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
    }

    /** Returns the latest scan of these inventory sources. */
    public Optional<Run> last(List<String> sources) {
        if (!store.address().exists()) {
            return Optional.empty();
        }
        try (Archive archive = Archive.existing(store, notices)) {
            return archive.runs().lastOf(RunIdentity.seriesOf(sources)).map(RunLookup.ReferenceRun::run);
        }
    }

    /**
     * Returns the drift that an approval of this scan would accept: the open changes of the configuration, and the
     * results that are worse than in the approved run. Empty if there is no baseline yet.
     */
    public List<String> openDrift(Run run) {
        Optional<BaselineFile> file = BaselineFile.ofRun(run).map(BaselineFile::read);
        if (file.isPresent()) {
            return file.get().content().isEmpty()
                    ? List.of()
                    : openDrift(file.get().asRun(run), run);
        }
        try (Archive archive = Archive.existing(store, notices)) {
            Optional<Approval> approval =
                    RunLookup.approval(archive.store(), run.context().series());
            return approval.isEmpty()
                    ? List.of()
                    : openDrift(archive.store().read(approval.get().run()), run);
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
    }

    private static List<String> openDrift(Run approved, Run run) {
        List<String> open = new ArrayList<>();
        List<Finding> listed = new ArrayList<>();
        for (ConfigFindings.Placed drift : ConfigFindings.of(run)) {
            Finding finding = drift.finding();
            // A waiver only postpones a change, and an unknown result can hide one.
            if (finding.status() != Finding.Status.PASS && finding.status() != Finding.Status.SKIP) {
                List<String> changes = ConfigFindings.notes(finding).open().stream()
                        .map(ConfigNotes.Change::withAuthor)
                        .toList();
                (changes.isEmpty() ? List.of(finding.message()) : changes)
                        .forEach(change -> open.add(drift.place() + ": " + change));
                listed.add(finding);
            }
        }
        for (Difference difference : Drift.between(approved, run, "").differences()) {
            if (difference.worse()
                    && difference.after().filter(listed::contains).isEmpty()) {
                open.add("%s: %s%s"
                        .formatted(
                                difference.where(),
                                difference.check().map(check -> check + ", ").orElse(""),
                                difference.label()));
            }
        }
        return open;
    }

    /** Approves a run in the name of the operator. */
    public void approve(Run run, String why) {
        try (Archive archive = Archive.existing(store, notices)) {
            new FileApproval(archive.store(), run)
                    .write(Optional.empty(), List.of())
                    .ifPresent(notices);
            archive.store()
                    .approve(
                            run.id(),
                            RunIdentity.attribution(
                                    notices.environment(), run.context().inventory()),
                            why,
                            notices.environment().now(),
                            Optional.empty());
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
    }

    /**
     * Refuses to accept the results of a scan that has met an unconfirmed change.
     *
     * @param refused what is not done for that reason
     */
    public static void requireSettled(Stream<Finding> findings, String refused) {
        Optional<Finding> unsettled = findings.filter(Finding::isUnsettled).findFirst();
        if (unsettled.isPresent()) {
            throw new UsageError("%s, because a new scan is needed. When the nodes were read, %s"
                    .formatted(refused, Clean.line(unsettled.get().message(), TextSize.MESSAGE)));
        }
    }

    /** Returns the checks whose result is unknown because of a time limit. */
    public static List<String> timedOut(Run run) {
        return run.findings()
                .filter(finding -> finding.gap().timedOut())
                .map(Finding::check)
                .distinct()
                .toList();
    }
}
