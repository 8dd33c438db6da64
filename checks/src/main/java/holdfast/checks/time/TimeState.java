package holdfast.checks.time;

import holdfast.base.text.Names;
import holdfast.model.proxmox.UnitProperties;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.ServiceUnit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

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
        Map<String, Reading<DaemonStatus>> statuses,
        SourceDiagnosis diagnosis,
        OutgoingRules firewall) {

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
                    Perl.command(PerlScript.beside(TimeState.class, "state.pl")),
                    Duration.ofSeconds(15),
                    output -> parse(Sections.parse(output.stdout())))
            .withSources("The time daemons: their configuration files, `systemctl show`, and `chronyc`,"
                    + " `timedatectl` or `ntpq`. For the advice: `/etc/resolv.conf`, `cluster.fw` and `host.fw`");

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
            statuses.put(daemon, DaemonStatusParser.parse(daemon, sections, now));
        }
        return new TimeState(
                active,
                masked,
                found,
                chrony(sections),
                FormerServer.of(sections),
                unreadServers(sections),
                isCutOff(sections, statuses),
                unmanaged(sections),
                statuses,
                SourceDiagnosis.parse(sections),
                OutgoingRules.parse(sections));
    }

    private static List<String> unreadServers(Sections sections) {
        return sections.text("unread-servers")
                .orElse("")
                .lines()
                .filter(Names::isHost)
                .toList();
    }

    private static List<String> unmanaged(Sections sections) {
        Sections.Section processes = sections.section("strays")
                .filter(Sections.Section::ok)
                .orElseThrow(() -> new IllegalArgumentException("the output of the time probe is incomplete"));
        return processes.text().lines().filter(line -> !line.isBlank()).toList();
    }

    boolean isSynchronized(String daemon) {
        return Optional.ofNullable(statuses.get(daemon))
                .flatMap(Reading::toOptional)
                .filter(DaemonStatus::isSynchronized)
                .isPresent();
    }

    private static boolean isCutOff(Sections sections, Map<String, Reading<DaemonStatus>> statuses) {
        boolean isNtpCutOff = sections.text("ntp-peers")
                .map(peers -> !DaemonStatusParser.RESPONDING_PEER.matcher(peers).find())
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
        Reading<String> configuration = sections.text("chrony-config");
        // The first two fields count the online and the offline sources.
        boolean isOffline = sections.text("chrony-activity").orElse("").matches("0,[1-9]\\d*,.*");
        return new Chrony(
                sections.section("chronyd").filter(Sections.Section::ok).isPresent(),
                packages,
                configuration.map(TimeState::readsSources),
                configuredSources(configuration.orElse("")),
                polledSources(sections.text("chrony-sources").orElse("")),
                isOffline,
                distantSources(sections.text("chrony-selection").orElse("")));
    }

    private static boolean readsSources(String configuration) {
        return configuration
                .lines()
                .map(line -> List.of(line.strip().split("\\s+")))
                .filter(words -> words.getFirst().equalsIgnoreCase("sourcedir"))
                .anyMatch(words -> words.contains(SOURCES) || words.contains(SOURCES + "/"));
    }

    private static List<String> distantSources(String csv) {
        return csv.lines()
                .filter(line -> line.startsWith("d,"))
                .map(line -> line.split(",", -1)[1])
                .toList();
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

    private static List<PolledSource> polledSources(String csv) {
        List<PolledSource> sources = new ArrayList<>();
        for (String line : csv.lines().toList()) {
            RowFormat.parseLeading(SourceRow.class, List.of(line.split(",", -1)))
                    .ifPresent(row -> sources.add(
                            new PolledSource(row.address(), !row.reach().equals("0"))));
        }
        return sources;
    }
}
