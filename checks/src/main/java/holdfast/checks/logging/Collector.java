package holdfast.checks.logging;

import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import java.util.Optional;

/**
 * The syslog server that the policy names.
 *
 * @param host a name or address, without brackets
 */
record Collector(String host, int port) {

    static Optional<Collector> of(Policy policy) {
        return policy.get(PolicyKeys.LOGGING_COLLECTOR).map(text -> {
            int colon = text.lastIndexOf(':');
            return new Collector(
                    text.substring(0, colon).replaceAll("[\\[\\]]", ""), Integer.parseInt(text.substring(colon + 1)));
        });
    }
}
