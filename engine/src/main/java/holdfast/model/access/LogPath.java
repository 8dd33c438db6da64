package holdfast.model.access;

import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Service;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Whether logins and API requests are recorded on a node, and where.
 *
 * @param rows journald's settings with their value and file, and the mounts that keep a log in memory
 * @param login whether the scan's own SSH login is in the journal: {@code recorded}, {@code missing} or {@code untested}
 * @param accessLog the state of the API access log: {@code kept}, {@code discarded} or {@code unwritable}
 */
public record LogPath(Map<String, List<String>> rows, String login, String accessLog) {

    /**
     * A place where log lines are lost.
     *
     * @param key the kind of fault, for its fingerprint
     * @param subject the setting or mount, for its fingerprint
     * @param isCopiedToDisk whether only a crash loses lines, as with log2ram
     */
    public record Gap(String key, String subject, String text, Advice advice, boolean isCopiedToDisk) {

        Gap(String key, String subject, String text, CharSequence advice) {
            this(key, subject, text, Advice.of(advice), false);
        }
    }

    public static final String ACCESS_LOG = "/var/log/pveproxy/access.log";

    /** The check that reports the gaps. */
    public static final String CHECK = "logging.retention";

    private static final String NAME = "logging.path";
    private static final String YES = "(?i:1|y|yes|t|true|on)";
    private static final String RESTART = "systemctl restart systemd-journald";

    private static final String LINES = "(Storage (auto|persistent|volatile|none)"
            + "|MaxLevel(Store|Syslog) ([0-7]|emerg|alert|crit|err|warning|notice|info|debug)"
            + "|ForwardToSyslog (" + YES + "|(?i:0|n|no|f|false|off))"
            + "|(MaxRetentionSec|SystemMaxUse|SystemKeepFree|SystemMaxFiles) \\S+) (default|/\\S+)"
            + "|(journal|access)-memory /\\S* (tmpfs|ramfs|z?ram|log2ram)";

    public static final Probe<LogPath> PROBE = ExpectedLines.of(
            Probe.command(
                            NAME,
                            Perl.command(PerlScript.beside(LogPath.class, "log-path.pl")),
                            Duration.ofSeconds(20),
                            output -> parse(Sections.parse(output.stdout()).finished()))
                    .withSources(
                            "Whether logins and calls are logged: journald's configuration, `journalctl`, the mount"
                                    + " of `/var/log` and pveproxy's open files"),
            NAME,
            Map.of("state", LINES));

    private record Setting(String value, String file) {}

    private record Mount(String path, String type) {}

    public LogPath {
        rows = Map.copyOf(rows);
    }

    private static LogPath parse(Sections sections) {
        String login = sections.required("login");
        String accessLog = sections.required("access-log");
        if (!login.matches("recorded|missing|untested")
                || !accessLog.matches("kept|discarded|unwritable")
                || sections.required("state").isBlank()) {
            throw new IllegalArgumentException("the state of the logs is not recognized");
        }
        return new LogPath(
                sections.required("state")
                        .lines()
                        .map(line -> List.of(line.split(" ", -1)))
                        .filter(words -> words.size() == 3)
                        .collect(Collectors.toMap(List::getFirst, words -> words.subList(1, 3), (a, b) -> b)),
                login,
                accessLog);
    }

    /** Returns the value of a journald setting. */
    public Optional<String> setting(String key) {
        return Optional.ofNullable(rows.get(key)).map(List::getFirst);
    }

    /** Returns why the journal does not record logins. */
    public Optional<Gap> journalGap() {
        return gap("Storage", "none", "discards all journal entries", "persistent")
                .or(() -> levelGap("MaxLevelStore", "the journal"))
                .or(this::loginGap);
    }

    /** Returns why a count of the journal's failed logins may be too low. */
    public static Optional<String> whyUncounted(Reading<LogPath> reading) {
        return switch (reading) {
            case Reading.Known<LogPath>(var path) -> path.journalGap().map(gap -> gap.text() + "; see " + CHECK);
            case Reading.Unknown<LogPath>(var why) -> Optional.of(why);
        };
    }

    /** Returns why a syslog daemon does not receive logins from journald. */
    public Optional<Gap> syslogGap() {
        return gap("ForwardToSyslog", "(?!" + YES + "$).*", "keeps the journal from the syslog daemon", "yes")
                .or(() -> levelGap("MaxLevelSyslog", "the syslog daemon"))
                .or(() -> loginGap().filter(gap -> journalGap().equals(Optional.of(gap))));
    }

    public Optional<Gap> accessLogGap() {
        if (accessLog.equals("unwritable")) {
            return Optional.of(new Gap(
                    "access-log-unwritable",
                    ACCESS_LOG,
                    "pveproxy cannot write " + ACCESS_LOG,
                    Advice.onNode(
                                    "make its file system writable, and the file and its directory writable for www-data, then run",
                                    "systemctl restart pveproxy")
                            .loading(Service.PVEPROXY.restart())));
        }
        return Optional.of(new Gap(
                        "access-log-discarded",
                        ACCESS_LOG,
                        "the API access log is discarded: %s is not a regular file".formatted(ACCESS_LOG),
                        Advice.onNode(
                                        "remove the link or mount at %s, then run".formatted(ACCESS_LOG),
                                        "systemctl restart pveproxy")
                                .loading(Service.PVEPROXY.restart())))
                .filter(gap -> accessLog.equals("discarded"));
    }

    /** Returns the logs that a crash would lose. */
    public List<Gap> memoryGaps() {
        return Stream.of("journal-memory", "access-memory")
                .flatMap(key -> Stream.ofNullable(rows.get(key))
                        .map(values -> RowFormat.of(Mount.class, values))
                        .map(mount -> new Gap(
                                key,
                                mount.path() + " " + mount.type(),
                                "the %s is in memory: %s is a %s mount"
                                        .formatted(
                                                key.startsWith("journal") ? "journal" : "API access log",
                                                mount.path(),
                                                mount.type()),
                                Advice.of("move the logs from %s to a disk".formatted(mount.path())),
                                mount.type().equals("log2ram"))))
                .toList();
    }

    /** The observation that shows that logins are recorded, for the evidence of a pass. */
    public String observed() {
        return login.equals("recorded")
                ? "the scan's SSH login is in the journal"
                : "MaxLevelStore " + setting("MaxLevelStore").orElse("debug");
    }

    /** The command that confirms {@link #observed}. */
    public String source() {
        return login.equals("recorded")
                ? "journalctl -t sshd -t sshd-session -g Accepted"
                : "systemd-analyze cat-config systemd/journald.conf";
    }

    private Optional<Gap> loginGap() {
        return Optional.of(new Gap(
                        "login-not-recorded",
                        "ssh",
                        "the SSH login of this scan is not in the journal",
                        "set sshd's LogLevel to INFO or VERBOSE, remove log filters from ssh.service, and load journald's current settings: "
                                + RESTART))
                .filter(gap -> login.equals("missing"));
    }

    /** sshd, sudo and PAM log at the levels info and notice. */
    private Optional<Gap> levelGap(String key, String receiver) {
        return gap(
                key,
                "[0-5]|emerg|alert|crit|err|warning|notice",
                "discards logins before they reach " + receiver,
                "info");
    }

    private Optional<Gap> gap(String key, String faulty, String effect, String wanted) {
        return Optional.ofNullable(rows.get(key))
                .map(values -> RowFormat.of(Setting.class, values))
                .filter(row -> row.value().matches(faulty))
                .map(row -> new Gap(
                        "journald-setting",
                        key + "=" + row.value(),
                        "%s=%s (%s) %s".formatted(key, row.value(), row.file(), effect),
                        switch (row.file()) {
                            case "/proc/cmdline" -> "remove the systemd.journald option from the kernel command line";
                            case "default" -> "set %s=%s for journald, then run: %s".formatted(key, wanted, RESTART);
                            default -> "set %s=%s in %s, then run: %s".formatted(key, wanted, row.file(), RESTART);
                        }));
    }
}
