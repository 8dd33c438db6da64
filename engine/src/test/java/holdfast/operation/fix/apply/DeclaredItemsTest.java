package holdfast.operation.fix.apply;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Effect.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class DeclaredItemsTest {

    private static final String ACCOUNT = "uid 1000\ngid 1000\nhome /home/ops\nshell /bin/bash\npassword locked\n";

    private final Map<String, String> before = new HashMap<>();
    private final Map<String, String> after = new HashMap<>();

    private boolean explains(Effect effect, String path, String text) {
        after.put("pve1:" + path, text);
        return new DeclaredItems(List.of(effect), "pve1", before, after).explains("pve1:" + path);
    }

    @Test
    void unitExplainsOnlyItsLinks() {
        Effect unit = Effect.unit("cron");
        String path = "/etc/systemd/system/cron.service";
        assertThat(explains(unit, path, "link to /dev/null\n")).isTrue();
        assertThat(explains(unit, path, "link to /usr/lib/systemd/system/cron.service\n"))
                .isTrue();
        assertThat(explains(unit, path, "link to /srv/cron.service\nentire file: x\n"))
                .isFalse();
        assertThat(explains(unit, "/etc/systemd/system/ssh.service", "link to /dev/null\n"))
                .isFalse();
    }

    @Test
    void accountHasNoFurtherPasswordGroupOrKey() {
        Effect account = Kind.ACCOUNT.of("ops");
        assertThat(explains(account, "/etc/passwd/ops", ACCOUNT + "groups sudo\n"))
                .isFalse();
        assertThat(explains(account, "/etc/passwd/ops", ACCOUNT.replace("locked", "set")))
                .isFalse();
        assertThat(explains(account, "/etc/passwd/ops", ACCOUNT)).isTrue();
        Effect keys = Kind.ACCOUNT_KEYS.of("ops", "SHA256:a");
        assertThat(explains(keys, "/home/ops/.ssh/authorized_keys", "key a\n")).isTrue();
        assertThat(explains(keys, "/home/ops/.ssh/authorized_keys", "key a\nkey b\n"))
                .isFalse();
    }

    @Test
    void packageExplainsOnlyItsUnmodifiedFilesWhenItIsInstalled() {
        Effect sudo = Kind.PACKAGE.of("sudo");
        after.put(
                "pve1:" + ConfigSnapshot.PACKAGES,
                "offered sudo 1\nshipped sudo /etc/pam.d/sudo\nmodified sudo /etc/sudoers\nshipped at /etc/pam.d/atd\n");
        assertThat(List.of("/etc/pam.d/sudo", "/etc/sudoers", "/etc/pam.d/atd"))
                .filteredOn(path -> explains(sudo, path, "x\n"))
                .containsExactly("/etc/pam.d/sudo");
        before.put("pve1:" + ConfigSnapshot.PACKAGES, "offered sudo 1\n");
        assertThat(explains(sudo, "/etc/pam.d/sudo", "x\n")).isFalse();
    }
}
