package holdfast.cli.history;

import holdfast.audit.result.Finding;
import holdfast.audit.result.Run;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Operator;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.options.StoreOptions;
import holdfast.output.store.StoreException;
import java.util.List;
import java.util.Optional;

/** What the commands that offer to approve a baseline need from the history. */
public record Baseline(StoreOptions store, Notices notices) {

    /** Whether a scan of these inventory sources has been approved. */
    public boolean exists(List<String> sources) {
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

    /** Approves a run in the name of the local user. */
    public void approve(Run run, String why) {
        try (Archive archive = Archive.existing(store, notices)) {
            archive.store()
                    .approve(
                            run.id(),
                            Operator.name(),
                            why,
                            notices.environment().now());
        } catch (StoreException e) {
            throw new UsageError(e.why());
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
