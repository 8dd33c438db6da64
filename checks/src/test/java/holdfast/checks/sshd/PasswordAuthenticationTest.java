package holdfast.checks.sshd;

import static holdfast.testkit.CheckBench.bench;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Evaluator;
import holdfast.audit.check.Verdict;
import holdfast.checks.Queries;
import holdfast.model.policy.Policies;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.CheckBench;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
        on(node().setting("passwordauthentication", "yes"))
                .under("sshd: { password_authentication: yes }")
                .passes("the policy allows SSH password authentication");
        on(node().changedAfterStart())
                .under("sshd: { password_authentication: yes }")
                .passes("the policy allows SSH password authentication");
    }

    @Test
    void debianDefaultFails() {
        on(node().setting("passwordauthentication", "yes")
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
        on(node().setting("passwordauthentication", "yes")
                        .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                        .line("/etc/ssh/sshd_config.d/50-cloud-init.conf", 1, "PasswordAuthentication yes")
                        .end("/etc/ssh/sshd_config.d/50-cloud-init.conf")
                        .line(MAIN, 57, "PasswordAuthentication no")
                        .end(MAIN))
                .fails("PasswordAuthentication yes is set in /etc/ssh/sshd_config.d/50-cloud-init.conf:1");
    }

    @Test
    void keyboardInteractiveWithPamCountsAsPassword() {
        on(node().setting("kbdinteractiveauthentication", "yes").line(MAIN, 62, "ChallengeResponseAuthentication yes"))
                .fails("ChallengeResponseAuthentication yes is set in /etc/ssh/sshd_config:62");
    }

    @Test
    void keyboardInteractiveWithoutPamPasses() {
        on(node().setting("kbdinteractiveauthentication", "yes").setting("usepam", "no"))
                .passes();
    }

    @Test
    void passwordCombinedWithKeyPasses() {
        on(node().setting("passwordauthentication", "yes").setting("authenticationmethods", "publickey,password"))
                .passes();
    }

    private static SshdNode withMethodNone(String permitsEmpty) {
        return node().setting("passwordauthentication", "yes")
                .setting("kbdinteractiveauthentication", "yes")
                .setting("authenticationmethods", "none")
                .setting("permitemptypasswords", permitsEmpty);
    }

    @Test
    void methodNoneDeniesPasswords() {
        on(withMethodNone("no")).passes();
        on(withMethodNone("yes").setting("passwordauthentication", "no")).passes();
    }

    @Test
    void methodNoneWithEmptyPasswordsFails() {
        on(withMethodNone("yes")).fails("any user can log in with an empty password");
    }

    @Test
    void methodNoneWithinListIsUnknown() {
        on(withMethodNone("no").setting("authenticationmethods", "none,password"))
                .isUnknown("authenticationmethods none,password");
    }

    private static SshdNode withSecondFactorFor(String match, String allowedGroups) {
        return node().setting("kbdinteractiveauthentication", "yes")
                .setting("allowgroups", allowedGroups)
                .matchedUser("mgr")
                .line(MAIN, 120, "Match User mgr Address " + SshdNode.CLIENT)
                .line(MAIN, 121, "AuthenticationMethods publickey")
                .line(MAIN, 122, "Match " + match)
                .line(MAIN, 123, "AuthenticationMethods publickey,keyboard-interactive")
                .setting("mgr", SshdNode.CLIENT, "authenticationmethods", "publickey")
                .setting("mgr", SshdNode.OUTSIDE, "authenticationmethods", "publickey,keyboard-interactive")
                .setting("mgr", "2001:db8:ffff::77", "authenticationmethods", "publickey,keyboard-interactive");
    }

    @Test
    void usersOutsideAllowGroupsHaveNoPasswordLogin() {
        on(withSecondFactorFor("Group sshauth", "sshauth")).passes();
    }

    @Test
    void allowedGroupThatMayNeedNoKeyFails() {
        String fault = "users that AllowGroups admits can log in with a password";
        on(withSecondFactorFor("Group sshauth", "sshauth staff")).fails(fault);
        on(withSecondFactorFor("Group sshauth,!staff", "sshauth")).fails(fault);
        on(withSecondFactorFor("Group sshauth LocalPort 22", "sshauth")).fails(fault);
    }

    @Test
    void keyboardInteractiveWithPamDeviceCountsAsPassword() {
        on(node().setting("kbdinteractiveauthentication", "yes")
                        .setting("authenticationmethods", "publickey keyboard-interactive:pam"))
                .fails("any user can log in with a password");
    }

    @Test
    void twoPasswordMethodsStillFail() {
        on(node().setting("passwordauthentication", "yes")
                        .setting("kbdinteractiveauthentication", "yes")
                        .setting("authenticationmethods", "password,keyboard-interactive"))
                .fails("any user can log in with a password");
    }

    @Test
    void userAllowedByMatchBlockIsReported() {
        on(node().matchedUser("backup")
                        .setting("backup", SshdNode.CLIENT, "passwordauthentication", "yes")
                        .line(MAIN, 60, "Match User backup")
                        .line(MAIN, 61, "    PasswordAuthentication yes")
                        .end(MAIN))
                .fails(
                        "backup can log in with a password from 192.0.2.7 (the holdfast controller): PasswordAuthentication yes is set in /etc/ssh/sshd_config:61 (under Match User backup)");
    }

    @Test
    void networkAllowedByMatchBlockIsReported() {
        on(node().matched("10.9.0.1").setting("nobody", "10.9.0.1", "passwordauthentication", "yes"))
                .fails("any user can log in with a password from 10.9.0.1 (listed in a Match block)");
    }

    @Test
    void rootPasswordIsIgnoredWhileRootRequiresKey() {
        on(node().setting("root", SshdNode.CLIENT, "passwordauthentication", "yes")
                        .setting("root", SshdNode.CLIENT, "permitrootlogin", "without-password"))
                .passes();
        on(node().setting("root", SshdNode.CLIENT, "passwordauthentication", "yes")
                        .setting("root", SshdNode.CLIENT, "permitrootlogin", "yes"))
                .fails("root can log in with a password from 192.0.2.7");
    }

    @Test
    void unloadedConfigurationIsUnknown() {
        on(node().changedAfterStart()).isUnknown("run 'systemctl reload ssh' and scan again");
    }

    @Test
    void missingSettingIsUnknown() {
        on(node().withoutSetting("passwordauthentication")).isUnknown("sshd -T did not report passwordauthentication");
        on(node().withoutSetting("kbdinteractiveauthentication"))
                .isUnknown("sshd -T did not report kbdinteractiveauthentication");
    }

    @Test
    void missingSshdIsUnknown() {
        bench(new PasswordAuthentication(), node().source().fails("sshd.effective", 127, "sshd is not installed"))
                .isUnknown("sshd is not installed");
    }

    @Test
    void fixIsRefusedAfterPasswordLogin() {
        bench(
                        new PasswordAuthentication(),
                        node().setting("passwordauthentication", "yes")
                                .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                                .end(MAIN)
                                .source()
                                .login("ops", false))
                .refusesToFix("holdfast logged in with a password");
    }

    @Test
    void fixAfterRootPasswordLoginNeedsTheOperatorsAccount() {
        SshdNode node = node().setting("passwordauthentication", "yes")
                .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                .end(MAIN);
        String policy = "host: { admins: [{name: bob, keys: ['%s']}] }".formatted(AdminLoginTest.LINE);
        bench(new PasswordAuthentication(), node.source().passwordLoginAfter(AdminLoginTest.FINGERPRINT))
                .under(policy)
                .fixedBy(steps -> assertThat(steps.needs()).contains(Remedy.Need.ADMIN_LOGIN));
        bench(new PasswordAuthentication(), node.source().passwordLoginAfter("SHA256:other"))
                .under(policy)
                .refusesToFix("holdfast logged in with a password");
    }

    @Test
    void fixIsRefusedIfEarlierFileAllowsPasswords() {
        on(node().setting("passwordauthentication", "yes")
                        .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                        .line("/etc/ssh/sshd_config.d/00-a.conf", 1, "PasswordAuthentication yes")
                        .end("/etc/ssh/sshd_config.d/00-a.conf")
                        .end(MAIN))
                .refusesToFix("/etc/ssh/sshd_config.d/00-a.conf:1");
    }

    @Test
    void fixDoesNotLockOutKeyAndCodeUsers() {
        on(node().setting("passwordauthentication", "yes")
                        .matchedUser("carl")
                        .setting("carl", SshdNode.CLIENT, "authenticationmethods", "publickey,keyboard-interactive")
                        .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                        .end(MAIN))
                .refusesToFix(
                        "AuthenticationMethods publickey,keyboard-interactive requires a password or code from carl")
                .advising("make 'AuthenticationMethods publickey' the first line of " + MAIN)
                .advising("systemctl reload ssh");
    }

    @Test
    void rootOnlyChangeKeepsFingerprint() {
        String before = fingerprint(
                node().setting("passwordauthentication", "yes").line(MAIN, 7, "PasswordAuthentication yes"));

        assertThat(fingerprint(node().setting("passwordauthentication", "yes")
                        .setting("permitrootlogin", "prohibit-password")
                        .line(MAIN, 9, "PasswordAuthentication yes")))
                .isEqualTo(before);
        assertThat(fingerprint(
                        node().setting("passwordauthentication", "yes").setting("kbdinteractiveauthentication", "yes")))
                .isNotEqualTo(before);
    }

    private static String fingerprint(SshdNode node) {
        Verdict verdict = Evaluator.node(
                new PasswordAuthentication(), node.source(), Policies.builtIn().base());
        assertThat(verdict).isInstanceOf(Verdict.Fail.class);
        return ((Verdict.Fail) verdict).identity().toString();
    }

    @Test
    void planNamesAccountsThatDependOnPassword(@TempDir Path root) {
        new ScriptNode(root)
                .file(
                        "/etc/passwd",
                        "root:x:0:0:::/bin/sh\nanna:x:1:1:::/bin/sh\nbob:x:2:2:::/bin/sh\nweb:x:3:3:::/usr/sbin/nologin\nlocked:x:4:4:::/bin/sh\ngone:x:5:5:::/bin/sh\n")
                .file(
                        "/etc/shadow",
                        "root:$y$a:1::::::\nanna:$y$b:1::::::\nbob:$y$c:1::::::\nweb:$y$d:1::::::\nlocked:!$y$e:1::::::\ngone:$y$f:1:::::1:\n");
        on(node().setting("passwordauthentication", "yes")
                        .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                        .end(MAIN)
                        .user("anna")
                        .keys(
                                "anna",
                                "/home/anna/.ssh/authorized_keys",
                                "read\t-",
                                SshdNode.key("ED25519", 256, "SHA256:anna", "", "anna")))
                .fixedBy(steps -> assertThat(Queries.run(
                                Queries.query(steps, "SSH password logins").command(), root))
                        .containsExactly("bob (has a password and no key)"));
    }

    @Test
    void keyThatWasGeneratedOnANodeCountsUnlessItIsAMembersKey() {
        String key = SshdNode.key("RSA", 4096, "SHA256:made", "member", "root@pve1");
        for (boolean isCopyOfRoots : List.of(false, true)) {
            SshdNode node = node().setting("passwordauthentication", "yes")
                    .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                    .end(MAIN)
                    .user("anna")
                    .keys("anna", "/home/anna/.ssh/authorized_keys", "read\t-", key);
            on(isCopyOfRoots ? node.keys("root", "/root/.ssh/authorized_keys2", "read\t-", key) : node)
                    .fixedBy(steps -> assertThat(Queries.query(steps, "SSH password logins")
                                    .command()
                                    .contains("anna"))
                            .isEqualTo(!isCopyOfRoots));
        }
    }
}
