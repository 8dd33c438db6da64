package holdfast.output.evidence;

import holdfast.audit.result.Basis;
import holdfast.audit.result.ConfigFindings;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Resolution;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The results of one check on all nodes and clusters during a period. */
final class CheckRecord {

    /** Passes or skips whose messages differ at most in numbers. */
    static final class Kind {
        final Set<String> subjects = new TreeSet<>();
        final Instant first;
        Observation latest;

        private Kind(Observation first) {
            this.first = first.at();
            this.latest = first;
        }
    }

    /** A finding with its origin. */
    record Observation(String subject, Instant at, String run, Finding finding) {}

    /**
     * What a run says about the findings that it lacks.
     *
     * @param series the series of complete scans that the run belongs to
     * @param lastLost the time of the latest earlier run that was pruned or is corrupt
     */
    record Origin(Series series, boolean hasAllChecks, Run.Context context, Instant lastLost) {

        boolean hasAllHosts() {
            return context.limit().isEmpty();
        }
    }

    /** The state of one node or cluster. */
    private static final class Track {
        Observation latest;
        Series series;

        @Nullable
        Instant lastKnown;

        /** The routine changes that the latest comparison listed. */
        Set<String> routine = Set.of();

        int day = -1;
        AuditResult worstOfDay = AuditResult.SKIPPED;

        @Nullable
        Kind kind;
        /** A failure or an exemption. An unknown result does not end it. */
        @Nullable
        Episode open;

        @Nullable
        Episode unknown;

        /** Whether the latest attempt to read it failed. */
        boolean isUnread;

        /** Whether the latest complete scan no longer had it. */
        boolean isGone;

        /** Whether a skip ended a failure, and no other result followed. */
        boolean isDropped;

        Track(Observation latest, Series series) {
            this.latest = latest;
            this.series = series;
        }
    }

    final String id;
    final List<Episode> episodes = new ArrayList<>();
    final Map<String, Kind> kinds = new LinkedHashMap<>();

    /** A change that was accepted without an approval, with the scan that found it. */
    record RoutineChange(Instant at, String run, String subject, String text) {}

    final List<RoutineChange> routineChanges = new ArrayList<>();

    /** For each result and day, the number of nodes and clusters whose worst result it was. */
    private final Map<AuditResult, int[]> counts = new EnumMap<>(AuditResult.class);

    private final Map<String, Track> tracks = new LinkedHashMap<>();
    /** The days on which it ran without {@code --limit}. */
    private final BitSet allHosts = new BitSet();

    private final Period period;
    private Finding newest;

    CheckRecord(Finding first, Period period) {
        this.id = first.check();
        this.newest = first;
        this.period = period;
    }

    /**
     * Adds a finding. Findings must arrive in the order of time.
     *
     * @param before the finding in the last scan before the period
     */
    void add(Observation seen, Origin origin, Optional<Observation> before) {
        AuditResult result = AuditResult.of(seen.finding());
        Track track = tracks.computeIfAbsent(seen.subject(), subject -> new Track(seen, origin.series()));
        int day = period.index(Period.day(seen.at()));
        // Another series has another baseline, so its skips do not override the results of the regular scans.
        if (result == AuditResult.SKIPPED
                && seen.finding().status() == Finding.Status.SKIP
                && track.lastKnown != null
                && (!origin.hasAllChecks() || (!track.series.equals(origin.series()) && track.day >= day - 1))) {
            return;
        }
        count(track, seen.at(), result);
        allHosts.set(day, allHosts.get(day) || origin.hasAllHosts());
        if (result == AuditResult.UNKNOWN) {
            track.unknown = extended(track.unknown, seen, start(track, seen, origin, before));
        } else {
            close(track.unknown, seen.at(), Episode.End.KNOWN);
            track.unknown = null;
            track.isDropped = seen.finding().examinedNothing()
                    && (track.isDropped || (track.open != null && track.open.result == AuditResult.FAILED));
            if (track.open != null
                    && (track.open.result != result.ignoringWaiver()
                            || !track.open
                                    .latest
                                    .exemption()
                                    .equals(seen.finding().exemption()))) {
                close(track.open, seen.at(), end(track.open, seen.finding(), origin));
                track.open = null;
            }
            if (result == AuditResult.PASSED || result == AuditResult.SKIPPED) {
                group(track, seen);
            } else {
                track.open = extended(track.open, seen, start(track, seen, origin, before));
                track.open.context = Optional.of(origin.context());
            }
            addRoutine(track, seen, before);
            track.lastKnown = seen.at();
        }
        track.isUnread = false;
        track.isGone = false;
        track.latest = seen;
        track.series = origin.series();
        newest = seen.finding();
    }

    /** Each scan repeats the changes since the approved run. */
    private void addRoutine(Track track, Observation seen, Optional<Observation> before) {
        if (track.lastKnown == null) {
            before.ifPresent(old -> track.routine =
                    Set.copyOf(ConfigFindings.notes(old.finding()).accepted()));
        }
        List<String> listed = ConfigFindings.notes(seen.finding()).accepted();
        for (String text : listed) {
            if (!track.routine.contains(text)) {
                routineChanges.add(new RoutineChange(seen.at(), seen.run(), seen.subject(), text));
            }
        }
        track.routine = listed.isEmpty() ? Set.of() : Set.copyOf(listed);
    }

    private static Episode.Start start(Track track, Observation seen, Origin origin, Optional<Observation> before) {
        Optional<AuditResult> earlier = before.filter(one -> track.lastKnown == null)
                .map(one -> AuditResult.of(one.finding()).ignoringWaiver());
        if (earlier.equals(Optional.of(AuditResult.of(seen.finding()).ignoringWaiver()))) {
            return Episode.Start.EARLIER;
        }
        Instant known = Optional.ofNullable(track.lastKnown)
                .or(() -> before.map(Observation::at))
                .orElse(Instant.MIN);
        return earlier.equals(Optional.of(AuditResult.UNKNOWN))
                        || origin.lastLost().isAfter(known)
                ? Episode.Start.UNKNOWN
                : known.equals(Instant.MIN) ? Episode.Start.FIRST_SCAN : Episode.Start.FOUND;
    }

    /**
     * Adds a failure that only a fix saw. A fix stores its changes and the results after them, but not those before.
     *
     * @param affected the nodes and clusters on which a scan would have reported it
     */
    void addFixed(String subject, List<String> affected, Run fix) {
        List<Episode> open = affected.stream()
                .flatMap(name -> Optional.ofNullable(tracks.get(name)).map(track -> track.open).stream())
                .toList();
        open.forEach(episode -> episode.context = Optional.empty());
        if (open.isEmpty()) {
            String message =
                    "run %s applied the fix for this check; the result before it was not stored".formatted(fix.id());
            Finding.Triage triage = new Finding.Triage(Resolution.FIXABLE, List.of(), "");
            Finding.Repair fixable = new Finding.Repair(
                    List.of(), Optional.empty(), Optional.empty(), /* fixable= */ true, Optional.of(triage));
            Finding failure = new Finding(
                    id,
                    newest.title(),
                    newest.severity(),
                    Finding.Status.FAIL,
                    message,
                    Finding.Observation.NONE,
                    fixable,
                    Optional.empty(),
                    fix.id(),
                    Basis.NOT_RECORDED);
            Episode episode = new Episode(AuditResult.FAILED, subject, fix.startedAt(), Episode.Start.UNKNOWN, failure);
            episode.close(fix.startedAt(), Episode.End.PASSED);
            episodes.add(episode);
            Observation seen = new Observation(subject, fix.startedAt(), fix.id(), failure);
            count(tracks.computeIfAbsent(subject, key -> new Track(seen, Series.NONE)), seen.at(), AuditResult.FAILED);
        }
    }

    /** Adds the finding of a node that could not be read. Such days are listed once for all checks. */
    void addUnread(Observation seen, Origin origin) {
        Track track = tracks.computeIfAbsent(seen.subject(), subject -> new Track(seen, origin.series()));
        track.isUnread = true;
        count(track, seen.at(), AuditResult.UNKNOWN);
        if (origin.hasAllHosts()) {
            allHosts.set(period.index(Period.day(seen.at())));
        }
    }

    /** Ends the episodes that a complete scan of their series no longer has a finding for. */
    void closeMissing(Series series, String run, Instant at, Predicate<String> mayBeUnread) {
        tracks.forEach((subject, track) -> {
            if (!track.series.equals(series) || track.latest.run().equals(run)) {
                return;
            }
            track.isUnread = mayBeUnread.test(subject);
            if (!track.isUnread) {
                track.isGone = true;
                close(track.open, at, Episode.End.UNCHECKED);
                close(track.unknown, at, Episode.End.UNCHECKED);
                track.open = null;
                track.unknown = null;
            }
        });
    }

    private static Episode.End end(Episode episode, Finding finding, Origin origin) {
        return switch (AuditResult.of(finding)) {
            case EXEMPTED -> Episode.End.EXEMPTED;
            case PASSED, SKIPPED ->
                finding.examinedNothing() ? Episode.End.UNCHECKED : episode.passedIn(origin.context());
            case FAILED, WAIVED, UNKNOWN -> Episode.End.FAILED;
        };
    }

    private static void close(@Nullable Episode episode, Instant at, Episode.End why) {
        if (episode != null) {
            episode.close(at, why);
        }
    }

    private Episode extended(@Nullable Episode open, Observation seen, Episode.Start start) {
        Episode episode = open;
        if (episode == null) {
            episode = new Episode(
                    AuditResult.of(seen.finding()).ignoringWaiver(), seen.subject(), seen.at(), start, seen.finding());
            episodes.add(episode);
        }
        episode.extend(seen.at(), seen.finding());
        return episode;
    }

    private void group(Track track, Observation seen) {
        Kind kind = track.kind;
        Finding previous = track.latest.finding();
        if (kind == null
                || previous.status() != seen.finding().status()
                || !previous.message().equals(seen.finding().message())) {
            kind = kinds.computeIfAbsent(
                    AuditResult.label(seen.finding()) + seen.finding().groupingKey(), key -> new Kind(seen));
            kind.subjects.add(seen.subject());
            track.kind = kind;
        }
        kind.latest = seen;
    }

    private void count(Track track, Instant at, AuditResult result) {
        int day = period.index(Period.day(at));
        if (track.day == day) {
            if (result.compareTo(track.worstOfDay) >= 0) {
                return;
            }
            counts(track.worstOfDay)[day]--;
        }
        track.day = day;
        track.worstOfDay = result;
        counts(result)[day]++;
    }

    int[] counts(AuditResult result) {
        return counts.computeIfAbsent(result, key -> new int[period.days()]);
    }

    /** The worst result of a day; empty if the check did not run. */
    Optional<AuditResult> worst(int day) {
        return Stream.of(AuditResult.values())
                .filter(result -> counts(result)[day] > 0)
                .findFirst();
    }

    /** The number of days on which a node or cluster had one of these results. */
    long days(AuditResult... results) {
        return IntStream.range(0, period.days())
                .filter(day -> Stream.of(results).anyMatch(result -> counts(result)[day] > 0))
                .count();
    }

    long daysWithWorst(AuditResult result) {
        return IntStream.range(0, period.days())
                .filter(day -> worst(day).equals(Optional.of(result)))
                .count();
    }

    /** The number of days on which it ran only on some hosts. */
    long limitedDays() {
        return IntStream.range(0, period.days())
                .filter(day -> !allHosts.get(day) && worst(day).isPresent())
                .count();
    }

    List<Observation> latest() {
        return tracks.values().stream()
                .filter(track -> track.lastKnown != null || track.unknown != null)
                .map(track -> track.latest)
                .toList();
    }

    String title() {
        return newest.title();
    }

    /** The worst state of any node or cluster at the end of the period. */
    EndState state() {
        return tracks.values().stream()
                .filter(track -> !track.isGone && (track.lastKnown != null || track.unknown != null || track.isUnread))
                .map(this::state)
                .min(Comparator.naturalOrder())
                .map(worst -> worst.isEvidence() && episodes.stream().anyMatch(Episode::isFixed)
                        ? EndState.Kind.FIXED.state()
                        : worst)
                .orElse(EndState.NO_LONGER_CHECKED);
    }

    private EndState state(Track track) {
        Episode open = track.open;
        if (open != null && open.result == AuditResult.FAILED) {
            return (open.isAcceptedOn(period.to()) ? EndState.Kind.WAIVED : EndState.Kind.OPEN).state();
        }
        if (track.isUnread || track.unknown != null) {
            return EndState.Kind.UNKNOWN.state();
        }
        if (open != null) {
            return EndState.Kind.EXEMPTED.state();
        }
        if (AuditResult.of(track.latest.finding()) == AuditResult.PASSED) {
            return EndState.Kind.PASSED.state();
        }
        return track.isDropped ? EndState.NO_LONGER_CHECKED : EndState.ofSkip(track.latest.finding());
    }

    /** The last day on which it ran. */
    LocalDate lastDay() {
        return period.get(
                tracks.values().stream().mapToInt(track -> track.day).max().orElse(0));
    }
}
