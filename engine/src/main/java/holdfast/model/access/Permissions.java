package holdfast.model.access;

import holdfast.model.access.UserConfig.Grant;
import holdfast.model.access.UserConfig.Pool;
import holdfast.model.access.UserConfig.Token;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the effective permissions of a user or token exactly as Proxmox VE does, with the entries that grant them
 * (pve-access-control: {@code roles()} in AccessControl.pm, {@code permissions()} in RPCEnvironment.pm).
 *
 * <p>From the root down, the entries for the token, or else the user, or else the user's groups replace everything
 * inherited from above. If the remaining roles include {@code NoAccess}, there are no privileges. Roles on the pool of
 * a guest or storage are added. A token with privilege separation has only the privileges that its user also has.
 *
 * <p>Not thread-safe.
 */
public final class Permissions {

    private final UserConfig config;
    private final Map<String, Map<Principal, List<Grant>>> byPath = new HashMap<>();
    private final Map<String, List<Principal>> groupsOf = new HashMap<>();
    private final Map<String, List<Pool>> poolsOf = new HashMap<>();
    private final Map<Principal, List<Grant>> bySubject = new HashMap<>();
    private final NavigableMap<String, Pool> poolByPath = new TreeMap<>();
    private final Map<String, SortedMap<String, Boolean>> propagatingByRole = new HashMap<>();
    private final Map<String, SortedMap<String, Boolean>> localByRole = new HashMap<>();

    private final SortedSet<String> listed = new TreeSet<>();
    private @Nullable PathIndex listedIndex;

    private final long limit;
    private long lookups;

    public Permissions(UserConfig config) {
        this(config, Long.MAX_VALUE);
    }

    /** Takes the number of lookups after which {@link #at} throws {@link TooManyLookupsException}. */
    public Permissions(UserConfig config, long limit) {
        this.config = config;
        this.limit = limit;
        for (Grant grant : config.grants()) {
            bySubject.computeIfAbsent(grant.subject(), _ -> new ArrayList<>()).add(grant);
            byPath.computeIfAbsent(grant.path(), path -> new LinkedHashMap<>())
                    .computeIfAbsent(grant.subject(), subject -> new ArrayList<>())
                    .add(grant);
        }
        config.groups()
                .values()
                .forEach(group -> group.members()
                        .forEach(member -> groupsOf.computeIfAbsent(member, user -> new ArrayList<>())
                                .add(Principal.group(group.name()))));
        config.pools().values().forEach(pool -> {
            poolByPath.put(pool.path(), pool);
            pool.guests().forEach(guest -> inPool("/vms/" + guest, pool));
            pool.storages().forEach(storage -> inPool("/storage/" + storage, pool));
        });
    }

    private void inPool(String path, Pool pool) {
        poolsOf.computeIfAbsent(path, p -> new ArrayList<>()).add(pool);
    }

    /** The underlying user.cfg. */
    public UserConfig config() {
        return config;
    }

    /**
     * A role that a subject has on a path.
     *
     * @param role its name
     * @param propagate whether it also applies below the path; never for a role inherited from a pool
     * @param grants the entries that grant it; empty for the implicit role of {@code root@pam}
     * @param pool the pool that it is inherited from
     */
    public record HeldRole(String role, boolean propagate, List<Grant> grants, Optional<String> pool) {
        public HeldRole {
            grants = List.copyOf(grants);
        }

        /**
         * Describes the origin, such as {@code / (user.cfg line 14)}, with the group or pool that it is inherited from.
         */
        public String source() {
            if (grants.isEmpty()) {
                return "/ (implicit for root@pam)";
            }
            Grant first = grants.get(0);
            return "%s (%s%s%s)"
                    .formatted(
                            first.path(),
                            first.line() == 0 ? "proposed" : "user.cfg line " + first.line(),
                            first.subject().kind() == Principal.Kind.GROUP ? ", via " + first.subject() : "",
                            pool.map(name -> ", via pool " + name).orElse(""));
        }
    }

    /**
     * A subject's effective permissions on a path.
     *
     * @param roles the roles that apply, by name; for a token with privilege separation, its own
     * @param privileges the privileges, and whether each propagates
     */
    public record EffectivePermissions(SortedMap<String, HeldRole> roles, SortedMap<String, Boolean> privileges) {
        public EffectivePermissions {
            // A scan makes millions of lookups, so the maps are not copied. Their creator never changes them again.
            roles = Collections.unmodifiableSortedMap(roles);
            privileges = Collections.unmodifiableSortedMap(privileges);
        }

        public boolean has(String privilege) {
            return privileges.containsKey(privilege);
        }

        /** Whether these privileges, held on {@code /}, lead to all others. */
        boolean isAdministrative() {
            return privileges.entrySet().stream()
                    .anyMatch(held -> Privileges.areAdministrativeOnRoot(Set.of(held.getKey()), held.getValue()));
        }
    }

    /**
     * Computes a subject's permissions on a path, whether or not the account is enabled.
     *
     * @param subject a user or token; for a group, what membership in it alone grants
     * @param path a normalized path, such as {@code /vms/100}
     */
    public EffectivePermissions at(Principal subject, String path) {
        count(1);
        if (subject.kind() == Principal.Kind.TOKEN) {
            Token token = config.tokens().get(subject.id());
            if (token == null) {
                return new EffectivePermissions(new TreeMap<>(), new TreeMap<>());
            }
            EffectivePermissions owner = at(Principal.user(token.user()), path);
            if (!token.separated()) {
                return owner;
            }
            EffectivePermissions own = computed(subject, path);
            return token.user().equals(UserConfig.ROOT) ? own : intersection(own, owner);
        }
        boolean isRoot = subject.kind() == Principal.Kind.USER && subject.id().equals(UserConfig.ROOT);
        return isRoot ? allPrivileges() : computed(subject, path);
    }

    /** Counts work that is as expensive as this many lookups against the limit. */
    public void count(long work) {
        lookups += work;
        if (lookups > limit) {
            throw new TooManyLookupsException();
        }
    }

    /** The number of lookups that the limit still allows. */
    public long remainingLookups() {
        return limit - lookups;
    }

    /** Returns those of the paths on which the subject can have a role, in their order. It has none on the others. */
    public List<String> reached(Principal subject, PathIndex paths) {
        return reached(subject, paths, _ -> true);
    }

    /** Like {@link #reached(Principal, PathIndex)}, for the roles from some entries only. */
    public List<String> reached(Principal subject, PathIndex paths, Predicate<Grant> isRelevant) {
        Principal identity = identity(subject);
        if (identity.equals(Principal.user(UserConfig.ROOT))) {
            return paths.all();
        }
        BitSet marked = new BitSet();
        for (Grant grant : entriesOf(identity).filter(isRelevant).toList()) {
            if (grant.propagate() && grant.path().equals("/")) {
                return paths.all();
            }
            paths.mark(grant.path(), marked);
            List<Pool> pools = new ArrayList<>();
            Optional.ofNullable(poolByPath.get(grant.path())).ifPresent(pools::add);
            if (grant.propagate()) {
                paths.markBelow(grant.path(), marked);
                pools.addAll(PathIndex.below(poolByPath, grant.path()));
            }
            for (Pool pool : pools) {
                pool.guests().forEach(guest -> paths.mark("/vms/" + guest, marked));
                pool.storages().forEach(storage -> paths.mark("/storage/" + storage, marked));
            }
        }
        return paths.select(marked);
    }

    /** Whether an entry names the subject itself. */
    public boolean hasEntries(Principal subject) {
        return bySubject.containsKey(subject);
    }

    /** Matches the entries whose role has one of these privileges. */
    public Predicate<Grant> granting(String... privileges) {
        List<String> wanted = List.of(privileges);
        return grant -> config.role(grant.role())
                .filter(role ->
                        wanted.stream().anyMatch(privilege -> role.privileges().contains(privilege)))
                .isPresent();
    }

    /** A token without privilege separation has the roles of its user. */
    private Principal identity(Principal subject) {
        boolean isItsUser = subject.kind() == Principal.Kind.TOKEN
                && config.token(subject.id())
                        .filter(token -> !token.separated())
                        .isPresent();
        return isItsUser ? Principal.user(subject.owner()) : subject;
    }

    /** The subject's own entries, and those of a user's groups. */
    private Stream<Grant> entriesOf(Principal subject) {
        List<Principal> groups =
                subject.kind() == Principal.Kind.USER ? groupsOf.getOrDefault(subject.id(), List.of()) : List.of();
        return Stream.concat(Stream.of(subject), groups.stream())
                .flatMap(named -> bySubject.getOrDefault(named, List.of()).stream());
    }

    /** Whether a subject's permissions on {@code /} let it obtain all privileges. */
    public boolean isAdministrator(Principal subject) {
        return at(subject, "/").isAdministrative();
    }

    private EffectivePermissions allPrivileges() {
        SortedMap<String, HeldRole> roles = new TreeMap<>();
        roles.put(Privileges.ADMINISTRATOR, new HeldRole(Privileges.ADMINISTRATOR, true, List.of(), Optional.empty()));
        return effective(roles);
    }

    private static EffectivePermissions intersection(EffectivePermissions token, EffectivePermissions user) {
        SortedMap<String, Boolean> privileges = new TreeMap<>();
        token.privileges().forEach((privilege, propagate) -> {
            Boolean users = user.privileges().get(privilege);
            if (users != null) {
                privileges.put(privilege, propagate && users);
            }
        });
        return new EffectivePermissions(token.roles(), privileges);
    }

    private EffectivePermissions computed(Principal subject, String path) {
        SortedMap<String, HeldRole> roles = walk(subject, path);
        // NoAccess on the guest overrides its pool, and NoAccess on the pool overrides the guest.
        if (!roles.containsKey(Privileges.NO_ACCESS)) {
            SortedMap<String, HeldRole> pooled = new TreeMap<>();
            for (Pool pool : poolsOf.getOrDefault(path, List.of())) {
                walk(subject, pool.path())
                        .forEach((role, held) -> pooled.putIfAbsent(
                                role, new HeldRole(role, false, held.grants(), Optional.of(pool.name()))));
            }
            HeldRole denied = pooled.get(Privileges.NO_ACCESS);
            if (denied != null) {
                roles = new TreeMap<>(Map.of(Privileges.NO_ACCESS, denied));
            } else {
                for (Map.Entry<String, HeldRole> entry : pooled.entrySet()) {
                    roles.putIfAbsent(entry.getKey(), entry.getValue());
                }
            }
        }
        return effective(roles);
    }

    private EffectivePermissions effective(SortedMap<String, HeldRole> roles) {
        if (roles.size() == 1) {
            return new EffectivePermissions(
                    roles, privilegesOf(roles.firstEntry().getValue()));
        }
        SortedMap<String, Boolean> privileges = new TreeMap<>();
        for (HeldRole held : roles.values()) {
            privilegesOf(held)
                    .forEach((privilege, propagate) -> privileges.merge(privilege, propagate, Boolean::logicalOr));
        }
        return new EffectivePermissions(roles, privileges);
    }

    private SortedMap<String, Boolean> privilegesOf(HeldRole held) {
        return (held.propagate() ? propagatingByRole : localByRole).computeIfAbsent(held.role(), name -> {
            SortedMap<String, Boolean> privileges = new TreeMap<>();
            config.role(name)
                    .ifPresent(role ->
                            role.privileges().forEach(privilege -> privileges.put(privilege, held.propagate())));
            return privileges;
        });
    }

    /** The roles from the path's own entries or inherited from above, without pools. */
    private SortedMap<String, HeldRole> walk(Principal subject, String path) {
        SortedMap<String, HeldRole> roles = new TreeMap<>();
        for (String level : levels(path)) {
            Map<Principal, List<Grant>> entries = byPath.get(level);
            if (entries != null) {
                SortedMap<String, HeldRole> found = entries(subject, entries, level.equals(path));
                if (!found.isEmpty()) {
                    roles = found;
                }
            }
        }
        HeldRole denied = roles.get(Privileges.NO_ACCESS);
        return denied == null ? roles : new TreeMap<>(Map.of(Privileges.NO_ACCESS, denied));
    }

    private SortedMap<String, HeldRole> entries(Principal subject, Map<Principal, List<Grant>> entries, boolean last) {
        SortedMap<String, HeldRole> own = applicableRoles(entries.getOrDefault(subject, List.of()), last);
        if (!own.isEmpty() || subject.kind() != Principal.Kind.USER) {
            return own;
        }
        List<Grant> ofGroups = groupsOf.getOrDefault(subject.id(), List.of()).stream()
                .flatMap(group -> entries.getOrDefault(group, List.of()).stream())
                .toList();
        return applicableRoles(ofGroups, last);
    }

    private static SortedMap<String, HeldRole> applicableRoles(List<Grant> grants, boolean last) {
        SortedMap<String, HeldRole> roles = new TreeMap<>();
        for (Grant grant : grants) {
            if (last || grant.propagate()) {
                roles.merge(
                        grant.role(),
                        new HeldRole(grant.role(), grant.propagate(), List.of(grant), Optional.empty()),
                        (one, other) -> new HeldRole(
                                one.role(),
                                // With several groups, it is undefined which one determines the propagation.
                                one.propagate() || other.propagate(),
                                plus(one.grants(), other.grants()),
                                Optional.empty()));
            }
        }
        return roles;
    }

    private static List<Grant> plus(List<Grant> some, List<Grant> more) {
        List<Grant> all = new ArrayList<>(some);
        all.addAll(more);
        return all;
    }

    /** A path and its ancestors, such as {@code /}, {@code /vms}, {@code /vms/100}. */
    static List<String> levels(String path) {
        List<String> levels = new ArrayList<>();
        levels.add("/");
        for (int slash = path.indexOf('/', 1); slash > 0; slash = path.indexOf('/', slash + 1)) {
            levels.add(path.substring(0, slash));
        }
        if (path.length() > 1) {
            levels.add(path);
        }
        return levels;
    }

    /**
     * The paths that {@code pveum user permissions} lists: top-level paths, paths with an ACL, and pool members
     * (RPCEnvironment.pm, {@code get_effective_permissions}).
     */
    public SortedSet<String> listedPaths() {
        if (listed.isEmpty()) {
            listed.addAll(List.of("/", "/access", "/access/groups", "/nodes", "/pool", "/sdn", "/storage", "/vms"));
            config.grants().forEach(grant -> listed.addAll(levels(grant.path())));
            listed.addAll(poolsOf.keySet());
        }
        return Collections.unmodifiableSortedSet(listed);
    }

    /** Whether a user or token has a privilege on any listed path. */
    public boolean hasAnyPrivilege(Principal subject) {
        Predicate<String> hasSome = path -> !at(subject, path).privileges().isEmpty();
        // Nearly every entry grants something on its own path.
        if (entriesOf(identity(subject)).map(Grant::path).anyMatch(hasSome)) {
            return true;
        }
        if (listedIndex == null) {
            listedIndex = new PathIndex(listedPaths());
        }
        return reached(subject, listedIndex, grant -> !grant.role().equals(Privileges.NO_ACCESS)).stream()
                .anyMatch(hasSome);
    }

    /** The output of {@code pveum user permissions}: privileges by path, omitting paths without any. */
    public SortedMap<String, SortedMap<String, Boolean>> listed(Principal subject) {
        SortedMap<String, SortedMap<String, Boolean>> all = new TreeMap<>();
        for (String path : listedPaths()) {
            SortedMap<String, Boolean> privileges = at(subject, path).privileges();
            if (!privileges.isEmpty()) {
                all.put(path, privileges);
            }
        }
        return all;
    }

    /** The users that a subject represents: a group's members, a token's user, or the user itself. */
    public SortedSet<String> usersOf(Principal subject) {
        return switch (subject.kind()) {
            case USER, TOKEN -> new TreeSet<>(List.of(subject.owner()));
            case GROUP ->
                Optional.ofNullable(config.groups().get(subject.id()))
                        .<SortedSet<String>>map(group -> new TreeSet<>(group.members()))
                        .orElseGet(TreeSet::new);
        };
    }
}
