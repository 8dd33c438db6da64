package holdfast.output.evidence;

import holdfast.audit.result.Finding;
import holdfast.model.policy.Waiver;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Consecutive scans in which a check failed, was unknown or was exempted on one node or cluster. */
final class Episode {

    /** Whether earlier scans had this result too. */
    enum Start {
        FOUND("no", ""),
        /** Nothing was checked before, so this is when it was found, though not when it began. */
        FIRST_SCAN("unknown", "found by the first scan"),
        EARLIER("yes", "began earlier"),
        /** The earlier scans were pruned or had no result, or a fix found it. */
        UNKNOWN("unknown", "may have begun earlier");

        final String answer;
        final String note;

        Start(String answer, String note) {
            this.answer = answer;
            this.note = note;
        }
    }

    /** Why an episode is over. */
    enum End {
        PASSED("passed"),
        EXEMPTED("exempted"),
        
        KNOWN("result known"),
        FAILED("failed"),
        UNCHECKED("no longer checked");

        final String label;

        End(String label) {
            this.label = label;
        }
    }

    /** {@link Result#FAILED} also for a waived failure. */
    final Result result;

    final String subject;
    final Instant first;

    final Start start;

    /** The days on which each valid waiver covered it. */
    final Map<Waiver, Period> waivers = new LinkedHashMap<>(1);

    /** The faults that the failure had before its latest one. */
    final List<String> earlier = new ArrayList<>(0);

    Instant last;
    Finding latest;
    Optional<End> end = Optional.empty();
    Instant ended = Instant.MAX;

    Episode(Result result, String subject, Instant first, Start start, Finding finding) {
        this.result = result;
        this.subject = subject;
        this.first = first;
        this.start = start;
        this.last = first;
        this.latest = finding;
    }

    void extend(Instant at, Finding finding) {
        if (result == Result.FAILED
                && !latest.fingerprint().equals(finding.fingerprint())
                && !latest.message().equals(finding.message())) {
            earlier.add("until %s: %s".formatted(Period.day(last), latest.message()));
        }
        last = at;
        latest = finding;
        if (finding.status() == Finding.Status.WAIVED) {
            Period today = new Period(Period.day(at), Period.day(at));
            finding.waiver()
                    .ifPresent(
                            waiver -> waivers.merge(waiver, today, (known, now) -> new Period(known.from(), now.to())));
        }
    }

    void close(Instant at, End why) {
        ended = at;
        end = Optional.of(why);
    }

    Period days() {
        return new Period(Period.day(first), Period.day(last));
    }

    /** The time from the first failing scan to the first passing one, if an earlier scan shows when it began. */
    Optional<Duration> timeToFix() {
        return end.filter(why -> why == End.PASSED && start == Start.FOUND)
                .map(why -> Duration.between(first, ended));
    }

    boolean isFixed() {
        return result == Result.FAILED && end.equals(Optional.of(End.PASSED));
    }

    /** The waiver that covered its latest result, unless it has expired by this day. */
    Optional<Waiver> acceptedOn(LocalDate day) {
        return latest.waiver().filter(waiver -> latest.status() == Finding.Status.WAIVED && !waiver.expiredOn(day));
    }

    /** Its first day, as a cell of a table. */
    String since(Period period) {
        return switch (start) {
            case FOUND -> days().from().toString();
            case FIRST_SCAN -> days().from() + "\nfirst scan";
            case UNKNOWN -> days().from() + "\nor earlier";
            case EARLIER -> "before " + period.from();
        };
    }
}
