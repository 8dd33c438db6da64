package holdfast.checks.time;

import static holdfast.checks.time.DaemonStatus.fault;
import static holdfast.checks.time.DaemonStatus.synchronizedTo;

import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the status output of each time daemon. */
final class DaemonStatusParser {

    /** Three times the longest polling interval: PollIntervalMaxSec is 2048 s (timesyncd.conf(5)). */
    private static final double TIMESYNCD_STALE_SECONDS = 3 * 2048;

    private static final Pattern NTP_OFFSET = Pattern.compile("\\boffset=([-+]?\\d+(?:\\.\\d+)?)");

    private static final Pattern OPENNTPD_OFFSET = Pattern.compile("clock offset is ([-+]?\\d+(?:\\.\\d+)?)ms");

    /** A row of ntpq(1) whose column "reach" is not zero, apart from the node's own clock. Group 1 is its reference ID. */
    static final Pattern RESPONDING_PEER =
            Pattern.compile("(?m)^.(?!127[.]127[.]|LOCAL)\\S+ +(\\S+) +(?:\\S+ +){4}[1-7][0-7]* ");

    private static final Pattern TIMESYNCD_REFERENCE = Pattern.compile("\\bReference=(\\w+)");

    /** The CSV output of chronyc(1) tracking. Times are in seconds. */
    private record Tracking(
            String referenceId,
            @FieldSyntax(".*") String source,
            String stratum,
            double referenceTime,
            double offset,
            String lastOffset,
            String rmsOffset,
            String frequency,
            String residualFrequency,
            String skew,
            String rootDelay,
            String rootDispersion,
            double updateInterval,
            String leapStatus) {}

    private DaemonStatusParser() {}

    /** Returns the status of a running daemon. {@code now} is the node's time in seconds. */
    static Reading<DaemonStatus> parse(String daemon, Sections sections, double now) {
        return switch (daemon) {
            case "chrony" -> chrony(sections, now);
            case "systemd-timesyncd" -> timesyncd(sections, now);
            case "openntpd" -> openntpd(sections);
            default -> ntp(sections);
        };
    }

    private static Reading<DaemonStatus> chrony(Sections sections, double now) {
        Sections.Section tracking = section(sections, "chrony-tracking");
        List<String> fields = List.of(tracking.text().strip().split(",", -1));
        if (!tracking.ok() || fields.size() < 14) {
            return noResponse("chronyc", tracking);
        }
        Tracking clock = RowFormat.ofLeading(Tracking.class, fields);
        String reference = clock.referenceId().toUpperCase(Locale.ROOT);
        if (clock.leapStatus().equals("Not synchronised") || reference.equals("00000000")) {
            return Reading.known(fault("unsynchronized", "chrony reports 'Not synchronised'"));
        }
        // 127.127.1.1 is chrony's own clock (the "local" directive), not a real source.
        if (reference.equals("7F7F0101")) {
            return Reading.known(fault("local-clock", "chrony uses only its local clock (7F7F0101)"));
        }
        Sections.Section sources = section(sections, "chrony-sources");
        if (!sources.ok()) {
            return noResponse("chronyc sources", sources);
        }
        String source = clock.source().isEmpty() ? reference : clock.source();
        OptionalDouble offset = OptionalDouble.of(Math.abs(clock.offset()) * 1e3);
        boolean hasSelected = sources.text().lines().anyMatch(line -> line.matches("[\\^=#],\\*,.*"));
        DaemonStatus status = hasSelected
                ? chronyUpdate(clock, source, now)
                : fault("no-source", "chrony has not selected a time source");
        return Reading.known(status.withSource(source)
                .withOffset(offset)
                .withServerReference(sections.text("chrony-server-reference").orElse("")));
    }

    private static DaemonStatus chronyUpdate(Tracking clock, String source, double now) {
        double age = now - clock.referenceTime();
        return age > Math.max(3600, 4 * clock.updateInterval())
                ? fault("stale", "chrony's last update from %s is %.0f minutes old".formatted(source, age / 60))
                : synchronizedTo(source, "chronyc tracking");
    }

    /** Parses timedatectl show-timesync. The server's last packet gives the offset only indirectly. */
    private static Reading<DaemonStatus> timesyncd(Sections sections, double now) {
        Sections.Section section = section(sections, "timesyncd");
        if (!section.ok()) {
            return noResponse("timedatectl show-timesync", section);
        }
        String server = value(section.text(), "ServerAddress").orElse("");
        String message = value(section.text(), "NTPMessage").orElse("");
        DaemonStatus status = server.isEmpty() || message.isEmpty()
                ? fault("no-response", "systemd-timesyncd has received no response from any server")
                : timesyncdUpdate(sections, server, now);
        return Reading.known(status.withSource(server).withServerReference(onlyMatch(TIMESYNCD_REFERENCE, message)));
    }

    private static DaemonStatus timesyncdUpdate(Sections sections, String server, double now) {
        if (!value(section(sections, "timedatectl").text(), "NTPSynchronized").equals(Optional.of("yes"))) {
            return fault("unsynchronized", "the kernel reports the clock as unsynchronized");
        }
        // The kernel's flag and the last message remain after the server becomes unreachable.
        Sections.Section lastUpdate = section(sections, "timesyncd-last");
        if (!lastUpdate.ok()) {
            return fault("never-synchronized", "systemd-timesyncd has not synchronized since it started");
        }
        double age = now - Double.parseDouble(lastUpdate.text().strip());
        return age > TIMESYNCD_STALE_SECONDS
                ? fault("stale", "the last synchronization with %s was %.0f minutes ago".formatted(server, age / 60))
                : synchronizedTo(server, "timedatectl show-timesync");
    }

    /** Parses the system variables of ntpq(1), with the offset in milliseconds, and the selected peer. */
    private static Reading<DaemonStatus> ntp(Sections sections) {
        Sections.Section section = section(sections, "ntp-rv");
        String variables = section.text();
        if (!section.ok() || variables.contains("Connection refused") || !variables.contains("leap")) {
            return noResponse("ntpq", section);
        }
        if (!variables.contains("leap_none") && !variables.contains("leap=00")) {
            return Reading.known(fault("unsynchronized", "ntpd reports the clock as unsynchronized (leap alarm)"));
        }
        DaemonStatus status = section(sections, "ntp-peers")
                .text()
                .lines()
                .filter(line -> line.startsWith("*") || line.startsWith("o"))
                .map(line -> line.substring(1).strip().split("\\s+")[0])
                .findFirst()
                .filter(peer -> !peer.startsWith("127.127.1.") && !peer.startsWith("LOCAL"))
                .map(peer -> synchronizedTo(peer, "ntpq -c rv"))
                .orElse(fault("no-source", "ntpd has not selected a peer"));
        String reference =
                onlyMatch(RESPONDING_PEER, section(sections, "ntp-peers").text());
        return Reading.known(status.withOffset(offset(NTP_OFFSET, variables)).withServerReference(reference));
    }

    /** Parses ntpctl(8), which prints "clock synced" or "clock unsynced", and an offset only if it is significant. */
    private static Reading<DaemonStatus> openntpd(Sections sections) {
        Sections.Section section = section(sections, "openntpd");
        if (!section.ok()) {
            return noResponse("ntpctl", section);
        }
        if (!section.text().contains("clock synced")) {
            return Reading.known(fault("unsynchronized", "openntpd reports 'clock unsynced'"));
        }
        OptionalDouble offset = offset(OPENNTPD_OFFSET, section.text());
        return Reading.known(synchronizedTo("its peers", "ntpctl -s status").withOffset(offset));
    }

    /** Returns the first group if the pattern matches exactly once, and otherwise an empty text. */
    private static String onlyMatch(Pattern pattern, String text) {
        List<String> found =
                pattern.matcher(text).results().map(match -> match.group(1)).toList();
        return found.size() == 1 ? found.getFirst() : "";
    }

    private static OptionalDouble offset(Pattern pattern, String text) {
        Matcher offset = pattern.matcher(text);
        return offset.find()
                ? OptionalDouble.of(Math.abs(Double.parseDouble(offset.group(1))))
                : OptionalDouble.empty();
    }

    /** A missing section counts as a failed command. */
    private static Sections.Section section(Sections sections, String name) {
        return sections.section(name).orElse(new Sections.Section("", 1));
    }

    private static Reading<DaemonStatus> noResponse(String tool, Sections.Section section) {
        return Reading.unknown("%s: %s", tool, section.error());
    }

    private static Optional<String> value(String text, String key) {
        return text.lines()
                .filter(line -> line.startsWith(key + "="))
                .map(line -> line.substring(key.length() + 1).strip())
                .findFirst();
    }
}
