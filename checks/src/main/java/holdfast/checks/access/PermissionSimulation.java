package holdfast.checks.access;

import holdfast.access.Permissions;
import holdfast.access.Principal;
import holdfast.access.UserConfig;
import holdfast.access.UserConfig.Grant;
import holdfast.access.UserConfig.Role;
import holdfast.access.UserConfig.Token;
import holdfast.change.Change;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Applies planned permission changes to an in-memory user.cfg, so that the result can be evaluated before anything is
 * changed. The changes are ordered so that no account temporarily loses a permission: roles, added entries, privilege
 * separation, removed entries.
 */
final class PermissionSimulation {

    /** Each command takes about a second and is one line of the plan. */
    private static final int MOST = 200;

    /** The maximum number of commands suggested for manual use. */
    private static final int TYPED = 20;

    private final UserConfig before;
    private final SortedMap<String, Role> roles;
    private final SortedMap<String, Token> tokens;
    private final Map<Place, Grant> grants = new LinkedHashMap<>();
    private final Set<Change> ofRoles = new LinkedHashSet<>();
    private final Set<Map.Entry<Principal, Change.Run>> added = new LinkedHashSet<>();
    private final Set<Change> separated = new LinkedHashSet<>();
    private final Set<Change> removed = new LinkedHashSet<>();
    private final Set<String> touched = new LinkedHashSet<>();

    /** The same changes as manual commands: roles, added entries per subject, and removals. */
    private final List<String> forming = new ArrayList<>();

    private final Map<Principal, List<String>> giving = new LinkedHashMap<>();

    private final Set<Token> separating = new LinkedHashSet<>();
    private final Set<Grant> going = new LinkedHashSet<>();

    /** Identifies an entry. Of two entries with the same key, the later one applies. */
    private record Place(String path, Principal subject, String role) {
        static Place of(Grant grant) {
            return new Place(grant.path(), grant.subject(), grant.role());
        }
    }

    PermissionSimulation(UserConfig before) {
        this.before = before;
        this.roles = new TreeMap<>(before.roles());
        this.tokens = new TreeMap<>(before.tokens());
        before.grants().forEach(grant -> grants.put(Place.of(grant), grant));
    }

    /** Creates a custom role or sets its privileges. */
    void role(String name, SortedSet<String> privileges) {
        ofRoles.add(PveumFix.setRole(name, privileges, before.role(name)));
        forming.add(PveumAdvice.role(before.role(name).isPresent() ? "modify" : "add", name, privileges));
        touched.add(name);
        roles.put(name, new Role(name, privileges, new TreeSet<>(), /* builtIn= */ false, 0));
    }

    /** Adds an entry or changes its propagation. Does nothing if the entry already exists. */
    void add(String path, Principal subject, String role, boolean propagate) {
        Grant wanted = new Grant(path, subject, role, propagate, 0);
        Optional<Grant> there = Optional.ofNullable(grants.get(Place.of(wanted)));
        if (there.filter(grant -> grant.propagate() == propagate).isPresent()) {
            return;
        }
        added.add(Map.entry(wanted.subject(), PveumFix.addEntry(wanted, there)));
        giving.computeIfAbsent(subject, unused -> new ArrayList<>())
                .add(PveumAdvice.addAcl(path, subject, role, propagate));
        touched.add(subject.id());
        touched.add(role);
        grants.put(Place.of(wanted), wanted);
    }

    /** Removes an existing entry. */
    void remove(Grant grant) {
        removed.add(PveumFix.removeEntry(grant));
        going.add(grant);
        touched.add(grant.subject().id());
        touched.add(grant.role());
        grants.remove(Place.of(grant));
    }

    /** Enables privilege separation for a token. */
    void separate(Token token) {
        separated.add(PveumFix.separate(token));
        separating.add(token);
        touched.add(token.id());
        tokens.put(token.id(), token.asSeparated());
    }

    /** The resulting user.cfg. */
    UserConfig after() {
        return new UserConfig(
                before.release(),
                before.users(),
                tokens,
                before.groups(),
                before.pools(),
                roles,
                List.copyOf(grants.values()),
                before.dropped(),
                before.ownNames());
    }

    /**
     * Returns the fix for all changes. It is refused if a name is unsafe in a command, or if there are too many changes
     * to review.
     */
    Mending mending(Access access, List<String> notes) {
        List<Change> all = new ArrayList<>(ofRoles);
        for (Map.Entry<Principal, Change.Run> entry : added) {
            // A rollback that cannot disable privilege separation again must not leave the token without permissions.
            boolean needed = access.files().knownTokenPolicy().requireSeparation()
                    && separating.stream()
                            .anyMatch(token -> Principal.token(token.id()).equals(entry.getKey()));
            all.add(needed ? PveumFix.keptWhileSeparated(entry.getValue(), entry.getKey()) : entry.getValue());
        }
        all.addAll(separated);
        all.addAll(removed);
        if (all.size() > MOST) {
            return Mending.refused(
                    "the fix requires %d commands, too many to review".formatted(all.size()),
                    "review the differences: holdfast access diff",
                    "approve the intended changes with 'holdfast access export', then scan again");
        }
        List<String> undo =
                PveumFix.undoNotes(access, List.copyOf(separating), (policy, token) -> policy.againstFullPrivileges());
        return new Mending(
                PveumFix.remedy(
                        access,
                        PveumFix.odd(List.copyOf(touched)),
                        all,
                        Stream.concat(notes.stream(), undo.stream()).toArray(String[]::new)),
                typed(new Permissions(after())));
    }

    /**
     * Command lines that stop at the first failure: one per subject, or a single one if entries are removed or roles
     * change. Replacement permissions are verified before an entry is removed, and privilege separation is disabled
     * again if a token lacks its own permissions.
     */
    private List<String> typed(Permissions after) {
        Map<Principal, List<String>> lines = new LinkedHashMap<>();
        giving.forEach((subject, commands) -> lines.put(subject, new ArrayList<>(commands)));
        for (Token token : separating) {
            String separate = PveumAdvice.modifyToken(token, "--privsep 1");
            Principal subject = Principal.token(token.id());
            lines.computeIfAbsent(subject, unused -> new ArrayList<>())
                    .add(given(after, subject)
                            .map(seen -> "{ %s && %s || { %s; false; }; }"
                                    .formatted(separate, seen, PveumAdvice.modifyToken(token, "--privsep 0")))
                            .orElse(separate));
        }
        if (forming.isEmpty() && going.isEmpty()) {
            return lines.values().stream().map(PveumAdvice::inOrder).toList();
        }
        List<String> commands = new ArrayList<>(forming);
        lines.values().forEach(commands::addAll);
        going.stream()
                .map(Grant::subject)
                .distinct()
                .forEach(subject -> given(after, subject).ifPresent(commands::add));
        going.forEach(grant -> commands.add(PveumAdvice.deleteAcl(grant)));
        return commands.size() > TYPED
                ? List.of("review the %d required commands: holdfast fix --check".formatted(commands.size()))
                : List.of(PveumAdvice.inOrder(commands));
    }

    /** A command that verifies one of the privileges that the subject has from its own entries. */
    private Optional<String> given(Permissions after, Principal subject) {
        return grants.values().stream()
                .filter(grant -> grant.subject().equals(subject))
                .flatMap(grant -> after.at(subject, grant.path()).privileges().keySet().stream()
                        .limit(1)
                        .flatMap(privilege -> PveumAdvice.proof(subject, grant.path(), privilege)))
                .findFirst();
    }
}
