package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.line;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Shell;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.Access.Violation;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.PveumAdvice;
import holdfast.checks.access.common.ViolationId;
import holdfast.checks.access.fix.AdvisedRemedy;
import holdfast.checks.access.fix.PveumFix;
import holdfast.model.access.UserConfig.Role;
import holdfast.model.policy.Policy;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Proxmox VE ignores a privilege that it does not know, so the role grants less than intended. */
@CheckInfo(
        id = "access.unknown-privileges",
        title = "Roles contain only privileges that this Proxmox VE version supports",
        problem = "A role contains privileges that this Proxmox VE version does not support",
        severity = Severity.MEDIUM,
        tags = {"acl", "upgrade"},
        references = {
            "pve-access-control src/PVE/AccessControl.pm, create_roles(); its changelog of 9.0.2",
            "Proxmox VE Administration Guide, User Management, Privileges"
        })
public final class UnknownPrivileges implements AccessCheck {
    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.ROLES), access -> evaluate(access));
    }

    private static Verdict evaluate(Access access) {
        List<Role> roles = access.config().roles().values().stream()
                .filter(role -> !role.unknown().isEmpty())
                .toList();
        if (roles.isEmpty()) {
            return pass("all roles contain only supported privileges");
        }
        return AdvisedRemedy.of(remedy(access, roles))
                .on(failFor(
                                "roles with privileges that this Proxmox VE version does not support",
                                roles.stream()
                                        .map(UnknownPrivileges::violationOf)
                                        .toList())
                        .expected("only privileges that the installed libpve-access-control supports"));
    }

    private static Remedy remedy(Access access, List<Role> roles) {
        if (PveumFix.haveDifferentReleases(access)) {
            return Remedy.refused(
                    "the members run different versions of libpve-access-control, so the privilege may be valid on another member",
                    "upgrade all members first");
        }
        Remedy remedy = removal(access, roles);
        if (!(remedy instanceof Remedy.Steps steps)) {
            return remedy;
        }
        // holdfast has the privileges of the releases that it knows, and a newer one can have more.
        String names = roles.stream()
                .flatMap(role -> role.unknown().stream())
                .distinct()
                .map(Shell::quote)
                .collect(Collectors.joining(" "));
        return steps.given(Change.Precondition.unused(
                supported(names),
                "the node supports privileges that this version of holdfast does not know, so the fix would remove valid ones",
                "upgrade holdfast, or waive the check until then"));
    }

    /** Prints those of the privileges that the node supports. Administrator has them all, and pvesh warns about the others. */
    private static String supported(String names) {
        return """
                all=$(pvesh get /access/roles/Administrator --output-format json 2>&1)
                case $all in *'"Sys.Modify"'*) ;; *) echo "pvesh did not list the privileges: $all"; exit 1 ;; esac
                for name in %s; do case $all in *"\\"$name\\""*) echo "$name" ;; esac; done""".formatted(names);
    }

    private static Remedy removal(Access access, List<Role> roles) {
        List<Change> changes = new ArrayList<>();
        roles.stream().filter(role -> !role.builtIn()).forEach(role -> changes.add(PveumFix.writeRole(role)));
        if (changes.isEmpty()) {
            // Built-in roles are never written to the file.
            changes.add(PveumFix.rewriteConfig("without the lines for built-in roles"));
        }
        return PveumFix.remedy(
                access,
                PveumFix.unsafeNames(roles.stream().map(Role::name).toList()),
                changes,
                "effective permissions do not change, because the removed privileges had no effect; add any replacements manually",
                "undo cannot restore the removed privileges, because pveum rejects unknown privileges");
    }

    private static Violation violationOf(Role role) {
        String unknown = String.join(", ", role.unknown());
        List<CharSequence> advice = new ArrayList<>();
        if (role.unknown().contains("VM.Monitor")) {
            advice.add(
                    "Proxmox VE 9 replaces VM.Monitor with Sys.Audit (monitor) and VM.GuestAgent.* (guest agent): add the ones that %s needs"
                            .formatted(role.name()));
        }
        advice.add(
                role.builtIn()
                        ? "role %s is built in and cannot be modified; its line is dropped with the next change to users or permissions"
                                .formatted(role.name())
                        : "pveum role modify %s --privs %s"
                                .formatted(
                                        PveumAdvice.quote(role.name()),
                                        PveumAdvice.quote(String.join(",", role.privileges()))));
        return new Violation(
                ViolationId.of("unknown-privilege", role.name())
                        .with("unknown", role.unknown())
                        .with("privilege", role.privileges()),
                "%s (%s)".formatted(role.name(), unknown),
                line(
                        role.line(),
                        "role %s has unsupported privileges (%s) and grants %s"
                                .formatted(
                                        role.name(),
                                        unknown,
                                        role.privileges().isEmpty()
                                                ? "nothing"
                                                : String.join(", ", role.privileges()))),
                advice,
                Optional.empty());
    }
}
