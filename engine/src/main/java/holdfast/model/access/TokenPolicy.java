package holdfast.model.access;

import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The {@code token-policy} of {@code datacenter.cfg}, by which Proxmox VE 9.3 and later refuses to create or update a token
 * (pve-access-control, {@code assert_token_policy}). An update is checked only for the properties that it sets.
 *
 * @param maxLifetime how far ahead an expiry may be, in seconds; 0 for no limit
 */
public record TokenPolicy(
        boolean requireExpiry, long maxLifetime, boolean requireSeparation, boolean disallowExtension) {

    public static final TokenPolicy NONE = new TokenPolicy(false, 0, false, false);

    /** The limit is enforced by the node's clock, which may be behind the controller's. */
    private static final long CLOCK_MARGIN = 300;

    /** Other properties only relax the policy or supply a default, and are ignored. */
    static Reading<TokenPolicy> of(Map<String, String> properties) {
        try {
            String lifetime = properties.getOrDefault("max-lifetime", "0");
            if (!lifetime.matches("\\+?\\d{1,15}")) {
                throw new IllegalArgumentException("max-lifetime is not a number of seconds");
            }
            return Reading.known(new TokenPolicy(
                    flag(properties, "require-expiry"),
                    Long.parseLong(lifetime),
                    flag(properties, "require-privilege-separation"),
                    flag(properties, "disallow-expiry-extension")));
        } catch (IllegalArgumentException e) {
            return Reading.unknown("%s", String.valueOf(e.getMessage()));
        }
    }

    private static boolean flag(Map<String, String> properties, String key) {
        return switch (properties.getOrDefault(key, "0").toLowerCase(Locale.ROOT)) {
            case "1", "on", "yes", "true" -> true;
            case "0", "off", "no", "false" -> false;
            default -> throw new IllegalArgumentException(key + " is not a boolean");
        };
    }

    /** The requested lifetime, shortened to what the policy accepts. */
    public Duration limit(Duration wanted) {
        long allowed = maxLifetime - Math.min(CLOCK_MARGIN, maxLifetime / 2);
        return maxLifetime == 0 || wanted.toSeconds() <= allowed ? wanted : Duration.ofSeconds(allowed);
    }

    /**
     * The settings that forbid an expiry; empty if it is accepted. Times are seconds since 1970.
     *
     * @param current the token's expiry before the change; 0 for none, and for a new token
     * @param wanted 0 for none
     */
    public List<String> againstExpiry(long current, long wanted, long now) {
        List<String> settings = new ArrayList<>();
        if (requireExpiry && wanted == 0) {
            settings.add("require-expiry");
        }
        if (maxLifetime != 0 && (wanted == 0 || wanted > now + maxLifetime)) {
            settings.add("max-lifetime=" + maxLifetime);
        }
        if (disallowExtension && current != 0 && (wanted == 0 || wanted > current)) {
            settings.add("disallow-expiry-extension");
        }
        return settings;
    }

    /** The settings that forbid a token without privilege separation; empty if one is accepted. */
    public List<String> againstFullPrivileges() {
        return requireSeparation ? List.of("require-privilege-separation") : List.of();
    }

    /** Names the policy and some of its settings, for a message. */
    public static String describe(List<String> settings) {
        return "token-policy in datacenter.cfg (%s)".formatted(String.join(", ", settings));
    }
}
