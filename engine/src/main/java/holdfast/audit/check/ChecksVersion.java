package holdfast.audit.check;

import holdfast.model.policy.Policy;

/** The versions of the set of built-in checks. A release that adds checks adds a version, which a policy can pin. */
public final class ChecksVersion {

    /** Starts the message of a check that is later than the policy's {@code checks_version}. */
    public static final String NEW = "new and not counted";

    /** The same for a check that has failed. */
    public static final String NEW_FAILURE = NEW + ", would fail";

    /** The same for a check whose result is unknown. */
    public static final String NEW_UNKNOWN = NEW + ", would be unknown";

    private ChecksVersion() {}

    /** Turns the result of a check that is later than the pinned version into a skip that mentions the result. */
    public static Verdict apply(CheckDefinition check, Verdict verdict, Policy policy) {
        if (check.since() == 1
                || policy.checksVersion().equals("latest")
                || check.since() <= Integer.parseInt(policy.checksVersion())) {
            return verdict;
        }
        String result = switch (verdict) {
            case Verdict.Fail fail -> NEW_FAILURE;
            case Verdict.Pass pass -> NEW + ", would pass";
            case Verdict.Unknown unknown -> NEW_UNKNOWN;
            case Verdict.NotApplicable skip -> NEW + ", would be skipped";
        };
        return new Verdict.NotApplicable(result + ": " + verdict.because());
    }
}
