package holdfast.model.retention;

import static holdfast.model.retention.RetentionSetting.Location.BACKUP_SCRIPT;
import static holdfast.model.retention.RetentionSetting.Location.JOURNALD;
import static holdfast.model.retention.RetentionSetting.Location.LOGROTATE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

final class HigherRetentionTest {

    private static final String OTHER_LIMITS = "MaxRetentionSec=20day\nSystemMaxUse=4G\nSystemMaxFiles=100\n";

    private static HigherRetention of(String path) {
        return new HigherRetention(path, path.equals(JOURNALD) ? OTHER_LIMITS : "");
    }

    private static String kept(String path, String earlier, String present) {
        return of(path).keptIn(Optional.of(earlier), Optional.of(present)).orElseThrow();
    }

    @Test
    void backupScriptGetsItsEarlierSettingsWithTheHigherCount() {
        assertThat(kept(BACKUP_SCRIPT, "to='/a'\nkeep=14\n", "to='/b'\nkeep=60\n"))
                .isEqualTo("to='/a'\nkeep=60\n");
        assertThat(kept(BACKUP_SCRIPT, "keep=14\n", "keep=14\nkeep=\"60\" # mine\n"))
                .isEqualTo("keep=60\n");
        assertThat(kept(BACKUP_SCRIPT, "keep=100\n", "keep=60\n")).isEqualTo("keep=100\n");
    }

    @Test
    void backupScriptCanBeRemovedAndRestored() {
        Optional<String> script = Optional.of("keep=60\n");
        assertThat(of(BACKUP_SCRIPT).keptIn(Optional.empty(), script)).isEmpty();
        assertThat(of(BACKUP_SCRIPT).keptIn(script, Optional.empty())).isEqualTo(script);
    }

    @Test
    void onlyTheAccessLogKeepsItsCount() {
        String file = "/var/log/other.log {\n\trotate %d\n}\n/var/log/pveproxy/access.log {\n\tdaily\n\trotate %d\n}\n";
        assertThat(kept(LOGROTATE, file.formatted(1, 7), file.formatted(2, 30))).isEqualTo(file.formatted(1, 30));
        assertThat(kept(LOGROTATE, file.formatted(1, 7), file.formatted(1, -1))).isEqualTo(file.formatted(1, -1));
        assertThat(kept(LOGROTATE, file.formatted(1, -1), file.formatted(1, 30)))
                .isEqualTo(file.formatted(1, -1));
    }

    @Test
    void eachLimitOfTheJournalIsComparedInItsUnit() {
        assertThat(kept(
                        JOURNALD,
                        "[Journal]\nMaxRetentionSec=1year\nSystemMaxUse=2G\nSystemMaxFiles=100\n",
                        "[Journal]\nMaxRetentionSec=30day\nSystemMaxUse=4096M\nSystemMaxFiles=1000\n"))
                .isEqualTo("[Journal]\nMaxRetentionSec=1year\nSystemMaxUse=4096M\nSystemMaxFiles=1000\n");
    }

    @Test
    void addedSizeLimitStaysAndRemovedAgeLimitDoesNotReturn() {
        assertThat(kept(JOURNALD, "[Journal]\nMaxRetentionSec=7day\n", "[Journal]\nSystemMaxUse=9000M\n"))
                .isEqualTo("[Journal]\nSystemMaxUse=9000M\n");
    }

    @Test
    void newDropInKeepsOnlyItsLimits() {
        Optional<String> dropIn = Optional.of("[Journal]\nMaxRetentionSec=30day\nSystemMaxUse=16M\nForwardToWall=no\n");
        assertThat(of(JOURNALD).keptIn(Optional.empty(), dropIn)).contains("[Journal]\nMaxRetentionSec=30day\n");
    }

    @Test
    void dropInIsRemovedIfTheOtherFilesKeepMore() {
        Optional<String> dropIn = Optional.of("[Journal]\nMaxRetentionSec=30\nSystemMaxUse=16M\nSystemMaxFiles=100\n");
        assertThat(of(JOURNALD).keptIn(Optional.empty(), dropIn)).isEmpty();
    }

    @Test
    void otherFileIsRestoredAsItWas() {
        assertThat(kept("/etc/other", "keep=1\n", "keep=2\n")).isEqualTo("keep=1\n");
    }
}
