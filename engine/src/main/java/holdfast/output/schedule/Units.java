package holdfast.output.schedule;

import holdfast.base.template.Templates;
import holdfast.base.text.Clean;
import holdfast.base.text.Printable;
import holdfast.base.text.Shell;
import holdfast.base.text.SystemdCalendar;
import holdfast.base.text.TextSize;
import holdfast.base.text.UnitArgument;
import holdfast.base.text.UserName;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Renders a schedule as systemd units or a crontab entry. */
public final class Units {

    private static final String SERVICE = "schedule/scan.service";
    private static final String TIMER = "schedule/scan.timer";

    /** Matches at the start of a path, which may follow an equals sign. */
    private static final Pattern BELOW_FIXES = Pattern.compile("(?<![\\w./-])" + Pattern.quote(Schedule.FIXES + "/"));

    /** The limit of Debian's cron. */
    private static final int MAX_CRON_COMMAND = 998;

    private static final Word NONE = new Word("-");

    private final Templates templates;

    /**
     * Creates the renderer.
     *
     * @param templates the built-in templates; custom templates cannot override these
     */
    public Units(Templates templates) {
        this.templates = templates;
    }

    /** Text that was validated when its schedule was created. */
    private record Word(String text) implements Printable {}

    /** The model of the service template. */
    record Service(
            Word name,
            Word program,
            boolean java,
            Word javaHome,
            List<UnitArgument> arguments,
            long deadlineSeconds,
            boolean system,
            boolean named,
            Word user,
            boolean owner,
            Word stateHome,
            boolean agent,
            Word agentSocket,
            boolean postgresql,
            List<Word> credentials,
            List<Word> encryptedCredentials,
            List<Word> stateDirectories,
            List<Word> writable) {}

    /** The model of the timer template. */
    record Timer(Word name, SystemdCalendar event, long delaySeconds) {}

    /** Returns the service unit with its digest, hardened as far as Java allows. */
    public String service(Schedule schedule) {
        Optional<Schedule.Runner.Owner> owner =
                schedule.runner() instanceof Schedule.Runner.Owner runner ? Optional.of(runner) : Optional.empty();
        Optional<UserName> named = schedule.runner() instanceof Schedule.Runner.Named(UserName user)
                ? Optional.of(user)
                : owner.map(Schedule.Runner.Owner::user);
        Optional<Path> stateHome = stateHome(schedule);
        return UnitFile.withDigest(templates.render(
                SERVICE,
                new Service(
                        new Word(schedule.name()),
                        word(schedule.program()),
                        schedule.javaHome().isPresent(),
                        schedule.javaHome().map(Units::word).orElse(NONE),
                        schedule.arguments(),
                        schedule.deadline().toSeconds(),
                        !(schedule.runner() instanceof Schedule.Runner.Self),
                        named.isPresent(),
                        named.map(user -> new Word(user.text())).orElse(NONE),
                        stateHome.isPresent(),
                        stateHome.map(Units::word).orElse(NONE),
                        schedule.agentSocket().isPresent(),
                        schedule.agentSocket().map(Units::word).orElse(NONE),
                        schedule.credentials().stream()
                                .anyMatch(credential -> credential.id().equals("pgpass")),
                        credentials(schedule, false),
                        credentials(schedule, true),
                        schedule.stateDirectories().stream().map(Units::word).toList(),
                        schedule.writable().stream().map(Units::word).toList())));
    }

    private static Optional<Path> stateHome(Schedule schedule) {
        return switch (schedule.runner()) {
            case Schedule.Runner.Self self -> self.stateHome();
            case Schedule.Runner.Owner owner -> Optional.of(owner.stateHome());
            default -> Optional.empty();
        };
    }

    /** Returns the timer unit with its digest. */
    public String timer(Schedule schedule) {
        return UnitFile.withDigest(templates.render(
                TIMER,
                new Timer(
                        new Word(schedule.name()),
                        schedule.timerSpec().event(),
                        schedule.delay().toSeconds())));
    }

    /**
     * Returns an entry for a user's crontab(5), where an unescaped percent sign means a newline. flock(1) prevents
     * overlapping runs and timeout(1) enforces the time limit. The random delay comes from od(1) on each run, since
     * /bin/sh has no random numbers. Standard output is discarded. cron ignores exit codes, so logger(1) reports a failure.
     *
     * @throws IllegalArgumentException for what cron does not support: systemd-only times, credentials, and some
     *     arguments
     */
    public String cron(Schedule schedule) {
        String when = schedule.timerSpec()
                .cron()
                .orElseThrow(() -> new IllegalArgumentException(
                        "cron does not support the schedule '%s'; use hourly, daily, weekly, monthly, HH:MM or DAY HH:MM"
                                .formatted(schedule.timerSpec().event().text())));
        if (!schedule.credentials().isEmpty()
                || schedule.arguments().stream()
                        .anyMatch(argument -> argument.credential().isPresent())) {
            throw new IllegalArgumentException(
                    "cron does not support credentials; use a systemd timer, or key files that only the crontab's user can read");
        }
        schedule.arguments().stream()
                .map(UnitArgument::before)
                .filter(argument -> argument.contains("\\%"))
                .findFirst()
                .ifPresent(argument -> {
                    throw new IllegalArgumentException(
                            "a crontab entry cannot contain a backslash before a percent sign: "
                                    + Clean.line(argument, TextSize.VALUE));
                });
        long delay = schedule.delay().toSeconds();
        List<String> words = new ArrayList<>();
        if (delay > 0) {
            words.add("sleep $(( $(od -An -N2 -tu2 /dev/urandom) * %d / 65536 ));".formatted(delay));
        }
        words.add(Schedule.FINDINGS_VARIABLE + "=0");
        stateHome(schedule).ifPresent(home -> words.add("XDG_STATE_HOME=" + home));
        schedule.javaHome().ifPresent(home -> words.add("JAVA_HOME=" + home));
        schedule.agentSocket().ifPresent(socket -> words.add("SSH_AUTH_SOCK=" + socket));
        words.addAll(List.of(
                "flock",
                "-n",
                "\"$HOME/.holdfast-%s.lock\"".formatted(schedule.name()),
                "timeout",
                Long.toString(schedule.deadline().toSeconds()),
                schedule.program().toString(),
                "scan"));
        schedule.arguments().forEach(argument -> words.add(shell(argument.before())));
        words.add(">/dev/null || logger -s -p user.err -t holdfast-%s \"the scan failed with exit code $?\""
                .formatted(schedule.name()));
        String command = String.join(" ", words).replace("%", "\\%");
        if (command.length() > MAX_CRON_COMMAND) {
            throw new IllegalArgumentException(
                    "the command has %d characters, but cron accepts only %d; use shorter paths, or a systemd timer"
                            .formatted(command.length(), MAX_CRON_COMMAND));
        }
        return """
                # Written by holdfast schedule print. Add this entry to the crontab of the scanning user (crontab -e).
                # The scan starts up to %d s late, is skipped if the previous one is still running, and times out after %d s.
                # A scan that does not finish, or leaves a result unknown, is reported in the system log and by cron's mail. For findings, use --notify.
                %s %s
                """.formatted(delay, schedule.deadline().toSeconds(), when, command);
    }

    /** Maps a path below {@link Schedule#FIXES}, where a service cannot write, to the schedule's state directory. */
    public static Path inOwnState(Path file) {
        return Path.of(inOwnState(file.toString()));
    }

    private static String inOwnState(String argument) {
        return BELOW_FIXES.matcher(argument).replaceAll(Matcher.quoteReplacement(Schedule.OWN_STATE + "/"));
    }

    private static String shell(String argument) {
        return Shell.word(argument);
    }

    private static List<Word> credentials(Schedule schedule, boolean encrypted) {
        return schedule.credentials().stream()
                .filter(credential -> credential.encrypted() == encrypted)
                .map(credential -> new Word("%s:%s".formatted(credential.id(), credential.file())))
                .toList();
    }

    private static Word word(Path path) {
        return new Word(path.toString());
    }
}
