package holdfast.output.report;

import holdfast.audit.result.Finding;
import java.util.List;
import java.util.Map;

/** The content of {@code findings.ftlh}: each check's results, rationale and fix. */
public record FindingList(List<FindingGroups.CheckFindings> checks, Map<String, CheckPage> pages) {

    /** Which details a case shows. */
    public record Shown(
            boolean expected, boolean actual, boolean evidence, boolean steps, boolean command, boolean refusal) {

        public boolean hasFix() {
            return steps || command || refusal;
        }

        public boolean hasAny() {
            return expected || actual || evidence || hasFix();
        }
    }

    /**
     * Returns the heading of a check that did not pass everywhere. It must never read as if the check passed. A check
     * from another holdfast version has no page, so only its title is available.
     */
    public String heading(FindingGroups.CheckFindings check) {
        CheckPage about = pages.get(check.id());
        Finding worst = check.groups().get(0).finding();
        boolean waived = worst.status() == Finding.Status.WAIVED;
        if (worst.undetermined()) {
            return (waived ? "Waived, result unknown: " : "Result unknown: ") + check.title();
        }
        return (waived ? "Waived failure: " : "")
                + (about == null
                        ? "Requirement not met: " + check.title()
                        : about.headline(check.groups().stream()
                                .map(FindingGroups.Group::finding)
                                .filter(finding -> finding.status() == worst.status() && !finding.undetermined())
                                .toList()));
    }

    /** Returns trusted markup. */
    public String rationale(CheckPage about) {
        return Markdown.html(about.text(), 4);
    }

    /** A group's first case shows all that it has. Later cases show only what differs from the first. */
    public Shown shown(Finding finding, Finding reference, boolean first) {
        boolean expected =
                !finding.expected().isEmpty() && (first || !finding.expected().equals(reference.expected()));
        boolean actual =
                !finding.actual().isEmpty() && (first || !finding.actual().equals(reference.actual()));
        boolean evidence =
                !finding.evidence().isEmpty() && (first || !finding.evidence().equals(reference.evidence()));
        boolean fix = !finding.advice().isEmpty()
                && (first
                        || !finding.advice().equals(reference.advice())
                        || !finding.snippet().equals(reference.snippet()));
        boolean fixable = finding.fixable() && (first || !reference.fixable());
        boolean refused =
                finding.refusal().isPresent() && (first || !finding.refusal().equals(reference.refusal()));
        return new Shown(expected, actual, evidence, fix, fixable, refused);
    }
}
