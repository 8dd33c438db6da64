package holdfast.cli.maintain;

import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.Choice;
import holdfast.cli.options.DurationConverter;
import holdfast.cli.options.IgnoreFaultOption;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.MaintenanceRequest.Pause;
import holdfast.operation.maintenance.MaintenanceRequest.Reboot;
import holdfast.operation.maintenance.MaintenanceRequest.Unmovable;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that say what maintenance does. */
final class MaintainOptions {

    @Option(names = "--upgrade", description = "Upgrade all packages within the current release (apt-get dist-upgrade)")
    @NotRepeated
    private boolean upgrade;

    @Option(
            names = "--in-place",
            description = "With --upgrade: keep the guests running on the node, and do not drain or reboot it")
    @NotRepeated
    private boolean inPlace;

    @Option(
            names = "--reboot",
            paramLabel = "WHEN",
            converter = OfReboot.class,
            completionCandidates = OfReboot.class,
            description =
                    "Reboot the node: never, if-needed (see the check updates.running) or always (default: never)")
    @NotRepeated
    private @Nullable Reboot reboot;

    @Option(
            names = "--run",
            paramLabel = "COMMAND",
            description = "Run a shell command on this machine for each drained node, which is named in HOLDFAST_NODE")
    @NotRepeated
    private @Nullable String command;

    @Option(
            names = "--restart-containers",
            description = "Allow running containers to be restarted, once to move away and once to return")
    @NotRepeated
    private boolean restartContainers;

    @Option(
            names = "--unmovable",
            paramLabel = "ACTION",
            converter = OfUnmovable.class,
            completionCandidates = OfUnmovable.class,
            description =
                    "Action for a guest that cannot move: refuse, shutdown, or stop, which also powers off a guest that does not shut down (default: refuse)")
    @NotRepeated
    private @Nullable Unmovable unmovable;

    @Option(names = "--local-disks", description = "Allow VMs to be migrated with their local disks, away and back")
    @NotRepeated
    private boolean localDisks;

    @Option(
            names = "--assume-starts",
            paramLabel = "VMID",
            split = ",",
            description = "Shut down or move this guest even if something that its start needs is missing (repeatable)")
    @NotRepeated
    private List<String> assumedStarts = List.of();

    @Option(
            names = "--assume-mounted",
            paramLabel = "PATH",
            description = "Allow a reboot although only your own script mounts this mount point at boot (repeatable)")
    @NotRepeated
    private List<String> assumedMounts = List.of();

    @Mixin
    private IgnoreFaultOption ignored = new IgnoreFaultOption();

    @Option(
            names = "--allow-removal",
            paramLabel = "PACKAGE",
            split = ",",
            description = "Allow the upgrade to remove this package (repeatable)")
    @NotRepeated
    private List<String> allowedRemovals = List.of();

    @Option(
            names = "--pause",
            paramLabel = "WHEN",
            converter = OfPause.class,
            completionCandidates = OfPause.class,
            description =
                    "Stop for each node until the run is resumed: never, drained (for hardware work) or done (default: never)")
    @NotRepeated
    private @Nullable Pause pause;

    @Option(
            names = "--deadline",
            paramLabel = "TIME",
            description =
                    "Start no further node after this local time, such as 05:30, or after this duration, such as 4h")
    @NotRepeated
    private @Nullable String deadline;

    @Option(
            names = "--accept-changes",
            description =
                    "With --resume: continue although the node differs from before, or a guest could not return. With --abort: end the run in any case")
    @NotRepeated
    private boolean acceptChanges;

    @Option(
            names = "--shutdown-timeout",
            paramLabel = "TIME",
            converter = DurationConverter.OfWaiting.class,
            description =
                    "Wait this long for a guest to shut down, or longer if its startup option says so (default: 3m)")
    @NotRepeated
    private @Nullable Duration shutdownLimit;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = DurationConverter.OfWaiting.class,
            description =
                    "Wait this long for any one condition, such as a migration, an upgrade, a reboot or a clean Ceph (default: 30m)")
    @NotRepeated
    private @Nullable Duration waitLimit;

    static final class OfReboot extends Choice<Reboot> {
        OfReboot() {
            super(List.of(Reboot.values()), MaintenanceRequest::label);
        }
    }

    static final class OfUnmovable extends Choice<Unmovable> {
        OfUnmovable() {
            super(List.of(Unmovable.values()), MaintenanceRequest::label);
        }
    }

    static final class OfPause extends Choice<Pause> {
        OfPause() {
            super(List.of(Pause.values()), MaintenanceRequest::label);
        }
    }

    /** Returns the request for a new run. */
    MaintenanceRequest request(ZonedDateTime now) {
        if (acceptChanges) {
            throw new UsageError("--accept-changes applies to a stopped run; use it with --resume or --abort");
        }
        if (command != null && command.isBlank()) {
            throw new UsageError("--run requires a command, such as './firmware.sh'");
        }
        if (inPlace && !upgrade) {
            throw new UsageError("--in-place applies to an upgrade; add --upgrade");
        }
        if (!upgrade && command == null && (reboot == null || reboot == Reboot.NEVER) && pause != Pause.DRAINED) {
            throw new UsageError(
                    "there is nothing to do: add --upgrade, --reboot if-needed, --reboot always, --run COMMAND or --pause drained");
        }
        return override(defaults(), now);
    }

    /** Returns the request for the abort of another machine's run, of which nothing but the progress is known. */
    MaintenanceRequest aborting(ZonedDateTime now) {
        return resumed(defaults(), now);
    }

    private MaintenanceRequest defaults() {
        return new MaintenanceRequest(
                upgrade,
                Objects.requireNonNullElse(reboot, Reboot.NEVER),
                Optional.ofNullable(command),
                false,
                Unmovable.REFUSE,
                Duration.ofMinutes(30),
                Duration.ofMinutes(3),
                false,
                Pause.NEVER,
                Optional.empty(),
                false,
                List.of(),
                inPlace,
                List.of(),
                List.of(),
                List.of());
    }

    /** Returns the request for a resumed run. Its actions are fixed, so that all nodes get the same. */
    MaintenanceRequest resumed(MaintenanceRequest recorded, ZonedDateTime now) {
        if (upgrade || inPlace || reboot != null || command != null) {
            throw new UsageError(
                    "--upgrade, --in-place, --reboot and --run cannot be changed for an existing run; omit them, or abort the run and start a new one");
        }
        return override(recorded, now);
    }

    /** A deadline and the acceptance of changes apply to one invocation only. */
    private MaintenanceRequest override(MaintenanceRequest base, ZonedDateTime now) {
        MaintenanceRequest request = new MaintenanceRequest(
                base.upgrade(),
                base.reboot(),
                base.command(),
                restartContainers || base.restartContainers(),
                Objects.requireNonNullElse(unmovable, base.unmovable()),
                Objects.requireNonNullElse(waitLimit, base.waitLimit()),
                Objects.requireNonNullElse(shutdownLimit, base.shutdownLimit()),
                localDisks || base.localDisks(),
                Objects.requireNonNullElse(pause, base.pause()),
                Optional.ofNullable(deadline).map(text -> deadline(text, now)),
                acceptChanges,
                Stream.concat(base.allowedRemovals().stream(), allowedRemovals.stream())
                        .distinct()
                        .toList(),
                base.inPlace(),
                Stream.concat(
                                base.assumedStarts().stream(),
                                assumedStarts.stream().map(MaintainOptions::guestId))
                        .distinct()
                        .toList(),
                Stream.concat(
                                base.assumedMounts().stream(),
                                assumedMounts.stream().map(MaintainOptions::mountPoint))
                        .distinct()
                        .toList(),
                Stream.concat(base.ignoredFaults().stream(), ignored.faults().stream())
                        .distinct()
                        .toList());
        if (request.inPlace() && request.mayReboot()) {
            throw new UsageError(
                    "--in-place cannot be combined with --reboot, --run or --pause drained, which drain the node; upgrade in place first, and then start a second run");
        }
        if (request.waitLimit().isZero() || request.shutdownLimit().isZero()) {
            throw new UsageError("--wait and --shutdown-timeout must be greater than zero, such as 90s, 10m or 2h");
        }
        return request;
    }

    private static String guestId(String text) {
        if (!text.matches("(?:vm:|ct:)?[1-9]\\d{0,8}")) {
            throw new UsageError("--assume-starts requires the ID of a guest, such as 105 or vm:105");
        }
        return text.replaceFirst(".*:", "");
    }

    private static String mountPoint(String text) {
        if (!text.startsWith("/")) {
            throw new UsageError("--assume-mounted requires the absolute path of a mount point, such as /mnt/data");
        }
        return text.replaceFirst("(?<=.)/+$", "");
    }

    /** A time of day is the next one after now. */
    static Instant deadline(String text, ZonedDateTime now) {
        if (text.matches("(?:[01]?\\d|2[0-3]):[0-5]\\d")) {
            LocalTime time = LocalTime.parse(text.length() == 4 ? "0" + text : text);
            return (now.with(time).isAfter(now) ? now : now.plusDays(1))
                    .with(time)
                    .toInstant();
        }
        // A bare number could mean an hour, or a time without its colon.
        if (!text.matches("\\d{1,7}(?:s|m|min|h|d)")) {
            throw new UsageError("--deadline requires a time such as 05:30, or a duration such as 90m or 4h");
        }
        return now.toInstant().plus(new DurationConverter().convert(text));
    }
}
