package holdfast.cli.scan;

import holdfast.audit.result.ConfigFindings;
import holdfast.audit.result.Finding;
import holdfast.cli.console.Prompts;
import java.util.List;

/** Shows the changes that {@code config.drift} reports, which an approval accepts and a waiver would hide. */
record DriftApproval(List<OpenFailures.Found> drift, Prompts prompts) {

    static DriftApproval among(List<OpenFailures.Found> open, Prompts prompts) {
        return new DriftApproval(
                open.stream().filter(one -> isDrift(one.finding())).toList(), prompts);
    }

    static boolean isDrift(Finding finding) {
        return finding.status() == Finding.Status.FAIL && finding.check().equals("config.drift");
    }

    /** Lists every change, and returns whether the operator approves all of them. */
    boolean confirm() {
        if (drift.isEmpty()) {
            return false;
        }
        for (OpenFailures.Found found : drift) {
            print(
                    "",
                    "Changes on %s since the approved scan:"
                            .formatted(found.place().name()));
            List<String> changes = ConfigFindings.notes(found.finding()).open().stream()
                    .map(change -> change.withAuthor())
                    .toList();
            (changes.isEmpty() ? List.of(found.finding().message()) : changes).forEach(change -> print("  - ", change));
        }
        return prompts.confirm("Approve this state as the new baseline?", false);
    }

    private void print(String prefix, String text) {
        prompts.terminal().out().wrapped(prefix, text);
    }
}
