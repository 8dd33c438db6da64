package holdfast.checks.access;

import holdfast.access.Permissions.Effective;
import holdfast.access.Permissions.Held;
import holdfast.access.Principal;
import holdfast.access.UserConfig;
import holdfast.access.UserConfig.Grant;
import holdfast.access.UserConfig.Group;
import holdfast.access.UserConfig.User;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The ways in which somebody who is no administrator on {@code /} can get more rights by calls of the API that he may
 * make (pve-access-control 9.1, src/PVE/API2 and the check {@code userid-group} in RPCEnvironment.pm; the same since 8.0):
 *
 * <ul>
 *   <li>Who may modify a user ({@code User.Modify} on {@code /access/groups}, or on one of his groups) may make him a
 *       token without privilege separation (User.pm, generate_token), and so has every right of his; that he is disabled
 *       helps nothing, since the same privilege enables him. {@code root@pam} is no exception there, as it is for
 *       passwords and second factors. A new password asks for {@code Realm.AllocateUser} beside that, and opens no more.
 *   <li>Who may modify a user and a group puts the one into the other (User.pm, update_user), and with {@code
 *       Realm.AllocateUser} a new user of his own (create_user).
 *   <li>{@code Permissions.Modify} on a path gives any role there to anybody (ACL.pm). {@code Pool.Allocate},
 *       {@code VM.Allocate} and {@code Datastore.Allocate} give only what their holder has himself.
 *   <li>{@code Sys.Modify} on {@code /access} changes any role that does not come with Proxmox VE (Role.pm).
 *   <li>{@code Realm.Allocate} on {@code /access/realm} points a realm at another server, which says who its users are
 *       (Domains.pm).
 * </ul>
 */
final class PrivilegeEscalation {

    static final String GROUPS = "/access/groups";
    private static final String REALMS = "/access/realm";

    /**
     * One way up.
     *
     * @param target what is gained, for fingerprints
     * @param privilege what opens it
     * @param path where it is held
     * @param held the roles that give it there
     * @param means what it is good for
     * @param total whether it leads to every right, and not only to those on a path
     */
    record Way(Fault target, String privilege, String path, List<Held> held, String means, boolean total) {
        Way {
            held = List.copyOf(held);
        }
    }

    /** Without one of these there is no way. */
    private static final Set<String> OPENING =
            Set.of("Permissions.Modify", "Realm.Allocate", "Sys.Modify", "User.Modify");

    private final Access access;
    private final UserConfig config;

    /** Whom an entry gives one of these, wherever, with the members of groups: of thousands of users these are a few. */
    private final Set<Principal> given = new HashSet<>();

    PrivilegeEscalation(Access access) {
        this.access = access;
        this.config = access.config();
        for (Grant grant : config.grants()) {
            boolean opens = config.role(grant.role())
                    .filter(role -> role.privileges().stream().anyMatch(OPENING::contains))
                    .isPresent();
            // A group that has a thousand entries is looked into once.
            if (opens && given.add(grant.subject()) && grant.subject().kind() == Principal.Kind.GROUP) {
                access.permissions().usersBehind(grant.subject()).forEach(user -> given.add(Principal.user(user)));
            }
        }
    }

    /** Whose ways are looked for: users and tokens that exist, without {@code root@pam}. */
    List<Principal> subjects() {
        List<Principal> subjects = new ArrayList<>();
        config.users().keySet().stream()
                .filter(user -> !user.equals(UserConfig.ROOT))
                .forEach(user -> subjects.add(Principal.user(user)));
        config.tokens().values().stream()
                .filter(token -> !token.isExpired(access.now()))
                // Without privilege separation it is its user under another name.
                .filter(token -> token.separated() || token.user().equals(UserConfig.ROOT))
                .forEach(token -> subjects.add(Principal.token(token.id())));
        return subjects;
    }

    /** All ways of one of the {@link #subjects}; none for who is an administrator already. */
    List<Way> of(Principal subject) {
        if (!given.contains(subject) || access.isAdministrative(subject)) {
            return List.of();
        }
        List<Way> ways = new ArrayList<>();
        if (!users(subject, ways)) {
            groups(subject, ways);
        }
        acl(subject, ways);
        held(subject, "/access", "Sys.Modify")
                .ifPresent(roles -> ways.add(new Way(
                        Fault.of("modify-roles", "/access"),
                        "Sys.Modify",
                        "/access",
                        roles,
                        "it may put every privilege into a role, one of its own among them",
                        true)));
        realms(subject, ways);
        return ways;
    }

    /** Whether it can get every right. */
    boolean isTotal(Principal subject) {
        return of(subject).stream().anyMatch(Way::total);
    }

    /** All users at once. */
    private boolean users(Principal subject, List<Way> ways) {
        Optional<List<Held>> roles = held(subject, GROUPS, "User.Modify");
        roles.ifPresent(held -> ways.add(new Way(
                Fault.of("modify-users", GROUPS),
                "User.Modify",
                GROUPS,
                held,
                "it may make a token of any user, root@pam too, without privilege separation, and put any user into any group",
                true)));
        return roles.isPresent();
    }

    /** The members of some groups, and whoever can be put into them. */
    private void groups(Principal subject, List<Way> ways) {
        List<Group> managed = config.groups().values().stream()
                .filter(group -> access.permissions()
                        .at(subject, GROUPS + "/" + group.name())
                        .has("User.Modify"))
                .toList();
        if (managed.isEmpty()) {
            return;
        }
        Gains gains = new Gains(access, subject);
        NavigableSet<String> reachable = new TreeSet<>();
        managed.forEach(group -> group.members().stream()
                .filter(member -> config.user(member).isPresent())
                .forEach(reachable::add));
        awaited(subject, gains)
                .ifPresent(gain -> ways.add(new Way(
                        gain.fault("create-user"),
                        "User.Modify",
                        GROUPS + "/" + managed.get(0).name(),
                        held(subject, GROUPS + "/" + managed.get(0).name(), "User.Modify")
                                .orElse(List.of()),
                        "it may make the user %s, who does not exist and for whom %s waits"
                                .formatted(gain.of(), gain.what()),
                        false)));
        for (Group group : managed) {
            String path = GROUPS + "/" + group.name();
            List<Held> held = held(subject, path, "User.Modify").orElse(List.of());
            Optional<Way> token = gains.best(group.members().stream()
                            .filter(member -> config.user(member).isPresent())
                            .filter(member -> !member.equals(subject.owner()) || subject.kind() == Principal.Kind.TOKEN)
                            .map(Principal::user))
                    .map(gain -> new Way(
                            gain.fault("create-token"),
                            "User.Modify",
                            path,
                            held,
                            "it may make a token of %s, %s, without privilege separation"
                                    .formatted(
                                            gain.of(),
                                            gain.total()
                                                    ? "an administrator in that group"
                                                    : "a member of that group who has " + gain.what()),
                            gain.total()));
            token.ifPresent(ways::add);
            gains.of(Principal.group(group.name()))
                    .filter(gain -> gain.total() || token.isEmpty())
                    .flatMap(gain -> newcomer(subject, reachable)
                            .map(who -> new Way(
                                    gain.fault("join-group")
                                            .with(
                                                    "user",
                                                    reachable.stream().limit(1).toList()),
                                    "User.Modify",
                                    path,
                                    held,
                                    who
                                            + (gain.total()
                                                    ? " that group of administrators"
                                                    : " that group, which has " + gain.what()),
                                    gain.total())))
                    .ifPresent(ways::add);
        }
    }

    /** Who can come into a group that it manages: somebody whom it manages, or a user that it makes. */
    private Optional<String> newcomer(Principal subject, NavigableSet<String> reachable) {
        if (!reachable.isEmpty()) {
            return Optional.of("it may put %s into".formatted(reachable.first()));
        }
        return access.files().realms().keySet().stream().anyMatch(realm -> makesUsers(subject, realm))
                ? Optional.of("it may make a user of its own in")
                : Optional.empty();
    }

    private boolean makesUsers(Principal subject, String realm) {
        return access.permissions().at(subject, REALMS + "/" + realm).has("Realm.AllocateUser");
    }

    /** A user who does not exist, and whom entries wait for: who makes him, in a group that he manages, has them. */
    private Optional<Gains.Gain> awaited(Principal subject, Gains gains) {
        return gains.best(Stream.concat(
                        config.grants().stream()
                                .map(Grant::subject)
                                .filter(named -> named.kind() == Principal.Kind.USER),
                        config.groups().values().stream()
                                .flatMap(group -> group.members().stream())
                                .map(Principal::user))
                .filter(named -> !config.exists(named))
                .distinct()
                .filter(named -> makesUsers(subject, named.realm())));
    }

    /** Paths where it may give roles and does not have everything yet; the topmost of each branch. */
    private void acl(Principal subject, List<Way> ways) {
        NavigableSet<String> paths =
                new TreeSet<>(config.grants().stream().map(Grant::path).toList());
        String above = "";
        for (String path : paths) {
            if (!above.isEmpty() && path.startsWith(above + "/")) {
                continue;
            }
            Effective effective = access.permissions().at(subject, path);
            List<Held> giving = held(subject, path, "Permissions.Modify").orElse(List.of());
            // What comes through a pool is told of the pool.
            if (giving.stream().allMatch(held -> held.pool().isPresent())) {
                continue;
            }
            boolean overUsers = path.equals("/access") || path.equals(GROUPS);
            if (overUsers
                    || !effective
                            .privileges()
                            .keySet()
                            .containsAll(config.release().all())) {
                ways.add(new Way(
                        Fault.of("modify-acl", path),
                        "Permissions.Modify",
                        path,
                        giving,
                        overUsers
                                ? "it may give itself User.Modify there, and with it a token of any user"
                                : "it may give itself every role there",
                        overUsers));
                above = path;
            }
        }
    }

    /** Users of realms whose server it can choose; pam and pve ask none. */
    private void realms(Principal subject, List<Way> ways) {
        held(subject, REALMS, "Realm.Allocate").ifPresent(roles -> {
            List<User> users = config.users().values().stream()
                    .filter(user -> !user.id().equals(subject.owner()))
                    .filter(user -> !user.realm().equals("pam") && !user.realm().equals("pve"))
                    .filter(user -> user.isActive(access.now()))
                    .filter(user -> access.permissions().mayAnything(Principal.user(user.id())))
                    .toList();
            if (!users.isEmpty()) {
                ways.add(new Way(
                        Fault.of("modify-realm", users.stream().map(User::id).toList()),
                        "Realm.Allocate",
                        REALMS,
                        roles,
                        "it may point a realm at a server of its own, and log in as %s"
                                .formatted(Access.names(
                                        users.stream().map(User::id).toList())),
                        users.stream().anyMatch(user -> access.isAdministrative(Principal.user(user.id())))));
            }
        });
    }

    /** The roles that give it the privilege at the path; empty where it does not have it. */
    private Optional<List<Held>> held(Principal subject, String path, String privilege) {
        Effective effective = access.permissions().at(subject, path);
        return effective.has(privilege)
                ? Optional.of(effective.roles().values().stream()
                        .filter(held -> config.role(held.role())
                                .filter(role -> role.privileges().contains(privilege))
                                .isPresent())
                        .toList())
                : Optional.empty();
    }
}
