package holdfast.model.proxmox;

import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * When {@code pve-daily-update.timer} runs {@code pveupdate}. systemd draws the random delay again at each reload, so
 * all times assume the longest one.
 *
 * @param interval the longest time between two scheduled starts
 * @param delay the longest time from a scheduled start to the renewal
 * @param nextStart the next scheduled start, which is in the past during its delay; empty if systemd reports none
 */
public record UpdateSchedule(Duration interval, Duration delay, Optional<Instant> nextStart) {

    /** pveupdate downloads the package lists before it renews anything. */
    private static final Duration RUN = Duration.ofMinutes(30);

    private static final Pattern CALENDAR = Pattern.compile("(?m)^TimersCalendar=\\{ OnCalendar=([^;]+) ;");
    private static final Pattern REPEATED =
            Pattern.compile("(?m)^TimersMonotonic=\\{ OnUnit(?:Active|Inactive)U?Sec=([^;]+) ;");
    private static final Pattern NEXT_START =
            Pattern.compile("(?m)^TimersCalendar=.*next_elapse=\\w+ (\\d{4}-\\d\\d-\\d\\d) (\\d\\d:\\d\\d:\\d\\d) UTC");
    private static final Pattern TIME_ZONE = Pattern.compile(" [A-Za-z][\\w/+-]*$");
    private static final Pattern SPAN = Pattern.compile("(\\d{1,9})(?:\\.\\d+)?([a-z]*)");

    /** The units of systemd.time(7), in seconds. */
    private static final Map<String, Integer> UNITS = Map.of(
            "",
            1,
            "us",
            0,
            "ms",
            0,
            "s",
            1,
            "min",
            60,
            "h",
            3600,
            "d",
            86_400,
            "w",
            604_800,
            "month",
            2_629_800,
            "y",
            31_557_600);

    /** The search for the longest interval covers a month of 31 days, unless the timer runs many times a day. */
    private static final Instant SEARCH_START = Instant.parse("2026-12-31T00:00:00Z");

    private static final Instant SEARCH_END = SEARCH_START.plus(Duration.ofDays(35));
    private static final int SEARCHED_STARTS = 200;

    /** The longest time for which a certificate that is due can wait for its renewal. */
    public Duration longestWait() {
        return interval.plus(delay);
    }

    /** The time by which the next run has renewed a certificate that is due. */
    public Instant nextRunEnd(Instant now) {
        Instant latestStart = now.plus(interval);
        return nextStart.filter(latestStart::isAfter).orElse(latestStart).plus(delay);
    }

    /** Parses the timer's properties, as {@code systemctl show} prints them in UTC. */
    static Reading<UpdateSchedule> parse(String properties) {
        UnitProperties unit = UnitProperties.of(properties);
        try {
            List<CalendarEvent> events = CALENDAR.matcher(properties)
                    .results()
                    .map(match -> TIME_ZONE.matcher(match.group(1)).replaceFirst(""))
                    .map(CalendarEvent::parse)
                    .toList();
            Duration interval = Stream.concat(
                            longestInterval(events).stream(),
                            REPEATED.matcher(properties).results().map(match -> span(match.group(1))))
                    .min(Comparator.naturalOrder())
                    .orElseThrow(() -> new IllegalArgumentException("it does not repeat"));
            Duration delay = span(unit.get("RandomizedDelayUSec"))
                    .plus(span(unit.get("AccuracyUSec")))
                    .plus(RUN);
            Optional<Instant> nextStart = NEXT_START
                    .matcher(properties)
                    .results()
                    .map(UpdateSchedule::instant)
                    .min(Comparator.naturalOrder());
            return Reading.known(new UpdateSchedule(interval, delay, nextStart));
        } catch (IllegalArgumentException e) {
            return Reading.unknown(
                    "the schedule of pve-daily-update.timer could not be evaluated (%s); to see it: systemctl cat pve-daily-update.timer",
                    String.valueOf(e.getMessage()));
        }
    }

    private static Instant instant(MatchResult dateAndTime) {
        return Instant.parse(dateAndTime.group(1) + "T" + dateAndTime.group(2) + "Z");
    }

    private static Optional<Duration> longestInterval(List<CalendarEvent> events) {
        List<Duration> intervals = new ArrayList<>();
        Optional<Instant> start = startAfter(SEARCH_START, events);
        while (start.isPresent()) {
            Instant previous = start.get();
            start = startAfter(previous, events);
            start.ifPresent(next -> intervals.add(Duration.between(previous, next)));
            start = start.filter(next -> next.isBefore(SEARCH_END) && intervals.size() < SEARCHED_STARTS);
        }
        return intervals.stream().max(Comparator.naturalOrder());
    }

    private static Optional<Instant> startAfter(Instant time, List<CalendarEvent> events) {
        return events.stream()
                .flatMap(event -> event.next(time, ZoneOffset.UTC).stream())
                .min(Comparator.naturalOrder());
    }

    /** Parses a time span such as {@code 1h 30min}. */
    private static Duration span(String text) {
        Duration sum = Duration.ZERO;
        for (String word : text.split(" ", -1)) {
            Matcher parts = SPAN.matcher(word);
            Integer seconds = parts.matches() ? UNITS.get(parts.group(2)) : null;
            if (seconds == null) {
                throw new IllegalArgumentException("unrecognized time span");
            }
            sum = sum.plusSeconds(Long.parseLong(parts.group(1)) * seconds);
        }
        return sum;
    }
}
