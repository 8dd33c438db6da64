package holdfast.checks.access.fix;

import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.checks.access.common.Access;
import holdfast.checks.access.common.PveumAdvice;
import holdfast.model.access.AccessEdits;
import holdfast.model.access.Principal;
import holdfast.model.access.Pveum;
import holdfast.model.access.TokenPolicy;
import holdfast.model.access.UserConfig;
import holdfast.model.access.UserConfig.Dropped;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.access.UserConfig.Role;
import holdfast.model.access.UserConfig.Token;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.UndoScript;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Changes users and permissions with pveum(1), which locks, validates and writes {@code user.cfg}. Each change first
 * checks that the scanned state still applies, and does nothing otherwise.
 */
public final class PveumFix {

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_PURPOSE_LENGTH = 200;

    /** One Perl process takes half a second on an idle node; each change starts several. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Excludes characters that awk, a shell or pveum's option parser could misinterpret. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.@!+-]{0,999}");

    private static final Pattern COMMENT = Pattern.compile("[^\\p{Cntrl}]*");

    /** {@code has KIND ID [FIELD NUMBER]}: whether user.cfg has such a line. Whitespace around a field is ignored. */
    private static final String HAS = """
            has() { awk -F: -v kind="$1" -v id="$2" -v field="${3-}" -v number="${4-}" '
              { for (i = 1; i <= 4; i++) gsub(/^[ \\t\\r]+|[ \\t\\r]+$/, "", $i) }
              $1 == kind && $2 == id && (field == "" || $field + 0 == number + 0) { found = 1 }
              END { exit !found }' /etc/pve/user.cfg; }
            """;

    private PveumFix() {}

    /** Whether a token and its comment can safely be used in the commands that remove and recreate it. */
    static boolean isSafe(Token token) {
        return isSafe(token.id()) && COMMENT.matcher(token.comment()).matches();
    }

    static boolean isSafe(String name) {
        return NAME.matcher(name).matches();
    }

    /** Builds the remedy from these changes. It is refused if any name is unsafe. */
    public static Remedy remedy(Access access, List<String> unsafeNames, List<Change> changes, String... notes) {
        if (!unsafeNames.isEmpty()) {
            return Remedy.refused("%s: the name or comment contains characters that are unsafe in a command"
                    .formatted(Access.names(unsafeNames)));
        }
        if (!access.cluster().others().isEmpty()) {
            return Remedy.refused(
                    "the access files differ between cluster members, so the fix may not be correct for all of them",
                    "see access.consistency");
        }
        Remedy.Steps steps = Remedy.steps(changes.toArray(Change[]::new));
        for (String note : notes) {
            steps = steps.noting("%s", note);
        }
        long lost = access.config().dropped().stream()
                .filter(dropped -> dropped.kind() != Dropped.Kind.ENTRY_OF_NO_TOKEN)
                .count();
        return lost == 0
                ? steps
                : steps.noting(
                        "Proxmox VE will rewrite user.cfg and drop %s that it cannot parse: see access.dropped-lines and access.unknown-privileges",
                        Plural.count(lost, "item"));
    }

    /**
     * The plan's note on tokens whose change Proxmox VE will refuse to undo; empty if there are none.
     *
     * @param against the settings of the token policy that forbid a token's present state
     */
    public static List<String> undoNotes(
            Access access, List<Token> tokens, BiFunction<TokenPolicy, Token, List<String>> against) {
        if (!tokens.isEmpty() && access.files().tokenPolicy() instanceof Reading.Unknown<TokenPolicy>(var why)) {
            return List.of(
                    "token-policy in datacenter.cfg could not be read (%s): Proxmox VE may refuse this change or its undo"
                            .formatted(why));
        }
        TokenPolicy policy = access.files().knownTokenPolicy();
        List<Token> refused = tokens.stream()
                .filter(token -> !against.apply(policy, token).isEmpty())
                .toList();
        List<String> settings = refused.stream()
                .flatMap(token -> against.apply(policy, token).stream())
                .distinct()
                .toList();
        return refused.isEmpty()
                ? List.of()
                : List.of(
                        "Proxmox VE will refuse the undo or rollback for %s: %s does not allow the current settings. Relax the token policy before an undo"
                                .formatted(
                                        Access.names(
                                                refused.stream().map(Token::id).toList()),
                                        TokenPolicy.describe(settings)));
    }

    /** The same change, but its undo is skipped while the token has privilege separation. */
    static Change.Run keptWhileSeparated(Change.Run change, Principal token) {
        String undo = change.undo().startsWith(HAS) ? change.undo().substring(HAS.length()) : change.undo();
        return new Change.Run(
                        change.command(),
                        change.purpose(),
                        HAS + "has token %s 4 1 || %s".formatted(Shell.quote(token.id()), undo),
                        List.of(),
                        TIMEOUT)
                .declaring(change.effects());
    }

    /** Removes the ACL entries first, because pveum would leave them for a new token of the same name. */
    public static Change.Run removeToken(Token token, List<Grant> entries) {
        Principal subject = Principal.token(token.id());
        String remove = Stream.concat(
                        entries.stream().map(PveumAdvice::deleteAcl),
                        Stream.of(Pveum.removeToken(token.user(), token.name())))
                .collect(Collectors.joining(" &&\n  "));
        String options = "--privsep %d --expire %d%s"
                .formatted(
                        token.separated() ? 1 : 0,
                        token.expires(),
                        token.comment().isEmpty() ? "" : " --comment " + Shell.quote(token.comment()));
        // The new secret is printed once and must be discarded. Comments are UTF-8; the rest is ASCII.
        String add = "has token %s || %s%s >/dev/null"
                .formatted(Shell.quote(token.id()), Pveum.LOCALE, Pveum.addToken(token.user(), token.name(), options));
        String restore = Stream.concat(
                        Stream.of("{ %s; }".formatted(add)),
                        entries.stream()
                                .map(grant ->
                                        PveumAdvice.addAcl(grant.path(), subject, grant.role(), grant.propagate())))
                .collect(Collectors.joining(" &&\n  "));
        String undo = withHasFunction("! has user %s || {\n  %s; }".formatted(Shell.quote(token.user()), restore));
        return new Change.Run(
                        // Use the node's clock, so that a wrong clock on the controller cannot remove a valid token.
                        HAS
                                + "! has token %1$s 3 %2$d || [ \"$(date +%%s)\" -le %2$d ] || {\n  %3$s; }"
                                        .formatted(Shell.quote(token.id()), token.expires(), remove),
                        Clean.line("remove the expired token " + token.id(), SAVED_PLAN_PURPOSE_LENGTH),
                        new UndoScript(
                                        "recreate the expired token %s, without its former secret"
                                                .formatted(token.id()),
                                        undo)
                                .text(),
                        List.of(),
                        TIMEOUT)
                .declaring(AccessEdits.remove(subject));
    }

    /**
     * Sets a token's expiry.
     *
     * @param expires seconds since 1970
     */
    public static Change.Run expire(Token token, long expires) {
        // Use the node's clock here too: an expiry in the past would break the token's clients immediately.
        return run(
                        "[ \"$(date +%%s)\" -ge %d ] || %s".formatted(expires, expiry(token, token.expires(), expires)),
                        "set token %s to expire on %s".formatted(token.id(), Access.day(expires)),
                        expiry(token, expires, token.expires()))
                .declaring(AccessEdits.expire(token.id(), expires));
    }

    private static String expiry(Token token, long from, long to) {
        return "! has token %s 3 %d || %s >/dev/null"
                .formatted(Shell.quote(token.id()), from, PveumAdvice.modifyToken(token, "--expire " + to));
    }

    /**
     * Adds an ACL entry.
     *
     * @param existing the existing entry with the same path, subject and role, which may differ in propagation
     */
    static Change.Run addEntry(Grant wanted, Optional<Grant> existing) {
        return run(
                        modify(wanted),
                        "%s the ACL entry %s".formatted(existing.isPresent() ? "update" : "add", wanted.description()),
                        ifSubjectExists(
                                wanted.subject(),
                                existing.map(PveumFix::modify).orElseGet(() -> PveumAdvice.deleteAcl(wanted))))
                .declaring(AccessEdits.grant(wanted));
    }

    /** Removes an extra entry. Unlike with {@link #deleteEntry}, an undo always restores it. */
    static Change.Run removeEntry(Grant grant) {
        return run(
                        ifSubjectExists(grant.subject(), PveumAdvice.deleteAcl(grant)),
                        "remove the ACL entry %s".formatted(grant.description()),
                        ifSubjectExists(grant.subject(), modify(grant)))
                .declaring(AccessEdits.grant(grant).reversed());
    }

    private static String modify(Grant grant) {
        return PveumAdvice.addAcl(grant.path(), grant.subject(), grant.role(), grant.propagate());
    }

    /** pveum refuses to change entries of a nonexistent subject, and deleting a subject already removes its entries. */
    private static String ifSubjectExists(Principal subject, String command) {
        return subject.equals(Principal.user(UserConfig.ROOT))
                ? command
                : "! has %s %s || %s".formatted(subject.kind().label(), Shell.quote(subject.id()), command);
    }

    static Change.Run separate(Token token) {
        return run(
                        separation(token, 0, 1),
                        "enable privilege separation for token %s".formatted(token.id()),
                        separation(token, 1, 0))
                .declaring(AccessEdits.separate(token.id()));
    }

    private static String separation(Token token, int from, int to) {
        return "! has token %s 4 %d || %s >/dev/null"
                .formatted(Shell.quote(token.id()), from, PveumAdvice.modifyToken(token, "--privsep " + to));
    }

    /**
     * Creates a role or sets its privileges.
     *
     * @param before the current role; empty if it must be created
     */
    static Change.Run setRole(String name, SortedSet<String> privileges, Optional<Role> before) {
        String role = Shell.quote(name);
        return before.isPresent()
                ? run(
                                "! has role %s || %s".formatted(role, PveumAdvice.role("modify", name, privileges)),
                                "set the privileges of role %s to %s".formatted(name, privilegeList(privileges)),
                                "! has role %s || %s"
                                        .formatted(
                                                role,
                                                PveumAdvice.role(
                                                        "modify",
                                                        name,
                                                        before.get().privileges())))
                        .declaring(AccessEdits.role(name, privileges))
                : run(
                                "has role %s || %s".formatted(role, PveumAdvice.role("add", name, privileges)),
                                "create role %s with privileges: %s".formatted(name, privilegeList(privileges)),
                                "! has role %1$s || pveum role delete %1$s".formatted(role))
                        .declaring(AccessEdits.role(name, privileges));
    }

    private static String privilegeList(SortedSet<String> privileges) {
        return privileges.isEmpty() ? "none" : String.join(", ", privileges);
    }

    /** Rewrites a role. No effective privilege changes, so there is nothing to undo. */
    public static Change.Run writeRole(Role role) {
        return run(
                        "! has role %s || %s"
                                .formatted(
                                        Shell.quote(role.name()),
                                        PveumAdvice.role("modify", role.name(), role.privileges())),
                        "rewrite role %s with only its valid privileges".formatted(role.name()),
                        "")
                .declaring(AccessEdits.role(role.name(), role.privileges()));
    }

    /** Removes an entry on a path that no longer exists. */
    public static Change.Run deleteEntry(Grant grant, boolean restore) {
        return run(
                        PveumAdvice.deleteAcl(grant),
                        "remove the ACL entry %s".formatted(grant.description()),
                        restore
                                ? PveumAdvice.addAcl(grant.path(), grant.subject(), grant.role(), grant.propagate())
                                : "")
                .declaring(AccessEdits.grant(grant).reversed());
    }

    /** Creates a user without a password. */
    static Change.Run addUser(String user, boolean enabled, long expires, List<String> groups) {
        return create(Principal.user(user), PveumAdvice.addUser(user, enabled, expires, groups))
                .declaring(List.of(
                        AccessEdits.addUser(Principal.user(user), ""),
                        AccessEdits.setUser(user, enabled, expires, groups)));
    }

    static Change.Run addGroup(String group) {
        return create(Principal.group(group), PveumAdvice.addGroup(group)).declaring(AccessEdits.addGroup(group));
    }

    /** If the creation fails because the name was taken after the plan, the rollback must not delete that account. */
    private static Change.Run create(Principal subject, String command) {
        String kind = subject.kind().label();
        return run(
                command,
                "create %s %s".formatted(kind, subject.id()),
                ifSubjectExists(subject, "pveum %s delete %s".formatted(kind, Shell.quote(subject.id())))
                        + Change.Run.SKIP_IF_FAILED);
    }

    /** Creates the user disabled and deletes it, which removes the entries and memberships of that name. */
    public static Change.Run purgeUser(String user) {
        return run(
                        "has user %1$s || { pveum user add %1$s --enable 0 && pveum user delete %1$s; }"
                                .formatted(Shell.quote(user)),
                        "remove the entries of nonexistent user %s".formatted(user),
                        "")
                .declaring(AccessEdits.remove(Principal.user(user)));
    }

    public static Change.Run purgeGroup(String group) {
        return run(
                        "has group %1$s || { pveum group add %1$s && pveum group delete %1$s; }"
                                .formatted(Shell.quote(group)),
                        "remove the entries of nonexistent group %s".formatted(group),
                        "")
                .declaring(AccessEdits.remove(Principal.group(group)));
    }

    /** Any modification rewrites the file, and this one changes nothing else. */
    public static Change.Run rewriteConfig(String what) {
        return run("pveum user modify root@pam", "make Proxmox VE rewrite user.cfg " + what, "")
                .declaring(AccessEdits.REWRITE);
    }

    private static Change.Run run(String command, String purpose, String undo) {
        return new Change.Run(
                withHasFunction(command),
                Clean.line(purpose, SAVED_PLAN_PURPOSE_LENGTH),
                withHasFunction(undo),
                List.of(),
                TIMEOUT);
    }

    private static String withHasFunction(String command) {
        return command.startsWith("pveum ") || command.isEmpty() ? command : HAS + command;
    }

    /** Returns the names that are unsafe in a command. */
    public static List<String> unsafeNames(List<String> names) {
        return names.stream().filter(name -> !isSafe(name)).toList();
    }

    public static List<String> unsafeTokens(List<Token> tokens) {
        List<String> unsafeNames = new ArrayList<>();
        tokens.stream().filter(token -> !isSafe(token)).forEach(token -> unsafeNames.add(token.id()));
        return unsafeNames;
    }

    /** Whether the members run different releases, so that a privilege unknown to one may be valid on another. */
    public static boolean haveDifferentReleases(Access access) {
        return access.facts().values().stream()
                        .map(facts -> facts.files().config().release())
                        .distinct()
                        .count()
                > 1;
    }
}
