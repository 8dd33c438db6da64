package holdfast.operation.fix.guard;

import holdfast.model.accounts.AccessComparison;
import holdfast.model.accounts.AccessRule;
import holdfast.operation.fix.node.PasswordLogins;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.remedy.Service;
import java.util.EnumSet;
import java.util.Set;
import java.util.regex.Pattern;

/** A part of a node's configuration that decides whether an administrator can log in from another machine. */
public enum AccessPart {
    /** Authorized keys and accounts. Only their removal counts. */
    KEYS,
    /** sshd, and the configuration of PAM and sudo on which a login as an administrator depends. */
    SSHD,
    FIREWALL,
    /** Anything else that can affect logins. The operator is not asked to test it. */
    OTHER;

    private static final Pattern SSHD_FILES =
            Pattern.compile("/etc/(ssh/sshd_config.*|default/ssh|hosts\\.(allow|deny))");
    private static final Pattern FIREWALL_FILES =
            Pattern.compile("/etc/(pve/(firewall/cluster|nodes/[^/]+/host)\\.fw|(nftables|iptables|ufw).*)");

    /** Returns the parts that a target changes. The rollback of an interrupted run only restores what worked before. */
    static Set<AccessPart> changedBy(TargetPlan target) {
        Set<AccessPart> parts = EnumSet.noneOf(AccessPart.class);
        if (!target.changes() || target.leftBy().isPresent()) {
            return parts;
        }
        boolean undoesAccount = target.isUndo() && target.stage() == Stage.ACCOUNT;
        if (undoesAccount || KeyRemovals.removesKey(target)) {
            parts.add(KEYS);
        }
        boolean concernsSshd = ReloadGuard.services(target).contains(Service.SSHD)
                || changesFile(target, SSHD_FILES)
                || PasswordLogins.areTested(target);
        // sshd has no settings for a whole cluster, so a login after such a change must not stand for a later one.
        if (concernsSshd && target.stage() != Stage.CLUSTER) {
            parts.add(SSHD);
        }
        if (changesFile(target, FIREWALL_FILES)) {
            parts.add(FIREWALL);
        }
        for (AccessComparison node : target.access().nodes()) {
            if (node.change().has(AccessRule.Layer.FIREWALL)) {
                parts.add(FIREWALL);
            }
        }
        if (parts.isEmpty() && target.canLockOut() && target.stage() != Stage.ACCOUNT) {
            parts.add(OTHER);
        }
        return parts;
    }

    /** Whether the operator is asked to verify a change of these parts. */
    public static boolean needTestLogin(Set<AccessPart> parts) {
        return !parts.isEmpty() && !parts.contains(OTHER);
    }

    private static boolean changesFile(TargetPlan target, Pattern paths) {
        return target.files().stream()
                .filter(file -> file.changes() || file.keptOnNode())
                .anyMatch(file -> paths.matcher(file.named()).matches());
    }
}
