package holdfast.checks.cluster;

import holdfast.audit.check.FaultId;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.MemberLogins;
import holdfast.remote.remedy.Advice;
import java.util.List;

/**
 * A login between two members that has failed.
 *
 * @param network the migration or replication network; empty for the target's main address
 * @param error the message of ssh
 * @param isAmbiguous whether the target has several addresses in that network
 */
record FailedLogin(String from, String to, String network, String error, boolean isAmbiguous) {

    boolean isToMainAddress() {
        return network.isEmpty();
    }

    FaultId id() {
        return isToMainAddress()
                ? FaultId.of(kind(), from, to)
                : FaultId.of(MemberLogins.NETWORK_FAULT, from, to, network);
    }

    private String kind() {
        if (error.contains("Permission denied")) {
            return "login-denied";
        }
        if (error.contains("Host key verification failed")) {
            return "host-key-rejected";
        }
        return isRefused() ? "connection-refused" : "login-failed";
    }

    String sourceName() {
        return Clean.line(from, TextSize.NAME);
    }

    String targetName() {
        return Clean.line(to, TextSize.NAME);
    }

    String shortError() {
        return Clean.line(error, TextSize.VALUE);
    }

    String describe() {
        return "%s to %s%s: %s".formatted(sourceName(), targetName(), LoginResults.through(network), shortError());
    }

    /** Whether the login fails because the cluster does not know a key of this member. */
    boolean isExplainedBy(MemberLogins member) {
        boolean isUnknownSource = from.equals(member.name()) && !member.isRootKeyKnown();
        boolean isReadyTarget = member.isHostKeyKnown() && member.isLinked();
        return isUnknownSource || (to.equals(member.name()) && !isReadyTarget);
    }

    /** Returns the advice for a login through a migration or replication network. */
    List<Advice> networkAdvice() {
        if (isAmbiguous) {
            String step =
                    "Proxmox VE needs exactly one address of %s in %s; move the others out of that network, or set a narrower network in /etc/pve/datacenter.cfg"
                            .formatted(targetName(), Clean.line(network, TextSize.NAME));
            return List.of(Advice.of(step));
        }
        return List.of(
                Advice.of(
                        "if %s or %s has no address in %s, add one in its /etc/network/interfaces and run there: ifreload -a"
                                .formatted(sourceName(), targetName(), Clean.line(network, TextSize.NAME))),
                Advice.holdfast(
                        "allow those addresses in sshd and the firewall",
                        "fix --checks sshd.root-login,firewall.admin-networks"));
    }

    /** Returns the repairs for a cause that ssh or PAM has named. */
    List<Advice> namedRepairs() {
        if (error.matches("(?i).*(?:password change required|(?:password|account) has expired).*")) {
            return removeExpiry();
        }
        if (!error.startsWith(MemberLogins.UNUSABLE_KEY)) {
            return List.of();
        }
        return List.of(error.contains("bad permissions") ? protectKey() : replaceKey());
    }

    private List<Advice> removeExpiry() {
        String expiry = "on %s, root's password or account has expired, which blocks keys too; remove the expiry"
                .formatted(targetName());
        String password =
                "on %s, if root's password is marked for a change, also set a new one".formatted(targetName());
        return List.of(Advice.onNode(expiry, "chage -M -1 -E -1 root"), Advice.onNode(password, "passwd root"));
    }

    private Advice protectKey() {
        return Advice.onNode("on %s, make root's key private".formatted(sourceName()), "chmod 600 /root/.ssh/id_rsa");
    }

    /** Without the key of the cluster CA, the command would replace that CA. */
    private Advice replaceKey() {
        return Advice.onNode(
                "on %s, restore root's key from a backup, or revoke it and let Proxmox VE create and publish a new one"
                        .formatted(sourceName()),
                "test -e /etc/pve/priv/pve-root-ca.key && grep -vxFf /root/.ssh/id_rsa.pub /etc/pve/priv/authorized_keys > /root/.ssh/other-keys && cat /root/.ssh/other-keys > /etc/pve/priv/authorized_keys && rm /root/.ssh/other-keys && mv /root/.ssh/id_rsa /root/.ssh/id_rsa.damaged && rm /root/.ssh/id_rsa.pub && pvecm updatecerts");
    }

    boolean isRefused() {
        return error.contains("Connection refused");
    }
}
