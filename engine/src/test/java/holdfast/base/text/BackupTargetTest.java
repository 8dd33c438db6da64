package holdfast.base.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class BackupTargetTest {

    @ParameterizedTest
    @CsvSource({
        "/mnt/pve/nas/holdfast, false",
        "/srv/.copies, false",
        "root@backup.example.com:/srv/pve, true",
        "nas:/copies, true",
        "ops@192.0.2.7:/c, true"
    })
    void targetIsLocalOrRemoteDirectory(String text, boolean remote) {
        assertThat(BackupTarget.parse(text))
                .get()
                .extracting(BackupTarget::isRemote)
                .isEqualTo(remote);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "/",
                "copies",
                "/mnt/../etc",
                "/mnt/.",
                "/mnt//nas",
                "/mnt/nas/",
                "/mnt/my nas",
                "/mnt/$(id)",
                "/mnt/a'b",
                "/mnt/%n",
                "/mnt/nas\n",
                "nas:copies",
                "-oProxyCommand=x:/srv",
                "root@-x:/srv",
                "a@b@c:/srv",
                "/mnt/a:/srv"
            })
    void targetUnsafeForShellOrSystemdIsRejected(String text) {
        assertThat(BackupTarget.parse(text)).isEmpty();
        assertThatThrownBy(() -> new BackupTarget(text)).isInstanceOf(IllegalArgumentException.class);
    }
}
