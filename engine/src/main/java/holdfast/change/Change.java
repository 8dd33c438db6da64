package holdfast.change;

import java.time.Duration;
import java.util.List;

/**
 * One action of a fix. The engine applies them in this order: files that take effect only when a service reads them,
 * validations of the merged configuration, files that take effect immediately and commands, and finally reloads.
 */
public sealed interface Change {

    /**
     * A command that runs while the plan is made, and changes nothing. Unless it exits with 0, the fix is refused, so
     * that it cannot roll back the node's other fixes.
     *
     * @param command POSIX shell text
     * @param why the reason for the refusal
     * @param instead what to do about it
     */
    record Precondition(String command, String why, String instead) implements Change {}

    /**
     * Writes a file that holdfast owns, rendered from a template. It takes effect with a {@link Reload}.
     *
     * @param path absolute, on the node
     * @param template below {@code templates/}, without {@code .ftl}
     * @param model the values that the template may use
     */
    record WriteFile(String path, String template, Record model) implements Change {}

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
     */
    record Run(String command, String purpose, String undo, List<String> touches, Duration limit, String manual)
            implements Change {
        /**
         * Ends an undo that expects its command to have succeeded, as rmdir does after mkdir. If both fail, the rollback
         * completes with a note and does not keep the node locked.
         */
        public static final String UNLESS_FAILED = "\n# may fail if the step failed";

        public Run {
            touches = List.copyOf(touches);
        }

        public Run(String command, String purpose, String undo, List<String> touches, Duration limit) {
            this(command, purpose, undo, touches, limit, command);
        }

        public Run manual(String typed) {
            return new Run(command, purpose, undo, touches, limit, typed);
        }
    }

    /**
     * A side effect of the other changes. Nothing is run for it, but a rollback or undo reverses it.
     *
     * @param purpose the effect, in the imperative
     * @param undo POSIX shell text that works on any member of the node's cluster; run after the files are restored
     */
    record SideEffect(String purpose, String undo) implements Change {}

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
     */
    record Reload(String command, String purpose, String manual) implements Change {
        public Reload(String command, String purpose) {
            this(command, purpose, command);
        }

        public Reload manual(String typed) {
            return new Reload(command, purpose, typed);
        }
    }
}
