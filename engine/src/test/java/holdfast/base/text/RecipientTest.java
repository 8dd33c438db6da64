package holdfast.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RecipientTest {

    private static final String AGE = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p";

    @Test
    void ageAndGpgPublicKeysAreAccepted() {
        assertThat(Recipient.parse(AGE)).get().extracting(Recipient::isAgeKey).isEqualTo(true);
        assertThat(Recipient.parse("EA73E63AEA41A59CAC3A0903811EE982580015D5"))
                .get()
                .extracting(Recipient::isAgeKey)
                .isEqualTo(false);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "AGE-SECRET-KEY-1QQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQQ",
                "580015D5",
                "ops@example.com",
                AGE + " -o /etc/passwd",
                AGE + "\n"
            })
    void privateKeysAndAmbiguousIdsAreRejected(String text) {
        assertThat(Recipient.parse(text)).isEmpty();
    }

    @Test
    void commandForANewKeyIsShownOnItsOwnLine() {
        assertThat(AdviceLayout.of("create a key: " + Recipient.CREATE_AGE_KEY).command())
                .isEqualTo(Recipient.CREATE_AGE_KEY);
    }
}
