package holdfast.model.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.proxmox.CephDaemons;
import holdfast.model.proxmox.CephDaemons.OkToStop;
import holdfast.model.proxmox.CephStatus;
import holdfast.model.quorum.QuorumDecision.Decision;
import holdfast.remote.probe.Reading;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class CephLossTest {

    private static final CephDaemons LOST =
            new CephDaemons(Map.of(CephDaemons.Type.MON, Set.of("pve2"), CephDaemons.Type.OSD, Set.of("2", "3")));
    private static final CephDaemons NONE = new CephDaemons(Map.of());
    private static final CephStatus HEALTHY = new CephStatus("HEALTH_OK", List.of(), List.of());
    private static final Reading<OkToStop> YES = Reading.known(new OkToStop(true, "yes"));
    private static final Reading<OkToStop> NO = Reading.known(new OkToStop(false, "93 PGs would become offline"));
    private static final Reading<OkToStop> UNKNOWN = Reading.unknown("RADOS timed out");

    private static CephLoss loss(Reading<OkToStop> mon, Reading<OkToStop> osd, String... running) {
        return CephLoss.of(
                "pve1",
                LOST,
                NONE,
                Set.of(running),
                Map.of(CephDaemons.Type.MON, mon, CephDaemons.Type.OSD, osd),
                HEALTHY);
    }

    @Test
    void goRequiresEveryDaemonTypeToBeSafe() {
        CephLoss yes = loss(YES, YES, "osd.2", "mon.pve2");
        assertThat(yes.decision()).isEqualTo(Decision.GO);
        assertThat(yes.reasons()).containsExactly("Ceph can tolerate losing mon.pve2, osd.2, osd.3");
        assertThat(yes.next()).isEmpty();
    }

    @Test
    void refusalOverridesUnknown() {
        assertThat(loss(YES, NO).decision()).isEqualTo(Decision.NO_GO);
        assertThat(loss(UNKNOWN, YES).decision()).isEqualTo(Decision.CANNOT_TELL);
        CephLoss mixed = loss(UNKNOWN, NO);
        assertThat(mixed.decision()).isEqualTo(Decision.NO_GO);
        assertThat(mixed.reasons())
                .containsExactly(
                        "Ceph cannot tolerate losing osd.2, osd.3: 93 PGs would become offline",
                        "could not determine whether Ceph can tolerate losing mon.pve2: RADOS timed out");
    }

    @Test
    void runningDaemonThatCephDoesNotListIsUnknown() {
        assertThat(loss(YES, YES, "osd.2", "osd.9").decision()).isEqualTo(Decision.CANNOT_TELL);
        CephLoss renamed = CephLoss.of("pve1", NONE, NONE, Set.of("osd.2"), Map.of(), HEALTHY);
        assertThat(renamed.decision()).isEqualTo(Decision.CANNOT_TELL);
        assertThat(renamed.next()).containsExactly("on pve1: ceph node ls");
    }

    @Test
    void unusedDaemonDirectoriesAreIgnored() {
        CephLoss none = CephLoss.of("pve1", NONE, NONE, Set.of(), Map.of(), HEALTHY);
        assertThat(none.decision()).isEqualTo(Decision.GO);
        assertThat(none.reasons()).isEmpty();
    }
}
