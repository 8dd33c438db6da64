package holdfast.operation.access;

import static holdfast.operation.access.AccessState.ACCOUNT;
import static holdfast.operation.access.AccessState.ACTIVE;
import static holdfast.operation.access.AccessState.ENTRY;
import static holdfast.operation.access.AccessState.GROUP;
import static holdfast.operation.access.AccessState.ROOT;
import static holdfast.operation.access.AccessState.TOKEN;
import static holdfast.operation.access.AccessState.USER;

import holdfast.base.text.Shell;
import holdfast.model.policy.GuardedEntry;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.DiskFlush;
import holdfast.model.record.AccessEvents;
import holdfast.model.record.AttributeRow;
import holdfast.model.record.EntryChange;
import holdfast.operation.journal.Entry;
import holdfast.remote.cached.AccessEvent;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Effect;
import holdfast.remote.session.RootSession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The Linux accounts and the Proxmox VE users, tokens and ACL entries that a run changed on a node, before and after it.
 * The node stores this record. It is measured, so it covers every kind of step.
 *
 * @param isMeasured false if it was derived from the plan of a run that stored none, and has only some attributes
 */
public record AccountChanges(AccessState before, AccessState after, boolean isMeasured) {

    static final String HEADER = "version 1";

    private static final Duration LIMIT = Duration.ofSeconds(20);

    /** Measures a change. A failure is ignored, because the run's plan then stands in for the record. */
    public record Start(Policy policy, boolean withUsers, Optional<AccessState> before) {

        public static Start of(RootSession session, Policy policy, boolean withUsers) {
            return new Start(
                    policy,
                    withUsers,
                    AccessState.read(session, policy, withUsers).toOptional());
        }

        /** Returns the state before the change in the format of the record, for a run that finishes it later. */
        public Optional<String> text() {
            return before.map(state -> new AccountChanges(state, new AccessState(), true).text());
        }

        /** Reverses {@link #text}. */
        public static Start parse(String text, Policy policy, boolean withUsers) {
            return new Start(
                    policy,
                    withUsers,
                    AccountChanges.parse(text.lines().toList()).map(AccountChanges::before));
        }

        /** Returns what has changed since the start, and stores it in the run's directory on the node. */
        public Optional<AccountChanges> finish(RootSession session, String directory) {
            Optional<AccountChanges> changes = Optional.empty();
            try {
                if (before.isPresent()
                        && AccessState.read(session, policy, withUsers) instanceof Reading.Known<AccessState>(var after)
                        && before.get().of(AccessState.UNREAD).equals(after.of(AccessState.UNREAD))) {
                    changes = Optional.of(between(before.get(), after));
                    session.run(
                            DiskFlush.FUNCTIONS
                                    + "umask 077; cd %s && printf %%s %s >.access && flush .access && mv -T .access access && flush ."
                                            .formatted(
                                                    Shell.quote(directory),
                                                    Shell.quote(changes.get().text())),
                            LIMIT,
                            1000);
                }
            } catch (NodeException e) {
                // The change itself is already confirmed.
                return changes;
            }
            return changes;
        }
    }

    /** Whether these commands can change the users of Proxmox VE. */
    public static boolean changesUsers(List<Entry.CommandChange> commands) {
        return commands.stream()
                .flatMap(step -> step.effects().stream())
                .map(Effect::kind)
                .anyMatch(Effect.Kind::mayEditUsers);
    }

    static AccountChanges between(AccessState before, AccessState after) {
        AccountChanges changed = new AccountChanges(new AccessState(), new AccessState(), true);
        for (String subject : new AccountChanges(before, after, true).subjects()) {
            if (!before.of(subject).equals(after.of(subject))) {
                before.of(subject).forEach((attribute, value) -> changed.before.put(subject, attribute, value));
                after.of(subject).forEach((attribute, value) -> changed.after.put(subject, attribute, value));
            }
        }
        return changed;
    }

    /** Each line has {@code -} for before or {@code +} for after, the subject, an attribute and its value. */
    String text() {
        StringBuilder text = new StringBuilder(HEADER + "\n");
        for (String subject : subjects()) {
            before.of(subject)
                    .forEach((name, value) -> text.append(String.join("\t", "-", subject, name, value + "\n")));
            after.of(subject)
                    .forEach((name, value) -> text.append(String.join("\t", "+", subject, name, value + "\n")));
        }
        return text.toString();
    }

    /** Returns empty if a line is not valid. */
    static Optional<AccountChanges> parse(List<String> lines) {
        if (lines.isEmpty() || !lines.getFirst().equals(HEADER)) {
            return Optional.empty();
        }
        AccountChanges record = new AccountChanges(new AccessState(), new AccessState(), true);
        for (String line : lines.subList(1, lines.size())) {
            Optional<AttributeRow> parsed = AttributeRow.parse(List.of(line.split("\t", -1)));
            if (parsed.isEmpty()) {
                return Optional.empty();
            }
            AttributeRow row = parsed.get();
            (row.isAfter() ? record.after : record.before).put(row.subject(), row.attribute(), row.value());
        }
        return Optional.of(record);
    }

    public SortedSet<String> subjects() {
        SortedSet<String> all = new TreeSet<>(before.subjects());
        all.addAll(after.subjects());
        return all;
    }

    /** Returns the names of the Linux accounts among the subjects. */
    public List<String> accounts() {
        return subjects().stream()
                .filter(subject -> subject.startsWith(ACCOUNT))
                .map(subject -> subject.substring(ACCOUNT.length()))
                .toList();
    }

    /** Returns how a subject differs from what this run left; empty also if it has its earlier state again. */
    public List<String> differences(String subject, AccountChanges undone, AccessState now) {
        Map<String, String> left = after.of(subject);
        Map<String, String> present = now.of(subject);
        if (present.equals(left) || present.equals(undone.before.of(subject))) {
            return List.of();
        }
        if (present.isEmpty() || left.isEmpty()) {
            return List.of(present.isEmpty() ? "removed" : "created");
        }
        return Stream.concat(left.keySet().stream(), present.keySet().stream())
                .distinct()
                .filter(name -> !Objects.equals(left.get(name), present.get(name)))
                .map(name -> !left.containsKey(name)
                        ? name + " added"
                        : !present.containsKey(name)
                                ? name + " removed"
                                : "%s: was %s, is %s".formatted(name, left.get(name), present.get(name)))
                .toList();
    }

    /** Adds what a record from a plan lacks: the root access and the other keys that its accounts have now. */
    public void complete(AccessState now) {
        for (String subject : isMeasured
                ? List.<String>of()
                : accounts().stream().map(ACCOUNT::concat).toList()) {
            now.of(subject).forEach((name, value) -> {
                boolean isUnchanged = Objects.equals(
                        before.of(subject).get(name), after.of(subject).get(name));
                if (isUnchanged && (name.startsWith(AccessState.KEY) || (name.equals(ROOT) && now.is(subject, ROOT)))) {
                    before.put(subject, name, value);
                    after.put(subject, name, value);
                }
            });
        }
    }

    /** Returns the record as if these keys had never been authorized. */
    public AccountChanges withoutKeys(Set<String> fingerprints) {
        if (fingerprints.isEmpty()) {
            return this;
        }
        AccessState from = before.withoutKeys(fingerprints);
        AccessState to = after.withoutKeys(fingerprints);
        return isMeasured ? between(from, to) : new AccountChanges(from, to, false);
    }

    /** Returns the accesses that have ended or begun. */
    public List<AccessEvent> events(String run, ConfigChange.Kind cause) {
        return AccessEvents.of(run, cause, before.attributesBySubject(), after.attributesBySubject());
    }

    /** Returns the keys that accounts have received or lost. */
    List<EntryChange> keyChanges() {
        List<EntryChange> changes = new ArrayList<>();
        for (String account : accounts()) {
            for (String key : addedKeys(account)) {
                changes.add(new EntryChange("", GuardedEntry.ofKey(account, key), /* hasEnded= */ false));
            }
            for (String key : reversed().addedKeys(account)) {
                changes.add(new EntryChange("", GuardedEntry.ofKey(account, key), /* hasEnded= */ true));
            }
        }
        return changes;
    }

    public AccountChanges reversed() {
        return new AccountChanges(after, before, isMeasured);
    }

    /** Whether an account exists only after the run. */
    public boolean created(String account) {
        return after.exists(account) && !before.exists(account);
    }

    /** Whether an account can become root only after the run. */
    public boolean gaveRootAccess(String account) {
        return after.is(ACCOUNT + account, ROOT) && !before.is(ACCOUNT + account, ROOT);
    }

    /** Returns the keys that an account has only after the run. */
    public List<String> addedKeys(String account) {
        return after.keys(account).stream()
                .filter(key -> !before.accepts(account, key))
                .toList();
    }

    /**
     * Describes each access that exists only after the run.
     *
     * @param withTokens false to omit new tokens and their ACL entries
     */
    public List<String> gained(boolean withTokens) {
        List<String> lines = new ArrayList<>();
        accounts().forEach(account -> gainedBy(account).ifPresent(lines::add));
        for (String subject : after.subjects()) {
            boolean isNew = before.of(subject).isEmpty();
            if (subject.startsWith(USER)) {
                if (after.is(subject, ACTIVE) && !before.is(subject, ACTIVE)) {
                    lines.add("logins to Proxmox VE as " + subject.substring(USER.length()));
                }
                after.of(subject).keySet().stream()
                        .filter(attribute -> attribute.startsWith(GROUP) && !before.is(subject, attribute))
                        .forEach(group -> lines.add("the membership of the %s in the %s".formatted(subject, group)));
            } else if (isNew
                    && (subject.startsWith(TOKEN) || subject.startsWith(ENTRY))
                    && (withTokens || !isOfNewToken(subject))) {
                lines.add("the " + subject);
            }
        }
        return lines;
    }

    private boolean isOfNewToken(String subject) {
        String token = TOKEN + subject.substring(subject.lastIndexOf(' ') + 1);
        return before.of(token).isEmpty() && !after.of(token).isEmpty();
    }

    private Optional<String> gainedBy(String account) {
        String subject = ACCOUNT + account;
        boolean isRoot = after.is(subject, ROOT);
        boolean isOpened = !before.isActive(account) || (isRoot && !before.is(subject, ROOT));
        List<String> keys = (isOpened ? after.keys(account) : addedKeys(account))
                .stream().map(key -> after.describe(account, key)).toList();
        // A package's new system account has neither keys nor root access.
        boolean hasLogin = isOpened && (isRoot || before.exists(account));
        return after.isActive(account) && (hasLogin || !keys.isEmpty())
                ? Optional.of(Change.Gain.describe(account, isRoot, isOpened, keys))
                : Optional.empty();
    }
}
