package holdfast.checks.certificate;

import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKey;
import holdfast.model.policy.PolicyKeys;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;

/**
 * The remaining times below which a certificate is reported.
 *
 * @param warn for low severity; at least {@code fail}
 * @param fail for the check's full severity
 */
record ExpiryLimits(Duration warn, Duration fail) {

    /** ACME clients renew with at least a third of the lifetime left, so a quarter gives them time for that. */
    private static final int WARN_DIVISOR = 4;

    private static final int FAIL_DIVISOR = 8;

    ExpiryLimits {
        warn = Collections.max(List.of(warn, fail));
    }

    static ExpiryLimits of(Policy policy) {
        return scaled(policy, ChronoUnit.FOREVER.getDuration());
    }

    /** Lowers the limits that come from the profile to a part of this lifetime. */
    static ExpiryLimits scaled(Policy policy, Duration lifetime) {
        Duration warn = limit(policy, PolicyKeys.CERTIFICATES_WARN_DAYS, lifetime.dividedBy(WARN_DIVISOR));
        Duration highestFail = Collections.min(List.of(warn, lifetime.dividedBy(FAIL_DIVISOR)));
        return new ExpiryLimits(warn, limit(policy, PolicyKeys.CERTIFICATES_FAIL_DAYS, highestFail));
    }

    private static Duration limit(Policy policy, PolicyKey<Integer> key, Duration highestDefault) {
        Duration days = Duration.ofDays(policy.get(key));
        return policy.pinned().contains(key) ? days : Collections.min(List.of(days, highestDefault));
    }
}
