package holdfast.cli.maintain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WaitDisplayTest {

    private static final Instant DEADLINE = Instant.EPOCH.plusSeconds(1800);

    private final List<String> log = new ArrayList<>();
    private Instant now = Instant.EPOCH;

    private void poll(WaitDisplay display, int second, String... unmet) {
        now = Instant.EPOCH.plusSeconds(second);
        display.update("pve1", "pve1  rejoin", List.of(unmet), DEADLINE);
    }

    @Test
    void logHasAllConditionsAfterChangeAndOnceAMinute() {
        WaitDisplay display = new WaitDisplay(() -> now, /* isLive= */ false, log::addAll);

        poll(display, 0, "osd.0 is down", "Ceph has 8 placement groups");
        poll(display, 59, "osd.0 is down", "Ceph has 7 placement groups");
        poll(display, 61, "osd.0 is down", "Ceph has 6 placement groups");
        poll(display, 63, "Ceph has 6 placement groups");
        poll(display, 65);

        assertThat(log)
                .containsExactly(
                        "pve1  rejoin  waiting, 30 min 00 s left: osd.0 is down",
                        "    Ceph has 8 placement groups",
                        "pve1  rejoin  waiting, 28 min 59 s left: osd.0 is down",
                        "    Ceph has 6 placement groups",
                        "pve1  rejoin  waiting, 28 min 57 s left: Ceph has 6 placement groups");
    }

    @Test
    void terminalCountsDownBetweenPolls() {
        WaitDisplay display = new WaitDisplay(() -> now, /* isLive= */ true, log::addAll);
        poll(display, 0, "osd.0 is \033[2Jdown");

        now = DEADLINE.minusSeconds(9);

        assertThat(display.lines())
                .singleElement()
                .asString()
                .startsWith("pve1  rejoin  waiting, 9 s left: osd.0 is ")
                .doesNotContain("\033");
        poll(display, 1795);
        assertThat(display.lines()).isEmpty();
        assertThat(log).isEmpty();
    }
}
