package holdfast.checks.sshd;

import static holdfast.checks.sshd.SshdNode.key;
import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.checks.Queries;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AuthorizedKeysTest {

    private static final String SHARED = "/etc/pve/priv/authorized_keys";
    private static final String MINE = "SHA256:MineMineMineMineMineMineMineMineMineMineMin";
    private static final String ANNAS = "SHA256:AnnaAnnaAnnaAnnaAnnaAnnaAnnaAnnaAnnaAnnaAnn";
    private static final String ANNA = key("ED25519", 256, ANNAS, "", "anna@desk");
    private static final String LIST = "sshd: { authorized_keys: ['%s'] }";

    private static final String PVE1 = key("RSA", 2048, "SHA256:pve1", "member", "root@pve1");
    private static final String PVE2 = key("RSA", 2048, "SHA256:pve2", "member", "root@pve2");
    private static final String OWN = key("ED25519", 256, MINE, "", "me@desk");

    /** Returns a node whose root key file has the members' keys, the controller's key, and these. */
    private static SshdNode with(String... more) {
        return new SshdNode().keys("root", SHARED, "read\t-", PVE1, PVE2, OWN, String.join("\n", more));
    }

    private static CheckBench on(SshdNode node) {
        FakeSource source = node.source()
                .loginBy("ops", MINE)
                .outputs("cluster.members", """
                        {
                        "nodename": "pve1",
                        "version": 3,
                        "cluster": { "name": "lab", "version": 2, "nodes": 2, "quorate": 1 },
                        "nodelist": {
                          "pve1": { "id": 1, "online": 1, "ip": "10.0.0.11"},
                          "pve2": { "id": 2, "online": 1, "ip": "10.0.0.12"}
                          }
                        }
                        """)
                .outputs("cluster.corosync-conf", absent("corosync.conf") + section("nodename", "pve1"));
        return bench(new AuthorizedKeys(), source);
    }

    @Test
    void memberAndControllerKeysPass() {
        on(with()).passes("keys with root access: SHA256:pve1 (root@pve1), SHA256:pve2 (root@pve2), " + MINE);
    }

    @Test
    void weakMemberKeyIsNamedAsAnException() {
        on(with()).passes("exempt as a node's own key: SHA256:pve1 (root@pve1), RSA with 2048 bits");
    }

    @Test
    void adminKeysAreApprovedWithoutEnablingRemoval() {
        String policy = "host: { admin_user: ops, admin_keys: ['%s'] }".formatted(AdminLoginTest.LINE);
        String admin = key("ED25519", 256, AdminLoginTest.FINGERPRINT, "", "");
        on(with(admin)).under(policy).passes();
        on(with(admin, ANNA)).under(policy).refusesToFix("cannot determine");
    }

    @Test
    void lostKeyOfAdministratorLeavesRootWithoutWaitingForEveryMember() {
        String policy = LIST.formatted(MINE)
                + "\nhost: { admins: [{ name: anna, keys: ['%s'] }] }".formatted(AdminLoginTest.LINE);
        SshdNode node = new SshdNode()
                .user("anna", 1, "set", "0\t0", "asked")
                .keys("anna", "/home/anna/.ssh/authorized_keys", "read\t-", ANNA);
        on(node).under(policy).fails("for anna").advising("holdfast fix --checks host.admin-account");
        String withoutAnna = policy.replace("anna", "bob");
        on(node).under(withoutAnna).refusesToFix("would remain for anna").advising("access offboard anna@pam");

        on(node.keys("root", SHARED, "read\t-", PVE1, PVE2, ANNA)).under(policy).fixedBy(steps -> {
            assertThat(steps.changes().stream().flatMap(Change::paths)).containsExactly(SHARED);
            assertThat(steps.needs()).containsExactly(Remedy.Need.BREAK_GLASS);
        });

        on(node).under(withoutAnna)
                .fixedBy(steps -> assertThat(steps.changes().stream().flatMap(Change::paths))
                        .containsExactly(SHARED));
    }

    @Test
    void unlistedKeyIsReported() {
        on(with(ANNA))
                .failsAs(
                        Severity.LOW,
                        ANNAS + " (anna@desk), for root, is not approved: sshd.authorized_keys in the policy is empty")
                .refusesToFix("cannot determine which of these keys are legitimate")
                .advising("policy add sshd.authorized_keys " + ANNAS);
        on(with(ANNA)).under(LIST.formatted(ANNAS)).passes(ANNAS);
    }

    @Test
    void keysOfAnExpiredAccountAreIgnored() {
        SshdNode node = with().keys("anna", "/home/anna/.ssh/authorized_keys", "read\t-", ANNA);
        on(node.user("anna", 1, "set", "0\t0", "asked")).fails("for anna");
        on(node.user("anna", 1, "set", "1\t0", "asked")).passes();
    }

    @Test
    void fixRemovesUnlistedKey() {
        on(with(ANNA))
                .under(LIST.formatted(MINE))
                .failsAs(Severity.HIGH, "is not listed in sshd.authorized_keys")
                .fixedBy(steps -> {
                    assertThat(Queries.actions(steps))
                            .singleElement()
                            .isInstanceOfSatisfying(
                                    Change.EditFile.class,
                                    edit -> assertThat(edit.path()).isEqualTo(SHARED));
                    assertThat(steps.needs()).contains(Remedy.Need.EVERY_MEMBER);
                });
    }

    @Test
    void keyOfRemovedMemberIsReported() {
        on(with(key("RSA", 4096, "SHA256:pve9", "member", "root@pve9")))
                .failsAs(
                        Severity.HIGH,
                        "SHA256:pve9 (root@pve9), for root, belongs to a node that is no longer a cluster member");
        // The root user of a workstation has such a comment too.
        on(with(key("ED25519", 256, "SHA256:desk", "", "root@desk"))).failsAs(Severity.LOW, "is not approved");
    }

    @ParameterizedTest
    @CsvSource({"2048", "4096"})
    void removedMembersKeyIsNeverOfferedForApproval(int bits) {
        on(with(key("RSA", bits, "SHA256:pve9", "member", "root@pve9"), ANNA))
                .advising("delete the removed member's key SHA256:pve9 (root@pve9) from " + SHARED)
                .advising("policy add sshd.authorized_keys " + ANNAS)
                .notAdvising(ANNAS + " SHA256:pve9")
                .notAdvising("authorized_keys SHA256:pve9")
                .under(LIST.formatted(ANNAS))
                .fixedBy(steps -> assertThat(steps.advice())
                        .map(Advice::toString)
                        .anyMatch(step -> step.contains("SHA256:pve9")));
    }

    @Test
    void commandDeletesAKeyByItsFingerprintAndNotByItsComment() {
        String weak = key("RSA", 2048, "SHA256:weak", "", "bob@old.example");
        on(with(weak, key("ED25519", 256, "SHA256:new", "", "bob@old.example")))
                .advising("grep -qwF SHA256:weak")
                .notAdvising("grep -qwF SHA256:new")
                .notAdvising("sed ");
    }

    @Test
    void memberReplacesItsKeysUnlessOneOfThemIsApproved() {
        on(with(key("RSA", 4096, "SHA256:other", "member", "root@pve2")))
                .advising("on pve2, replace the keys root@pve2")
                .advising("test \"$(hostname -s)\" = pve")
                .advising("cat /root/.ssh/id_rsa.pub >> " + SHARED);
        on(with(key("RSA", 4096, ANNAS, "member", "root@pve2")))
                .under(LIST.formatted(ANNAS))
                .notAdvising("sed ");
    }

    @Test
    void personalKeyMayHaveRootComment() {
        on(new SshdNode().keys("root", SHARED, "read\t-", PVE1, PVE2, key("ED25519", 256, MINE, "", "root@vm"), ANNA))
                .under(LIST.formatted(MINE))
                .fixedBy(steps -> assertThat(Queries.actions(steps)).hasSize(1));
    }

    @Test
    void duplicateMemberKeysAreNotTrusted() {
        on(with(key("RSA", 4096, "SHA256:other", "member", "root@pve2")))
                .failsAs(
                        Severity.MEDIUM,
                        "SHA256:pve2 (root@pve2), for root, is one of 2 keys that claim to belong to the same member")
                .under(LIST.formatted(MINE))
                .notAdvising("SHA256:other");
        // A node can identify its own key.
        on(with(key("RSA", 4096, "SHA256:other", "member", "root@pve1"))
                        .keys("=", "/root/.ssh/id_rsa.pub", "read\t-", PVE1))
                .failsAs(Severity.LOW, "SHA256:other (root@pve1)")
                .notAdvising("'SHA256:other'")
                .notShowing("SSH key SHA256:pve1")
                .refusesToFix("only one is current")
                .under(LIST.formatted(MINE))
                .fixedBy(steps -> assertThat(steps.advice())
                        .map(Advice::toString)
                        .anyMatch(step -> step.contains("SHA256:other")));
    }

    @Test
    void duplicateMemberKeysDoNotBlockOtherRemovals() {
        on(with(key("RSA", 4096, "SHA256:other", "member", "root@pve2"), ANNA))
                .under(LIST.formatted(MINE))
                .fixedBy(steps -> assertThat(steps.advice())
                        .map(Advice::toString)
                        .anyMatch(step -> step.contains(ANNAS))
                        .noneMatch(step -> step.contains("SHA256:other") || step.contains("SHA256:pve2")));
    }

    @Test
    void commentOfThisNodeDoesNotApproveAnotherKey() {
        on(with().keys("=", "/root/.ssh/id_rsa.pub", "read\t-", key("RSA", 4096, "SHA256:real", "member", "root@pve1")))
                .fails("SHA256:pve1 (root@pve1)");
    }

    @Test
    void unloadedConfigurationIsUnknown() {
        on(with().changedAfterStart()).isUnknown("after sshd last loaded its configuration");
    }

    @Test
    void forcedCommandKeyIsNotAdministratorKey() {
        String backup = key("ED25519", 256, "SHA256:backup", "command", "backup");
        on(new SshdNode()
                        .user("anna", 1, "set", "0\t0", "asked")
                        .keys("anna", "/home/anna/.ssh/authorized_keys", "read\t-", ANNA, backup))
                .under("sshd: { authorized_keys: ['%s'] }".formatted(MINE))
                .refusesToFix("no administrator key would remain for anna");
    }

    @ParameterizedTest
    @CsvSource({"RSA, 2048, MEDIUM", "RSA, 1024, HIGH", "DSA, 1024, HIGH"})
    void weakKeyFailsEvenIfListed(String type, int bits, Severity severity) {
        on(with(key(type, bits, ANNAS, "", "anna@desk")))
                .under(LIST.formatted(ANNAS))
                .failsAs(severity, "is weak: " + type)
                .refusesToFix("a weak key may still be needed");
    }

    @Test
    void expiredKeyIsIgnored() {
        on(with(key("ED25519", 256, ANNAS, "expired", "anna@desk"))).passes();
    }

    @Test
    void onlyUsersWithRootAccessAreChecked() {
        SshdNode node = with().keys("anna", "/home/anna/.ssh/authorized_keys", "read\t-", ANNA);
        on(node.user("anna", 1, "set", "0\t0", "none")).passes();
        on(node.user("anna", 1, "set", "0\t0", "asked"))
                .fails(ANNAS + " (anna@desk), for anna, ")
                .under(LIST.formatted(MINE))
                .refusesToFix("no administrator key would remain for anna");
    }

    @Test
    void certificateAuthoritiesAreChecked() {
        on(with().keys("*", "/etc/ssh/ca.pub", "read\t-", key("ED25519", 256, "SHA256:ca", "", "ca")))
                .fails("SHA256:ca (ca), a trusted certificate authority, ");
    }

    @Test
    void unreadableKeysAreUnknownButHideNoFailure() {
        SshdNode hung = new SshdNode().keys("root", SHARED, "hangs\t" + SHARED);
        on(hung).isUnknown(SHARED + " cannot be read");
        on(hung.keys("root", "/root/.ssh/authorized_keys2", "read\t-", ANNA)).fails(ANNAS);
        on(with().authorizedKeysCommand("/usr/bin/sss_ssh_authorizedkeys")).isUnknown("sss_ssh_authorizedkeys");
        on(with().user("anna", 1, "set", "0\t0", "unknown")
                        .keys("anna", "/home/anna/.ssh/authorized_keys", "read\t-", ANNA))
                .isUnknown("whether anna can become root");
    }

    @Test
    void planNamesKeysThatLoseRootAccess() {
        on(with(ANNA))
                .under(LIST.formatted(MINE))
                .fixedBy(steps -> assertThat(Queries.ends(steps))
                        .containsExactly("root access for the SSH keys: " + ANNAS + " (anna@desk)"));
    }
}
