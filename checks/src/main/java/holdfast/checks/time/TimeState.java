package holdfast.checks.time;

import holdfast.base.text.Names;
import holdfast.model.proxmox.UnitProperties;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import holdfast.remote.probe.SourceReader;
import holdfast.remote.remedy.ServiceUnit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The time daemons of a node and the status that the running ones report.
 *
 * @param active the running daemons, by package name
 * @param masked the daemons whose units are masked
 * @param units each daemon's unit, by package name
 * @param chrony chrony's installation and configuration
 * @param formerServers the servers of the other installed daemons
 * @param unreadServers the servers in {@code /etc/ntp.conf}, if no installed daemon reads that file
 * @param isCutOff whether a daemon other than chrony runs, and reports that none of its sources responds
 * @param unmanaged daemons that adjust the clock outside these units, each with its process ID
 * @param statuses each running daemon's status, or why it did not respond
 */
record TimeState(
        List<String> active,
        List<String> masked,
        Map<String, ServiceUnit> units,
        Chrony chrony,
        Reading<List<FormerServer>> formerServers,
        List<String> unreadServers,
        boolean isCutOff,
        List<String> unmanaged,
        Map<String, Reading<DaemonStatus>> statuses) {

    /**
     * The status that one daemon reports.
     *
     * @param state the fingerprint key for this status
     * @param isSynchronized whether it is synchronized to a source other than its own clock
     * @param offsetMillis the clock's offset from that source; empty if the daemon does not report it
     * @param source the source's name or address
     * @param detail what is wrong, or the command that reported the status
     */
    record DaemonStatus(
            String state, boolean isSynchronized, OptionalDouble offsetMillis, String source, String detail) {}

    /**
     * The chrony installation, whether or not its daemon is running.
     *
     * @param installed whether chronyd is installed
     * @param packages the time daemon packages that dpkg knows; read
     *     only if chrony is not installed
     * @param readsSources whether its configuration, with all includes, reads {@link #SOURCES}; unknown if chronyd
     *     rejects the configuration
     * @param configured the sources in that configuration, which omits the source directories
     * @param polled the sources of the running daemon, which omits names that have not resolved
     * @param isOffline whether all sources are marked offline, so that chrony does not poll them
     * @param distant the sources that chrony rejects because their root distance exceeds its maxdistance
     */
    record Chrony(
            boolean installed,
            Map<String, PackageStatus> packages,
            Reading<Boolean> readsSources,
            List<ConfiguredSource> configured,
            List<PolledSource> polled,
            boolean isOffline,
            List<String> distant) {
        Chrony {
            packages = Map.copyOf(packages);
            configured = List.copyOf(configured);
            polled = List.copyOf(polled);
        }
    }

    record ConfiguredSource(String name, boolean usesNts) {}

    record PolledSource(String address, boolean responds) {}

    /** The source directory in Debian's chrony.conf. "chronyc reload sources" reads it again. */
    static final String SOURCES = "/etc/chrony/sources.d";

    private static final Map<String, String> DAEMONS = new TreeMap<>(Map.of(
            "chrony.service", "chrony",
            "systemd-timesyncd.service", "systemd-timesyncd",
            "ntpsec.service", "ntpsec",
            "ntp.service", "ntp",
            "openntpd.service", "openntpd"));

    private static final Probe<TimeState> STATE = Probe.command(
                    "time.state",
                    Perl.command(SourceReader.code(SourceReader.UNITS, SourceReader.SYSTEMD_SETTINGS)
                            + ScriptFile.beside(TimeState.class, "former-servers.pl")
                            + ScriptFile.beside(TimeState.class, "state.pl")),
                    Duration.ofSeconds(15),
                    output -> parse(Sections.parse(output.stdout())))
            .withSources("The time daemons: their configuration files, `systemctl show`, and `chronyc`,"
                    + " `timedatectl` or `ntpq`");

    /** A unit that is starting or stopping is not recognized: it may or may not adjust the clock. */
    private static final String UNIT_LINES = String.join(
            "|",
            "Id=(?:chrony|systemd-timesyncd|ntpsec|ntp|openntpd)\\.service",
            "LoadState=.*|ActiveState=(?:active|inactive|failed)|UnitFileState=.*");

    static final Probe<TimeState> PROBE = ExpectedLines.of(
            STATE,
            "time.state",
            Map.of(
                    "units", UNIT_LINES,
                    "chrony-tracking", "[0-9A-Fa-f]{8},.*,(?:Normal|Insert second|Delete second|Not synchronised)",
                    "chrony-sources", "[\\^=#],[-*+?x~],.*"));

    TimeState {
        active = List.copyOf(active);
        masked = List.copyOf(masked);
        unmanaged = List.copyOf(unmanaged);
        units = Map.copyOf(units);
        statuses = Map.copyOf(statuses);
    }

    static TimeState parse(Sections sections) {
        List<String> active = new ArrayList<>();
        List<String> masked = new ArrayList<>();
        Map<String, ServiceUnit> found = new TreeMap<>();
        List<String> wanted = sections.section("wanted").stream()
                .flatMap(section -> section.text().lines())
                .map(String::strip)
                .toList();
        String units = sections.section("units")
                .map(Sections.Section::text)
                .orElseThrow(() -> new IllegalArgumentException("systemctl show printed no output"));
        for (UnitProperties unit : UnitProperties.all(units)) {
            String id = unit.get("Id");
            String daemon = DAEMONS.get(id);
            if (daemon == null) {
                continue;
            }
            found.put(daemon, unit.unit(id, wanted.contains(id)));
            // ntp.service is an alias of ntpsec.service on Debian 12 and later, and the Id distinguishes them.
            if (unit.get("ActiveState").equals("active") && !active.contains(daemon)) {
                active.add(daemon);
            }
            if (unit.get("UnitFileState").startsWith("masked")) {
                masked.add(daemon);
            }
        }
        double now = sections.section("now")
                .map(section -> Double.parseDouble(section.text().strip()))
                .orElseThrow(() -> new IllegalArgumentException("the node's time is missing"));
        Map<String, Reading<DaemonStatus>> statuses = new TreeMap<>();
        for (String daemon : active) {
            statuses.put(
                    daemon,
                    switch (daemon) {
                        case "chrony" -> chrony(sections, now);
                        case "systemd-timesyncd" -> timesyncd(sections);
                        case "openntpd" -> openntpd(sections);
                        default -> ntp(sections);
                    });
        }
        return new TimeState(
                active,
                masked,
                found,
                chrony(sections),
                FormerServer.of(sections),
                sections.text("unread-servers")
                        .orElse("")
                        .lines()
                        .filter(Names::isHost)
                        .toList(),
                isCutOff(sections, statuses),
                sections.section("strays")
                        .filter(Sections.Section::ok)
                        .orElseThrow(() -> new IllegalArgumentException("the output of the time probe is incomplete"))
                        .text()
                        .lines()
                        .filter(line -> !line.isBlank())
                        .toList(),
                statuses);
    }

    boolean isSynchronized(String daemon) {
        return Optional.ofNullable(statuses.get(daemon))
                .flatMap(Reading::toOptional)
                .filter(DaemonStatus::isSynchronized)
                .isPresent();
    }

    /** A row of ntpq(1) whose column "reach" is not zero, apart from the node's own clock. */
    private static final Pattern RESPONDING_PEER =
            Pattern.compile("(?m)^.(?!127[.]127[.]|LOCAL)(?:\\S+ +){6}[1-7][0-7]* ");

    private static boolean isCutOff(Sections sections, Map<String, Reading<DaemonStatus>> statuses) {
        boolean isNtpCutOff = sections.text("ntp-peers")
                .map(peers -> !RESPONDING_PEER.matcher(peers).find())
                .orElse(false);
        boolean isTimesyncdCutOff = Optional.ofNullable(statuses.get("systemd-timesyncd"))
                .flatMap(Reading::toOptional)
                .filter(status -> status.state().matches("no-response|stale"))
                .isPresent();
        return isNtpCutOff
                || isTimesyncdCutOff
                || sections.text("openntpd").orElse("").startsWith("0/");
    }

    private record PackageRow(@FieldSyntax("[a-z0-9-]+") String name, PackageStatus status) {}

    /** The states of dpkg in which a package has files on the node. */
    enum PackageStatus {
        INSTALLED,
        CONFIG_FILES
    }

    private static Chrony chrony(Sections sections) {
        Map<String, PackageStatus> packages = new TreeMap<>();
        // dpkg-query fails if one of the packages is unknown, but still reports the others.
        sections.section("packages").stream()
                .flatMap(section -> RowFormat.words(PackageRow.class).recognized(section.text()).stream())
                .forEach(row -> packages.put(row.name(), row.status()));
        return new Chrony(
                sections.section("chronyd").filter(Sections.Section::ok).isPresent(),
                packages,
                sections.text("chrony-config")
                        .map(text -> text.lines()
                                .map(line -> List.of(line.strip().split("\\s+")))
                                .filter(words -> words.get(0).equalsIgnoreCase("sourcedir"))
                                .anyMatch(words -> words.contains(SOURCES) || words.contains(SOURCES + "/"))),
                configuredSources(sections.text("chrony-config").orElse("")),
                polledSources(sections.text("chrony-sources").orElse("")),
                // The first two fields count the online and the offline sources.
                sections.text("chrony-activity").orElse("").matches("0,[1-9]\\d*,.*"),
                sections.text("chrony-selection")
                        .orElse("")
                        .lines()
                        .filter(line -> line.startsWith("d,"))
                        .map(line -> line.split(",", -1)[1])
                        .toList());
    }

    private static List<ConfiguredSource> configuredSources(String configuration) {
        List<ConfiguredSource> sources = new ArrayList<>();
        for (String line : configuration.toLowerCase(Locale.ROOT).lines().toList()) {
            List<String> words = List.of(line.strip().split("\\s+"));
            if (words.size() > 1 && List.of("server", "pool", "peer").contains(words.getFirst())) {
                sources.add(new ConfiguredSource(words.get(1), words.lastIndexOf("nts") > 1));
            }
        }
        return sources;
    }

    /** The first CSV fields of chronyc(1) sources. {@code reach} has a bit for each of the last eight responses. */
    private record SourceRow(String mode, String state, String address, String stratum, String poll, String reach) {}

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

    private static List<PolledSource> polledSources(String csv) {
        List<PolledSource> sources = new ArrayList<>();
        for (String line : csv.lines().toList()) {
            RowFormat.parseLeading(SourceRow.class, List.of(line.split(",", -1)))
                    .ifPresent(row -> sources.add(
                            new PolledSource(row.address(), !row.reach().equals("0"))));
        }
        return sources;
    }

    static Reading<DaemonStatus> chrony(Sections sections, double now) {
        Sections.Section tracking = sections.section("chrony-tracking").orElse(new Sections.Section("", 1));
        List<String> fields = List.of(tracking.text().strip().split(",", -1));
        if (!tracking.ok() || fields.size() < 14) {
            return noResponse("chronyc", tracking);
        }
        Tracking clock = RowFormat.ofLeading(Tracking.class, fields);
        double offset = Math.abs(clock.offset()) * 1e3;
        String reference = clock.referenceId().toUpperCase(Locale.ROOT);
        String source = clock.source().isEmpty() ? reference : clock.source();
        if (clock.leapStatus().equals("Not synchronised") || reference.equals("00000000")) {
            return Reading.known(new DaemonStatus(
                    "unsynchronized", false, OptionalDouble.empty(), "", "chrony reports 'Not synchronised'"));
        }
        // 127.127.1.1 is chrony's own clock (the "local" directive), not a real source.
        if (reference.equals("7F7F0101")) {
            return Reading.known(new DaemonStatus(
                    "local-clock", false, OptionalDouble.empty(), "", "chrony uses only its local clock (7F7F0101)"));
        }
        Sections.Section sources = sections.section("chrony-sources").orElse(new Sections.Section("", 1));
        if (!sources.ok()) {
            return noResponse("chronyc sources", sources);
        }
        boolean selected = sources.text().lines().anyMatch(line -> line.matches("[\\^=#],\\*,.*"));
        if (!selected) {
            return Reading.known(new DaemonStatus(
                    "no-source", false, OptionalDouble.of(offset), source, "chrony has not selected a time source"));
        }
        double age = now - clock.referenceTime();
        double interval = clock.updateInterval();
        if (age > Math.max(3600, 4 * interval)) {
            return Reading.known(new DaemonStatus(
                    "stale",
                    false,
                    OptionalDouble.of(offset),
                    source,
                    "chrony's last update from %s is %.0f minutes old".formatted(source, age / 60)));
        }
        return Reading.known(
                new DaemonStatus("synchronized", true, OptionalDouble.of(offset), source, "chronyc tracking"));
    }

    /** Parses timedatectl show-timesync. The server's last packet gives the offset only indirectly. */
    static Reading<DaemonStatus> timesyncd(Sections sections) {
        Sections.Section section = sections.section("timesyncd").orElse(new Sections.Section("", 1));
        if (!section.ok()) {
            return noResponse("timedatectl show-timesync", section);
        }
        String server = value(section.text(), "ServerAddress").orElse("");
        String message = value(section.text(), "NTPMessage").orElse("");
        boolean synced = sections.section("timedatectl")
                .flatMap(part -> value(part.text(), "NTPSynchronized"))
                .equals(Optional.of("yes"));
        if (server.isEmpty() || message.isEmpty()) {
            return Reading.known(new DaemonStatus(
                    "no-response",
                    false,
                    OptionalDouble.empty(),
                    server,
                    "systemd-timesyncd has received no response from any server"));
        }
        if (!synced) {
            return Reading.known(new DaemonStatus(
                    "unsynchronized",
                    false,
                    OptionalDouble.empty(),
                    server,
                    "the kernel reports the clock as unsynchronized"));
        }
        // The kernel's flag and the last message remain after the server becomes unreachable.
        double now = sections.section("now")
                .map(part -> Double.parseDouble(part.text().strip()))
                .orElseThrow(() -> new IllegalArgumentException("the node's time is missing"));
        Optional<Double> lastSync = sections.section("timesyncd-last")
                .filter(Sections.Section::ok)
                .map(part -> Double.parseDouble(part.text().strip()));
        if (lastSync.isEmpty()) {
            return Reading.known(new DaemonStatus(
                    "never-synchronized",
                    false,
                    OptionalDouble.empty(),
                    server,
                    "systemd-timesyncd has not synchronized since it started"));
        }
        if (now - lastSync.get() > TIMESYNCD_STALE_SECONDS) {
            return Reading.known(new DaemonStatus(
                    "stale",
                    false,
                    OptionalDouble.empty(),
                    server,
                    "the last synchronization with %s was %s minutes ago"
                            .formatted(server, "%.0f".formatted((now - lastSync.get()) / 60))));
        }
        return Reading.known(
                new DaemonStatus("synchronized", true, OptionalDouble.empty(), server, "timedatectl show-timesync"));
    }

    /** Three times the longest polling interval: PollIntervalMaxSec is 2048 s (timesyncd.conf(5)). */
    private static final double TIMESYNCD_STALE_SECONDS = 3 * 2048;

    private static final Pattern NTP_OFFSET = Pattern.compile("\\boffset=([-+]?\\d+(?:\\.\\d+)?)");

    /** Parses the system variables of ntpq(1), with the offset in milliseconds, and the selected peer. */
    static Reading<DaemonStatus> ntp(Sections sections) {
        Sections.Section variables = sections.section("ntp-rv").orElse(new Sections.Section("", 1));
        Sections.Section peers = sections.section("ntp-peers").orElse(new Sections.Section("", 1));
        if (!variables.ok()
                || variables.text().contains("Connection refused")
                || !variables.text().contains("leap")) {
            return noResponse("ntpq", variables);
        }
        Optional<String> peer = peers.text()
                .lines()
                .filter(line -> line.startsWith("*") || line.startsWith("o"))
                .map(line -> line.substring(1).strip().split("\\s+")[0])
                .findFirst();
        Matcher offset = NTP_OFFSET.matcher(variables.text());
        OptionalDouble millis = offset.find()
                ? OptionalDouble.of(Math.abs(Double.parseDouble(offset.group(1))))
                : OptionalDouble.empty();
        if (!variables.text().contains("leap_none") && !variables.text().contains("leap=00")) {
            return Reading.known(new DaemonStatus(
                    "unsynchronized",
                    false,
                    OptionalDouble.empty(),
                    "",
                    "ntpd reports the clock as unsynchronized (leap alarm)"));
        }
        if (peer.isEmpty() || peer.get().startsWith("127.127.1.") || peer.get().startsWith("LOCAL")) {
            return Reading.known(new DaemonStatus("no-source", false, millis, "", "ntpd has not selected a peer"));
        }
        return Reading.known(new DaemonStatus("synchronized", true, millis, peer.get(), "ntpq -c rv"));
    }

    private static final Pattern OPENNTPD_OFFSET = Pattern.compile("clock offset is ([-+]?\\d+(?:\\.\\d+)?)ms");

    /** Parses ntpctl(8), which prints "clock synced" or "clock unsynced", and an offset only if it is significant. */
    static Reading<DaemonStatus> openntpd(Sections sections) {
        Sections.Section section = sections.section("openntpd").orElse(new Sections.Section("", 1));
        if (!section.ok()) {
            return noResponse("ntpctl", section);
        }
        Matcher offset = OPENNTPD_OFFSET.matcher(section.text());
        return section.text().contains("clock synced")
                ? Reading.known(new DaemonStatus(
                        "synchronized",
                        true,
                        offset.find()
                                ? OptionalDouble.of(Math.abs(Double.parseDouble(offset.group(1))))
                                : OptionalDouble.empty(),
                        "its peers",
                        "ntpctl -s status"))
                : Reading.known(new DaemonStatus(
                        "unsynchronized", false, OptionalDouble.empty(), "", "openntpd reports 'clock unsynced'"));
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
