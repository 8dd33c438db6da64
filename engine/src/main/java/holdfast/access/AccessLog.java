package holdfast.access;

import holdfast.probe.ExpectedLines;
import holdfast.probe.Perl;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.probe.Recall;
import holdfast.probe.ScriptFile;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Who used the API of one node, counted from {@code /var/log/pveproxy/access.log} and its rotated forms (pve-http-server,
 * AnyEvent.pm; Proxmox VE keeps about a week). The lines themselves stay on the node.
 *
 * @param uses a row for each user or token, address and day; the name {@code -} is for calls that were not let in, and for
 *     those that need no login
 * @param logins by password, of users who did not use the web interface on that day
 * @param days the days that the log has a line of
 * @param since the first day from which on nothing is missing
 * @param whole whether nothing was thrown away yet, so that nothing is missing before that day either
 * @param cut whether there were more rows than are kept
 */
public record AccessLog(
        List<Use> uses,
        List<Login> logins,
        SortedSet<LocalDate> days,
        Optional<LocalDate> since,
        boolean whole,
        boolean cut) {

    /**
     * @param who a user or token id, or {@code -}
     * @param address where the calls came from; an IPv4 address without {@code ::ffff:}
     * @param calls how many
     * @param refused how many of them were answered with 401; a 403 shows that the caller has valid credentials
     */
    public record Use(String who, String address, LocalDate day, long calls, long refused) {

        /** Whether the caller was authenticated. */
        public boolean letIn() {
            return calls > refused && !who.equals("-");
        }
    }

    /**
     * Logins of a day.
     *
     * @param times how many there were
     * @param browser whether the user came with the web interface from there on another day
     * @param minutes some of the minutes at which they were
     */
    public record Login(
            String who, String address, LocalDate day, long times, boolean browser, List<LocalTime> minutes) {
        public Login {
            minutes = List.copyOf(minutes);
        }

        private Login with(boolean alsoByBrowser) {
            return new Login(who, address, day, times, alsoByBrowser, minutes);
        }
    }

    private static final int ROWS = 4000;

    /** Of older files; today's and yesterday's are always read. */
    private static final int BYTES = 64 << 20;

    /**
     * About a second for each hundred megabytes of log, packed or not; of a log that was counted before, only of what came
     * after that.
     */
    private static final Probe<AccessLog> COUNT = Probe.recalling(
            Probe.any(
                    "access.log",
                    Perl.command(ScriptFile.beside(AccessLog.class, "log.pl"), "" + ROWS, "" + BYTES),
                    Duration.ofSeconds(20),
                    output -> output.ok() ? parse(output.stdout()) : Reading.unknown("%s", output.complaint())),
            new Recall.Continued(LogCount::end, LogCount::together));

    public static final Probe<AccessLog> PROBE = ExpectedLines.of(
            COUNT, "access.log", "(?:at|continued|day|use|login|browser)\t.*|whole|partly|cut|bad|end");

    public AccessLog {
        uses = List.copyOf(uses);
        logins = List.copyOf(logins);
        days = Collections.unmodifiableSortedSet(new TreeSet<>(days));
    }

    static Reading<AccessLog> parse(String text) {
        List<Use> uses = new ArrayList<>();
        List<Login> logins = new ArrayList<>();
        Set<List<String>> browsers = new HashSet<>();
        NavigableSet<LocalDate> days = new TreeSet<>();
        boolean whole = false;
        boolean partly = false;
        boolean cut = false;
        boolean ended = false;
        for (String line : text.split("\n", -1)) {
            String[] field = line.split("\t", -1);
            switch (field[0]) {
                case "day" -> day(field[1]).ifPresent(days::add);
                case "use" ->
                    day(field[3])
                            .ifPresent(day -> uses.add(new Use(
                                    Spelling.likely(field[1]),
                                    field[2],
                                    day,
                                    Long.parseLong(field[4]),
                                    Long.parseLong(field[5]))));
                case "login" ->
                    day(field[3])
                            .ifPresent(day -> logins.add(new Login(
                                    Spelling.likely(field[1]),
                                    field[2],
                                    day,
                                    Long.parseLong(field[4]),
                                    false,
                                    Stream.of(field[5].split(","))
                                            .map(LocalTime::parse)
                                            .toList())));
                case "browser" -> {
                    browsers.add(List.of(Spelling.likely(field[1]), field[2]));
                    browsers.add(List.of(Spelling.likely(field[1]), field[2], field[3]));
                }
                case "whole" -> whole = true;
                case "partly" -> partly = true;
                case "cut" -> cut = true;
                case "bad" -> {
                    return Reading.unknown("a part of /var/log/pveproxy/access.log could not be read");
                }
                case "end" -> ended = true;
                default -> {}
            }
        }
        return ended
                ? Reading.known(new AccessLog(
                        uses,
                        logins.stream()
                                .filter(login -> !browsers.contains(List.of(
                                        login.who(),
                                        login.address(),
                                        login.day().toString())))
                                .map(login -> login.with(browsers.contains(List.of(login.who(), login.address()))))
                                .toList(),
                        days,
                        since(partly && !days.isEmpty() ? days.tailSet(days.first(), false) : days),
                        whole,
                        cut))
                : Reading.unknown("the count of /var/log/pveproxy/access.log was cut off");
    }

    /** Without a call for so many days, the log has more likely days of another clock. */
    private static final int QUIET = 30;

    /** The first day of the longest row of days: a node whose clock was wrong for a while has others besides. */
    private static Optional<LocalDate> since(SortedSet<LocalDate> days) {
        Optional<LocalDate> since = Optional.empty();
        LocalDate first = LocalDate.MIN;
        LocalDate last = LocalDate.MIN;
        int longest = 0;
        int length = 0;
        for (LocalDate day : days) {
            if (day.isAfter(last.plusDays(QUIET))) {
                first = day;
                length = 0;
            }
            length++;
            if (length >= longest) {
                longest = length;
                since = Optional.of(first);
            }
            last = day;
        }
        return since;
    }

    /** A line may have a day that is none, such as the 99th of a month: it is left out. */
    private static Optional<LocalDate> day(String text) {
        try {
            return Optional.of(LocalDate.parse(text));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    /** How a user or token was used. */
    public List<Use> by(String who) {
        return uses.stream().filter(use -> use.who().equals(who)).toList();
    }

    /** Several members' logs as one. */
    public static AccessLog together(List<AccessLog> logs) {
        List<Use> uses = new ArrayList<>();
        List<Login> logins = new ArrayList<>();
        NavigableSet<LocalDate> days = new TreeSet<>();
        boolean cut = false;
        for (AccessLog log : logs) {
            uses.addAll(log.uses());
            logins.addAll(log.logins());
            days.addAll(log.days());
            cut |= log.cut();
        }
        // Users call any member: the shortest of the logs decides how far back all of them tell, but for those that are
        // short
        // because the node is new.
        List<AccessLog> limiting = logs.stream().filter(log -> !log.whole()).toList();
        Optional<LocalDate> since = limiting.isEmpty()
                ? logs.stream().flatMap(log -> log.since().stream()).min(LocalDate::compareTo)
                : limiting.stream().allMatch(log -> log.since().isPresent())
                        ? limiting.stream().flatMap(log -> log.since().stream()).max(LocalDate::compareTo)
                        : Optional.empty();
        return new AccessLog(uses, logins, days, since, limiting.isEmpty(), cut);
    }

    /** The last day of each user and token that was let in at least once on it. */
    public Map<String, LocalDate> lastUse() {
        Map<String, LocalDate> last = new TreeMap<>();
        for (Use use : uses) {
            if (use.letIn()) {
                last.merge(use.who(), use.day(), (one, other) -> one.isAfter(other) ? one : other);
            }
        }
        return last;
    }
}
