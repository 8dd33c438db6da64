package holdfast.checks.access;

import static holdfast.check.Verdict.pass;
import static holdfast.checks.access.Access.failFor;

import holdfast.access.Principal;
import holdfast.check.CheckInfo;
import holdfast.check.Member;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.checks.access.Access.Violation;
import holdfast.policy.Policy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Some privileges let their holder obtain all others, although their names do not suggest it; see
 * {@link PrivilegeEscalation}.
 */
@CheckInfo(
        title = "Delegated administrators cannot escalate their privileges",
        problem = "A delegated administrator can escalate privileges",
        severity = Severity.HIGH,
        tags = {"accounts", "acl"},
        references = {
            "pve-access-control src/PVE/API2/User.pm, ACL.pm, Role.pm, Domains.pm: the privileges that each call requires",
            "pve-access-control src/PVE/RPCEnvironment.pm, exec_api2_perm_check()",
            "Proxmox VE Administration Guide, User Management, Privileges"
        })
public final class SelfElevation implements AccessCheck {

    @Override
    public Verdict judge(List<Member<Access.Facts>> members, Policy policy) {
        return Access.judgeEverywhere(members, access -> judge(access, policy));
    }

    private static Verdict judge(Access access, Policy policy) {
        List<Violation> violations = new ArrayList<>();
        PrivilegeEscalation elevation = new PrivilegeEscalation(access);
        for (Principal subject : elevation.subjects()) {
            List<PrivilegeEscalation.Way> ways = access.isListed(subject, policy) ? List.of() : elevation.of(subject);
            if (!ways.isEmpty()) {
                violations.add(violationOf(subject, ways));
            }
        }
        if (violations.isEmpty()) {
            return pass("only administrators can escalate their privileges");
        }
        return failFor("accounts that can escalate their privileges", violations)
                .expected("no privilege escalation for accounts outside access.administrators");
    }

    private static Violation violationOf(Principal subject, List<PrivilegeEscalation.Way> ways) {
        List<String> advice = new ArrayList<>();
        for (PrivilegeEscalation.Way way : ways) {
            way.held().stream()
                    .flatMap(held -> held.grants().stream())
                    .forEach(grant -> advice.add("give %s a role without %s, or assign the role on a narrower path: %s"
                            .formatted(grant.subject(), way.privilege(), PveumAdvice.narrow(grant))));
        }
        if (ways.stream().anyMatch(way -> way.privilege().equals("User.Modify"))) {
            advice.add(
                    "delegate user management only for a group whose members have no more permissions than the delegate: pveum acl modify /access/groups/GROUP --groups HELPDESK --roles PVEUserAdmin");
        }
        advice.add("or, if this is intended, approve the account in the policy: access: { administrators: [%s] }"
                .formatted(PveumAdvice.word(subject.toString())));
        List<String> methods = ways.stream()
                .map(way -> way.target().key() + ":"
                        + way.target()
                                .with("at", way.path())
                                .with("acl", way.held())
                                .with("total", way.total())
                                .value())
                .toList();
        return new Violation(
                Fault.of("privilege-escalation", subject).with("method", methods),
                subject.toString(),
                "%s: %s"
                        .formatted(
                                subject,
                                ways.stream()
                                        .map(way -> "%s on %s through %s: %s"
                                                .formatted(
                                                        way.privilege(),
                                                        way.path(),
                                                        way.held().stream()
                                                                .map(held -> "%s on %s"
                                                                        .formatted(held.role(), held.source()))
                                                                .collect(Collectors.joining("; ")),
                                                        way.means()))
                                        .collect(Collectors.joining(". "))),
                advice,
                Optional.empty());
    }
}
