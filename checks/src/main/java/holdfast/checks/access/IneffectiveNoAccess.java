package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.base.text.Plural.count;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.line;
import static holdfast.checks.access.common.Access.violation;

import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.Access.Violation;
import holdfast.checks.access.common.AccessCheck;
import holdfast.checks.access.common.Observed;
import holdfast.checks.access.common.PveumAdvice;
import holdfast.checks.access.common.ViolationId;
import holdfast.model.access.Permissions.EffectivePermissions;
import holdfast.model.access.Principal;
import holdfast.model.access.Privileges;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.policy.Policy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * NoAccess is overridden by an entry on a deeper path. A group's NoAccess is also overridden by a member's own entry.
 */
@CheckInfo(
        id = "access.ineffective-no-access",
        title = "NoAccess entries are not overridden",
        problem = "A NoAccess entry is overridden by another ACL entry",
        severity = Severity.MEDIUM,
        tags = {"acl"},
        references = {
            "pve-access-control src/PVE/AccessControl.pm, roles(); src/PVE/RPCEnvironment.pm, permissions()",
            "Proxmox VE Administration Guide, User Management, Permission Management"
        })
public final class IneffectiveNoAccess implements AccessCheck {

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluateEverywhere(members, List.of(Observed.ACL), access -> evaluate(access));
    }

    /** The maximum number of paths listed per entry. */
    private static final int MAX_PATHS = 4;

    private static Verdict evaluate(Access access) {
        List<Grant> denials = access.config().grants().stream()
                .filter(grant -> grant.role().equals(Privileges.NO_ACCESS))
                .filter(grant -> access.config().exists(grant.subject()))
                .toList();
        if (denials.isEmpty()) {
            return pass("there are no NoAccess entries").withReason(SkipReason.NOTHING_TO_EXAMINE);
        }
        List<Violation> violations = overridden(access, denials).stream()
                .map(Overridden::toViolation)
                .toList();
        if (violations.isEmpty()) {
            return pass("%s", count(denials.size(), "NoAccess entry is effective", "NoAccess entries are effective"));
        }
        return failFor("NoAccess is overridden by an ACL entry on a subpath or for a specific user", violations)
                .expected("no permissions for the subject on or below a NoAccess path");
    }

    private static List<Overridden> overridden(Access access, List<Grant> denials) {
        Set<String> grantedPaths = access.config().grants().stream()
                .filter(grant -> !grant.role().equals(Privileges.NO_ACCESS))
                .map(Grant::path)
                .collect(Collectors.toSet());
        List<Overridden> overridden = new ArrayList<>();
        for (Grant denial : denials) {
            List<RemainingAccess> remaining = remaining(access, denial);
            if (!remaining.isEmpty()) {
                overridden.add(new Overridden(denial, remaining, isNeeded(access, denial.path(), grantedPaths)));
            }
        }
        return overridden;
    }

    /**
     * A NoAccess entry whose subjects still have permissions.
     *
     * @param isNeeded whether it still blocks other permissions
     */
    private record Overridden(Grant denial, List<RemainingAccess> remaining, boolean isNeeded) {

        Violation toViolation() {
            return violation(
                    id(),
                    name(),
                    evidence(),
                    "remove the overriding entry, or waive the finding if the exception is intended",
                    denialAdvice());
        }

        private ViolationId id() {
            List<String> overrides =
                    remaining.stream().map(access -> access.id().value()).toList();
            return ViolationId.of("overridden-no-access", denial).with("override", overrides);
        }

        private String name() {
            return "%s (%s)"
                    .formatted(denial.description(), remaining.getFirst().where());
        }

        private String evidence() {
            String shown = remaining.stream()
                    .limit(MAX_PATHS)
                    .map(RemainingAccess::description)
                    .collect(Collectors.joining("; "));
            String more = Plural.more(remaining.size(), MAX_PATHS);
            return line(denial.line(), "%s: %s%s".formatted(denial.description(), shown, more));
        }

        private String denialAdvice() {
            if (isNeeded) {
                return "keep the NoAccess entry: it still blocks permissions granted on this path or above";
            }
            return "remove the NoAccess entry, because no permissions are granted on this path or above: "
                    + PveumAdvice.deleteAcl(denial);
        }
    }

    /** Whether any subject has an entry on the same path, above it, or on the pool of the guest or storage. */
    private static boolean isNeeded(Access access, String path, Set<String> grantedPaths) {
        Stream<String> ancestors =
                Stream.iterate(path, above -> !above.isEmpty(), above -> above.substring(0, above.lastIndexOf('/')));
        if (ancestors.anyMatch(grantedPaths::contains) || grantedPaths.contains("/")) {
            return true;
        }
        return access.config().pools().values().stream()
                .filter(pool -> grantedPaths.contains(pool.path()))
                .anyMatch(pool -> pool.guests().stream().anyMatch(guest -> path.equals("/vms/" + guest))
                        || pool.storages().stream().anyMatch(storage -> path.equals("/storage/" + storage)));
    }

    /** The permissions that a subject has on a path despite NoAccess. */
    private record RemainingAccess(Principal subject, String path, EffectivePermissions permissions) {

        ViolationId id() {
            return ViolationId.of("override", subject)
                    .with("path", path)
                    .with("acl", permissions.roles().values());
        }

        String where() {
            return "%s on %s".formatted(subject, path);
        }

        String description() {
            String roles = permissions.roles().values().stream()
                    .map(held -> "%s on %s".formatted(held.role(), held.source()))
                    .collect(Collectors.joining(", "));
            return "%s still has access to %s: %s".formatted(subject, path, roles);
        }
    }

    private static List<String> pathsToExamine(Access access, Grant denial, Principal subject) {
        if (!denial.propagate()) {
            return List.of(denial.path());
        }
        String below = denial.path().equals("/") ? "/" : denial.path() + "/";
        Predicate<String> isDenied = path -> path.equals(denial.path()) || path.startsWith(below);
        // The denial replaces the entries above it, and overrides pools. A token without privilege separation ignores
        // it.
        Predicate<Grant> canOverride = entry -> !entry.role().equals(Privileges.NO_ACCESS)
                && (subject.kind() == Principal.Kind.TOKEN || isDenied.test(entry.path()));
        return access.permissions().reached(subject, access.paths(), canOverride).stream()
                .filter(isDenied)
                .toList();
    }

    /** The permissions that the entry's subjects still have on its path and, if it propagates, below it. */
    private static List<RemainingAccess> remaining(Access access, Grant grant) {
        List<Principal> subjects = grant.subject().kind() == Principal.Kind.GROUP
                ? access.permissions().usersOf(grant.subject()).stream()
                        .filter(user -> access.config().user(user).isPresent())
                        .map(Principal::user)
                        .toList()
                : List.of(grant.subject());
        List<RemainingAccess> remaining = new ArrayList<>();
        for (Principal subject : subjects) {
            for (String path : pathsToExamine(access, grant, subject)) {
                EffectivePermissions effective = access.permissions().at(subject, path);
                if (!effective.privileges().isEmpty()) {
                    remaining.add(new RemainingAccess(subject, path, effective));
                }
            }
        }
        return remaining;
    }
}
