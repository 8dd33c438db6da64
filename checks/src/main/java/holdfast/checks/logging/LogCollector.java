package holdfast.checks.logging;

import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import java.util.Optional;

/**
 * The syslog server that the policy names.
 *
 * @param host a name or address, without brackets
 */
record LogCollector(String host, int port) {

    static Optional<LogCollector> of(Policy policy) {
        return policy.get(PolicyKeys.LOGGING_COLLECTOR).map(text -> {
            int colon = text.lastIndexOf(':');
            return new LogCollector(
                    text.substring(0, colon).replaceAll("[\\[\\]]", ""), Integer.parseInt(text.substring(colon + 1)));
        });
    }
}
