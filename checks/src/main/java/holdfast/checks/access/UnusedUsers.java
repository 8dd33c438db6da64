package holdfast.checks.access;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.PveumAdvice;
import holdfast.model.access.UserConfig;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Advice;
import java.util.List;

/**
 * Proxmox VE does not record the last login. The access log covers about a week, and stored scans extend that history.
 */
@CheckInfo(
        id = "access.unused-users",
        title = "Every enabled user has used the API recently",
        problem = "An enabled user has not used the API recently",
        severity = Severity.LOW,
        tags = {"accounts", "hygiene"},
        references = {
            "pve-http-server src/PVE/APIServer/AnyEvent.pm: /var/log/pveproxy/access.log",
            "policy access.unused_days"
        })
public final class UnusedUsers implements AccessCheck {

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return Access.FILES_AND_LOG;
    }

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(
                members,
                List.of(Observed.USERS, Observed.LOG),
                access -> Unused.evaluate(
                        access,
                        policy,
                        "every enabled user (or one of its tokens)",
                        access.config().users().values().stream()
                                .filter(user -> user.isActive(access.now())
                                        && !user.id().equals(UserConfig.ROOT))
                                .map(user -> new Unused.Account(
                                        user.id(),
                                        "user",
                                        user.line(),
                                        /* withTokens= */ true,
                                        PveumAdvice.modifyUser(user.id(), "--enable 0"),
                                        Advice.or("delete the user if it is no longer needed: "
                                                + PveumAdvice.user("delete", user.id()))))
                                .toList()));
    }
}
