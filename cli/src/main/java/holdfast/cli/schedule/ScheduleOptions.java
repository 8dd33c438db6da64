package holdfast.cli.schedule;

import holdfast.base.text.Manual;
import holdfast.base.text.Reasons;
import holdfast.base.text.UnitArgument;
import holdfast.base.text.UserName;
import holdfast.cli.arguments.FileUse;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Operator;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.notify.NotifyOptions;
import holdfast.cli.options.Credentials;
import holdfast.cli.options.DurationConverter;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.output.schedule.Schedule;
import holdfast.output.schedule.TimerSpec;
import holdfast.output.schedule.Units;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that define what is scheduled, when, and as which user. */
final class ScheduleOptions {

    private static final Duration DEADLINE = Duration.ofSeconds(20);

    /** The maximum depth at which an inventory directory is checked. */
    private static final int MAX_DEPTH = 6;

    private static final int MAX_FILES = 5000;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "Schedule name; the units are named holdfast-NAME (default: scan; a further project on this machine gets scan-DIRECTORY from install without scan arguments)")
    @NotRepeated
    String name = ProjectTimers.DEFAULT_NAME;

    @Option(
            names = "--on-calendar",
            paramLabel = "WHEN",
            description =
                    "When to run: hourly, daily, weekly, monthly, HH:MM, 'Mon HH:MM', or any systemd.time(7) calendar event (default: ${DEFAULT-VALUE})")
    @NotRepeated
    private String when = "daily";

    @Option(
            names = "--randomized-delay",
            paramLabel = "TIME",
            description = "Maximum random start delay, such as 90s, 30m or 2h (default: ${DEFAULT-VALUE})",
            defaultValue = "30m",
            converter = DurationConverter.class)
    @NotRepeated
    private Duration delay = Duration.ofMinutes(30);

    @Option(
            names = "--time-limit",
            paramLabel = "TIME",
            description =
                    "Stop a scan that runs longer than this (default: 2h, multiplied by the scan's --time-factor)",
            converter = DurationConverter.class)
    @NotRepeated
    private @Nullable Duration limit;

    @Option(
            names = "--user",
            paramLabel = "USER",
            description =
                    "Run the scan as this user (default: the current user, or a systemd dynamic user if scan arguments are given)")
    @NotRepeated
    @Nullable
    private String user;

    @Option(names = "--user-unit", description = "Use a systemd user unit instead of a system unit")
    @NotRepeated
    boolean userUnit;

    @Option(
            names = "--credential",
            paramLabel = "NAME=FILE",
            description =
                    "Pass FILE to the scan as a credential, available as %%d/NAME in its arguments. Special names: holdfast.passphrase (SSH key), holdfast.sudo-password (-K), holdfast.vault-password (Ansible Vault), pgpass (PostgreSQL) (repeatable)")
    @NotRepeated
    private List<String> credentials = new ArrayList<>();

    @Option(
            names = "--encrypted-credential",
            paramLabel = "NAME=FILE",
            description = "Like --credential, for a file created by systemd-creds encrypt (repeatable)")
    @NotRepeated
    private List<String> encrypted = new ArrayList<>();

    @Option(names = "--agent-socket", paramLabel = "PATH", description = "Socket of an SSH agent that holds the keys")
    @NotRepeated
    @Nullable
    private Path agent;

    @Option(
            names = "--program",
            paramLabel = "FILE",
            description = "Path of the holdfast launcher (default: the one now running)")
    @NotRepeated
    @Nullable
    private Path program;

    @Parameters(
            paramLabel = "SCAN-ARGUMENTS",
            description = "Arguments for holdfast scan, after -- (default: the settings of this directory)")
    private List<String> arguments = new ArrayList<>();

    /** Whether the scan is for a crontab. It then has no sandbox, and runs as the present user unless {@code --user} names one. */
    boolean isCrontab;

    /** Whether the scan is for systemd, which passes each notification command to it as a credential. */
    boolean isUnit = true;

    /**
     * A schedule and its scan.
     *
     * @param needs the scan's additional requirements
     * @param commands the file of each notification command; those of a unit are written with it
     */
    record Planned(
            Schedule schedule, ScanArguments scan, ScanArguments.Requirements needs, Map<String, Path> commands) {}

    /**
     * Builds and validates the schedule. Only the {@link CommandFiles} of cron and Kubernetes are written.
     *
     * @throws UsageError if it is invalid
     */
    Planned planned(Environment environment) {
        return planned(environment, List.of(), List.of());
    }

    /** Whether to schedule the scan that the settings describe, for the user who runs this command. */
    boolean isProject() {
        return arguments.isEmpty() && user == null;
    }

    /** Like {@link #planned(Environment)}, with additional scan arguments for a project, and additional credentials. */
    Planned planned(Environment environment, List<String> more, List<Schedule.Credential> moreCredentials) {
        try {
            TimerSpec timerSpec = timerSpec();
            List<Schedule.Credential> given = Stream.concat(
                            credentials.stream().map(text -> credential("--credential", text, false)),
                            encrypted.stream().map(text -> credential("--encrypted-credential", text, true)))
                    .toList();
            if (given.stream().map(Schedule.Credential::id).distinct().count() < given.size()) {
                throw new UsageError("two credentials have the same name");
            }
            if (userUnit && user != null) {
                throw new UsageError("--user cannot be combined with --user-unit, which always runs as you");
            }
            Optional<Schedule.Credential> undecryptable =
                    given.stream().filter(one -> userUnit && one.encrypted()).findFirst();
            if (undecryptable.isPresent()) {
                throw new UsageError(
                        "a user's service manager cannot decrypt the credential %1$s; use --credential %1$s=FILE with a plain file that only you can read, or omit --user-unit"
                                .formatted(undecryptable.get().id()));
            }
            ScanArguments scan = (isProject()
                            ? ScanArguments.ofProject(environment, more)
                            : ScanArguments.of(environment, arguments))
                    .withPasswords(given);
            ScanArguments.Requirements needs = scan.check(environment, given);
            scan = scan.withPlugins(needs);
            Map<String, Path> commands = commandFiles(scan.commands(), environment);
            List<Schedule.Credential> all = new ArrayList<>(given);
            all.addAll(moreCredentials);
            ScanArguments written = scan.withCommands(command -> {
                Path file = Objects.requireNonNull(commands.get(command));
                return isUnit
                        ? commandCredential(file, all)
                        : new ScanArguments.Word.Named(FileUse.SECRET, CommandFiles.CHANNEL, file);
            });
            return new Planned(
                    new Schedule(
                            name,
                            program(),
                            javaHome(),
                            userUnit || isCrontab ? written.forUnit() : writingToOwnState(written),
                            timerSpec,
                            delay,
                            Objects.requireNonNullElse(limit, Duration.ofHours(2L * scan.timeFactor())),
                            runner(environment),
                            all,
                            Optional.ofNullable(agent),
                            stateDirectories(scan),
                            writable(scan)),
                    isUnit ? scan : written,
                    needs,
                    commands);
        } catch (IllegalArgumentException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
    }

    private Map<String, Path> commandFiles(List<String> commands, Environment environment) {
        if (commands.isEmpty()) {
            return Map.of();
        }
        if (isCrontab && user != null && !user.equals(Operator.name())) {
            throw new UsageError(
                    "cron reads a --notify command from a private file, which holdfast cannot create for %1$s; print the entry as %1$s, or use --notify %2$sFILE with a file that only %1$s can read"
                            .formatted(user, CommandFiles.CHANNEL));
        }
        return isUnit
                ? CommandFiles.ofUnit(Systemd.of(userUnit), Schedule.valid(name))
                        .choose(commands)
                : CommandFiles.save(environment.state(), Schedule.valid(name), commands);
    }

    /** Adds a credential with an unused name to the list. */
    private static ScanArguments.Word commandCredential(Path file, List<Schedule.Credential> credentials) {
        List<String> used = credentials.stream().map(Schedule.Credential::id).toList();
        int number = 1;
        while (used.contains(CommandFiles.CREDENTIAL + number)) {
            number++;
        }
        credentials.add(new Schedule.Credential(CommandFiles.CREDENTIAL + number, file, /* encrypted= */ false));
        return new ScanArguments.Word.Credential(CommandFiles.CHANNEL, CommandFiles.CREDENTIAL + number);
    }

    private Schedule.Runner runner(Environment environment) {
        if (userUnit || (isCrontab && user == null)) {
            return new Schedule.Runner.Self(
                    isProject() ? Optional.of(directoryOf(environment.state())) : Optional.empty());
        }
        if (isProject()) {
            return new Schedule.Runner.Owner(new UserName(Operator.name()), directoryOf(environment.state()));
        }
        return user == null ? new Schedule.Runner.Dynamic() : new Schedule.Runner.Named(new UserName(user));
    }

    private TimerSpec timerSpec() {
        TimerSpec timerSpec = TimerSpec.of(when);
        if (timerSpec instanceof TimerSpec.Other(var event)) {
            Systemd.CommandOutcome result = Systemd.run(List.of("systemd-analyze", "calendar", event.text()), DEADLINE);
            if (!result.succeeded()) {
                throw new UsageError("--on-calendar '%s': %s".formatted(event.text(), result.why()));
            }
        }
        return timerSpec;
    }

    private static Schedule.Credential credential(String option, String text, boolean encrypted) {
        int equals = text.indexOf('=');
        if (equals <= 0 || equals == text.length() - 1) {
            throw new UsageError(
                    "%s expects NAME=FILE, such as ssh-key=/etc/holdfast/id_ed25519, not '%s'".formatted(option, text));
        }
        try {
            return new Schedule.Credential(
                    text.substring(0, equals),
                    Path.of(text.substring(equals + 1)).toAbsolutePath().normalize(),
                    encrypted);
        } catch (InvalidPathException e) {
            throw new UsageError("%s: FILE is not a valid path".formatted(option));
        }
    }

    Path program() {
        // The displayed name may be resolved through PATH, but a timer needs the file.
        String started = System.getProperty("holdfast.launcher", System.getProperty("holdfast.program", ""));
        if (program == null && started.isEmpty()) {
            throw new UsageError("cannot locate the holdfast launcher; specify it with --program FILE");
        }
        Path file =
                (program == null ? Path.of(started) : program).toAbsolutePath().normalize();
        if (!Files.isRegularFile(file) || !Files.isExecutable(file)) {
            throw new UsageError(
                    "%s is not an executable file; specify the holdfast launcher with --program FILE".formatted(file));
        }
        return file;
    }

    /** Pins the JDK, which may have been found through this session's environment. */
    private static Optional<Path> javaHome() {
        return Optional.ofNullable(System.getProperty("java.home"))
                .map(Path::of)
                .filter(home -> Files.isExecutable(home.resolve("bin/java")));
    }

    private static List<Path> stateDirectories(ScanArguments scan) {
        Set<Path> directories = new LinkedHashSet<>();
        directories.add(Schedule.STATE.relativize(Schedule.OWN_STATE));
        written(scan)
                .filter(directory -> directory.startsWith(Schedule.OWN_STATE))
                .map(Schedule.STATE::relativize)
                .forEach(directories::add);
        return List.copyOf(directories);
    }

    private static List<Path> writable(ScanArguments scan) {
        return written(scan)
                .filter(directory -> !directory.startsWith(Schedule.OWN_STATE))
                .distinct()
                .toList();
    }

    private static Stream<Path> written(ScanArguments scan) {
        return writes(scan).map(file -> directoryOf(Units.inOwnState(file)));
    }

    private static Stream<Path> writes(ScanArguments scan) {
        return scan.files().stream()
                .filter(file -> file.use() == FileUse.REPORT || file.use() == FileUse.STORE)
                .map(ScanArguments.Word.Named::file);
    }

    /** Redirects outputs below the fix state directory to the schedule's own directory. Inputs are unchanged. */
    private static List<UnitArgument> writingToOwnState(ScanArguments scan) {
        List<Path> written = writes(scan).toList();
        return scan.forUnit().stream()
                .map(argument -> written.stream()
                        .filter(file -> argument.before().endsWith(file.toString()))
                        .findFirst()
                        .map(file -> new UnitArgument(
                                argument.before()
                                                .substring(
                                                        0,
                                                        argument.before().length()
                                                                - file.toString()
                                                                        .length())
                                        + Units.inOwnState(file),
                                argument.credential()))
                        .orElse(argument))
                .toList();
    }

    private static Path directoryOf(Path file) {
        return Optional.ofNullable(file.getParent()).orElse(Path.of("/"));
    }

    // ------------------------------------------------------------------ preflight checks

    /** Returns why a scan that has no agent could not unlock its key. */
    static Optional<String> lockedKey(Planned planned) {
        Schedule schedule = planned.schedule();
        boolean canUnlock = schedule.agentSocket().isPresent()
                || schedule.credentials().stream().anyMatch(one -> one.id().equals(Credentials.PASSPHRASE));
        return planned.needs()
                .inputs()
                .lockedKey()
                .filter(key -> !canUnlock)
                .map("the SSH key %s has a passphrase, which a scheduled scan cannot enter"::formatted);
    }

    /** Returns the problems that would make the service fail, based on this machine's files. */
    static List<String> errors(Planned planned) {
        Schedule schedule = planned.schedule();
        List<String> errors = new ArrayList<>();
        Optional<FilePermissionCheck> reader = switch (schedule.runner()) {
            case Schedule.Runner.Dynamic ignored ->
                Optional.of(FilePermissionCheck.anonymous("the service's dynamic user"));
            case Schedule.Runner.Named(UserName named) -> Systemd.account(named.text());
            case Schedule.Runner.Owner owner -> Systemd.account(owner.user().text());
            case Schedule.Runner.Self ignored -> Systemd.account(Operator.name());
        };
        if (reader.isEmpty()) {
            return List.of("the scan's user does not exist; create it, for example: adduser --system --group holdfast");
        }
        boolean system = !(schedule.runner() instanceof Schedule.Runner.Self);
        boolean isServiceUser = schedule.runner() instanceof Schedule.Runner.Dynamic
                || (schedule.runner() instanceof Schedule.Runner.Named(UserName user)
                        && !user.text().equals("root"));
        if (isServiceUser && planned.needs().isOnlyLocal()) {
            errors.add(
                    "a local connection needs root, which the timer's sandbox denies; schedule this scan on another machine");
        }
        for (ScanInputs.Input input : planned.needs().inputs().all()) {
            if (input.isRelative()) {
                errors.add(
                        "%s has a relative path, but the scheduled scan runs in another directory; write its absolute path"
                                .formatted(input.file()));
            }
        }
        FilePermissionCheck who = reader.get();

        who.reading(schedule.program()).ifPresent(errors::add);
        schedule.javaHome()
                .flatMap(home -> who.reading(home.resolve("bin/java")))
                .ifPresent(errors::add);
        for (ScanArguments.Word.Named file : planned.scan().files()) {
            switch (file.use()) {
                case CONFIGURATION, INVENTORY -> readable(who, file.file(), errors);
                case CHECKS -> who.reading(file.file()).ifPresent(errors::add);
                case SECRET ->
                    who.reading(file.file())
                            .map(why -> why + ", or pass it with --credential NAME=" + file.file()
                                    + " and refer to it as %d/NAME")
                            .ifPresent(errors::add);
                case REPORT, STORE -> {
                    Path directory = directoryOf(system ? Units.inOwnState(file.file()) : file.file());
                    if (system && (directory.startsWith("/tmp") || directory.startsWith("/var/tmp"))) {
                        errors.add(
                                "%s would be written to the service's private /tmp and lost; choose another directory"
                                        .formatted(file.file()));
                    } else if (!system || !directory.startsWith(Schedule.OWN_STATE)) {
                        who.writingIn(directory)
                                .map(why -> system
                                        ? why
                                                + "; write to %s instead, or choose a --user with write access"
                                                        .formatted(Schedule.OWN_STATE)
                                        : why)
                                .ifPresent(errors::add);
                    }
                }
            }
        }
        for (Path file : planned.scan().checkFiles()) {
            who.reading(file)
                    .or(() -> schedule.runner() instanceof Schedule.Runner.Dynamic
                                    || schedule.runner() instanceof Schedule.Runner.Named
                            ? who.trusting(file)
                            : Optional.empty())
                    .ifPresent(errors::add);
        }
        for (ScanInputs.Input input : planned.needs().inputs().all()) {
            // A service's user has its own ~/.ssh, and systemd passes the credentials to it.
            boolean isOwn = input.isInSshDirectory() && input.role() != ScanInputs.Role.NAMED_KEY;
            boolean isChecked = planned.scan().files().stream()
                    .anyMatch(named -> named.file().equals(input.file()));
            boolean isCredential =
                    planned.scan().credentialFiles(schedule.credentials()).contains(input.file());
            if (!isOwn && !isChecked && !isCredential) {
                List<String> found = new ArrayList<>();
                readable(who, input.file(), found);
                found.forEach(
                        why -> errors.add("%s; the scan needs it as %s".formatted(why, input.role().description)));
            }
        }
        if (!planned.needs().variables().isEmpty()) {
            errors.add(
                    "the inventory or Ansible configuration reads %s from the environment, which a timer does not inherit; set the values in the files instead"
                            .formatted(planned.needs().variables().stream()
                                    .sorted()
                                    .collect(Collectors.joining(", "))));
        }
        for (Schedule.Credential credential : schedule.credentials()) {
            if (!Files.exists(credential.file()) && !planned.commands().containsValue(credential.file())) {
                errors.add("credential %s: %s does not exist".formatted(credential.id(), credential.file()));
            }
        }
        return errors;
    }

    /** Ends the installation if there are errors. */
    static void refuse(List<String> errors, Terminal terminal) {
        if (!errors.isEmpty()) {
            errors.forEach(error -> terminal.err().line("holdfast: %s", error));
            throw new UsageError("the scheduled scan would fail because of the errors above; nothing was installed");
        }
    }

    private static void readable(FilePermissionCheck who, Path file, List<String> errors) {
        Optional<String> why = who.reading(file);
        why.ifPresent(errors::add);
        if (why.isPresent() || !Files.isDirectory(file)) {
            return;
        }
        try (Stream<Path> files = Files.walk(file, MAX_DEPTH)) {
            files.limit(MAX_FILES)
                    .filter(one -> !one.equals(file))
                    .flatMap(one -> who.reading(one).stream())
                    .limit(3)
                    .forEach(errors::add);
        } catch (IOException | java.io.UncheckedIOException e) {
            errors.add("cannot list %s: %s".formatted(file, Reasons.of(e)));
        }
    }

    /** Returns warnings that do not prevent the installation. */
    static List<String> notes(Planned planned) {
        Schedule schedule = planned.schedule();
        ScanArguments scan = planned.scan();
        List<String> notes = new ArrayList<>();
        boolean system = !(schedule.runner() instanceof Schedule.Runner.Self);
        if (!planned.needs().inputs().of(ScanInputs.Role.NAMED_KEY).isEmpty() || !system) {
            lockedKey(planned)
                    .ifPresent(why -> notes.add("%s; add --credential %s=FILE".formatted(why, Credentials.PASSPHRASE)));
        }
        if (!scan.has("--notify") && Settings.ofProcess().get(SettingKey.NOTIFY).isPresent()) {
            notes.add(NotifyOptions.OMITTED + "; to get alerts, add --notify to the scan arguments");
        }
        if (system && usesSendmail(scan)) {
            notes.add(
                    "--notify mail=: the hardened service cannot use a setgid sendmail (Postfix, Exim, dma); specify an SMTP server with --notify-smtp instead");
        }
        if (schedule.runner() instanceof Schedule.Runner.Dynamic
                && !scan.hasConfiguration()
                && !scan.has(SettingKey.KNOWN_HOSTS.option())
                && !Files.isReadable(Path.of("/etc/ssh/ssh_known_hosts"))) {
            notes.add(
                    "the scan's user has no ~/.ssh; add the nodes' host keys to /etc/ssh/ssh_known_hosts, or use -F with an SSH configuration that sets UserKnownHostsFile");
        }
        if (system
                && !(schedule.runner() instanceof Schedule.Runner.Owner)
                && scan.has("approved")
                && !scan.has("--store")) {
            notes.add(
                    "the service compares each scan with the approved run in its own history (%s), and only the service's user can approve runs there; use a dedicated --user, or share a history with --store (see %s)"
                            .formatted(Schedule.OWN_STATE, Manual.page("reference/schedule.md")));
        }
        return notes;
    }

    static boolean usesSendmail(ScanArguments scan) {
        return !scan.has("--notify-smtp") && scan.words().stream().anyMatch(ScheduleOptions::isMail);
    }

    private static boolean isMail(ScanArguments.Word word) {
        return word instanceof ScanArguments.Word.Text(String text) && text.startsWith("mail=");
    }
}
