package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.line;
import static holdfast.checks.access.common.Access.violation;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.Access.Violation;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.ViolationId;
import holdfast.model.access.UserConfig.Dropped;
import holdfast.model.policy.Policy;
import java.util.List;

/** Proxmox VE ignores input that it cannot parse, logs a warning, and drops it with the next change. */
@CheckInfo(
        id = "access.dropped-lines",
        title = "user.cfg contains no invalid lines",
        problem = "Proxmox VE ignores invalid lines in user.cfg",
        severity = Severity.LOW,
        tags = {"hygiene"},
        references = {"pve-access-control src/PVE/AccessControl.pm, parse_user_config()"})
public final class DroppedLines implements AccessCheck {

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.USERS, Observed.ACL), access -> evaluate(access));
    }

    private static Verdict evaluate(Access access) {
        List<Violation> lines = access.config().dropped().stream()
                .filter(dropped -> dropped.kind() == Dropped.Kind.OTHER)
                .map(
                        dropped -> violation(
                                ViolationId.of(dropped.key(), String.join(":", dropped.values())),
                                dropped.why(),
                                line(dropped.line(), dropped.why()),
                                "recreate any intended entries with pveum",
                                "then make Proxmox VE rewrite user.cfg, which drops the invalid parts: pveum user modify root@pam"))
                .toList();
        if (lines.isEmpty()) {
            return pass("user.cfg has no invalid lines or fields");
        }
        return failFor("Proxmox VE ignores these parts of user.cfg", lines)
                .expected("only valid users, groups, pools, roles and ACL entries");
    }
}
