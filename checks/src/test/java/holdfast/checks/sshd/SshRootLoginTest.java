package holdfast.checks.sshd;

import static holdfast.testkit.CheckBench.bench;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Evaluator;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.checks.Queries;
import holdfast.model.policy.Policies;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.FixRisk;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.CheckBench;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SshRootLoginTest {

    private static final String MAIN = "/etc/ssh/sshd_config";
    private static final String DROP_IN = "/etc/ssh/sshd_config.d/";

    private static final String PEERS_ONLY = """
            # Written by holdfast for the check sshd.root-login.
            PermitRootLogin no
            # Proxmox VE requires root logins between cluster members for migration, replication and shells.
            # This Match block does not affect other files.
            Match Address 10.0.0.12
                PermitRootLogin prohibit-password
            """;

    private static CheckBench on(SshdNode node) {
        return bench(new SshRootLogin(), node.source());
    }

    private static SshdNode node() {
        return new SshdNode();
    }

    /** Returns a node as configured by the installer, which enables root login in sshd_config. */
    private static SshdNode installed() {
        return node().setting("permitrootlogin", "yes")
                .setting("passwordauthentication", "yes")
                .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                .line(MAIN, 33, "PermitRootLogin yes")
                .end(MAIN);
    }

    // ------------------------------------------------------------------ pass

    @Test
    void standaloneNodeWithoutRootLoginPasses() {
        on(node()).passes("the most permissive SSH root login setting is 'no'").neverPassesUnread();
    }

    @Test
    void keyLoginBetweenMembersPasses() {
        on(node().clustered().setting("root", SshdNode.PEER, "permitrootlogin", "without-password"))
                .passes("root login is limited to cluster members")
                .neverPassesUnread();
    }

    @ParameterizedTest
    @ValueSource(strings = {"no", "without-password", "forced-commands-only"})
    void keyOnlyLoginPassesIfPolicyAllowsKeys(String value) {
        on(node().setting("permitrootlogin", value))
                .under("sshd: { root_login: prohibit-password }")
                .passes();
    }

    @Test
    void passwordLoginPassesIfPolicyAllowsIt() {
        on(installed()).under("sshd: { root_login: yes }").passes("setting is 'yes'");
    }

    // ------------------------------------------------------------------ fail, and the effective line

    @Test
    void installerLineIsReportedWithLocation() {
        on(installed())
                .failsAs(
                        Severity.HIGH,
                        "root can log in with a password from any address: PermitRootLogin yes is set in /etc/ssh/sshd_config:33; no drop-in file overrides it")
                .showing("sshd -T -C user=root,addr=192.0.2.7: permitrootlogin yes");
    }

    @Test
    void standaloneFixDisablesRootLoginEverywhere() {
        on(installed()).fails("").offers(DROP_IN + "00-holdfast-root-login.conf", """
                # Written by holdfast for the check sshd.root-login.
                PermitRootLogin no
                """);
    }

    @Test
    void memberFixKeepsKeyLoginForPeers() {
        on(installed().clustered()).fails("").offers(DROP_IN + "00-holdfast-root-login.conf", PEERS_ONLY);
    }

    @Test
    void dropInWithoutOwnAddressIsDetectedAndFixed() {
        SshdNode node = node().clustered()
                .self()
                .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                .end(MAIN)
                .setting("root", SshdNode.PEER, "permitrootlogin", "without-password");
        on(node).fails("root cannot log in from the node's own address 10.0.0.11")
                .offers(SshRootLogin.DROP_IN, PEERS_ONLY.replace("10.0.0.12", "10.0.0.11,10.0.0.12"));
        on(node.setting("root", SshdNode.SELF, "permitrootlogin", "without-password"))
                .passes();
    }

    @Test
    void planWarnsAboutLaterJoinsOnlyInACluster() {
        bench(new SshRootLogin(), installed().clustered().source().loginBy("ops", "SHA256:ops"))
                .fixedBy(steps -> assertThat(steps.notes())
                        .anyMatch(note -> note.contains("after a node joins"))
                        .hasSize(1));
        bench(new SshRootLogin(), installed().source().loginBy("ops", "SHA256:ops"))
                .fixedBy(steps -> assertThat(steps.notes()).isEmpty());
    }

    @Test
    void adviceRestartsSocketActivatedSshd() {
        on(installed().socketActivated()).advising("sshd -t && systemctl try-restart ssh");
        on(installed().socketActivated().changedAfterStart())
                .fails("from the next reload at the latest")
                .advising("sshd -t && systemctl try-restart ssh");
        on(node().socketActivated().changedAfterStart()).isUnknown("run 'systemctl try-restart ssh'");
    }

    @Test
    void yesWithoutPasswordAuthenticationIsKeyOnly() {
        on(node().setting("permitrootlogin", "yes").line(MAIN, 33, "PermitRootLogin yes"))
                .failsAs(Severity.MEDIUM, "root can log in with a key from any address");
    }

    @Test
    void keyboardInteractiveWithPamCountsAsPassword() {
        on(node().setting("permitrootlogin", "yes").setting("kbdinteractiveauthentication", "yes"))
                .failsAs(Severity.HIGH, "root can log in with a password");
    }

    @Test
    void keyboardInteractiveWithoutPamIsKeyOnly() {
        on(node().setting("permitrootlogin", "yes")
                        .setting("kbdinteractiveauthentication", "yes")
                        .setting("usepam", "no"))
                .failsAs(Severity.MEDIUM, "root can log in with a key");
    }

    @Test
    void methodNoneDeniesRoot() {
        on(installed().setting("authenticationmethods", "none").setting("permitemptypasswords", "no"))
                .passes();
    }

    @Test
    void passwordCombinedWithKeyIsNotPasswordLogin() {
        on(installed().setting("authenticationmethods", "publickey,password"))
                .failsAs(Severity.MEDIUM, "root can log in with a key");
    }

    @Test
    void passwordOnlyAlternativeIsPasswordLogin() {
        on(installed().setting("authenticationmethods", "publickey password"))
                .failsAs(Severity.HIGH, "root can log in with a password");
    }

    @Test
    void firstDropInWinsAndIsReported() {
        on(node().setting("permitrootlogin", "without-password")
                        .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                        .line(DROP_IN + "50-cloud-init.conf", 1, "PermitRootLogin prohibit-password")
                        .end(DROP_IN + "50-cloud-init.conf")
                        .line(DROP_IN + "99-hardening.conf", 1, "PermitRootLogin no")
                        .end(DROP_IN + "99-hardening.conf")
                        .line(MAIN, 33, "PermitRootLogin yes")
                        .end(MAIN))
                .fails("PermitRootLogin prohibit-password is set in /etc/ssh/sshd_config.d/50-cloud-init.conf:1");
    }

    @Test
    void missingIncludeIsReported() {
        on(installed().line(MAIN, 40, "PermitRootLogin no")).fails("; no drop-in file overrides it");
        on(node().setting("permitrootlogin", "yes")
                        .line(MAIN, 3, "PermitRootLogin yes")
                        .end(MAIN))
                .fails("sshd_config.d is not included, so drop-in files have no effect");
    }

    @Test
    void lateIncludeIsReported() {
        on(node().setting("permitrootlogin", "yes")
                        .line(MAIN, 3, "PermitRootLogin yes")
                        .line(MAIN, 90, "Include /etc/ssh/sshd_config.d/*.conf")
                        .line(DROP_IN + "00-a.conf", 1, "PermitRootLogin no")
                        .end(DROP_IN + "00-a.conf")
                        .end(MAIN))
                .fails("the Include on line 90 comes later, so drop-in files cannot override it");
    }

    @Test
    void defaultValueIsReportedAsDefault() {
        on(node().setting("permitrootlogin", "without-password"))
                .fails(
                        "no file sets PermitRootLogin, so the value without-password is the default or a command-line option");
    }

    @Test
    void matchBlockAllowingOneNetworkIsReported() {
        on(node().matched("10.9.0.1")
                        .setting("root", "10.9.0.1", "permitrootlogin", "yes")
                        .setting("root", "10.9.0.1", "passwordauthentication", "yes")
                        .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                        .line(DROP_IN + "50-office.conf", 1, "Match Address 10.9.0.0/16")
                        .line(DROP_IN + "50-office.conf", 2, "    PermitRootLogin yes")
                        .end(DROP_IN + "50-office.conf")
                        .line(MAIN, 33, "PermitRootLogin no")
                        .end(MAIN))
                .failsAs(
                        Severity.HIGH,
                        "root can log in with a password from 10.9.0.1 (listed in a Match block): PermitRootLogin yes is set in /etc/ssh/sshd_config.d/50-office.conf:2 (under Match Address 10.9.0.0/16)");
    }

    @Test
    void matchBlockEndsWithItsFile() {
        on(node().setting("permitrootlogin", "without-password")
                        .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                        .line(DROP_IN + "50-office.conf", 1, "Match Address 10.9.0.0/16")
                        .end(DROP_IN + "50-office.conf")
                        .line(MAIN, 33, "PermitRootLogin prohibit-password")
                        .end(MAIN)
                        .matched("10.9.0.1"))
                .fails("PermitRootLogin prohibit-password is set in /etc/ssh/sshd_config:33; no drop-in");
    }

    @Test
    void matchBlockForAnotherUserDoesNotApplyToRoot() {
        on(node().setting("permitrootlogin", "yes")
                        .matchedUser("backup")
                        .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                        .line(MAIN, 33, "PermitRootLogin yes")
                        .line(MAIN, 40, "Match User backup")
                        .line(MAIN, 41, "    PermitRootLogin yes")
                        .end(MAIN))
                .fails("PermitRootLogin yes is set in /etc/ssh/sshd_config:33; no drop-in file overrides it");
    }

    // ------------------------------------------------------------------ blocked members

    @Test
    void memberThatBlocksPeersFails() {
        on(node().clustered().line(MAIN, 5, "PermitRootLogin no").end(MAIN))
                .fails(
                        "root cannot log in from cluster member 10.0.0.12, which breaks migration, replication and shells")
                .offers(DROP_IN + "00-holdfast-root-login.conf", PEERS_ONLY);
    }

    @Test
    void forcedCommandsOnlyBlocksPeers() {
        on(node().clustered().setting("root", SshdNode.PEER, "permitrootlogin", "forced-commands-only"))
                .fails("root cannot log in from cluster member 10.0.0.12");
    }

    @Test
    void allowUsersWithoutRootBlocksPeers() {
        on(node().clustered().setting("permitrootlogin", "without-password").setting("allowusers", "ops backup"))
                .under("sshd: { root_login: prohibit-password }")
                .fails("AllowUsers blocks root");
    }

    @Test
    void allowUsersWithRootFromPeersPasses() {
        on(node().clustered()
                        .setting("permitrootlogin", "without-password")
                        .setting("allowusers", "ops root@10.0.0.0/24"))
                .under("sshd: { root_login: prohibit-password }")
                .passes("root login is limited to cluster members");
    }

    @Test
    void denyUsersRootBlocksPeers() {
        on(node().clustered().setting("permitrootlogin", "without-password").setting("denyusers", "root"))
                .under("sshd: { root_login: prohibit-password }")
                .fails("root cannot log in from cluster member");
    }

    @Test
    void disabledPubkeyAuthenticationBlocksPeers() {
        on(node().clustered().setting("permitrootlogin", "without-password").setting("pubkeyauthentication", "no"))
                .under("sshd: { root_login: prohibit-password }")
                .fails("PubkeyAuthentication blocks root");
    }

    // ------------------------------------------------------------------ unknown

    @Test
    void undeterminedPeersAreUnknown() {
        on(node().peersUnknown()).isUnknown("the addresses of the other cluster members are unknown");
    }

    @Test
    void unloadedConfigurationIsUnknown() {
        on(node().changedAfterStart())
                .isUnknown("/etc/ssh/sshd_config was changed after sshd last loaded its configuration");
    }

    @Test
    void unloadedConfigurationIsUnknownEvenIfItWouldFail() {
        on(node().setting("permitrootlogin", "yes")
                        .setting("passwordauthentication", "yes")
                        .changedAfterStart())
                .isUnknown("after a reload: root can log in with a password");
        on(node().clustered().changedAfterStart()).isUnknown("after a reload: root cannot log in from cluster member");
    }

    @Test
    void fixEvaluatesUnloadedConfiguration() {
        assertThat(Evaluator.written(
                        new SshRootLogin(),
                        node().clustered().changedAfterStart().source(),
                        Policies.builtIn().base()))
                .isInstanceOf(Verdict.Fail.class);
    }

    @Test
    void unresponsiveSystemdMakesLoadTimeUnknown() {
        on(node().systemdFails()).isUnknown("systemd did not report when sshd last loaded its configuration");
    }

    @Test
    void invalidConfigurationIsUnknown() {
        bench(
                        new SshRootLogin(),
                        node().source()
                                .fails(
                                        "sshd.effective",
                                        1,
                                        "/etc/ssh/sshd_config: line 9: Bad configuration option: Foo"))
                .isUnknown("line 9: Bad configuration option: Foo");
    }

    @Test
    void missingSettingIsUnknown() {
        on(node().withoutSetting("permitrootlogin")).isUnknown("sshd -T did not report permitrootlogin");
        on(node().withoutSetting("pubkeyauthentication")).isUnknown("sshd -T did not report pubkeyauthentication");
    }

    @Test
    void unrecognizedValueIsUnknown() {
        on(node().setting("permitrootlogin", "only-on-tuesdays")).isUnknown("unknown value only-on-tuesdays");
    }

    // ------------------------------------------------------------------ fix

    private static CheckBench by(String user, boolean key, SshdNode node) {
        return bench(new SshRootLogin(), node.source().login(user, key));
    }

    private static SshRootLogin.DropIn dropIn(Remedy.Steps steps) {
        return (SshRootLogin.DropIn) ((Change.WriteFile) steps.changes().get(0)).model();
    }

    @Test
    void fixWritesValidatesAndReloadsDropInUnderGuard() {
        on(installed()).fixedBy(steps -> {
            assertThat(Queries.actions(steps))
                    .extracting(change -> change.getClass().getSimpleName())
                    .containsExactly("WriteFile", "Validate", "Reload");
            assertThat(steps.risk()).isEqualTo(FixRisk.GUARDED);
            assertThat(steps.needs()).containsExactlyInAnyOrder(Remedy.Need.BREAK_GLASS, Remedy.Need.ROOT_NOT_FORCED);
            assertThat(steps.evaluatedBeforeReload()).isTrue();
        });
    }

    @Test
    void mainFileIsNotEdited() {
        on(installed()).fixedBy(steps -> assertThat(steps.changes()).noneMatch(Change.EditFile.class::isInstance));
    }

    @Test
    void missingIncludeIsRestoredUnlessOtherSettingsWouldTakeEffect(@TempDir Path root) {
        new ScriptNode(root)
                .file(MAIN, "X11Forwarding yes\nPermitRootLogin yes\n")
                .file(
                        "/etc/ssh/sshd_config.d/old.conf",
                        "# ours\nx11forwarding=yes\nPermitRootLogin no\nAllowUsers anna\n");
        on(node().setting("permitrootlogin", "yes")
                        .setting("passwordauthentication", "yes")
                        .line(MAIN, 33, "PermitRootLogin yes")
                        .end(MAIN))
                .fixedBy(steps -> {
                    assertThat(steps.changes()).anyMatch(Change.EditFile.class::isInstance);
                    assertThat(Queries.run(Queries.query(steps, "Include").command(), root))
                            .containsExactly("AllowUsers in /etc/ssh/sshd_config.d/old.conf:4");
                });
    }

    @Test
    void lateIncludeIsMoved() {
        on(node().setting("permitrootlogin", "yes")
                        .setting("passwordauthentication", "yes")
                        .line(MAIN, 3, "PermitRootLogin yes")
                        .line(MAIN, 40, "Include /etc/ssh/sshd_config.d/*.conf")
                        .end(MAIN))
                .fixedBy(steps -> assertThat(steps.changes()).anyMatch(Change.EditFile.class::isInstance));
    }

    @Test
    void fixIsRefusedIfEarlierFileWins() {
        on(node().setting("permitrootlogin", "yes")
                        .setting("passwordauthentication", "yes")
                        .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                        .line(DROP_IN + "00-corporate.conf", 4, "PermitRootLogin yes")
                        .end(DROP_IN + "00-corporate.conf")
                        .end(MAIN))
                .refusesToFix("in /etc/ssh/sshd_config.d/00-corporate.conf:4 is read before holdfast's");
    }

    @Test
    void laterMatchBlockIsOverriddenAndReported() {
        on(office()).fixedBy(steps -> {
            assertThat(dropIn(steps).overrulesLaterBlocks()).isTrue();
            assertThat(steps.notes()).anyMatch(note -> note.contains("Match Address 10.9.0.0/16"));
        });
    }

    @Test
    void laterMatchBlockIsNotOverriddenByWeakerPolicy() {
        on(office())
                .under("sshd: { root_login: prohibit-password }")
                .refusesToFix("is in the block 'Match Address 10.9.0.0/16'");
    }

    private static SshdNode office() {
        return node().matched("10.9.0.1")
                .setting("root", "10.9.0.1", "permitrootlogin", "yes")
                .setting("root", "10.9.0.1", "passwordauthentication", "yes")
                .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                .line(DROP_IN + "50-office.conf", 1, "Match Address 10.9.0.0/16")
                .line(DROP_IN + "50-office.conf", 2, "PermitRootLogin yes")
                .end(DROP_IN + "50-office.conf")
                .end(MAIN);
    }

    @Test
    void rootDoesNotLockItselfOut() {
        by("root", true, installed()).refusesToFix("holdfast logged in as root from " + SshdNode.CLIENT);
    }

    @Test
    void rootOnAMemberKeepsTheLoginOfTheMembers() {
        by("root", true, installed().clustered().reachedFromAMember())
                .fixedBy(steps -> assertThat(dropIn(steps).rootLogin()).isEqualTo(PermitRootLogin.NO));
        by("root", false, installed().clustered().reachedFromAMember())
                .refusesToFix("holdfast logged in as root with a password");
    }

    @Test
    void rootKeyLoginMayDisablePasswords() {
        by("root", true, installed())
                .under("sshd: { root_login: prohibit-password }")
                .fixedBy(steps -> assertThat(dropIn(steps).rootLogin()).isEqualTo(PermitRootLogin.PROHIBIT_PASSWORD));
    }

    @Test
    void rootPasswordLoginCannotDisablePasswords() {
        by("root", false, installed())
                .under("sshd: { root_login: prohibit-password }")
                .refusesToFix("logged in as root with a password");
    }

    @Test
    void fixIsRefusedIfPeersAreUnknown() {
        on(installed().clustered().peersUnknown())
                .refusesToFix("the addresses of the other cluster members are unknown");
    }

    @Test
    void policyThatWouldBreakClusterIsRefused() {
        on(installed().clustered())
                .under("sshd: { root_login_from_peers: no }")
                .refusesToFix("the policy disables root login between cluster members");
    }

    @Test
    void fixDoesNotOverrideAllowUsersForPeers() {
        on(node().clustered().setting("root", SshdNode.PEER, "allowusers", "ops"))
                .refusesToFix("AllowUsers blocks root");
    }

    @Test
    void fixAllowsPeersBlockedByPermitRootLogin() {
        on(node().clustered()
                        .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                        .line(MAIN, 33, "PermitRootLogin no")
                        .end(MAIN))
                .fixedBy(steps -> assertThat(dropIn(steps).peers()).hasSize(1));
    }

    @Test
    void planNamesWhoLosesRootLogin() {
        SshdNode node = installed()
                .keys(
                        "root",
                        "/etc/pve/priv/authorized_keys",
                        "read\t-",
                        SshdNode.key("RSA", 2048, "SHA256:pve2", "member", "root@pve2"),
                        SshdNode.key("ED25519", 256, "SHA256:backup", "command", "backup@nas"));
        on(node).fixedBy(
                        steps -> assertThat(Queries.ends(steps))
                                .containsExactly(
                                        "SSH login as root with a key or password from any address; this affects SHA256:backup (backup@nas)"));
        on(node).under("sshd: { root_login: prohibit-password }")
                .fixedBy(steps -> assertThat(Queries.ends(steps))
                        .containsExactly("SSH login as root with a password from any address"));
    }

    @Test
    void fixAfterRemovalOfMemberNamesOnlyItsAddress() {
        String former = "10.9.0.1";
        SshdNode node = node().matched(former)
                .setting("root", former, "permitrootlogin", "without-password")
                .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                .line(SshRootLogin.DROP_IN, 2, "PermitRootLogin no")
                .line(SshRootLogin.DROP_IN, 5, "Match Address " + former + "/32")
                .line(SshRootLogin.DROP_IN, 6, "PermitRootLogin prohibit-password")
                .end(SshRootLogin.DROP_IN)
                .end(MAIN)
                .keys(
                        "root",
                        "/etc/pve/priv/authorized_keys",
                        "read\t-",
                        SshdNode.key("ED25519", 256, "SHA256:ann", "command", "ann@desk"));
        on(node).fixedBy(steps -> assertThat(Queries.ends(steps))
                .singleElement()
                .asString()
                .contains(former)
                .doesNotContain("SHA256:ann"));
    }

    @Test
    void tunnelFromAMembersAddressIsNoMember() {
        SshdNode member = node().clustered().setting("root", SshdNode.PEER, "permitrootlogin", "without-password");
        bench(new SshRootLogin(), member.source().tunneled()).passes("limited to cluster members");

        bench(new SshRootLogin(), member.reachedFromAMember().source().tunneled())
                .fails("through holdfast's tunnel");
        on(member).passes("limited to cluster members");
    }

    @Test
    void dateInTheFutureHasAWayOut() {
        on(node().datedInTheFuture()).isUnknown("run 'touch /etc/ssh/sshd_config && systemctl reload ssh'");
    }

    @Test
    void sourceThatTcpWrappersRefuseFails() {
        on(node().setting("permitrootlogin", "prohibit-password").wrappers("hosts.deny\t1\tsshd\tALL\t-"))
                .under("sshd: { root_login: prohibit-password, root_login_from: [10.5.0.40] }")
                .fails("SSH from 10.5.0.40 is refused by line 1 of /etc/hosts.deny")
                .advising("sshd: 10.5.0.40");
    }

    @ParameterizedTest
    @ValueSource(strings = {"no", "forced-commands-only"})
    void fixThatAdmitsAMemberKeepsAStricterValueForOthers(String value) {
        on(node().clustered()
                        .setting("permitrootlogin", value)
                        .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                        .line(MAIN, 33, "PermitRootLogin " + value)
                        .end(MAIN))
                .under("sshd: { root_login: prohibit-password }")
                .offers(SshRootLogin.DROP_IN, PEERS_ONLY.replace("PermitRootLogin no", "PermitRootLogin " + value))
                .fixedBy(steps -> assertThat(steps.changes()).doesNotContain(new Change.KeepsStricter()));
    }

    @Test
    void looserPolicyKeepsTheDropInsValueOverrideAndSources() {
        on(node().clustered()
                        .matched("10.9.0.1")
                        .setting("root", "10.9.0.1", "permitrootlogin", "without-password")
                        .line(MAIN, 12, "Include /etc/ssh/sshd_config.d/*.conf")
                        .line(SshRootLogin.DROP_IN, 2, "PermitRootLogin no")
                        .line(SshRootLogin.DROP_IN, 4, "Match User root Address 10.9.0.1")
                        .line(SshRootLogin.DROP_IN, 5, "PermitRootLogin prohibit-password")
                        .line(SshRootLogin.DROP_IN, 7, "Match all")
                        .line(SshRootLogin.DROP_IN, 8, "PermitRootLogin no")
                        .end(SshRootLogin.DROP_IN)
                        .line(MAIN, 33, "PermitRootLogin yes")
                        .end(MAIN))
                .under("sshd: { root_login: prohibit-password }")
                .fixedBy(steps -> {
                    assertThat(dropIn(steps).rootLogin()).isEqualTo(PermitRootLogin.NO);
                    assertThat(dropIn(steps).overrulesLaterBlocks()).isTrue();
                    assertThat(dropIn(steps).keyLogins().getFirst().text()).contains("10.9.0.1");
                    assertThat(steps.changes()).contains(new Change.KeepsStricter());
                    assertThat(Queries.ends(steps)).isEmpty();
                });
    }

    @Test
    void restoredIncludeDoesNotLetOwnDropInsOverrideStricterLines(@TempDir Path root) {
        new ScriptNode(root)
                .file(MAIN, "MaxAuthTries 2\nPasswordAuthentication yes\nLoginGraceTime 120\nPermitRootLogin yes\n")
                .file(MaxAuthTries.DROP_IN, "MaxAuthTries 4\n")
                .file(PasswordAuthentication.DROP_IN, "PasswordAuthentication no\n")
                .file(KeywordFix.DROP_IN, "LoginGraceTime 60\n");
        on(node().setting("permitrootlogin", "yes")
                        .line(MAIN, 4, "PermitRootLogin yes")
                        .end(MAIN))
                .fixedBy(steps -> assertThat(
                                Queries.run(Queries.query(steps, "Include").command(), root))
                        .containsExactly("MaxAuthTries in " + MaxAuthTries.DROP_IN + ":1"));
    }
}
