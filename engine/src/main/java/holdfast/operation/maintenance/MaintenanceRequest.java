package holdfast.operation.maintenance;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import holdfast.model.quorum.IgnoredFault;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * What to do on each node, and what may happen to its guests.
 *
 * @param command a shell command to run on the controller for each drained node
 * @param waitLimit how long any one condition may take
 * @param shutdownLimit how long a guest may take to shut down, unless its own setting is longer
 * @param localDisks whether VMs may move with local disks that are not replicated
 * @param deadline after which no further node is started
 * @param acceptChanges whether to accept how the node that is being maintained now differs from before
 * @param allowedRemovals the packages that an upgrade may remove
 * @param inPlace whether the node is upgraded while its guests keep running
 * @param assumedStarts the IDs of the guests that the operator knows to start, whatever seems to be missing
 * @param assumedMounts the mount points that the operator knows to return after a reboot
 * @param ignoredFaults the false alarms of the gate; a journal that lacks the field has none
 */
public record MaintenanceRequest(
        boolean upgrade,
        Reboot reboot,
        Optional<String> command,
        boolean restartContainers,
        Unmovable unmovable,
        Duration waitLimit,
        Duration shutdownLimit,
        boolean localDisks,
        Pause pause,
        Optional<Instant> deadline,
        boolean acceptChanges,
        List<String> allowedRemovals,
        boolean inPlace,
        List<String> assumedStarts,
        List<String> assumedMounts,
        @JsonSetter(nulls = Nulls.AS_EMPTY) List<IgnoredFault> ignoredFaults) {

    /** How long a service may take to restart. */
    public static final Duration RESTARTING = Duration.ofMinutes(1);

    /** Where the run stops for each node, until it is resumed. */
    public enum Pause {
        NEVER,
        DRAINED,
        DONE
    }

    /** When a node is rebooted. */
    public enum Reboot {
        NEVER,
        IF_NEEDED,
        ALWAYS
    }

    /** What happens to a running guest that no other member can take. */
    public enum Unmovable {
        REFUSE,
        SHUTDOWN,
        /** Shut it down, and power it off if it is still running after the time limit. */
        STOP
    }

    /** Whether the node may be rebooted, by holdfast, by the operator's command or during a pause. */
    public boolean mayReboot() {
        return reboot != Reboot.NEVER || command.isPresent() || pause == Pause.DRAINED;
    }

    public boolean assumesStart(String guest) {
        return assumedStarts.contains(String.valueOf(Job.id(guest)));
    }

    public List<IgnoredFault> ignoredFaultsOf(MaintainedNode node) {
        return ignoredFaults.stream()
                .filter(ignored -> ignored.node().equals(node.name()))
                .toList();
    }

    /** How long to wait for a condition that holds soon or not at all. */
    public Duration briefly() {
        return Collections.min(List.of(RESTARTING, waitLimit));
    }

    /** Returns a constant as it is spelled in options, journals and reports. */
    public static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static <T extends Enum<T>> T constant(Class<T> type, String label) {
        return Enum.valueOf(type, label.toUpperCase(Locale.ROOT).replace('-', '_'));
    }
}
