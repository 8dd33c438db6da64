package holdfast.checks.sshd;

import static holdfast.testkit.CheckBench.bench;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.check.Judge;
import holdfast.check.Verdict;
import holdfast.policy.Policies;
import holdfast.testkit.CheckBench;
import org.junit.jupiter.api.Test;

final class PasswordAuthenticationTest {

    private static final String MAIN = "/etc/ssh/sshd_config";

    private static CheckBench on(SshdNode node) {
        return bench(new PasswordAuthentication(), node.source());
    }

    private static SshdNode node() {
        return new SshdNode();
    }

    @Test
    void disabledPasswordLoginPasses() {
        on(node())
                .passes("SSH password logins are disabled for all 3 source addresses that were checked")
                .neverPassesUnread();
    }

    @Test
    void policyMayAllowPasswords() {
        on(node().says("passwordauthentication", "yes"))
                .under("sshd: { password_authentication: yes }")
                .passes("the policy allows SSH password authentication");
        on(node().changedSecondsAfterStart(600))
                .under("sshd: { password_authentication: yes }")
                .passes("the policy allows SSH password authentication");
    }

    @Test
    void debianDefaultFails() {
        on(node().says("passwordauthentication", "yes")
                        .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                        .end(MAIN))
                .fails(
                        "any user can log in with a password from any address: no file sets PasswordAuthentication, so the value yes is the default")
                .offers("/etc/ssh/sshd_config.d/00-holdfast-password-authentication.conf", """
                        # Written by holdfast for the check sshd.password-authentication.
                        PasswordAuthentication no
                        KbdInteractiveAuthentication no
                        """);
    }

    @Test
    void effectiveLineIsReported() {
        on(node().says("passwordauthentication", "yes")
                        .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                        .line("/etc/ssh/sshd_config.d/50-cloud-init.conf", 1, "PasswordAuthentication yes")
                        .end("/etc/ssh/sshd_config.d/50-cloud-init.conf")
                        .line(MAIN, 57, "PasswordAuthentication no")
                        .end(MAIN))
                .fails("PasswordAuthentication yes is set in /etc/ssh/sshd_config.d/50-cloud-init.conf:1");
    }

    @Test
    void keyboardInteractiveWithPamCountsAsPassword() {
        on(node().says("kbdinteractiveauthentication", "yes").line(MAIN, 62, "ChallengeResponseAuthentication yes"))
                .fails("ChallengeResponseAuthentication yes is set in /etc/ssh/sshd_config:62");
    }

    @Test
    void keyboardInteractiveWithoutPamPasses() {
        on(node().says("kbdinteractiveauthentication", "yes").says("usepam", "no"))
                .passes();
    }

    @Test
    void passwordCombinedWithKeyPasses() {
        on(node().says("passwordauthentication", "yes").says("authenticationmethods", "publickey,password"))
                .passes();
    }

    @Test
    void keyboardInteractiveWithPamDeviceCountsAsPassword() {
        on(node().says("kbdinteractiveauthentication", "yes")
                        .says("authenticationmethods", "publickey keyboard-interactive:pam"))
                .fails("any user can log in with a password");
    }

    @Test
    void twoPasswordMethodsStillFail() {
        on(node().says("passwordauthentication", "yes")
                        .says("kbdinteractiveauthentication", "yes")
                        .says("authenticationmethods", "password,keyboard-interactive"))
                .fails("any user can log in with a password");
    }

    @Test
    void userAllowedByMatchBlockIsReported() {
        on(node().matchedUser("backup")
                        .says("backup", SshdNode.CLIENT, "passwordauthentication", "yes")
                        .line(MAIN, 60, "Match User backup")
                        .line(MAIN, 61, "    PasswordAuthentication yes")
                        .end(MAIN))
                .fails(
                        "backup can log in with a password from 192.0.2.7 (the holdfast controller): PasswordAuthentication yes is set in /etc/ssh/sshd_config:61 (under Match User backup)");
    }

    @Test
    void networkAllowedByMatchBlockIsReported() {
        on(node().matched("10.9.0.1").says("nobody", "10.9.0.1", "passwordauthentication", "yes"))
                .fails("any user can log in with a password from 10.9.0.1 (listed in a Match block)");
    }

    @Test
    void rootPasswordIsIgnoredWhileRootRequiresKey() {
        on(node().says("root", SshdNode.CLIENT, "passwordauthentication", "yes")
                        .says("root", SshdNode.CLIENT, "permitrootlogin", "without-password"))
                .passes();
        on(node().says("root", SshdNode.CLIENT, "passwordauthentication", "yes")
                        .says("root", SshdNode.CLIENT, "permitrootlogin", "yes"))
                .fails("root can log in with a password from 192.0.2.7");
    }

    @Test
    void unloadedConfigurationIsUnknown() {
        on(node().changedSecondsAfterStart(60)).cannotTell("run 'systemctl reload ssh' and scan again");
    }

    @Test
    void missingSettingIsUnknown() {
        on(node().silentAbout("passwordauthentication")).cannotTell("sshd -T did not report passwordauthentication");
        on(node().silentAbout("kbdinteractiveauthentication"))
                .cannotTell("sshd -T did not report kbdinteractiveauthentication");
    }

    @Test
    void missingSshdIsUnknown() {
        bench(new PasswordAuthentication(), node().source().fails("sshd.effective", 127, "sshd is not installed"))
                .cannotTell("sshd is not installed");
    }

    @Test
    void fixIsRefusedAfterPasswordLogin() {
        bench(
                        new PasswordAuthentication(),
                        node().says("passwordauthentication", "yes")
                                .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                                .end(MAIN)
                                .source()
                                .login("ops", false))
                .refusesToMend("holdfast logged in with a password");
    }

    @Test
    void fixIsRefusedIfEarlierFileAllowsPasswords() {
        on(node().says("passwordauthentication", "yes")
                        .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                        .line("/etc/ssh/sshd_config.d/00-a.conf", 1, "PasswordAuthentication yes")
                        .end("/etc/ssh/sshd_config.d/00-a.conf")
                        .end(MAIN))
                .refusesToMend("/etc/ssh/sshd_config.d/00-a.conf:1");
    }

    @Test
    void fixDoesNotLockOutKeyAndCodeUsers() {
        on(node().says("passwordauthentication", "yes")
                        .matchedUser("carl")
                        .says("carl", SshdNode.CLIENT, "authenticationmethods", "publickey,keyboard-interactive")
                        .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                        .end(MAIN))
                .refusesToMend(
                        "AuthenticationMethods publickey,keyboard-interactive requires a password or code from carl");
    }

    @Test
    void rootOnlyChangeKeepsFingerprint() {
        String before =
                likeness(node().says("passwordauthentication", "yes").line(MAIN, 7, "PasswordAuthentication yes"));

        assertThat(likeness(node().says("passwordauthentication", "yes")
                        .says("permitrootlogin", "prohibit-password")
                        .line(MAIN, 9, "PasswordAuthentication yes")))
                .isEqualTo(before);
        assertThat(likeness(node().says("passwordauthentication", "yes").says("kbdinteractiveauthentication", "yes")))
                .isNotEqualTo(before);
    }

    private static String likeness(SshdNode node) {
        Verdict verdict = Judge.node(
                new PasswordAuthentication(), node.source(), Policies.builtIn().base());
        assertThat(verdict).isInstanceOf(Verdict.Fail.class);
        return ((Verdict.Fail) verdict).identity().toString();
    }
}
