package holdfast.audit.checkfile;

import holdfast.base.problem.SourceLocation;

/**
 * The result of one case under {@code tests:}.
 *
 * @param expected the status under {@code then:}: pass, fail, skip or unknown
 * @param actual the status that the check returned
 * @param message the check's message
 */
public record CaseResult(SourceLocation where, String name, String expected, String actual, String message) {

    public boolean passed() {
        return expected.equals(actual);
    }
}
