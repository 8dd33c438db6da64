package holdfast.checks.updates;

import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.util.List;
import java.util.Optional;

/**
 * apt does not run at all, because it rejects one of its files.
 *
 * @param isConflict whether several entries give one repository different options
 * @param error apt's own message, without credentials
 */
record RejectedSources(boolean isConflict, String error, List<String> files) {

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_FILE_LENGTH = 200;

    private static final String FAULT = "sources-rejected";

    static final Probe<Optional<RejectedSources>> PROBE = Apt.probe(output -> {
        Optional<Sections.Section> rejected = Sections.parse(output.stdout()).section("rejected");
        return Reading.known(
                rejected.map(section -> parse(section.text().lines().toList())));
    });

    /** The first lines of the section. The files follow. */
    private record Head(String kind, String message) {}

    private static RejectedSources parse(List<String> lines) {
        List<String> files = lines.stream()
                .skip(2)
                .map(file -> Clean.line(file, FINGERPRINT_FILE_LENGTH))
                .toList();
        Head head = RowFormat.of(Head.class, lines.subList(0, 2));
        return new RejectedSources(head.kind().equals("conflict"), Clean.line(head.message(), TextSize.VALUE), files);
    }

    Verdict.Fail failure() {
        String places = files.isEmpty() ? "apt's sources" : Plural.list(files, 6);
        String repair = isConflict
                ? "remove the duplicate entry for this repository, or give all its entries the same options, in "
                        + places
                : "correct or remove the entry that apt names, in " + places;
        Verdict.Fail failure = Verdict.fail("no update can be installed, because apt rejects %s: %s", places, error);
        return (files.isEmpty() ? failure.comparedOn(FAULT) : failure.comparedOn(FAULT, files))
                .severity(Severity.HIGH)
                .expected("sources that apt can read")
                .actual(error)
                .advice(repair, "then update the package lists: apt-get update");
    }
}
