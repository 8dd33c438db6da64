package holdfast.operation.access;

import holdfast.base.text.Clean;
import holdfast.model.access.AccessFiles;
import holdfast.model.access.Principal;
import holdfast.model.access.UserConfig;
import holdfast.model.accounts.Account;
import holdfast.model.accounts.Accounts;
import holdfast.model.accounts.NodeKeys;
import holdfast.model.policy.Policy;
import holdfast.model.record.AccessEvents;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.RootSession;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Who has access to a node: the attributes of each subject, such as {@code account bob} or {@code token ci@pve!build}.
 * Nodes store these names, so they must not change.
 */
public final class AccessState {

    /** This text is stored and compared, so its limit must not change. */
    private static final int STORED_TEXT_LENGTH = 2000;

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_COMMENT_LENGTH = 60;

    static final String ACCOUNT = AccessEvents.ACCOUNT;
    static final String USER = AccessEvents.USER;
    static final String TOKEN = AccessEvents.TOKEN;
    static final String ENTRY = "ACL entry ";

    /** The files that could not be read. Their keys are missing from the state. */
    static final String UNREAD = "unread files";

    static final String KEY = AccessEvents.KEY;
    static final String GROUP = "group ";
    static final String ACTIVE = AccessEvents.ACTIVE;
    static final String ROOT = "root access";
    static final String YES = AccessEvents.YES;
    static final String NO = "no";

    private final SortedMap<String, Map<String, String>> subjects = new TreeMap<>();

    /**
     * Reads the state.
     *
     * @param withUsers whether to include the users, tokens and permissions of Proxmox VE
     */
    public static Reading<AccessState> read(RootSession session, Policy policy, boolean withUsers) {
        Probe<AccessState> linux = Probe.both(Accounts.probe(policy), NodeKeys.probe(List.of()), AccessState::of);
        Probe<AccessState> all =
                withUsers ? Probe.both(linux, AccessFiles.PROBE, (state, files) -> state.with(files.config())) : linux;
        try {
            return all.read(session.read(all.commands().distinct().toList()));
        } catch (NodeException e) {
            return new Reading.Unknown<>(e.why());
        }
    }

    private static AccessState of(Accounts accounts, NodeKeys keys) {
        AccessState state = new AccessState();
        Set<String> privileged = accounts.privileged();
        for (Account account : accounts.all()) {
            String subject = ACCOUNT + account.name();
            state.put(subject, ACTIVE, account.isExpired() ? NO : YES)
                    .put(subject, "expiry date", account.expires())
                    .put(subject, ROOT, privileged.contains(account.name()) ? YES : NO);
            // Separate subjects, so that the owner can set a password or choose a shell without blocking an undo.
            if (account.password() == Account.Password.LOCKED) {
                state.put("password of " + account.name(), "locked", YES);
            }
            if (!account.hasShell()) {
                state.put("login shell of " + account.name(), "disabled", YES);
            }
        }
        keys.authorized()
                .forEach(key -> key.accounts()
                        .forEach(name -> state.put(ACCOUNT + name, KEY + key.fingerprint(), key.comment())));
        Stream.concat(keys.gaps().stream(), keys.unread().stream()).forEach(file -> state.put(UNREAD, file, ""));
        return state;
    }

    private AccessState with(UserConfig config) {
        config.users()
                .values()
                .forEach(user -> put(USER + user.id(), ACTIVE, user.enabled() ? YES : NO)
                        .put(USER + user.id(), "expiry date", Long.toString(user.expires())));
        config.groups()
                .values()
                .forEach(group -> group.members().forEach(member -> put(USER + member, GROUP + group.name(), YES)));
        // The expiry and the comment distinguish a new token with the same name.
        config.tokens()
                .values()
                .forEach(token -> put(TOKEN + token.id(), "expiry date", Long.toString(token.expires()))
                        .put(TOKEN + token.id(), "privilege separation", token.separated() ? YES : NO)
                        .put(TOKEN + token.id(), "comment", token.comment()));
        config.roles().values().stream()
                .filter(role -> !role.builtIn())
                .forEach(role -> put("role " + role.name(), "privileges", String.join(",", role.privileges())));
        config.grants()
                .forEach(grant -> put(
                        ENTRY + "%s on %s for %s".formatted(grant.role(), grant.path(), grant.subject()),
                        "propagation",
                        grant.propagate() ? YES : NO));
        return this;
    }

    /** Cleans the text, which comes from a node. */
    AccessState put(String subject, String attribute, String value) {
        subjects.computeIfAbsent(clean(subject), _ -> new TreeMap<>()).put(clean(attribute), clean(value));
        return this;
    }

    private static String clean(String text) {
        return Clean.line(text.replace('\t', ' '), STORED_TEXT_LENGTH).strip();
    }

    AccessState withoutKeys(Set<String> fingerprints) {
        AccessState rest = new AccessState();
        subjects.forEach((subject, attributes) -> rest.subjects.put(subject, new TreeMap<>(attributes)));
        rest.subjects.values().forEach(attributes -> fingerprints.forEach(key -> attributes.remove(KEY + key)));
        return rest;
    }

    Map<String, Map<String, String>> attributesBySubject() {
        return subjects;
    }

    Set<String> subjects() {
        return subjects.keySet();
    }

    /** Returns the tokens, ACL entries and members that the deletion of a user or group would change. */
    public List<String> dependents(Principal deleted) {
        return subjects().stream()
                .filter(subject -> subject.startsWith(TOKEN + deleted + "!")
                        || (subject.startsWith(ENTRY) && subject.endsWith(" " + deleted))
                        || is(subject, GROUP + deleted.id()))
                .toList();
    }

    /** Empty if the subject does not exist. */
    Map<String, String> of(String subject) {
        return subjects.getOrDefault(subject, new TreeMap<>());
    }

    boolean is(String subject, String attribute) {
        return YES.equals(of(subject).get(attribute));
    }

    public boolean exists(String account) {
        return !of(ACCOUNT + account).isEmpty();
    }

    public boolean isActive(String account) {
        return is(ACCOUNT + account, ACTIVE);
    }

    public boolean accepts(String account, String fingerprint) {
        return of(ACCOUNT + account).containsKey(KEY + fingerprint);
    }

    /** Returns the fingerprints of an account's keys. */
    public List<String> keys(String account) {
        return of(ACCOUNT + account).keySet().stream()
                .filter(attribute -> attribute.startsWith(KEY))
                .map(attribute -> attribute.substring(KEY.length()))
                .toList();
    }

    /** Returns the fingerprint and the comment. */
    public String describe(String account, String fingerprint) {
        String comment = of(ACCOUNT + account).getOrDefault(KEY + fingerprint, "");
        return fingerprint
                + (comment.isEmpty() ? "" : " (%s)".formatted(Clean.line(comment, SAVED_PLAN_COMMENT_LENGTH)));
    }
}
