package holdfast.operation.fix.undo;

import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.model.access.Principal;
import holdfast.model.accounts.AccessRule;
import holdfast.operation.access.AccessHistory;
import holdfast.operation.access.AccessState;
import holdfast.operation.access.AccountChanges;
import holdfast.operation.access.AccountChangesFromPlan;
import holdfast.operation.access.Reversal;
import holdfast.operation.fix.node.NodeScript;
import holdfast.operation.fix.plan.AccessSummary;
import holdfast.operation.fix.plan.JournaledAccessRules;
import holdfast.operation.fix.plan.PlanException;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.journal.Entry;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Effect;
import holdfast.remote.session.RootSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Refuses the undo of a confirmed change that is already undone, or whose accounts and permissions have changed since. */
final class UndoGuard {

    private static final Pattern NO_ROOT_LOGIN = Pattern.compile("(?im)^\\h*PermitRootLogin\\h+no\\b");

    private final String run;
    private final Entry.Planned entry;
    private final Stage stage;
    private final Assignment node;
    private final RootSession session;
    private final AccessHistory history;
    private final Optional<AccessHistory.Run> own;

    UndoGuard(String run, Entry.Planned entry, Stage stage, Assignment node, RootSession session)
            throws NodeException, PlanException {
        this.run = run;
        this.entry = entry;
        this.stage = stage;
        this.node = node;
        this.session = session;
        // A file is compared by its content, so it can be restored without the records.
        Reading<AccessHistory> read = AccessHistory.read(session);
        this.history = entry.commands().isEmpty()
                ? read.orElse(new AccessHistory(List.of()))
                : known(read, "the records in " + NodeScript.BASE);
        // The token commands have one record for all stages.
        this.own = history.named(NodeScript.state(run, stage))
                .or(() ->
                        history.named(run).filter(one -> one.record().command().startsWith("token ")));
    }

    void requireInEffect() throws PlanException {
        Optional<AccessHistory.Run> undo = own.flatMap(history::undoOf);
        if (undo.isPresent()) {
            throw new PlanException(
                    "%s has already undone this change".formatted(undo.get().describe()),
                    Advice.holdfast("list the runs of all operators", "history --from-nodes"));
        }
    }

    /** Whether the node's records show that another run was undone. */
    boolean isUndone(String other) {
        return history.named(NodeScript.state(other, stage))
                .flatMap(history::undoOf)
                .isPresent();
    }

    /** Returns how the undo changes access, or refuses it. The {@code withheld} keys are not restored, and do not count. */
    AccessSummary access(Set<String> withheld) throws PlanException {
        AccountChanges change = own.flatMap(AccessHistory.Run::access)
                .filter(AccountChanges::isMeasured)
                .orElseGet(() -> AccountChangesFromPlan.of(entry))
                .withoutKeys(withheld);
        boolean wasClosed = closesRoot(entry, Entry.FileChange::before);
        boolean isClosed = closesRoot(entry, Entry.FileChange::after);
        // Root's sources may not be recorded, as for a user's check file.
        boolean switchesRoot = wasClosed != isClosed
                && JournaledAccessRules.reversed(entry).values().stream()
                        .noneMatch(recorded -> recorded.has(AccessRule.Layer.ROOT_LOGIN));
        if (change.subjects().isEmpty() && !switchesRoot && created().isEmpty()) {
            return AccessSummary.NONE;
        }
        Reading<AccessState> now =
                AccessState.read(session, node.policy(), AccountChanges.changesUsers(entry.commands()));
        for (String subject : change.subjects()) {
            requireUnchanged(subject, change, now, withheld);
        }
        requireUnused(change, now);
        requireLogin(change);
        now.ifKnown(change::complete);
        List<String> gains = new ArrayList<>(change.reversed().gained(/* withTokens= */ false));
        List<String> ends = new ArrayList<>(change.gained(/* withTokens= */ true));
        if (switchesRoot) {
            List<String> keys = now.stream()
                    .flatMap(state -> state.keys("root").stream().map(key -> state.describe("root", key)))
                    .toList();
            (isClosed ? gains : ends)
                    .add("SSH login as root from outside the cluster, with root's password where sshd accepts it"
                            + (keys.isEmpty() ? "" : ", and with the SSH keys: " + String.join(", ", keys)));
        }
        return new AccessSummary(
                gains,
                ends,
                List.of(),
                now.toOptional()
                        .filter(state -> !change.subjects().isEmpty())
                        .map(state -> new Reversal(change, state)));
    }

    static boolean closesRoot(String text) {
        return NO_ROOT_LOGIN.matcher(text).find();
    }

    static boolean closesRoot(Entry.Planned entry, Function<Entry.FileChange, Optional<String>> version) {
        return entry.files().stream()
                .flatMap(file -> version.apply(file).stream())
                .map(Undoer::text)
                .anyMatch(UndoGuard::closesRoot);
    }

    private void requireUnchanged(String subject, AccountChanges change, Reading<AccessState> now, Set<String> withheld)
            throws PlanException {
        Optional<AccessHistory.Run> later = own.flatMap(one -> history.later(one, subject, withheld));
        List<String> differences = !change.isMeasured()
                ? List.of()
                : history.left(run, subject)
                        .orElse(change)
                        .withoutKeys(withheld)
                        .differences(subject, change, known(now, "the " + subject));
        if (later.isPresent() || !differences.isEmpty()) {
            throw new PlanException(
                    "the %s has changed since run %s, %s"
                            .formatted(
                                    subject,
                                    run,
                                    later.map(other -> "in " + other.describe())
                                            .orElseGet(() -> "with these differences: " + Plural.list(differences, 5))),
                    later.map(other -> "undo the later run first if you no longer need its changes")
                            .orElse("reverse that change first if it is no longer needed"),
                    Advice.or("keep it, and reach the state that you want with the policy and 'holdfast fix'"));
        }
    }

    /** The users and groups that the fix of an access list has created. */
    private List<Principal> created() {
        return entry.commands().stream()
                .flatMap(step -> step.effects().stream())
                .filter(effect -> effect.applies(Effect.Kind.USER_SETTINGS) || effect.applies(Effect.Kind.GROUP))
                .map(effect -> effect.kind() == Effect.Kind.GROUP
                        ? Principal.group(effect.name())
                        : Principal.user(effect.name()))
                .toList();
    }

    /** Proxmox VE deletes an account together with everything that was added to it since. */
    private void requireUnused(AccountChanges change, Reading<AccessState> now) throws PlanException {
        for (Principal account : created()) {
            List<String> later = new ArrayList<>(known(now, "user.cfg").dependents(account));
            later.removeAll(change.subjects());
            if (!later.isEmpty()) {
                throw new PlanException(
                        "the undo would delete %s, which has gained since run %s: %s"
                                .formatted(Clean.line(account.toString(), TextSize.NAME), run, Plural.list(later, 5)),
                        "reverse those additions first if they are no longer needed");
            }
        }
    }

    /** The undo of the account stage logs in with another account, which {@link HandoverUndo} ensures. */
    private void requireLogin(AccountChanges change) throws PlanException {
        LoginUsed login = session.login();
        Optional<String> key = login.key().filter(change.addedKeys(login.user())::contains);
        if (stage != Stage.ACCOUNT && key.isPresent()) {
            throw new PlanException(
                    "the undo would remove the key %s, with which holdfast logs in as %s"
                            .formatted(key.get(), login.user()),
                    "log in with another key, or as another administrator: --private-key FILE");
        }
    }

    private <T> T known(Reading<T> reading, String what) throws PlanException {
        return switch (reading) {
            case Reading.Known<T>(var value) -> value;
            case Reading.Unknown<T>(var why) ->
                throw new PlanException(
                        "%s on %s could not be read, so later changes are unknown: %s"
                                .formatted(what, entry.node(), Clean.line(why, TextSize.VALUE)),
                        "resolve the error, then try again");
        };
    }
}
