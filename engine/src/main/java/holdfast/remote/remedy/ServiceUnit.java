package holdfast.remote.remedy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The state of a systemd service or timer, so that an undo can restore it exactly (systemctl(1)).
 *
 * @param id the unit name; always defined by holdfast, never read from a node
 * @param load {@code loaded}, {@code masked}, {@code not-found}
 * @param active its ActiveState, such as {@code failed}
 * @param unitFile {@code enabled}, {@code disabled}, {@code masked}, {@code masked-runtime}, {@code static}; empty if
 *     the unit does not exist
 * @param linked whether a target wants it, which is what {@code enabled} means and what a mask hides
 */
public record ServiceUnit(String id, String load, String active, String unitFile, boolean linked) {

    private static final Pattern ID = Pattern.compile("[a-z][a-z0-9-]{0,63}\\.(?:service|timer)");

    public ServiceUnit {
        if (!ID.matcher(id).matches()) {
            throw new IllegalArgumentException("invalid service or timer name: " + id);
        }
    }

    public boolean isActive() {
        return active.equals("active");
    }

    public boolean isMasked() {
        return unitFile.startsWith("masked") || load.equals("masked");
    }

    /** Whether the unit is between states, so that its final state is unknown. */
    public boolean isChanging() {
        return active.endsWith("ing");
    }

    /** Returns the command that starts the unit now and at boot, unmasking and enabling it if needed. */
    public Change.Run start(Duration limit) {
        List<String> commands = new ArrayList<>();
        List<String> words = new ArrayList<>();
        if (isMasked()) {
            commands.add("systemctl unmask -q" + runtime() + " " + id);
            words.add("unmask");
        }
        if (needsEnabling()) {
            commands.add("systemctl enable -q " + id);
            words.add("enable");
        }
        if (active.equals("failed")) {
            commands.add("systemctl reset-failed " + id);
        }
        commands.add("systemctl start " + id);
        String purpose = words.isEmpty() ? "start " + id : String.join(", ", words) + " and start " + id;
        return new Change.Run(String.join(" && ", commands), purpose, restore(), List.of(), limit)
                .declaring(Effect.unit(id))
                .manual((isMasked() ? "systemctl unmask%s %s && ".formatted(runtime(), name()) : "")
                        + "systemctl enable --now " + name());
    }

    /** Static and indirectly started units cannot be enabled. */
    private boolean needsEnabling() {
        return unitFile.equals("disabled") || (isMasked() && !linked);
    }

    /** Like {@link #start}, but a running service is restarted, also by the undo. */
    public Change.Run restart(Duration limit) {
        Change.Run start = start(limit);
        // If enabling adds an alias, systemd can lose track of the running process, and would start a second one.
        String stop = isActive() && needsEnabling() ? "systemctl stop %s && ".formatted(name()) : "";
        return new Change.Run(
                        stop + start.command().replace("systemctl start ", "systemctl restart "),
                        isActive() ? start.purpose().replace("start ", "restart ") : start.purpose(),
                        restore().replace("systemctl start ", "systemctl restart "),
                        List.of(),
                        limit,
                        stop + start.manual().replace("enable --now ", "enable ") + " && systemctl restart " + name())
                .declaring(start.effects())
                .loading(Service.restartOf(id));
    }

    /** Returns the command that stops and disables the unit. */
    public Change.Run stop(Duration limit) {
        return new Change.Run("systemctl disable -q --now " + id, "stop and disable " + id, restore(), List.of(), limit)
                .declaring(Effect.unit(id))
                .manual("systemctl disable --now " + name());
    }

    private String name() {
        return id.replace(".service", "");
    }

    /** Returns the commands that restore the recorded state from any state. A failed unit is restored as stopped. */
    public String restore() {
        List<String> commands = new ArrayList<>();
        // Enabling needs a unit that is not masked; a mask comes last.
        if (unitFile.equals("enabled") || (isMasked() && linked)) {
            commands.add("systemctl enable -q " + id);
        } else if (unitFile.equals("disabled") || isMasked()) {
            commands.add("systemctl disable -q " + id);
        }
        commands.add((isActive() ? "systemctl start " : "systemctl stop ") + id);
        if (isMasked()) {
            commands.add("systemctl mask -q" + runtime() + " " + id);
        }
        return String.join(" && ", commands);
    }

    private String runtime() {
        return unitFile.equals("masked-runtime") ? " --runtime" : "";
    }
}
