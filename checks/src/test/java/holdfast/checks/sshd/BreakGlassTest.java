package holdfast.checks.sshd;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.base.problem.Problems;
import holdfast.base.yaml.Yaml;
import holdfast.model.policy.Policies;
import holdfast.remote.probe.LoginTest;
import holdfast.remote.probe.LoginTest.Outcome;
import holdfast.remote.probe.OfferedAlgorithms;
import holdfast.remote.probe.Probe;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BreakGlassTest {

    private static final String MAIN = "/etc/ssh/sshd_config";
    private static final String SITE = "/etc/ssh/sshd_config.d/50-site.conf";
    private static final String OPS_FILE = "/home/ops/.ssh/authorized_keys";
    private static final String KEY = SshdNode.key("ED25519", 256, "SHA256:ops", "", "ops@desk");

    /** Returns a node with root's keys in the Proxmox VE default location. */
    private static SshdNode open() {
        return new SshdNode()
                .setting("permitrootlogin", "without-password")
                .keys("root", "/etc/pve/priv/authorized_keys", "read\t-", KEY);
    }

    private static SshdNode openToOps() {
        return open().user("ops").keys("ops", OPS_FILE, "read\t-", KEY);
    }

    private static CheckBench node(SshdNode node) {
        return bench(new BreakGlass(), node.source()).under("sshd: { break_glass: [ops, root] }");
    }

    @Test
    void userWithKeyAndSudoPasses() {
        node(openToOps())
                .passes("ops, root can log in with a key and become root")
                .neverPassesUnread();
    }

    private static CheckBench ops(FakeSource source) {
        return bench(new BreakGlass(), source).under("sshd: { break_glass: [ops] }");
    }

    private static List<LoginTest> plannedForOps(SshdNode node) {
        Problems problems = new Problems();
        Probe<?> probe = new BreakGlass()
                .probe(Policies.of(
                                Yaml.read("policy.yml", "sshd: { break_glass: [ops] }", problems)
                                        .orElseThrow(),
                                problems)
                        .base());
        return probe.logins()
                .flatMap(logins -> logins.tests(node.source()).stream())
                .filter(test -> test.user().equals("ops"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            usepam                   | no                  | with UsePAM no, sshd rejects an account whose password is locked
            forcecommand             | internal-sftp       | ForceCommand internal-sftp replaces the shell
            chrootdirectory          | /srv                | ChrootDirectory /srv confines logins
            maxsessions              | 0                   | MaxSessions 0
            refuseconnection         | yes                 | RefuseConnection
            pubkeyacceptedalgorithms | rsa-sha2-512        | PubkeyAcceptedAlgorithms excludes ED25519
            authenticationmethods    | publickey,publickey | requires more than the user's key
            authenticationmethods    | none                | AuthenticationMethods none blocks the login
            """)
    void settingThatRejectsUserFailsWithoutLogin(String keyword, String value, String why) {
        SshdNode node = openToOps().forLogins(keyword, value);
        ops(node.source()).fails(why);
        assertThat(plannedForOps(node)).isEmpty();
    }

    @Test
    void accountWithoutPasswordIsNotLocked() {
        ops(openToOps()
                        .user("ops", 1, "none", "0\t0", "free")
                        .forLogins("usepam", "no")
                        .source())
                .passes();
    }

    @Test
    void rsaKeyBelowRequiredSizeDoesNotCount() {
        ops(open().user("ops")
                        .keys("ops", OPS_FILE, "read\t-", SshdNode.key("RSA", 3072, "SHA256:rsa", "", ""))
                        .forLogins("requiredrsasize", "4096")
                        .source())
                .fails("RequiredRSASize 4096 excludes a 3072-bit RSA key");
    }

    @Test
    void localCertificateAuthorityCountsIfPrincipalIsAllowed() {
        SshdNode node = open().user("ops").keys("*", "/etc/ssh/ca.pub", "read\t-", KEY);
        ops(node.source()).passes("inferred from the configuration");
        ops(node.forLogins("principals", "").source()).fails("no principal in AuthorizedPrincipalsFile");
    }

    @Test
    void onlyUsableListedKeysAreTried() {
        SshdNode node = openToOps()
                .keys("ops", OPS_FILE + "2", "read\t-", SshdNode.key("ED25519", 256, "SHA256:backup", "command", ""));
        assertThat(plannedForOps(node))
                .singleElement()
                .extracting(LoginTest::keys)
                .isEqualTo(Set.of("SHA256:ops"));
    }

    @Test
    void loginTestDeterminesPamResult() {
        SshdNode node = openToOps().pam("sshd account pam_access");
        ops(node.source()).isUnknown("pam_access may reject the login");
        ops(node.source().loginTest("ops", Outcome.ROOT, "")).passes("verified by a login");
        ops(node.source().loginTest("ops", Outcome.FAILED, "sshd rejected the login"))
                .fails("ops: sshd rejected the login");
        ops(node.source().offered(new OfferedAlgorithms("", List.of(), List.of(), List.of(), List.of())))
                .passes("verified by a login");
    }

    @Test
    void unrecognizedInputNeverPasses() {
        SshdNode node = open().user("rescue").keys("rescue", "/home/rescue/keys", "read\t-", KEY);
        bench(new BreakGlass(), node.source())
                .under("sshd: { break_glass: [rescue] }")
                .detectsMutations();
    }

    @Test
    void unreadConfigurationOrKeysAreUnknown() {
        ops(openToOps().changedAfterStart().source()).isUnknown("after sshd last loaded its configuration");
        ops(openToOps().systemdFails().source()).isUnknown("systemd did not report");
        ops(openToOps().keygenFails("Killed").source()).isUnknown("ssh-keygen failed: Killed");
    }

    @Test
    void postponedLoginIsUnknown() {
        ops(openToOps().source().loginTest("ops", Outcome.INCOMPLETE, "postponed"))
                .isUnknown("postponed");
    }

    @Test
    void faillockMattersIfSudoRequiresPassword() {
        SshdNode node = openToOps().pam("sudo auth pam_faillock");
        ops(node.source()).passes();
        ops(node.user("ops", 1, "set", "0\t0", "asked").source().loginTest("ops", Outcome.SHELL, ""))
                .isUnknown("pam_faillock may deny sudo");
    }

    @Test
    void controllerOutsideAdminNetworksTriesNoLogin() {
        SshdNode node = openToOps().admin("10.1.0.1").setting("allowusers", "ops@10.1.0.*");
        ops(node.source()).passes("inferred from the configuration");
        assertThat(plannedForOps(node)).isEmpty();
    }

    @Test
    void policyWithoutUsersIsSkipped() {
        bench(new BreakGlass(), new SshdNode().source()).skips("the policy lists no users in sshd.break_glass");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            read       | command | command= replaces the shell
            read       | expired | expiry-time= has passed
            read       | invalid | a key option is invalid
            read       | not-from=192.0.2.7 | from= excludes 192.0.2.7
            read       | member  | the user has no authorized key
            unsafe     | ''      | other users can write to /home/ops
            unreadable | ''      | the user cannot read the key file
            hangs      | ''      | the file system hangs when reading /home/ops
            """)
    void unusableKeysDoNotCount(String state, String mark, String why) {
        node(open().user("ops")
                        .keys(
                                "ops",
                                OPS_FILE,
                                state + "\t/home/ops",
                                SshdNode.key("ED25519", 256, "SHA256:ops", mark, "root@pve2")))
                .fails("ops: ")
                .fails(why);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 | locked | 0,0 | free  | no usable login shell                              | usermod -s /bin/bash ops
            1 | locked | 1,0 | free  | the account has expired                            | chage -E -1 ops
            1 | locked | 0,1 | free  | the password has expired                           | chage -d -1 -M -1 ops
            1 | set    | 0,0 | none  | the user cannot become root with sudo              | >> /etc/sudoers.d/zz-ops
            1 | locked | 0,0 | asked | sudo requires the user's password, but none is set | passwd ops
            """)
    void accountProblemsAreReported(
            int shell, String password, String expired, String sudo, String why, String command) {
        node(openToOps().user("ops", shell, password, expired.replace(',', '\t'), sudo))
                .fails("ops: ")
                .fails(why)
                .advising(command);
    }

    @Test
    void sudoPasswordIsAcceptedIfSetOrExternal() {
        node(openToOps().user("ops", 1, "set", "0\t0", "asked")).passes();
        // A directory user's password is not stored on the node.
        node(openToOps().user("ops", 1, "unknown", "0\t0", "asked")).passes();
        node(openToOps().user("ops", 1, "set", "0\t0", "unknown"))
                .isUnknown("the user's sudo rules could not be listed");
    }

    @ParameterizedTest
    @CsvSource({
        "permitrootlogin, forced-commands-only, PermitRootLogin forced-commands-only blocks the login",
        "authenticationmethods, password, AuthenticationMethods password requires more than the user's key",
        "pubkeyauthentication, no, sshd does not accept public keys"
    })
    void settingsThatBlockKeyLoginFail(String keyword, String value, String why) {
        bench(
                        new BreakGlass(),
                        open().setting("permitrootlogin", "yes")
                                .setting(keyword, value)
                                .source())
                .under("sshd: { break_glass: [root] }")
                .failsAs(Severity.CRITICAL, why);
    }

    @Test
    void accountLookupTimeoutIsUnknown() {
        node(open().lookupTimesOut("ops")).isUnknown("the account lookup timed out");
    }

    @Test
    void noUsableUserIsCritical() {
        node(new SshdNode())
                .failsAs(
                        Severity.CRITICAL,
                        "no break-glass user can log in and become root: ops: the user does not exist");
    }

    /** Returns a node whose main file includes a drop-in with these lines. */
    private static SshdNode withDropIn(SshdNode node, String... lines) {
        node.line(MAIN, 1, "include /etc/ssh/sshd_config.d/*.conf");
        for (int i = 0; i < lines.length; i++) {
            node.line(SITE, i + 1, lines[i]);
        }
        return node.end(SITE).end(MAIN);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            allowusers  | root          | AllowUsers  | '1s#AllowUsers[[:blank:]=]+#&ops #I'
            allowusers  | root@10.0.0.* | AllowUsers  | &ops@192.0.2.7 #I'
            allowgroups | staff         | AllowGroups | '1s#AllowGroups[[:blank:]=]+#&ops #I'
            denyusers   | guest op*     | DenyUsers   | remove op* from DenyUsers
            denygroups  | sudo          | DenyGroups  | gpasswd -d ops sudo
            denygroups  | ops           | DenyGroups  | remove ops from DenyGroups
            """)
    void blockingListIsNamedWithItsLineAndRepair(String keyword, String value, String name, String step) {
        ops(withDropIn(openToOps().setting(keyword, value), keyword + " " + value)
                        .source())
                .failsAs(Severity.CRITICAL, "%s in %s:1 blocks the login".formatted(name, SITE))
                .withSubjects("not-allowed ops CLIENT")
                .advising(step)
                .advising("sshd -t && systemctl reload ssh");
    }

    @Test
    void blockOfTheUsersGroupIsOverriddenOnlyForTheUser() {
        SshdNode node = openToOps().forLogins("forcecommand", "internal-sftp").forLogins("chrootdirectory", "/srv");
        withDropIn(node)
                .obstacle(SITE, 2, "chrootdirectory", "Group web")
                .obstacle(SITE, 4, "chrootdirectory", "Group sudo")
                .obstacle(SITE, 5, "forcecommand", "");
        ops(node.source())
                .fails("ChrootDirectory is set in %s:4".formatted(SITE))
                .withSubjects("chroot ops /srv CLIENT")
                .advising("'Match User ops' 'ChrootDirectory none' >> " + UserBlock.FILE)
                .advising("override ForceCommand in %s:5 for ops".formatted(SITE));
    }

    @Test
    void blockIsOverriddenInPlaceIfNoDropInIsRead() {
        SshdNode node = openToOps().forLogins("maxsessions", "0");
        ops(node.obstacle(MAIN, 9, "maxsessions", "User ops").source())
                .advising("'MaxSessions 10' above the Match block that contains %s:9".formatted(MAIN));
    }

    @Test
    void rootIsAdmittedOnlyFromTheAdminNetworkAndWithAnApproval() {
        bench(
                        new BreakGlass(),
                        open().admin("10.1.0.1")
                                .setting("permitrootlogin", "no")
                                .source())
                .under("{ sshd: { break_glass: [root] }, firewall: { admin_networks: [10.1.0.0/24] } }")
                .advising("holdfast policy add sshd.root_login_from 10.1.0.0/24")
                .advising("'Match User root Address 10.1.0.0/24' 'PermitRootLogin prohibit-password'");
    }

    @Test
    void secondFactorIsKeptIfOnlyThePasswordIsMissing() {
        ops(openToOps().forLogins("authenticationmethods", "publickey,password").source())
                .advising("passwd ops")
                .notAdvising("Match User");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            unsafe     | /home/ops/keys | /home/ops      | chown ops /home/ops && chmod u+rX,go-w /home/ops
            unreadable | /home/ops/keys | /home/ops/keys | chown ops /home/ops /home/ops/keys && chmod
            unreadable | /etc/shadow    | /home/ops/keys | >> /etc/ssh/keys/ops
            unsafe     | /etc/ssh/ops   | /etc/ssh       | chmod go-w /etc/ssh
            unsafe     | /mnt/share/ops | /mnt/share     | >> /etc/ssh/keys/ops
            unreadable | /etc/keys/ops  | /etc/keys/ops  | chmod a+x /etc/keys && chmod a+r /etc/keys/ops
            hangs      | /home/ops/keys | /home/ops/keys | usermod -d /var/local/ops ops
            """)
    void unusableKeyFileGetsItsCommand(String state, String path, String culprit, String command) {
        ops(open().user("ops").keys("ops", path, state + "\t" + culprit, KEY).source())
                .advising(command);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            %h/keys .ssh/other | >> /srv/ops/keys && chown ops
            /etc/keys/%u       | >> /etc/keys/ops && chmod 644
            none               | AuthorizedKeysFile /etc/ssh/keys/ops none
            """)
    void missingKeyIsAddedWhereSshdReadsIt(String files, String command) {
        ops(open().user("ops")
                        .forLogins("home", "/srv/ops/")
                        .forLogins("authorizedkeysfile", files)
                        .source())
                .advising(command);
    }

    @Test
    void missingAccountIsCreatedWithKeyAndSudo() {
        ops(open().source()).advising("useradd").advising(">> " + OPS_FILE).advising("NOPASSWD");
    }

    @Test
    void failedTestLoginLeadsToTheLogAndToANewTest() {
        ops(openToOps().pam("sshd account pam_access").source().loginTest("ops", Outcome.FAILED, "rejected"))
                .advising("journalctl")
                .advising("'1i +:ops:192.0.2.7' /etc/security/access.conf")
                .advising("scan --checks sshd.break-glass --deep");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /etc/ssh/sshd_config: line 9: Bad configuration option: Foo | /etc/ssh/sshd_config:9
            Invalid Match address argument '10.0.0.1/8' at line 4       | /etc/ssh/sshd_config:4
            Unsupported Match attribute Foo                             | /etc/ssh/sshd_config
            """)
    void rejectedConfigurationFailsEvenWithoutUsers(String error, String place) {
        FakeSource unreadable = new SshdNode().source().fails("sshd.effective", 1, error);
        bench(new BreakGlass(), unreadable).isUnknown(error);
        String state = section("changed", MAIN) + section("rejected", error) + section("state", "examined");
        bench(new BreakGlass(), unreadable.outputs("service.sshd", state))
                .fails(error)
                .withSubjects("sshd-config-invalid")
                .advising("do not restart")
                .advising("correct the error in " + place)
                .advising("sshd -t && systemctl restart ssh");
    }

    @Test
    void keysOnlyInEtcPveFail() {
        bench(new BreakGlass(), open().source())
                .under("sshd: { break_glass: [root] }")
                .fails("no break-glass user can log in while /etc/pve hangs")
                .advising("authorized_keys2");
        bench(
                        new BreakGlass(),
                        open().keys("root", "/root/.ssh/authorized_keys2", "read\t-", KEY)
                                .source())
                .under("sshd: { break_glass: [root] }")
                .passes();
    }

    @Test
    void loginFromOutsideAdminNetworksDoesNotVerifyPamAccess() {
        SshdNode node = openToOps().admin("203.0.113.1").pam("sshd account pam_access");
        for (Outcome outcome : new Outcome[] {Outcome.ROOT, Outcome.FAILED}) {
            bench(new BreakGlass(), node.source().loginTest("ops", outcome, ""))
                    .under("{ sshd: { break_glass: [ops] }, firewall: { admin_networks: [203.0.113.0/24] } }")
                    .isUnknown("this machine is not in firewall.admin_networks");
        }
    }
}
