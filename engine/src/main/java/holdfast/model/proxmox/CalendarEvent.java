package holdfast.model.proxmox;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A schedule of Proxmox VE, {@code [WEEKDAYS] [[YEARS-]MONTHS-DAYS] [[HOURS:]MINUTES[:SECONDS]] [UTC]}, to the minute
 * (Administration Guide, Calendar Events).
 */
public record CalendarEvent(
        BitSet weekdays, BitSet years, BitSet months, BitSet days, BitSet hours, BitSet minutes, boolean utc) {

    private static final List<String> WEEKDAYS = List.of("mon", "tue", "wed", "thu", "fri", "sat", "sun");
    private static final Map<String, String> SHORTHANDS = Map.of(
            "minutely",
            "*:*",
            "hourly",
            "*:0",
            "daily",
            "0:0",
            "weekly",
            "mon 0:0",
            "monthly",
            "*-1 0:0",
            "quarterly",
            "1,4,7,10-1 0:0",
            "semiannually",
            "1,7-1 0:0",
            "semi-annually",
            "1,7-1 0:0",
            "yearly",
            "1-1 0:0",
            "annually",
            "1-1 0:0");
    private static final Pattern ITEM = Pattern.compile("(?:\\*|(\\d{1,4})(?:\\.\\.(\\d{1,4}))?)(?:/(\\d{1,4}))?");
    private static final int SEARCHED_DAYS = 4 * 366;

    /**
     * Parses a schedule.
     *
     * @throws IllegalArgumentException if it is not recognized
     */
    public static CalendarEvent parse(String schedule) {
        String text = schedule.strip().toLowerCase(Locale.ROOT);
        boolean utc = text.endsWith(" utc");
        text = utc ? text.substring(0, text.length() - 4).strip() : text;
        Deque<String> words =
                new ArrayDeque<>(List.of(SHORTHANDS.getOrDefault(text, text).split("\\s+")));
        String weekdays = words.getFirst().matches("[a-z].*") ? words.removeFirst() : "*";
        for (int day = 0; day < WEEKDAYS.size(); day++) {
            weekdays = weekdays.replaceAll(WEEKDAYS.get(day) + "[a-z]*", Integer.toString(day + 1));
        }
        List<String> date = List.of(
                (!words.isEmpty() && words.getFirst().contains("-") ? words.removeFirst() : "*-*").split("-", -1));
        List<String> time = List.of((words.isEmpty() ? "0:0" : words.removeFirst()).split(":", -1));
        if (!words.isEmpty() || date.size() > 3 || time.size() > 3) {
            throw new IllegalArgumentException("unrecognized schedule");
        }
        return new CalendarEvent(
                values(weekdays, 1, 7),
                values(date.size() == 3 ? date.getFirst() : "*", 0, 9999),
                values(date.get(date.size() - 2), 1, 12),
                values(date.getLast(), 1, 31),
                values(time.size() == 1 ? "*" : time.getFirst(), 0, 23),
                values(time.get(time.size() == 1 ? 0 : 1), 0, 59),
                utc);
    }

    private static BitSet values(String list, int min, int max) {
        BitSet values = new BitSet();
        for (String item : list.split(",", -1)) {
            Matcher parts = ITEM.matcher(item);
            if (!parts.matches()) {
                throw new IllegalArgumentException("unrecognized schedule");
            }
            int first = parts.group(1) == null ? min : Integer.parseInt(parts.group(1));
            int last = parts.group(2) != null
                    ? Integer.parseInt(parts.group(2))
                    : parts.group(1) == null || parts.group(3) != null ? max : first;
            int step = parts.group(3) == null ? 1 : Integer.parseInt(parts.group(3));
            if (first < min || last > max || first > last || step == 0) {
                throw new IllegalArgumentException("unrecognized schedule");
            }
            for (int value = first; value <= last; value += step) {
                values.set(value);
            }
        }
        return values;
    }

    /** Returns the first event after a time, unless there is none in the next four years. */
    public Optional<Instant> next(Instant after, ZoneOffset local) {
        ZoneOffset zone = utc ? ZoneOffset.UTC : local;
        return Stream.iterate(LocalDate.ofInstant(after, zone), day -> day.plusDays(1))
                .limit(SEARCHED_DAYS)
                .filter(day -> weekdays.get(day.getDayOfWeek().getValue())
                        && years.get(day.getYear())
                        && months.get(day.getMonthValue())
                        && days.get(day.getDayOfMonth()))
                .flatMap(day -> hours.stream()
                        .boxed()
                        .flatMap(hour -> minutes.stream()
                                .mapToObj(minute -> day.atTime(hour, minute).toInstant(zone))))
                .filter(after::isBefore)
                .findFirst();
    }
}
