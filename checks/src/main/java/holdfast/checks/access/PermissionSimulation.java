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
 * Changes of rights, each made to a user.cfg in mind at the moment when it is planned: what the cluster would look like
 * afterwards can be judged before anything is done. The changes come in the order in which nobody loses what he is to keep:
 * roles, entries that are added, tokens that are separated, entries that go.
 */
final class PermissionSimulation {

    /** Each command takes a second or so, and is a line of the plan. */
    private static final int MOST = 200;

    /** More than so many commands are not typed. */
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

    /** The same as a person types it: roles, what each is given, and what goes. */
    private final List<String> forming = new ArrayList<>();

    private final Map<Principal, List<String>> giving = new LinkedHashMap<>();

    private final Set<Token> separating = new LinkedHashSet<>();
    private final Set<Grant> going = new LinkedHashSet<>();

    /** What tells entries apart: of two the later counts. */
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

    /** Makes a role, or gives it other privileges; it is none of those that come with Proxmox VE. */
    void role(String name, SortedSet<String> privileges) {
        ofRoles.add(PveumFix.setRole(name, privileges, before.role(name)));
        forming.add(PveumAdvice.role(before.role(name).isPresent() ? "modify" : "add", name, privileges));
        touched.add(name);
        roles.put(name, new Role(name, privileges, new TreeSet<>(), /* builtIn= */ false, 0));
    }

    /** Puts an entry there, or lets one count below or not; nothing where it is there already. */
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

    /** Takes an entry away that is there. */
    void remove(Grant grant) {
        removed.add(PveumFix.removeEntry(grant));
        going.add(grant);
        touched.add(grant.subject().id());
        touched.add(grant.role());
        grants.remove(Place.of(grant));
    }

    /** Gives a token only what it is given itself. */
    void separate(Token token) {
        separated.add(PveumFix.separate(token));
        separating.add(token);
        touched.add(token.id());
        tokens.put(token.id(), token.asSeparated());
    }

    /** What user.cfg would say. */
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

    /** What does all of it; refused where a name goes into no command, or where it is more than can be overlooked. */
    Mending mending(Access access, List<String> notes) {
        List<Change> all = new ArrayList<>(ofRoles);
        for (Map.Entry<Principal, Change.Run> entry : added) {
            // A rollback that cannot switch the separation off again must not leave the token without permissions.
            boolean needed = access.files().knownTokenPolicy().requireSeparation()
                    && separating.stream()
                            .anyMatch(token -> Principal.token(token.id()).equals(entry.getKey()));
            all.add(needed ? PveumFix.keptWhileSeparated(entry.getValue(), entry.getKey()) : entry.getValue());
        }
        all.addAll(separated);
        all.addAll(removed);
        if (all.size() > MOST) {
            return Mending.refused(
                    "it takes %d commands, more than anybody reads before saying yes".formatted(all.size()),
                    "look at what differs: holdfast access diff",
                    "approve what is right as it is, with holdfast access export, and scan again");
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
     * Lines that stop at their first failure: one for each, or one for all where somebody loses what another line gives.
     * Whoever loses an entry has been seen to have what he is given, and a token that lacks its own rights gets those of its
     * user back.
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
                ? List.of("%d commands in this order: holdfast fix --check shows them".formatted(commands.size()))
                : List.of(PveumAdvice.inOrder(commands));
    }

    /** What shows one of the rights that somebody has by an entry of his own. */
    private Optional<String> given(Permissions after, Principal subject) {
        return grants.values().stream()
                .filter(grant -> grant.subject().equals(subject))
                .flatMap(grant -> after.at(subject, grant.path()).privileges().keySet().stream()
                        .limit(1)
                        .flatMap(privilege -> PveumAdvice.proof(subject, grant.path(), privilege)))
                .findFirst();
    }
}
