package holdfast.checks.access;

import static holdfast.check.Verdict.pass;
import static holdfast.checks.access.Access.failFor;
import static holdfast.checks.access.Access.line;
import static holdfast.checks.access.Access.violation;
import static holdfast.text.Plural.count;

import holdfast.access.Permissions.Effective;
import holdfast.access.Principal;
import holdfast.access.Privileges;
import holdfast.access.UserConfig.Grant;
import holdfast.check.CheckInfo;
import holdfast.check.Member;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.checks.access.Access.Violation;
import holdfast.policy.Policy;
import holdfast.text.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** NoAccess holds only until an entry further down, or one for the user itself against one for its group, replaces it. */
@CheckInfo(
        title = "NoAccess takes away what it is meant to",
        problem = "NoAccess does not take away what it is meant to",
        severity = Severity.MEDIUM,
        tags = {"acl"},
        references = {
            "pve-access-control src/PVE/AccessControl.pm, roles(); src/PVE/RPCEnvironment.pm, permissions()",
            "Proxmox VE Administration Guide, User Management, Permission Management"
        })
public final class IneffectiveNoAccess implements AccessCheck {

    @Override
    public Verdict judge(List<Member<Access.Facts>> members, Policy policy) {
        return Access.judgeEverywhere(members, access -> judge(access));
    }

    /** So many places are named of one entry. */
    private static final int PLACES = 4;

    private static Verdict judge(Access access) {
        List<Violation> defeated = new ArrayList<>();
        int entries = 0;
        Set<String> giving = access.config().grants().stream()
                .filter(grant -> !grant.role().equals(Privileges.NO_ACCESS))
                .map(Grant::path)
                .collect(Collectors.toSet());
        for (Grant grant : access.config().grants()) {
            if (grant.role().equals(Privileges.NO_ACCESS) && access.config().exists(grant.subject())) {
                entries++;
                List<Left> left = left(access, grant);
                if (!left.isEmpty()) {
                    defeated.add(violation(
                            Fault.of("overridden-no-access", grant)
                                    .with(
                                            "override",
                                            left.stream()
                                                    .map(one -> one.fault().value())
                                                    .toList()),
                            "%s (%s)".formatted(grant.words(), left.get(0).where()),
                            line(
                                    grant.line(),
                                    "%s: %s%s"
                                            .formatted(
                                                    grant.words(),
                                                    left.stream()
                                                            .limit(PLACES)
                                                            .map(Left::words)
                                                            .collect(Collectors.joining("; ")),
                                                    Plural.more(left.size(), PLACES))),
                            "if the exception is not meant, take the entry away that gives it; if it is, accept it with a waiver",
                            isNeeded(access, grant, giving)
                                    ? "leave the NoAccess: rights that are given there, or further up, would count without it"
                                    : "it keeps nothing away, since nothing is given there or further up: "
                                            + PveumAdvice.deleteAcl(grant)));
                }
            }
        }
        if (defeated.isEmpty()) {
            return pass("%s", count(entries, "NoAccess entry holds", "NoAccess entries hold"));
        }
        return failFor("NoAccess that an entry further down, or for the user itself, defeats", defeated)
                .expected("nothing left below a NoAccess of whom it is meant for");
    }

    /** Whether something is given at its path, above it, or by the pool of what lies there: to whom does not matter. */
    private static boolean isNeeded(Access access, Grant grant, Set<String> giving) {
        String path = grant.path();
        return Stream.concat(
                                Stream.iterate(
                                        path,
                                        above -> !above.isEmpty(),
                                        above -> above.substring(0, above.lastIndexOf('/'))),
                                Stream.of("/"))
                        .anyMatch(giving::contains)
                || access.config().pools().values().stream()
                        .filter(pool -> giving.contains(pool.path()))
                        .anyMatch(pool -> pool.guests().stream().anyMatch(guest -> path.equals("/vms/" + guest))
                                || pool.storages().stream().anyMatch(storage -> path.equals("/storage/" + storage)));
    }

    /** @param where who, and at which path */
    private record Left(Fault fault, String where, String words) {}

    /** What those whom it is meant for may all the same, at its path and, where it counts there, below. */
    private static List<Left> left(Access access, Grant grant) {
        NavigableSet<String> paths = new TreeSet<>(List.of(grant.path()));
        if (grant.propagate()) {
            String below = grant.path().equals("/") ? "/" : grant.path() + "/";
            access.places().stream().filter(path -> path.startsWith(below)).forEach(paths::add);
        }
        List<Principal> meant = grant.subject().kind() == Principal.Kind.GROUP
                ? access.permissions().usersBehind(grant.subject()).stream()
                        .filter(user -> access.config().user(user).isPresent())
                        .map(Principal::user)
                        .toList()
                : List.of(grant.subject());
        List<Left> left = new ArrayList<>();
        for (Principal subject : meant) {
            for (String path : paths) {
                Effective effective = access.permissions().at(subject, path);
                if (!effective.privileges().isEmpty()) {
                    left.add(new Left(
                            Fault.of("override", subject)
                                    .with("path", path)
                                    .with("acl", effective.roles().values()),
                            "%s on %s".formatted(subject, path),
                            "%s may do something on %s: %s"
                                    .formatted(
                                            subject,
                                            path,
                                            effective.roles().values().stream()
                                                    .map(held -> "%s on %s".formatted(held.role(), held.source()))
                                                    .collect(Collectors.joining(", ")))));
                }
            }
        }
        return left;
    }
}
