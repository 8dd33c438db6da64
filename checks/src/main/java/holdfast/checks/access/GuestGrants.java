package holdfast.checks.access;

import static holdfast.audit.check.Verdict.pass;
import static holdfast.checks.access.common.Access.failFor;
import static holdfast.checks.access.common.Access.names;
import static holdfast.checks.access.common.Access.withLines;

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
import holdfast.model.access.Permissions;
import holdfast.model.access.Principal;
import holdfast.model.access.Privileges;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.access.UserConfig.Pool;
import holdfast.model.policy.Policy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Per-guest entries are easily forgotten when guests are added or removed. A pool needs only one entry. */
@CheckInfo(
        id = "access.guest-grants",
        title = "Guest permissions are assigned through pools",
        problem = "Permissions are assigned on individual guests",
        severity = Severity.LOW,
        tags = {"acl", "hygiene"},
        references = {
            "Proxmox VE Administration Guide, User Management, Pools",
            "Proxmox VE Administration Guide, User Management, Permission Management"
        })
public final class GuestGrants implements AccessCheck {

    @Override
    public Verdict evaluate(List<Member<Access.Facts>> members, Policy policy) {
        return Access.evaluate(members, List.of(Observed.ACL), access -> evaluate(access));
    }

    /** Two guests do not justify a pool. */
    private static final int MIN_GUESTS = 3;

    /**
     * Groups entries with the same subject and role.
     *
     * @param privilege any one privilege of the role
     */
    private record Assignment(Principal subject, String role, Optional<String> privilege) {}

    private static Verdict evaluate(Access access) {
        Map<Assignment, List<Grant>> all = new LinkedHashMap<>();
        for (Grant grant : access.config().grants()) {
            if (grant.path().matches("/vms/\\d{1,9}")
                    && !grant.role().equals(Privileges.NO_ACCESS)
                    && access.config().exists(grant.subject())) {
                Optional<String> privilege = access.config()
                        .role(grant.role())
                        .flatMap(role -> role.privileges().stream().findFirst());
                all.computeIfAbsent(
                                new Assignment(grant.subject(), grant.role(), privilege),
                                assignment -> new ArrayList<>())
                        .add(grant);
            }
        }
        List<Violation> violations = new ArrayList<>();
        all.forEach((assignment, grants) -> {
            if (grants.size() >= MIN_GUESTS) {
                violations.add(violationOf(access, assignment, grants));
            }
        });
        if (violations.isEmpty()) {
            return pass("no account has the same role on %d or more individual guests", MIN_GUESTS);
        }
        return failFor("roles assigned on individual guests instead of a pool", violations)
                .expected("a pool that contains the guests, with a single ACL entry");
    }

    private static Violation violationOf(Access access, Assignment assignment, List<Grant> grants) {
        Map<String, Integer> lines = new LinkedHashMap<>();
        grants.forEach(grant -> lines.put(grant.path(), grant.line()));
        return new Violation(
                ViolationId.of("per-guest-acl", assignment.subject())
                        .with("role", assignment.role())
                        .with("path", lines.keySet()),
                "%s has %s on %d guests".formatted(assignment.subject(), assignment.role(), grants.size()),
                "%s for %s: %s".formatted(assignment.role(), assignment.subject(), withLines(lines)),
                List.of(advice(access, assignment, grants)),
                Optional.empty());
    }

    /**
     * A guest belongs to at most one pool, and moving it revokes the permissions inherited from that pool. The new pool
     * is therefore nested in the old one, if there is one.
     */
    private static String advice(Access access, Assignment assignment, List<Grant> grants) {
        List<Integer> guests = grants.stream()
                .map(grant -> Integer.valueOf(grant.path().substring("/vms/".length())))
                .filter(access.files()::mayHaveGuest)
                .toList();
        List<Pool> pools = access.config().pools().values().stream()
                .filter(pool -> guests.stream().anyMatch(guest -> pool.guests().contains(guest)))
                .toList();
        if (pools.isEmpty()) {
            return preservesPermissions(access, assignment, grants, "POOL", guests)
                    ? replaced(assignment, grants, "POOL", createPool("POOL", guests, ""))
                    : CONFLICT_ADVICE;
        }
        Pool pool = pools.get(0);
        boolean together = pools.size() == 1 && pool.guests().containsAll(guests);
        if (together && guests.containsAll(pool.guests()) && pool.storages().isEmpty()) {
            return preservesPermissions(access, assignment, grants, pool.name(), guests)
                    ? replaced(assignment, grants, pool.name(), Stream.empty())
                    : CONFLICT_ADVICE;
        }
        String below = pool.name() + "/POOL";
        if (together && below.split("/", -1).length <= MAX_POOL_DEPTH) {
            return preservesPermissions(access, assignment, grants, below, guests)
                    ? replaced(assignment, grants, below, createPool(below, guests, " --allow-move 1"))
                    : CONFLICT_ADVICE;
        }
        return "some of these guests are in %s, and a guest can be in only one pool: assign the role on pools that contain no other guests, or waive the finding"
                .formatted(names(pools.stream().map(Pool::name).toList()));
    }

    /** A user's own entry overrides a group's entry on the same path, and entries inherited from above. */
    private static final String CONFLICT_ADVICE =
            "moving the role to a pool would interact with other ACL entries and change the effective permissions on these guests: review those entries first, or waive the finding";

    /** The maximum number of account and guest pairs to compare. */
    private static final int MAX_COMPARISONS = 50_000;

    /**
     * Whether all effective permissions on the guests stay the same once they are in the pool and the role is assigned
     * there.
     */
    private static boolean preservesPermissions(
            Access access, Assignment assignment, List<Grant> grants, String name, List<Integer> guests) {
        UserConfig now = access.config();
        SortedMap<String, Pool> pools = new TreeMap<>(now.pools());
        pools.replaceAll((other, pool) -> {
            SortedSet<Integer> left = new TreeSet<>(pool.guests());
            left.removeAll(guests);
            return new Pool(other, left, pool.storages(), pool.comment(), pool.line());
        });
        SortedSet<String> storages = pools.containsKey(name) ? pools.get(name).storages() : new TreeSet<>();
        pools.put(name, new Pool(name, new TreeSet<>(guests), storages, "", 0));
        List<Grant> entries = new ArrayList<>(now.grants());
        entries.removeAll(grants);
        entries.add(new Grant("/pool/" + name, assignment.subject(), assignment.role(), true, 0));
        UserConfig then = new UserConfig(
                now.release(),
                now.users(),
                now.tokens(),
                now.groups(),
                pools,
                now.roles(),
                entries,
                now.dropped(),
                now.nativeNames());
        List<Principal> accounts = Stream.concat(
                        now.users().keySet().stream().map(Principal::user),
                        now.tokens().keySet().stream().map(Principal::token))
                .toList();
        if ((long) accounts.size() * guests.size() > MAX_COMPARISONS) {
            return false;
        }
        Permissions before = new Permissions(now);
        Permissions after = new Permissions(then);
        return accounts.stream()
                .allMatch(who -> guests.stream()
                        .map(guest -> "/vms/" + guest)
                        .allMatch(path -> before.at(who, path)
                                .privileges()
                                .keySet()
                                .equals(after.at(who, path).privileges().keySet())));
    }

    private static Stream<String> createPool(String pool, List<Integer> guests, String option) {
        return Stream.of(
                "pveum pool add " + pool,
                "pveum pool modify %s --vms %s%s"
                        .formatted(
                                pool, guests.stream().map(String::valueOf).collect(Collectors.joining(",")), option));
    }

    /**
     * Pools can be nested at most three levels deep (pve-access-control, AccessControl.pm, {@code verify_poolname}).
     */
    private static final int MAX_POOL_DEPTH = 3;

    /** Commands that assign the role on the pool, verify it, and only then remove the per-guest entries. */
    private static String replaced(Assignment assignment, List<Grant> grants, String pool, Stream<String> before) {
        String path = "/pool/" + pool;
        return PveumAdvice.chain(Stream.of(
                        before,
                        Stream.of("pveum acl modify %s %s"
                                .formatted(path, PveumAdvice.subjectOptions(assignment.subject(), assignment.role()))),
                        assignment.privilege().stream()
                                .flatMap(privilege -> PveumAdvice.verification(assignment.subject(), path, privilege)),
                        grants.stream().map(PveumAdvice::deleteAcl))
                .flatMap(commands -> commands)
                .toList());
    }
}
