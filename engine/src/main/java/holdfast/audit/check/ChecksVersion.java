package holdfast.audit.check;

import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;

/** The versions of the set of built-in checks. A release that adds checks adds a version, which a policy can pin. */
public final class ChecksVersion {

    private ChecksVersion() {}

    /** Turns the result of a check that is later than the pinned version into a skip that mentions the result. */
    public static Verdict apply(CheckDefinition check, Verdict verdict, Policy policy) {
        if (check.since() == 1
                || policy.get(PolicyKeys.CHECKS_VERSION).equals("latest")
                || check.since() <= Integer.parseInt(policy.get(PolicyKeys.CHECKS_VERSION))) {
            return verdict;
        }
        String message = "new and not counted, would %s: %s";
        return switch (verdict) {
            case Verdict.Fail fail -> Verdict.skip(SkipReason.NEW_FAILURE, message, "fail", fail.because());
            case Verdict.Pass pass -> Verdict.skip(SkipReason.NEW, message, "pass", pass.because());
            case Verdict.Unknown unknown ->
                Verdict.skip(SkipReason.NEW_UNKNOWN, message, "be unknown", unknown.because());
            case Verdict.NotApplicable skip -> Verdict.skip(SkipReason.NEW, message, "be skipped", skip.because());
        };
    }
}
