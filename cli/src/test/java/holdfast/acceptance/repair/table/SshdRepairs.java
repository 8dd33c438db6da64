package holdfast.acceptance.repair.table;

import static holdfast.acceptance.repair.table.SshdStaging.ADMIN;
import static holdfast.acceptance.repair.table.SshdStaging.DROP_IN;
import static holdfast.acceptance.repair.table.SshdStaging.OTHER_CLIENT;
import static holdfast.acceptance.repair.table.SshdStaging.policy;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.repair.RepairRow;
import holdfast.acceptance.repair.RepairTable;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/** The faults of sshd's algorithms, login attempts and passwords. */
@SuppressWarnings("NullAway.Init")
final class SshdRepairs extends RepairTable {

    private static final String PASSWORDS = "sshd.password-authentication";
    private static final String LISTED_LOGIN =
            "password_logins: [{ user: %s, from: [%s] }]".formatted(ADMIN, OTHER_CLIENT);

    private SshdStaging sshd;

    @BeforeEach
    void addBreakGlassUser() {
        sshd = new SshdStaging(node, cluster, cleanUp);
        sshd.addAdministrator();
        holdfast.useProject(policy("max_auth_tries: 3"));
    }

    private boolean rejectsWeakMac() {
        return client.ssh(node, "root", cluster.privateKey(), "true", "-c", "aes128-ctr", "-m", "hmac-sha1")
                .err()
                .contains("no matching MAC");
    }

    @RepairRow(check = "sshd.crypto", fault = "weak-algorithms")
    void weakMacWasAllowedForAnOldClient() {
        sshd.configure("MACs +hmac-sha1");
        operator.repairs(this::rejectsWeakMac);
    }

    @RepairRow(check = "sshd.crypto", fault = "weak-host-key")
    void rsaHostKeyIsFromAnOldInstallation() {
        String key = "/etc/ssh/ssh_host_rsa_key";
        cleanUp.restore(node, "", "/etc/pve/nodes/%s/ssh_known_hosts".formatted(node.name()));
        cleanUp.restore(node, "systemctl reload ssh", key, key + ".pub");
        node.sh("rm %1$s; ssh-keygen -q -t rsa -b 2048 -N '' -f %1$s; systemctl reload ssh".formatted(key));
        node.sh("pvecm updatecerts");
        String presented = "ssh-keyscan -t rsa -p %d 127.0.0.1 | ssh-keygen -lf -".formatted(node.port());
        operator.repairs(() -> node.exec(presented).out().startsWith("4096 "));
        assertThat(cluster.nodes().size() == 1 || sshd.admitsFirstMember()).isTrue();
    }

    /** Offers four wrong keys before the right one. */
    private boolean limitsAttempts() {
        List<String> wrongKeys = new ArrayList<>();
        for (String name : List.of("first", "second", "third", "fourth")) {
            if (!holdfast.files().directory().resolve(name).toFile().exists()) {
                holdfast.files().createKey(name);
            }
            wrongKeys.add("-i" + holdfast.files().directory().resolve(name));
        }
        return client.ssh(node, ADMIN, cluster.privateKey(), "true", wrongKeys.toArray(String[]::new))
                .err()
                .contains("Too many authentication failures");
    }

    @RepairRow(check = "sshd.max-auth-tries")
    void attemptsWereRaisedForAFullAgent() {
        sshd.configure("MaxAuthTries 20");
        operator.repairs(this::limitsAttempts);
    }

    @RepairRow(check = "sshd.max-auth-tries")
    void matchBlockRaisesAttempts() {
        sshd.configure("MaxAuthTries 3", "Match User " + ADMIN, "MaxAuthTries 20");
        operator.edits("remove the line %s:3".formatted(DROP_IN), "sed -i 3d " + DROP_IN)
                .repairs(this::limitsAttempts);
    }

    @RepairRow(check = PASSWORDS, fault = "setting any-user any-address passwordauthentication yes")
    void passwordsWereNeverDisabled() {
        sshd.setPassword(ADMIN);
        sshd.configure("PasswordAuthentication yes");
        operator.repairs(() -> sshd.refusesPassword(ADMIN));
    }

    @RepairRow(check = PASSWORDS, fault = "setting any-user any-address passwordauthentication yes")
    void earlierDropInAllowsPasswords() {
        String file = "/etc/ssh/sshd_config.d/00-cloud.conf";
        sshd.setPassword(ADMIN);
        node.write(file, "PasswordAuthentication yes\n");
        sshd.configure("PasswordAuthentication no", "KbdInteractiveAuthentication no");
        operator.edits("remove the line %s:1".formatted(file), "sed -i 1d " + file)
                .repairs(() -> sshd.refusesPassword(ADMIN));
    }

    @RepairRow(check = PASSWORDS, fault = "login-blocked")
    void hardeningEndedAnApprovedPasswordLogin() {
        holdfast.useProject(policy(LISTED_LOGIN));
        sshd.setPassword(ADMIN);
        sshd.configure("PasswordAuthentication no");
        operator.repairs(() -> sshd.logsInWithPassword(ADMIN));
    }

    @RepairRow(check = PASSWORDS, fault = "login-blocked")
    void allowUsersOmitsAnApprovedPasswordLogin() {
        stageListedLogin("AllowUsers root %s@%s # the controller".formatted(ADMIN, node.controllerAddress()));
        operator.repairs(() -> sshd.logsInWithPassword(ADMIN));
    }

    @RepairRow(check = PASSWORDS, fault = "refused-client")
    void hostsDenyRefusesAnApprovedPasswordLogin() {
        stageListedLogin("");
        sshd.refuseOtherClientInHostsDeny();
        String rule = "sshd: " + OTHER_CLIENT;
        operator.edits("first line of /etc/hosts.allow: " + rule, "sed -i '1i %s' /etc/hosts.allow".formatted(rule))
                .repairs(() -> sshd.logsInWithPassword(ADMIN));
    }

    private void stageListedLogin(String furtherLine) {
        holdfast.useProject(policy(LISTED_LOGIN));
        sshd.setPassword(ADMIN);
        sshd.configure(
                furtherLine,
                "PasswordAuthentication no",
                "Match User %s Address %s".formatted(ADMIN, OTHER_CLIENT),
                "PasswordAuthentication yes");
    }
}
