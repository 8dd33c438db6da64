package holdfast.cli.maintain;

import holdfast.cli.console.UsageError;
import holdfast.cli.options.Choice;
import holdfast.cli.options.DurationConverter;
import holdfast.maintenance.MaintenanceRequest;
import holdfast.maintenance.MaintenanceRequest.Reboot;
import holdfast.maintenance.MaintenanceRequest.Unmovable;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say what maintenance does. */
final class MaintainOptions {

    @Option(names = "--upgrade", description = "Upgrade all packages within the current release (apt-get dist-upgrade)")
    private boolean upgrade;

    @Option(
            names = "--reboot",
            paramLabel = "WHEN",
            converter = OfReboot.class,
            completionCandidates = OfReboot.class,
            description =
                    "Reboot the node: never, if-needed (see the check updates.running) or always (default: never)")
    private @Nullable Reboot reboot;

    @Option(
            names = "--run",
            paramLabel = "COMMAND",
            description = "Run a shell command on this machine for each drained node, which is named in HOLDFAST_NODE")
    private @Nullable String command;

    @Option(
            names = "--restart-containers",
            description = "Allow running containers to be restarted, once to move away and once to return")
    private boolean restartContainers;

    @Option(
            names = "--unmovable",
            paramLabel = "ACTION",
            converter = OfUnmovable.class,
            completionCandidates = OfUnmovable.class,
            description =
                    "Action for a guest that cannot move: refuse, shutdown, or stop, which also powers off a guest that does not shut down (default: refuse)")
    private @Nullable Unmovable unmovable;

    @Option(
            names = "--shutdown-timeout",
            paramLabel = "TIME",
            converter = DurationConverter.OfWaiting.class,
            description = "Wait this long for a guest to shut down (default: 3m)")
    private @Nullable Duration shutdownLimit;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = DurationConverter.OfWaiting.class,
            description =
                    "Wait this long for any one condition, such as a migration, an upgrade, a reboot or a clean Ceph (default: 30m)")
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

    /** Returns the request for a new run. */
    MaintenanceRequest request() {
        if (command != null && command.isBlank()) {
            throw new UsageError("--run requires a command, such as './firmware.sh'");
        }
        if (!upgrade && command == null && (reboot == null || reboot == Reboot.NEVER)) {
            throw new UsageError(
                    "there is nothing to do: add --upgrade, --reboot if-needed, --reboot always or --run COMMAND");
        }
        return override(new MaintenanceRequest(
                upgrade,
                Objects.requireNonNullElse(reboot, Reboot.NEVER),
                Optional.ofNullable(command),
                false,
                Unmovable.REFUSE,
                Duration.ofMinutes(30),
                Duration.ofMinutes(3)));
    }

    /** Returns the request for a resumed run. Its actions are fixed, so that all nodes get the same. */
    MaintenanceRequest resumed(MaintenanceRequest recorded) {
        if (upgrade || reboot != null || command != null) {
            throw new UsageError(
                    "--upgrade, --reboot and --run cannot be changed for an existing run; omit them, or abort the run and start a new one");
        }
        return override(recorded);
    }

    private MaintenanceRequest override(MaintenanceRequest base) {
        MaintenanceRequest request = new MaintenanceRequest(
                base.upgrade(),
                base.reboot(),
                base.command(),
                restartContainers || base.restartContainers(),
                Objects.requireNonNullElse(unmovable, base.unmovable()),
                Objects.requireNonNullElse(waitLimit, base.waitLimit()),
                Objects.requireNonNullElse(shutdownLimit, base.shutdownLimit()));
        if (request.waitLimit().isZero() || request.shutdownLimit().isZero()) {
            throw new UsageError("--wait and --shutdown-timeout must be greater than zero, such as 90s, 10m or 2h");
        }
        return request;
    }
}
