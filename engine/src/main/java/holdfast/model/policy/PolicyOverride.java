package holdfast.model.policy;

import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import java.util.List;
import java.util.Optional;

/**
 * An entry of a policy file's {@code overrides}.
 *
 * @param key its key in the file
 * @param names the groups and hosts in that key
 * @param where the place of those names
 * @param approvals the access that it approves
 * @param access the rules for users and tokens that result from it, if it sets any
 */
public record PolicyOverride(
        String key,
        List<String> names,
        SourceLocation where,
        List<ApprovedAccess> approvals,
        Optional<Policy.Values> access) {

    @Override
    public String toString() {
        return Clean.line("the override '%s' (%s:%d)".formatted(key, where.file(), where.line()), TextSize.SENTENCE);
    }
}
