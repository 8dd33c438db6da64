package holdfast.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TokenPolicyTest {

    private static final long NOW = 1_800_000_000;

    @Test
    void propertiesAreParsedAndInvalidValuesAreUnknown() {
        assertThat(TokenPolicy.of(Map.of())).isEqualTo(Reading.known(TokenPolicy.NONE));
        assertThat(TokenPolicy.of(Map.of("max-lifetime", "600", "require-privilege-separation", "yes")))
                .isEqualTo(Reading.known(new TokenPolicy(false, 600, true, false)));
        assertThat(TokenPolicy.of(Map.of("max-lifetime", "90d"))).isInstanceOf(Reading.Unknown.class);
        assertThat(TokenPolicy.of(Map.of("require-expiry", "maybe"))).isInstanceOf(Reading.Unknown.class);
    }

    @Test
    void maxLifetimeRequiresExpiryWithinLimit() {
        TokenPolicy policy = new TokenPolicy(false, 86_400, false, false);
        assertThat(policy.againstExpiry(0, 0, NOW)).containsExactly("max-lifetime=86400");
        assertThat(policy.againstExpiry(0, NOW + 86_401, NOW)).isNotEmpty();
        assertThat(policy.againstExpiry(0, NOW + 86_400, NOW)).isEmpty();
        assertThat(policy.againstExpiry(0, NOW - 1, NOW)).isEmpty();
        assertThat(policy.limit(Duration.ofDays(365)))
                .isEqualTo(Duration.ofDays(1).minusMinutes(5));
        assertThat(policy.limit(Duration.ofHours(1))).isEqualTo(Duration.ofHours(1));
    }

    @Test
    void disallowedExtensionAffectsOnlyExistingExpiry() {
        TokenPolicy policy = new TokenPolicy(false, 0, false, true);
        assertThat(policy.againstExpiry(NOW, NOW + 1, NOW)).containsExactly("disallow-expiry-extension");
        assertThat(policy.againstExpiry(NOW, 0, NOW)).isNotEmpty();
        assertThat(policy.againstExpiry(NOW, NOW - 1, NOW)).isEmpty();
        assertThat(policy.againstExpiry(0, NOW + 1, NOW)).isEmpty();
        assertThat(policy.againstExpiry(0, 0, NOW)).isEmpty();
    }
}
