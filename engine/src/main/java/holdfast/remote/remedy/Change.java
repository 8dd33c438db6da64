package holdfast.remote.remedy;

import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One action of a fix. The engine applies them in this order: files that take effect only when a service reads them,
 * validations of the merged configuration, files that take effect immediately and commands, and finally reloads.
 */
public sealed interface Change {

    /** This text is compared with a saved plan, so its limit must not change. */
    int SAVED_PLAN_SUMMARY_LENGTH = 200;

    /** Declares that a command or reload, and its undo, cannot cost a cluster member its vote. */
    default Change keepingVote() {
        return this;
    }

    /** Returns the purpose of a step that has only this text, such as its command, to describe it. */
    static String brief(String text) {
        return Clean.line(text.replace('\n', ' '), SAVED_PLAN_SUMMARY_LENGTH);
    }

    /** The files that it writes or replaces. */
    default Stream<String> paths() {
        return switch (this) {
            case WriteFile write -> Stream.of(write.path());
            case EditFile edit -> Stream.of(edit.path());
            case Run run -> run.touches().stream();
            default -> Stream.empty();
        };
    }

    /**
     * A query that runs on the failed node while the plan is made, and changes nothing. It can refuse its own fix, so
     * that the fix neither harms a user nor rolls back the node's other fixes.
     *
     * @param command POSIX shell text; empty if the scan already knows who loses an access
     * @param why the reason for the refusal, or the access that ends
     * @param instead what lets the fix proceed, or the policy entries that keep the access
     * @param keeping returns the fix that keeps the listed users working
     */
    record Precondition(
            Kind kind,
            String command,
            String why,
            Advice instead,
            Optional<Function<List<String>, Remedy>> keeping,
            Identity identity)
            implements Change {

        /**
         * How a saved plan recognizes the access that ends.
         *
         * @param keys one for each user, without counts and times; empty for the sentence with each line of the output
         * @param byFirstWord whether only the first word of such a line identifies the user
         */
        public record Identity(List<String> keys, boolean byFirstWord) {
            public static final Identity TEXT = of(List.of());

            /** For a line that depends on the operator, and that a saved plan therefore does not compare. */
            public static final Identity NONE = of(List.of(""));

            public static final Identity FIRST_WORD = new Identity(List.of(), true);

            public static Identity of(List<String> keys) {
                return new Identity(keys, false);
            }

            public static Identity of(String access, Collection<String> users) {
                return of(users.stream().map(user -> access + ": " + user).toList());
            }
        }

        public Precondition(
                Kind kind,
                String command,
                String why,
                CharSequence instead,
                Optional<Function<List<String>, Remedy>> keeping) {
            this(kind, command, why, Advice.of(instead), keeping, Identity.TEXT);
        }

        /** How the command's result is used. */
        public enum Kind {
            /** The fix is refused unless the command exits with 0. */
            SUCCEEDS,
            /** The command prints one user per line. The fix is refused if there is one, or if the command fails. */
            UNUSED,
            /** The command prints one user per line. The plan and its summary name them, and the fix proceeds. */
            ENDS_ACCESS
        }

        public Precondition(Kind kind, String command, String why, CharSequence instead) {
            this(kind, command, why, instead, Optional.empty());
        }

        public Precondition(String command, String why, CharSequence instead) {
            this(Kind.SUCCEEDS, command, why, instead);
        }

        /** For a side effect of a fix: refuses it while something that it restricts or removes has a user. */
        public static Precondition unused(String listUsers, String why, CharSequence instead) {
            return new Precondition(Kind.UNUSED, listUsers, why, instead);
        }

        /** For a side effect that a fix can avoid: plans it again for the lines that the command prints. */
        public static Precondition keeps(String listUsers, String why, Function<List<String>, Remedy> keeping) {
            return new Precondition(Kind.UNUSED, listUsers, why, "try again", Optional.of(keeping));
        }

        /** For the purpose of a fix: names the users that lose an access, such as "SSH password logins". */
        public static Precondition ends(String access, String listUsers) {
            return new Precondition(Kind.ENDS_ACCESS, listUsers, access, "");
        }

        /** As {@link #ends(String, String)}, for users that the scan already found. There must be at least one. */
        public static Precondition ends(String access, Collection<String> users) {
            return ends(naming(access, users), "").identifiedBy(Identity.of(access, users));
        }

        /** Adds the policy entries that keep the access. The plan then names it first. */
        public Precondition keptBy(Advice entries) {
            return new Precondition(kind, command, why, entries, keeping, identity);
        }

        public Precondition identifiedBy(Identity other) {
            return new Precondition(kind, command, why, instead, keeping, other);
        }

        /** Appends the users to a sentence. */
        public static String naming(String sentence, Collection<String> users) {
            return sentence + ": " + Plural.list(users, 20);
        }
    }

    /**
     * A read-only command that must exit with 0 on every affected node before the fix is confirmed; otherwise its output
     * is the error message. It is repeated while the change settles.
     */
    record Verify(String command) implements Change {}

    /**
     * Declares a time in the commands that depends on the day of the run. A saved plan compares the lifetime instead.
     *
     * @param end in seconds since the epoch
     */
    record Lifetime(long end, Duration length) implements Change {}

    /** Describes the other changes for the plan. Nothing is run for it. */
    non-sealed interface Description extends Change {}

    /** A general remark, which only a verbose plan shows. */
    record Caveat(String text) implements Description {}

    /** Marks a check file's {@code run} or {@code reload} step that does not say whether it keeps the member's vote. */
    record UndeclaredVote() implements Description {}

    /**
     * Declares that the check can still fail after the other changes, so that its result does not verify them.
     *
     * @param rest what the fix leaves for a decision
     */
    record Incomplete(Optional<Remedy.Refused> rest) implements Description {}

    /** Declares that the fix keeps a setting that is stricter than the policy. A reconciliation replaces such a fix. */
    record KeepsStricter() implements Description {}

    /** Names a file that may have settings of the owner, which the change discards. The plan always shows its diff. */
    record ShowDiff(String path) implements Description {}

    /** Names an access that the other changes give. Nothing is run for it, and the plan's summary shows it. */
    record Gain(String access) implements Description {

        /**
         * Describes the access of an account, or of some of its keys.
         *
         * @param isAccount whether the entire account is concerned, and not only these keys
         */
        public static String describe(String account, boolean isRoot, boolean isAccount, Collection<String> keys) {
            String access = !isRoot
                    ? "logins as " + account
                    : account.equals("root")
                            ? "root access"
                            : "root access %s %s".formatted(isAccount ? "for the account" : "through", account);
            return keys.isEmpty()
                    ? access
                    : "%s %s the SSH keys: %s".formatted(access, isAccount ? "with" : "for", String.join(", ", keys));
        }
    }

    /**
     * Writes a file that holdfast owns, rendered from a template. It takes effect with a {@link Reload}.
     *
     * @param path absolute, on the node
     * @param template below {@code templates/}, without {@code .ftl}
     * @param model the values that the template may use
     */
    record WriteFile(String path, String template, Record model) implements Change {}

    /** The model of a {@link WriteFile} with logins that a custom template must not leave out. */
    interface Admitting {
        /** Describes the logins that this content does not admit. */
        List<String> notAdmittedBy(String text);
    }

    /** The model of a {@link WriteFile} whose text is only a part of a file that administrators also edit. */
    interface Merging {
        /** Returns the file's content with the rendered text. */
        String merge(String current, String rendered);

        /** The equivalent manual step. */
        String manual();
    }

    /**
     * Edits a file that administrators also edit.
     *
     * @param path the absolute path on the node; a file in {@code /etc/pve} is cluster-wide unless it is in
     *     {@code /etc/pve/nodes}
     * @param edit the edit to apply
     * @param live whether the edit takes effect immediately, so that it must wait until everything else is validated
     *     and the rollback timer is armed
     * @param manual the equivalent manual steps, one per line
     */
    record EditFile(String path, Edit edit, boolean live, String manual) implements Change {
        public EditFile(String path, Edit edit, boolean live) {
            this(path, edit, live, "in %s: %s".formatted(path, edit.purpose()));
        }

        public EditFile manual(String typed) {
            return new EditFile(path, edit, live, typed);
        }
    }

    /** Returns an edit that takes effect immediately, and therefore waits for the rollback timer. */
    static EditFile editLive(String path, Edit edit) {
        return new EditFile(path, edit, /* live= */ true);
    }

    /**
     * A command that must exit with 0 before anything takes effect; otherwise its output is the error message.
     *
     * @param command POSIX shell text, with every external value quoted by {@code Shell.quote}
     * @param purpose what is validated, as a noun phrase
     * @param manual the equivalent manual command; empty if none is needed
     */
    record Validate(String command, String purpose, String manual) implements Change {
        public Validate(String command, String purpose) {
            this(command, purpose, command);
        }

        public Validate manual(String typed) {
            return new Validate(command, purpose, typed);
        }
    }

    /**
     * A command that changes the node. It must be idempotent.
     *
     * @param command POSIX shell text, as above
     * @param purpose what it does, in the imperative
     * @param undo the shell text that reverses it, run after the files are restored; empty if restoring the files is
     *     enough
     * @param touches the files that the command replaces; they are backed up on the node and restored in a rollback
     * @param limit the timeout
     * @param manual the equivalent manual command, without the guards
     * @param keepsVote see {@link #keepingVote}
     * @param loads see {@link Advice#loading}
     */
    record Run(
            String command,
            String purpose,
            String undo,
            List<String> touches,
            Duration limit,
            String manual,
            boolean keepsVote,
            List<Effect> effects,
            ServiceLoads loads)
            implements Change {
        /**
         * Ends an undo that expects its command to have succeeded, as rmdir does after mkdir. If both fail, the rollback
         * completes with a note and does not keep the node locked.
         */
        public static final String UNLESS_FAILED = "\n# may fail if the step failed";

        /** Ends an undo that would remove what made its command fail. The rollback then prints a note instead. */
        public static final String SKIP_IF_FAILED = "\n# skip if the step failed";

        public Run {
            touches = List.copyOf(touches);
        }

        public Run(String command, String purpose, String undo, List<String> touches, Duration limit) {
            this(command, purpose, undo, touches, limit, command);
        }

        public Run(String command, String purpose, String undo, List<String> touches, Duration limit, String manual) {
            this(command, purpose, undo, touches, limit, manual, false, List.of(), ServiceLoads.NONE);
        }

        public Run declaring(Effect... declared) {
            return declaring(List.of(declared));
        }

        public Run declaring(List<Effect> declared) {
            return new Run(command, purpose, undo, touches, limit, manual, keepsVote, declared, loads);
        }

        public Run loading(ServiceLoads services) {
            return new Run(command, purpose, undo, touches, limit, manual, keepsVote, effects, services);
        }

        public Run manual(String typed) {
            return new Run(command, purpose, undo, touches, limit, typed, keepsVote, effects, loads);
        }

        @Override
        public Run keepingVote() {
            return new Run(command, purpose, undo, touches, limit, manual, true, effects, loads);
        }
    }

    /**
     * A side effect of the other changes. Nothing is run for it, but a rollback or undo reverses it.
     *
     * @param purpose the effect, in the imperative
     * @param undo POSIX shell text that works on any member of the node's cluster; run after the files are restored
     */
    record SideEffect(String purpose, String undo, List<Effect> effects) implements Change {}

    /**
     * Restores access when the files cannot be restored immediately because {@code /etc/pve} is read-only without
     * quorum. Runs on the node, also from the rollback timer.
     *
     * @param command POSIX shell text
     * @param end the command that reverses it once the files are restored
     * @param purpose what it does, in the imperative
     */
    record Rescue(String command, String end, String purpose) implements Change {}

    /**
     * Reloads a service; repeated when the files are restored.
     *
     * @param command POSIX shell text, such as {@code systemctl reload ssh.service}
     * @param purpose what it does, in the imperative
     * @param manual the equivalent manual command
     * @param keepsVote see {@link #keepingVote}
     * @param loads what it reloads or restarts, of the services whose files are examined first
     */
    record Reload(
            String command, String purpose, String manual, boolean keepsVote, List<Effect> effects, ServiceLoads loads)
            implements Change {
        public Reload(String command, String purpose, ServiceLoads loads) {
            this(command, purpose, command, false, List.of(), loads);
        }

        public Reload declaring(Effect... declared) {
            return declaring(List.of(declared));
        }

        public Reload declaring(List<Effect> declared) {
            return new Reload(command, purpose, manual, keepsVote, declared, loads);
        }

        public Reload manual(String typed) {
            return new Reload(command, purpose, typed, keepsVote, effects, loads);
        }

        @Override
        public Reload keepingVote() {
            return new Reload(command, purpose, manual, true, effects, loads);
        }
    }
}
