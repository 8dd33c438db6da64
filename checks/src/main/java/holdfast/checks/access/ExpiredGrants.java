package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.line;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.Access.Violation;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.ViolationId;
import holdfast.model.access.TemporaryRole;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.policy.Policy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the roles of {@code access grant} that the timers on the members did not delete. */
@CheckInfo(
        id = "access.expired-grants",
        title = "Temporary grants end on time",
        problem = "A temporary grant is still active after its end time",
        severity = Severity.HIGH,
        tags = {"accounts", "acl"},
        references = {"Proxmox VE Administration Guide, User Management, Permission Management"},
        since = 2)
public final class ExpiredGrants implements AccessCheck {

    /** Allows for the clock difference that a grant accepts, and for the time that pveum takes. */
    private static final long GRACE_SECONDS = 60;

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.ROLES), ExpiredGrants::evaluate);
    }

    private static Verdict evaluate(Access access) {
        UserConfig config = access.config();
        List<Violation> violations = new ArrayList<>();
        for (UserConfig.Role role : config.roles().values()) {
            TemporaryRole.parse(role.name())
                    .filter(grant -> grant.end().getEpochSecond() + GRACE_SECONDS < access.now())
                    .ifPresent(grant -> violations.add(violationOf(grant, role.line(), config)));
        }
        return violations.isEmpty()
                ? pass("no temporary grant is past its end time")
                : failFor("temporary grants that did not end", violations).expected("no grant past its end time");
    }

    private static Violation violationOf(TemporaryRole grant, int line, UserConfig config) {
        List<String> holders = config.grants().stream()
                .filter(entry -> entry.role().equals(grant.name()))
                .map((Grant entry) -> "%s on %s".formatted(entry.subject(), entry.path()))
                .toList();
        return new Violation(
                ViolationId.of("expired-grant", grant.name()),
                grant.name(),
                line(
                        line,
                        "the grant to %s should have ended at %s"
                                .formatted(holders.isEmpty() ? "no user" : Access.names(holders), grant.end())),
                List.of(grant.endCommand()),
                Optional.empty());
    }
}
