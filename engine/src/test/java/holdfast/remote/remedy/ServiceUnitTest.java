package holdfast.remote.remedy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ServiceUnitTest {

    private static ServiceUnit found(String active, String unitFile, boolean linked) {
        return new ServiceUnit(
                "ntpsec.service", unitFile.startsWith("masked") ? "masked" : "loaded", active, unitFile, linked);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ntpsec", "ntpsec.service; reboot", "$(id).service", "-q.service", "a\n.service"})
    void invalidUnitNameIsRejected(String id) {
        assertThatThrownBy(() -> new ServiceUnit(id, "loaded", "active", "enabled", true))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void timerIsStartedLikeService() {
        assertThat(new ServiceUnit("ntp.timer", "loaded", "inactive", "disabled", false).start(Duration.ofSeconds(9)))
                .isEqualTo(new Change.Run(
                                "systemctl enable -q ntp.timer && systemctl start ntp.timer",
                                "enable and start ntp.timer",
                                "systemctl disable -q ntp.timer && systemctl stop ntp.timer",
                                List.of(),
                                Duration.ofSeconds(9),
                                "systemctl enable --now ntp.timer")
                        .declaring(Effect.unit("ntp.timer")));
    }

    @Test
    void undoOfStopRestoresPreviousState() {
        Duration limit = Duration.ofSeconds(9);
        assertThat(found("active", "enabled", true).stop(limit))
                .isEqualTo(new Change.Run(
                                "systemctl disable -q --now ntpsec.service",
                                "stop and disable ntpsec.service",
                                "systemctl enable -q ntpsec.service && systemctl start ntpsec.service",
                                List.of(),
                                limit,
                                "systemctl disable --now ntpsec")
                        .declaring(Effect.unit("ntpsec.service")));
        assertThat(found("active", "disabled", false).stop(limit).undo())
                .isEqualTo("systemctl disable -q ntpsec.service && systemctl start ntpsec.service");
        assertThat(found("active", "masked", true).stop(limit).undo())
                .isEqualTo("systemctl enable -q ntpsec.service && systemctl start ntpsec.service"
                        + " && systemctl mask -q ntpsec.service");
    }

    @Test
    void runningServiceIsStoppedOnlyIfItMustBeEnabled() {
        Duration limit = Duration.ofSeconds(9);
        Change.Run enabling = found("active", "disabled", false).restart(limit);

        assertThat(enabling.command())
                .isEqualTo(
                        "systemctl stop ntpsec && systemctl enable -q ntpsec.service && systemctl restart ntpsec.service");
        assertThat(enabling.manual())
                .isEqualTo("systemctl stop ntpsec && systemctl enable ntpsec && systemctl restart ntpsec");
        assertThat(found("active", "enabled", true).restart(limit).command())
                .isEqualTo("systemctl restart ntpsec.service");
    }

    @Test
    void activatingOrDeactivatingUnitIsChanging() {
        assertThat(found("activating", "enabled", true).isChanging()).isTrue();
        assertThat(found("deactivating", "enabled", true).isChanging()).isTrue();
        assertThat(found("active", "enabled", true).isChanging()).isFalse();
        assertThat(found("failed", "enabled", true).isChanging()).isFalse();
    }
}
