package holdfast.audit.result;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

final class MessagePartsTest {
    @Test
    void ageIsWrittenAsStoredRunsHaveItAndIsFoundAgain() {
        Instant oldest = Instant.parse("2027-01-03T04:05:06Z");

        assertThat(MessageParts.age(oldest, false)).isEqualTo(" (as of 2027-01-03 04:05 UTC)");
        assertThat(MessageParts.withoutAge("no updates (2 held)" + MessageParts.age(oldest, true)))
                .isEqualTo("no updates (2 held)");
    }

    @Test
    void factsThatFailedForOneReasonHaveTheSameCause() {
        assertThat(MessageParts.unreadable("sysctl a", "timed out")).isEqualTo("sysctl a could not be read: timed out");
        assertThat(MessageParts.withoutSubject(MessageParts.unreadable("file b", "timed out; more")))
                .isEqualTo("timed out");
        assertThat(MessageParts.withoutSubject("corosync is stopped")).isEqualTo("corosync is stopped");
    }
}
