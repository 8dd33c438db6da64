package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;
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
import holdfast.checks.access.common.PveumAdvice;
import holdfast.checks.access.common.ViolationId;
import holdfast.model.access.AccessList;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** An unused role may later be assigned by an administrator who does not know why it was created. */
@CheckInfo(
        id = "access.unused-roles",
        title = "Every custom role is in use",
        problem = "A custom role is not in use",
        severity = Severity.LOW,
        tags = {"acl", "hygiene"},
        references = {"Proxmox VE Administration Guide, User Management, Roles"})
public final class UnusedRoles implements AccessCheck {

    @Override
    public Probe<Access.Facts> probe(Policy policy) {
        return Access.withList(policy);
    }

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.ROLES, Observed.ACL), access -> evaluate(access, policy));
    }

    private static Verdict evaluate(Access access, Policy policy) {
        return switch (access.list(policy)) {
            case Reading.Unknown<Optional<AccessList>>(var why) -> unknown("%s", why);
            case Reading.Known<Optional<AccessList>>(var list) -> evaluate(access, list);
        };
    }

    private static Verdict evaluate(Access access, Optional<AccessList> list) {
        Set<String> used = access.config().grants().stream().map(Grant::role).collect(Collectors.toSet());
        list.ifPresent(known -> known.roles().forEach(role -> used.add(role.name())));
        List<Violation> roles = access.config().roles().values().stream()
                .filter(role -> !role.builtIn() && !used.contains(role.name()))
                .map(role -> violation(
                        ViolationId.of("unused-role", role.name()),
                        role.name(),
                        line(role.line(), "role %s is not used by any ACL entry".formatted(role.name())),
                        "pveum role delete %s".formatted(PveumAdvice.quote(role.name()))))
                .toList();
        if (roles.isEmpty()) {
            return pass("every custom role is in use or in the access list");
        }
        return failFor("custom roles that no ACL entry uses", roles).expected("no unused custom roles");
    }
}
