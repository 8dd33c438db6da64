package holdfast.acceptance.repair.table;

import static holdfast.acceptance.repair.table.SshdStaging.ADMIN;
import static holdfast.acceptance.repair.table.SshdStaging.DROP_IN;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.repair.RepairRow;
import holdfast.acceptance.repair.RepairTable;
import org.junit.jupiter.api.BeforeEach;

/** The faults of the check {@code sshd.break-glass}. */
@SuppressWarnings("NullAway.Init")
final class BreakGlassRepairs extends RepairTable {

    private static final String CHECK = "sshd.break-glass";
    private static final String HOME = "/home/" + ADMIN;

    private SshdStaging sshd;

    @BeforeEach
    void addBreakGlassUser() {
        sshd = new SshdStaging(node, cluster, cleanUp);
        sshd.addAdministrator();
        cleanUp.restore(node, "", "/etc/sudoers.d/zz-" + ADMIN);
        holdfast.useProject(SshdStaging.policy());
    }

    private boolean becomesRoot() {
        return client.ssh(node, ADMIN, cluster.privateKey(), "sudo -n id -u")
                .out()
                .equals("0\n");
    }

    @RepairRow(check = CHECK, fault = "key-file")
    void homeIsWritableForEveryone() {
        node.sh("chmod -R 777 " + HOME);
        sshd.configure("MACs +hmac-sha1");
        assertThat(holdfast.runOffline("fix", "--check", "--checks", "sshd.crypto")
                        .out())
                .contains("chmod u+rX,go-w " + HOME)
                .doesNotContain("NOPASSWD");
        operator.repairs(this::becomesRoot);
    }

    @RepairRow(check = CHECK, fault = "key-file")
    void rootCopiedTheKeyFile() {
        node.sh("chown -R root: %s/.ssh".formatted(HOME));
        operator.repairs(this::becomesRoot);
    }

    @RepairRow(check = CHECK, fault = "key-file")
    void keyFileIsALinkToRootsKeys() {
        cleanUp.restore(node, "", "/etc/ssh/keys");
        node.sh("ln -sf /root/.ssh/authorized_keys %s/.ssh/authorized_keys".formatted(HOME));
        operator.fills("PUBLIC_KEY", cluster.publicKey()).repairs(this::becomesRoot);
    }

    @RepairRow(check = CHECK, fault = "not-allowed")
    void allowUsersOmitsTheBreakGlassUser() {
        sshd.configure("AllowUsers root");
        assertThat(operator.repairs(this::becomesRoot)).contains("AllowUsers in %s:1".formatted(DROP_IN));
    }

    @RepairRow(check = CHECK, fault = "chroot")
    void sftpBlockAlsoMatchesTheBreakGlassUser() {
        sshd.configure("Match Group " + ADMIN, "ChrootDirectory /srv", "ForceCommand internal-sftp");
        assertThat(operator.repairs(this::becomesRoot)).contains(DROP_IN + ":2", DROP_IN + ":3");
    }

    @RepairRow(check = CHECK, fault = "account-expired")
    void unusedAccountWasDisabled() {
        node.sh("chage -E 1 -d 1 -M 90 %1$s; usermod -s /usr/sbin/nologin %1$s".formatted(ADMIN));
        operator.repairs(this::becomesRoot);
    }

    @RepairRow(check = CHECK, fault = "no-key")
    void keysWereMovedOutOfTheHomeDirectories() {
        cleanUp.restore(node, "", "/etc/ssh/acceptance-keys");
        sshd.configure("Match User *,!root", "AuthorizedKeysFile /etc/ssh/acceptance-keys/%u");
        operator.fills("PUBLIC_KEY", cluster.publicKey()).repairs(this::becomesRoot);
    }

    @RepairRow(check = CHECK, fault = "no-account")
    void reinstalledNodeLacksTheAccount() {
        node.sh("userdel -r %1$s; rm /etc/sudoers.d/holdfast-%1$s".formatted(ADMIN));
        operator.fills("PUBLIC_KEY", cluster.publicKey()).repairs(this::becomesRoot);
    }

    @RepairRow(check = CHECK, fault = "test-login-failed")
    void pamAccessAdmitsOnlyRoot() {
        cleanUp.restore(node, "", "/etc/pam.d/sshd", "/etc/security/access.conf");
        node.sh("""
                echo '-:ALL EXCEPT root:ALL' >>/etc/security/access.conf
                sed -i '1i account required pam_access.so' /etc/pam.d/sshd""");
        operator.confirms("if pam_access denied the login").repairs(this::becomesRoot);
    }

    @RepairRow(check = CHECK, fault = "no-sudo")
    void sudoRuleWasRemoved() {
        node.sh("rm /etc/sudoers.d/holdfast-" + ADMIN);
        operator.repairs(this::becomesRoot);
    }

    @RepairRow(check = CHECK, fault = "keys-only-in-pmxcfs")
    void rootIsTheOnlyBreakGlassUser() {
        cleanUp.restore(node, "", "/root/.ssh/authorized_keys2");
        node.sh("rm -f /root/.ssh/authorized_keys2");
        holdfast.useProject("sshd: { break_glass: [root] }");
        operator.fills("PUBLIC_KEY", cluster.publicKey()).repairs(this::admitsRootWithoutClusterFiles);
    }

    /** Hides root's keys in /etc/pve from sshd for one login. */
    private boolean admitsRootWithoutClusterFiles() {
        String link = "/root/.ssh/authorized_keys";
        String restore = "[ ! -L %1$s.hidden ] || mv %1$s.hidden %1$s".formatted(link);
        cleanUp.run(node, restore);
        node.sh("mv %1$s %1$s.hidden".formatted(link));
        boolean logsIn = client.logsIn(node, "root");
        node.sh(restore);
        return logsIn;
    }

    @RepairRow(check = CHECK, fault = "sshd-config-invalid")
    void keywordIsMisspelt() {
        holdfast.useProject("");
        node.write(DROP_IN, "KbdInteractiveAuthentication no\nPasswordAuthentification no\n");
        node.sh("! systemctl reload ssh");
        assertThat(holdfast.runOffline("scan", "-l", node.name(), "--checks", "sshd.*,host.boots")
                        .out())
                .contains("also causes:", "do not restart")
                .containsOnlyOnce("Bad configuration option");
        operator.edits("correct the error in %s:2".formatted(DROP_IN), "sed -i 2s/tification/tication/ " + DROP_IN)
                .alsoChecks("sshd.password-authentication")
                .repairs(() -> client.loginMethods(node).contains("(publickey)"));
    }
}
