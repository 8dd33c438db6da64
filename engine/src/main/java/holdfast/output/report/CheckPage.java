package holdfast.output.report;

import holdfast.audit.check.Headline;
import holdfast.audit.check.Severity;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Headlines;
import java.util.List;

/**
 * The documentation of a check, independent of any run.
 *
 * @param id for example {@code sshd.root-login}
 * @param title the desired state
 * @param problem a short statement of the failure
 * @param headlines the titles of its kinds of fault; empty if it has only one kind
 * @param severity the severity of a failure
 * @param cluster whether the check applies to a cluster rather than a node
 * @param tags the tags that select the check
 * @param references the sources of the requirement, such as {@code sshd_config(5) PermitRootLogin}
 * @param text the rationale, the fix and its caveats, in Markdown
 */
public record CheckPage(
        String id,
        String title,
        String problem,
        List<Headline> headlines,
        Severity severity,
        boolean cluster,
        List<String> tags,
        List<String> references,
        String text) {

    public CheckPage {
        headlines = List.copyOf(headlines);
        tags = List.copyOf(tags);
        references = List.copyOf(references);
    }

    /** Names the worst fault of these failures of the check. */
    String headline(List<Finding> failures) {
        return new Headlines(problem, headlines).of(failures);
    }
}
