package holdfast.output.evidence;

import java.time.LocalDate;
import java.time.YearMonth;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** The values that {@code charts.ftlh} draws, from the first scan on. */
public final class Charts {

    private final Evidence evidence;

    /**
     * A day in the calendar.
     *
     * @param month the row, starting at 0
     */
    public record CalendarDay(LocalDate date, long month, Evidence.Day kind) {}

    /** The number of open failures on a day with a scan, which is an index into the entire period. */
    public record Bar(int day, int failures) {}

    /**
     * Consecutive days on which a check had the same worst result.
     *
     * @param start an index into {@link #shown}
     */
    public record Stretch(String result, Period days, int start) {}

    Charts(Evidence evidence) {
        this.evidence = evidence;
    }

    public int firstDay() {
        return evidence.firstDay;
    }

    public Period shown() {
        return new Period(evidence.period.get(evidence.firstDay), evidence.period.to());
    }

    public List<CalendarDay> calendar() {
        YearMonth first = YearMonth.from(shown().from());
        List<CalendarDay> days = new ArrayList<>();
        for (int index = evidence.firstDay; index < evidence.period.days(); index++) {
            LocalDate day = evidence.period.get(index);
            days.add(new CalendarDay(day, ChronoUnit.MONTHS.between(first, YearMonth.from(day)), evidence.day(index)));
        }
        return days;
    }

    public Map<Evidence.Day, Integer> dayCounts() {
        Map<Evidence.Day, Integer> counts = new EnumMap<>(Evidence.Day.class);
        calendar().forEach(day -> counts.merge(day.kind(), 1, Integer::sum));
        return counts;
    }

    public int mostFailures() {
        return IntStream.of(evidence.fleet.openFailures()).max().orElse(0);
    }

    public List<Bar> openFailures() {
        int[] open = evidence.fleet.openFailures();
        return IntStream.range(0, open.length)
                .filter(evidence::wasScanned)
                .mapToObj(day -> new Bar(day, open[day]))
                .toList();
    }

    List<Stretch> strip(CheckRecord check) {
        Period period = shown();
        List<Optional<AuditResult>> worst = IntStream.range(evidence.firstDay, evidence.period.days())
                .mapToObj(check::worst)
                .toList();
        List<Stretch> stretches = new ArrayList<>();
        for (AuditResult result : AuditResult.values()) {
            for (Period days : period.ranges(day -> worst.get(day).equals(Optional.of(result)))) {
                stretches.add(new Stretch(result.label(), days, period.index(days.from())));
            }
        }
        return stretches;
    }
}
