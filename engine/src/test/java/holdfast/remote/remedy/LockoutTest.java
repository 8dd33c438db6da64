package holdfast.remote.remedy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LockoutTest {

    @ParameterizedTest
    @CsvSource({
        "/etc/vzdump.conf, false",
        "/etc/motd, false",
        "/etc/postfix/main.cf, false",
        "/etc/systemd/journald.conf.d/zz-holdfast.conf, false",
        "/etc/cron.daily, false",
        "/etc/cron.d/job, true",
        "/etc, true",
        "/etc/ssh/sshd_config.d/a.conf, true",
        "/etc/sudoers.d/a, true",
        "/etc/security/faillock.conf, true",
        "/usr/share/pam-configs/a, true",
        "/etc/hosts.deny, true",
        "/etc/systemd/system/ssh.service.d/a.conf, true",
        "/etc/pve/firewall/cluster.fw, true",
        "/home/ops/.ssh/authorized_keys, true"
    })
    void onlyFilesThatLoginsDependOnCanLockOut(String path, boolean isPossible) {
        assertThat(Lockout.byFile(path)).isEqualTo(isPossible);
    }

    @Test
    void arbitraryCommandCanLockOut() {
        assertThat(Lockout.byCommand("true")).isTrue();
        assertThat(Lockout.isPossible(new Change.Reload("systemctl reload postfix", "reload", ServiceLoads.NONE)))
                .isTrue();
    }

    @Test
    void noteAboutAnUnusedModuleIsObsoleteIfThePlanEnablesIt() {
        PamModule module = new PamModule("/etc/security/faillock.conf", "faillock");
        assertThat(module.isEnabledBy(List.of("Auth:\n  requisite pam_faillock.so preauth\n"), List.of()))
                .isTrue();
        assertThat(module.isEnabledBy(
                        List.of("# see pam_faillock.so\ndeny = 3\n"),
                        List.of(Effect.Kind.PACKAGE.of("libpam-pwquality"))))
                .isFalse();
    }
}
