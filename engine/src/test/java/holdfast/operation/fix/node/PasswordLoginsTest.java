package holdfast.operation.fix.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PasswordLoginsTest {

    @ParameterizedTest
    @CsvSource({
        "/etc/pam.d/su, true",
        "/etc/security/faillock.conf, true",
        "/usr/share/pam-configs/site, true",
        "/etc/sudoers.d/site, true",
        "pam-auth-update --package, true",
        "install_package 'libpam-pwquality', true",
        "/etc/ssh/sshd_config, false",
        "pveum user modify root@pam, false"
    })
    void recognizesChangesToPamAndSudo(String text, boolean expected) {
        assertThat(PasswordLogins.AFFECTED.matcher(text).find()).isEqualTo(expected);
    }

    @Test
    void testsOnlyKnownServicesThatTheNodeHas() {
        assertThat(PasswordLogins.items("pve1", "@password sudo\n@password ../x\n@password api\n"))
                .extracting(HealthItem::what)
                .containsExactly("sudo with a password on pve1", "the API login in the realm pam on pve1");
    }
}
