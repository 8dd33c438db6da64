package holdfast.model.access;

import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.KeywordLine;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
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
 * One node's API usage, counted from {@code /var/log/pveproxy/access.log} and its rotated files (pve-http-server,
 * AnyEvent.pm; Proxmox VE retains about a week). The log lines never leave the node.
 *
 * @param uses one row per user or token, address and day; the name {@code -} covers unauthenticated requests
 * @param denied the same rows, with only the calls that were denied for lack of permissions (status 403)
 * @param logins the password logins of users who did not use the web interface that day
 * @param days the days that appear in the log
 * @param since the first day from which the log is complete
 * @param complete whether no log file has been discarded yet, so that nothing is missing before that day either
 * @param truncated whether rows were dropped because of the row limit
 */
public record AccessLog(
        List<Use> uses,
        List<Use> denied,
        List<Login> logins,
        SortedSet<LocalDate> days,
        Optional<LocalDate> since,
        boolean complete,
        boolean truncated) {

    /**
     * One day's requests by one caller from one address.
     *
     * @param who a user or token id, or {@code -}
     * @param address the source address; IPv4 without {@code ::ffff:}
     * @param calls the number of requests
     * @param refused how many of them got status 401; a 403 shows that the caller has valid credentials
     */
    public record Use(String who, String address, LocalDate day, long calls, long refused) {

        /** Whether the caller was authenticated. */
        public boolean isAuthenticated() {
            return calls > refused && !who.equals("-");
        }
    }

    /**
     * One day's logins.
     *
     * @param times the number of logins
     * @param browser whether the user used the web interface from that address on another day
     * @param minutes a sample of the login times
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

    private record UseRow(String who, String address, String day, long calls, long refused) {}

    private record DeniedRow(String who, String address, String day, long calls) {}

    private record LoginRow(String who, String address, String day, long times, String minutes) {}

    private record BrowserRow(String who, String address, String day) {}

    private static final int MAX_ROWS = 4000;

    /** The size limit for older files. Today's and yesterday's files are always read. */
    private static final int MAX_BYTES = 64 << 20;

    /** Takes about a second per 100 MB of log, compressed or not. After the first count, only new lines are read. */
    private static final Probe<AccessLog> COUNT = Probe.recalling(
            Probe.any(
                            "access.log",
                            Perl.command(PerlScript.beside(AccessLog.class, "log.pl"), "" + MAX_ROWS, "" + MAX_BYTES),
                            Duration.ofSeconds(20),
                            output ->
                                    output.ok() ? parse(output.stdout()) : Reading.unknown("%s", output.errorMessage()))
                    .withSources("API calls: `/var/log/pveproxy/access.log` and its rotated files"),
            new CacheMode.Continued(LogCount::end, LogCount::merge));

    public static final Probe<AccessLog> PROBE = ExpectedLines.of(
            COUNT, "access.log", "(?:at|continued|day|use|denied|login|browser)\t.*|whole|partly|cut|bad|end");

    public AccessLog {
        uses = List.copyOf(uses);
        denied = List.copyOf(denied);
        logins = List.copyOf(logins);
        days = Collections.unmodifiableSortedSet(new TreeSet<>(days));
    }

    static Reading<AccessLog> parse(String text) {
        List<Use> uses = new ArrayList<>();
        List<Use> denied = new ArrayList<>();
        List<Login> logins = new ArrayList<>();
        Set<List<String>> browsers = new HashSet<>();
        NavigableSet<LocalDate> days = new TreeSet<>();
        boolean complete = false;
        boolean partly = false;
        boolean truncated = false;
        boolean ended = false;
        for (KeywordLine line : KeywordLine.all(text)) {
            switch (line.keyword()) {
                case "day" -> day(line.rest()).ifPresent(days::add);
                case "use" -> {
                    UseRow row = line.as(UseRow.class);
                    day(row.day())
                            .ifPresent(day -> uses.add(new Use(
                                    Spelling.likely(row.who()), row.address(), day, row.calls(), row.refused())));
                }
                case "denied" -> {
                    DeniedRow row = line.as(DeniedRow.class);
                    day(row.day())
                            .ifPresent(day -> denied.add(
                                    new Use(Spelling.likely(row.who()), row.address(), day, row.calls(), 0)));
                }
                case "login" -> login(line.as(LoginRow.class)).ifPresent(logins::add);
                case "browser" -> {
                    BrowserRow row = line.as(BrowserRow.class);
                    browsers.add(List.of(Spelling.likely(row.who()), row.address()));
                    browsers.add(List.of(Spelling.likely(row.who()), row.address(), row.day()));
                }
                case "whole" -> complete = true;
                case "partly" -> partly = true;
                case "cut" -> truncated = true;
                case "bad" -> {
                    return Reading.unknown("part of /var/log/pveproxy/access.log could not be read");
                }
                case "end" -> ended = true;
                default -> {}
            }
        }
        return ended
                ? Reading.known(new AccessLog(
                        uses,
                        denied,
                        logins.stream()
                                .filter(login -> !browsers.contains(List.of(
                                        login.who(),
                                        login.address(),
                                        login.day().toString())))
                                .map(login -> login.with(browsers.contains(List.of(login.who(), login.address()))))
                                .toList(),
                        days,
                        since(partly && !days.isEmpty() ? days.tailSet(days.first(), false) : days),
                        complete,
                        truncated))
                : Reading.unknown("the summary of /var/log/pveproxy/access.log is incomplete");
    }

    private static Optional<Login> login(LoginRow row) {
        List<LocalTime> minutes =
                Stream.of(row.minutes().split(",")).map(LocalTime::parse).toList();
        return day(row.day())
                .map(day -> new Login(
                        Spelling.likely(row.who()), row.address(), day, row.times(), /* browser= */ false, minutes));
    }

    /** A gap of this many days more likely means that the clock was wrong. */
    private static final int MAX_GAP_DAYS = 30;

    /** The first day of the longest series of days. A node whose clock was temporarily wrong has other series too. */
    private static Optional<LocalDate> since(SortedSet<LocalDate> days) {
        Optional<LocalDate> since = Optional.empty();
        LocalDate first = LocalDate.MIN;
        LocalDate last = LocalDate.MIN;
        int longest = 0;
        int length = 0;
        for (LocalDate day : days) {
            if (day.isAfter(last.plusDays(MAX_GAP_DAYS))) {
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

    /** Parses a date. An invalid one, such as day 99 of a month, is skipped. */
    private static Optional<LocalDate> day(String text) {
        try {
            return Optional.of(LocalDate.parse(text));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    /** The usage of one user or token. */
    public List<Use> by(String who) {
        return uses.stream().filter(use -> use.who().equals(who)).toList();
    }

    /** Merges the logs of several members. */
    public static AccessLog merge(List<AccessLog> logs) {
        List<Use> uses = new ArrayList<>();
        List<Use> denied = new ArrayList<>();
        List<Login> logins = new ArrayList<>();
        NavigableSet<LocalDate> days = new TreeSet<>();
        boolean truncated = false;
        for (AccessLog log : logs) {
            uses.addAll(log.uses());
            denied.addAll(log.denied());
            logins.addAll(log.logins());
            days.addAll(log.days());
            truncated |= log.truncated();
        }
        // Clients may use any member, so the shortest log limits the covered period, unless it is short only because
        // the node is new.
        List<AccessLog> limiting = logs.stream().filter(log -> !log.complete()).toList();
        Optional<LocalDate> since = limiting.isEmpty()
                ? logs.stream().flatMap(log -> log.since().stream()).min(LocalDate::compareTo)
                : limiting.stream().allMatch(log -> log.since().isPresent())
                        ? limiting.stream().flatMap(log -> log.since().stream()).max(LocalDate::compareTo)
                        : Optional.empty();
        return new AccessLog(uses, denied, logins, days, since, limiting.isEmpty(), truncated);
    }

    /** The last day with an authenticated request, for each user and token. */
    public Map<String, LocalDate> lastUse() {
        Map<String, LocalDate> last = new TreeMap<>();
        for (Use use : uses) {
            if (use.isAuthenticated()) {
                last.merge(use.who(), use.day(), (one, other) -> one.isAfter(other) ? one : other);
            }
        }
        return last;
    }
}
