package holdfast.cli.scan;

import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.cli.baseline.BaselineFile;
import holdfast.cli.console.Notices;
import holdfast.cli.history.Archive;
import holdfast.cli.history.RunLookup;
import java.util.Optional;

/** What {@code --since} compares a scan with: a stored run, a JSON report or the baseline file. */
final class ScanReference {

    private final Optional<String> wanted;
    private final Optional<BaselineFile> file;
    private Optional<RunLookup.ReferenceRun> earlier = Optional.empty();

    /**
     * Creates the reference.
     *
     * @param proposes whether the scan writes a baseline, so that it may run before the first one exists
     */
    ScanReference(SinceOptions options, Optional<BaselineFile> baseline, boolean proposes) {
        this.wanted = Optional.ofNullable(options.since);
        this.file = baseline.filter(named -> RunLookup.APPROVED.equals(options.since));
        if (isMissing() && !proposes) {
            throw file.orElseThrow().missing();
        }
    }

    boolean isBaselineFile() {
        return file.isPresent();
    }

    /** Whether it is a baseline file that does not exist, so that drift is unknown. */
    boolean isMissing() {
        return file.filter(named -> named.content().isEmpty()).isPresent();
    }

    boolean isStored() {
        return file.isEmpty() && wanted.filter(name -> !RunLookup.isFile(name)).isPresent();
    }

    /** Finds the earlier run, before the scan adds a later one. */
    void lookUp(Archive archive, Series series, Notices notices) {
        if (isMissing()) {
            notices.error(
                    "drift cannot be determined, because " + file.orElseThrow().describeAbsence());
        }
        boolean hasHistory = archive.available().isPresent();
        if (wanted.isEmpty() || file.isPresent() || (isStored() && !hasHistory)) {
            return;
        }
        earlier = archive.runs().reference(wanted.get(), series);
        if (earlier.isEmpty() && hasHistory) {
            notices.error(
                    "no earlier run of the same hosts and checks to compare with; later scans can compare with this one");
        }
    }

    Optional<RunLookup.ReferenceRun> of(Run later) {
        return file.filter(named -> named.content().isPresent())
                .map(named -> RunLookup.ReferenceRun.of(named, later))
                .or(() -> earlier);
    }
}
