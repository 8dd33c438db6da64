package holdfast.output.schedule;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.base.text.UnitArgument;
import holdfast.base.text.UserName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A scheduled scan.
 *
 * @param name unique on this machine; the units are named {@code holdfast-NAME}
 * @param program the absolute path of holdfast
 * @param javaHome the JDK to use, in case the launcher would find another
 * @param arguments the arguments of {@code holdfast scan}, such as {@code -i /etc/holdfast/inventory.yml}
 * @param timerSpec when the scan runs
 * @param delay the maximum random start delay, so that controllers do not all start at once
 * @param deadline the time limit
 * @param runner the user that runs the scan
 * @param credentials keys and passphrases that the scan may read regardless of their owner
 * @param agentSocket the socket of an SSH agent that holds the keys
 * @param stateDirectories the writable directories below {@code /var/lib}: {@code holdfast-schedule} and its
 *     subdirectories
 * @param writable additional directories for reports
 */
public record Schedule(
        String name,
        Path program,
        Optional<Path> javaHome,
        List<UnitArgument> arguments,
        TimerSpec timerSpec,
        Duration delay,
        Duration deadline,
        Runner runner,
        List<Credential> credentials,
        Optional<Path> agentSocket,
        List<Path> stateDirectories,
        List<Path> writable) {

    /** Where systemd stores service state (systemd.exec(5), StateDirectory=). */
    public static final Path STATE = Path.of("/var/lib");

    /** Where schedules store their history and reports. */
    public static final Path OWN_STATE = STATE.resolve("holdfast-schedule");

    /**
     * Where a fix stores its root-owned rollback data on a node. Early versions stored schedule state here too, which
     * made systemd hand the directory to the service's user, so that fixes could no longer trust it.
     */
    public static final Path FIXES = STATE.resolve("holdfast");

    /** The environment variable with the exit code that replaces 1 for a finished scan with findings. */
    public static final String FINDINGS_VARIABLE = "HOLDFAST_FINDINGS_EXIT_CODE";

    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,40}");

    /**
     * Validates the arguments.
     *
     * @throws IllegalArgumentException for a name or path that is invalid in a unit
     */
    public Schedule {
        valid(name);
        arguments = List.copyOf(arguments);
        credentials = List.copyOf(credentials);
        writable = List.copyOf(writable);
        stateDirectories = List.copyOf(stateDirectories);
        absolute("the program", program);
        javaHome.ifPresent(home -> absolute("the JDK directory", home));
        stateDirectories.forEach(directory -> {
            if (directory.isAbsolute() || !STATE.resolve(directory).startsWith(OWN_STATE)) {
                throw new IllegalArgumentException("%s is not inside %s".formatted(directory, OWN_STATE));
            }
            absolute("a state directory", STATE.resolve(directory));
        });
        agentSocket.ifPresent(socket -> absolute("the SSH agent socket", socket));
        writable.forEach(directory -> absolute("a report directory", directory));
        if (delay.isNegative() || !deadline.isPositive()) {
            throw new IllegalArgumentException(
                    "the delay must not be negative, and the time limit must be greater than zero");
        }
    }

    /** The user that runs the scan. */
    public sealed interface Runner {

        /** A user that exists only during the scan (systemd.exec(5), DynamicUser=). */
        record Dynamic() implements Runner {}

        /** An existing user. */
        record Named(UserName user) implements Runner {}

        /**
         * The person who installs the timer, with that person's history.
         *
         * @param stateHome the value of {@code XDG_STATE_HOME}
         */
        record Owner(UserName user, Path stateHome) implements Runner {
            public Owner {
                absolute("the state directory", stateHome);
            }
        }

        /**
         * The user whose service manager owns the units.
         *
         * @param stateHome the value of {@code XDG_STATE_HOME}; empty for that of the service manager
         */
        record Self(Optional<Path> stateHome) implements Runner {
            public Self {
                stateHome.ifPresent(home -> absolute("the state directory", home));
            }

            public Self() {
                this(Optional.empty());
            }
        }
    }

    /**
     * A file that systemd passes only to the scan, as {@code $CREDENTIALS_DIRECTORY/ID} (systemd.exec(5)).
     *
     * @param id the credential name
     * @param file the source file
     * @param encrypted whether it was created by {@code systemd-creds encrypt}
     */
    public record Credential(String id, Path file, boolean encrypted) {
        public Credential {
            if (!id.matches("[a-z0-9][a-z0-9._-]{0,60}")) {
                throw new IllegalArgumentException(
                        "a credential name must contain only lowercase letters, digits, dots and hyphens, not '%s'"
                                .formatted(id));
            }
            absolute("a credential file", file);
        }
    }

    /** {@code holdfast-NAME.service}. */
    public String service() {
        return service(name);
    }

    /** {@code holdfast-NAME.timer}. */
    public String timer() {
        return timer(name);
    }

    /** Returns the service unit name for a schedule. */
    public static String service(String name) {
        return "holdfast-%s.service".formatted(valid(name));
    }

    /** Returns the timer unit name for a schedule. */
    public static String timer(String name) {
        return "holdfast-%s.timer".formatted(valid(name));
    }

    /**
     * Returns the name if it is a valid schedule name.
     *
     * @throws IllegalArgumentException if it is not
     */
    public static String valid(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "a schedule name must consist of at most 41 lowercase letters, digits and hyphens, not '%s'"
                            .formatted(Clean.line(name, TextSize.NAME)));
        }
        return name;
    }

    private static void absolute(String what, Path path) {
        if (!path.isAbsolute() || !path.toString().matches("/[A-Za-z0-9_./@+-]*")) {
            throw new IllegalArgumentException(
                    "%s must be an absolute path containing only letters, digits and _./@+-, not '%s'"
                            .formatted(what, path));
        }
    }
}
