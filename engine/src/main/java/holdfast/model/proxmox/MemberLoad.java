package holdfast.model.proxmox;

import holdfast.remote.probe.Output;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What a member runs and what it could take over; collected when a member is to be taken down.
 *
 * @param cephRunning its running Ceph daemons, such as {@code osd.3}
 * @param cephDaemons its running and configured Ceph daemons
 * @param memory the memory available without swapping, in bytes
 * @param interfaces its network interfaces, including bridges
 * @param watchdog the state of its HA watchdog
 * @param guests its running guests, or why they are unknown
 * @param placement where guests can run, according to this member's view of the cluster files
 * @param cephConfigured whether the cluster has its own Ceph
 * @param migration known only if it was read with {@link #WITH_MIGRATION}
 */
public record MemberLoad(
        Set<String> cephRunning,
        Set<String> cephDaemons,
        Reading<Long> memory,
        Set<String> interfaces,
        Watchdog watchdog,
        Reading<List<GuestConfig>> guests,
        Reading<GuestPlacement> placement,
        boolean cephConfigured,
        Reading<MigrationFacts> migration) {

    /**
     * The watchdog state.
     *
     * @param open whether {@code watchdog-mux} is running and has the device open
     * @param armed whether it has a client, so that it resets the node if that client stops
     */
    public record Watchdog(boolean open, boolean armed) {}

    private static final Pattern AVAILABLE = Pattern.compile("(?m)^MemAvailable:\\s+(\\d{1,15}) kB");
    private static final Pattern CACHE = Pattern.compile("(?m)^size\\s+\\d+\\s+(\\d{1,18})$");
    private static final Pattern FLOOR = Pattern.compile("(?m)^c_min\\s+\\d+\\s+(\\d{1,18})$");
    private static final String GUEST = "guest ";

    /** A hung {@code /etc/pve} hides the guests, not Ceph's daemons. */
    public static final Probe<MemberLoad> PROBE = Probe.any(
                    "cluster.member-load",
                    Perl.command(PerlScript.beside(MemberLoad.class, "member-load.pl")),
                    Duration.ofSeconds(4),
                    output -> {
                        Sections sections = Sections.parse(output.stdout());
                        return sections.section("watchdog").isPresent()
                                ? Reading.known(of(sections, output))
                                : Reading.unknown("could not read the member's workload: %s", output.errorMessage());
                    })
            .withSources("Guests and HA: the guests' configuration, `/etc/pve/ha`, `/run/watchdog-mux.active` and"
                    + " `/proc/meminfo`");

    /** Also reads what only the placement of running guests needs. */
    public static final Probe<MemberLoad> WITH_MIGRATION = Probe.both(
            PROBE,
            Probe.attempt(MigrationFacts.PROBE),
            (load, migration) -> new MemberLoad(
                    load.cephRunning,
                    load.cephDaemons,
                    load.memory,
                    load.interfaces,
                    load.watchdog,
                    load.guests,
                    load.placement,
                    load.cephConfigured,
                    migration));

    public MemberLoad {
        cephRunning = Set.copyOf(cephRunning);
        cephDaemons = Set.copyOf(cephDaemons);
        interfaces = Set.copyOf(interfaces);
    }

    /** Whether the cluster has Ceph, on any member. */
    public boolean hasCeph() {
        return cephConfigured || !cephDaemons.isEmpty();
    }

    /** The Ceph daemons that are set up there and do not run. */
    public Set<String> cephStopped() {
        return cephDaemons.stream().filter(name -> !cephRunning.contains(name)).collect(Collectors.toSet());
    }

    private static MemberLoad of(Sections sections, Output output) {
        Set<String> running = lines(sections, "ceph-running");
        Set<String> daemons = new HashSet<>(running);
        daemons.addAll(lines(sections, "ceph"));
        boolean complete = output.ok() && sections.section("finished").isPresent();
        return new MemberLoad(
                running,
                daemons,
                sections.text("memory").then(MemberLoad::memory),
                lines(sections, "interfaces"),
                new Watchdog(
                        lines(sections, "watchdog").contains("open"),
                        lines(sections, "watchdog").contains("armed")),
                complete
                        ? sections.file("synced").map(synced -> guests(sections, synced.orElse("")))
                        : Reading.unknown("/etc/pve: %s", output.errorMessage()),
                complete ? Reading.known(placement(sections)) : Reading.unknown("/etc/pve: %s", output.errorMessage()),
                sections.section("ceph-configured").isPresent(),
                Reading.unknown("the CPU and the mounts were not read"));
    }

    private static List<GuestConfig> guests(Sections sections, String synced) {
        List<GuestConfig> guests = new ArrayList<>();
        sections.all().forEach((name, section) -> {
            if (name.startsWith(GUEST)) {
                String id = name.substring(GUEST.length());
                String number = id.replaceFirst(".*:", "") + " ";
                Set<String> targets = synced.lines()
                        .filter(line -> line.startsWith(number))
                        .map(line -> line.substring(number.length()))
                        .collect(Collectors.toSet());
                guests.add(GuestConfig.parse(id, text(sections, name), targets));
            }
        });
        return List.copyOf(guests);
    }

    private static GuestPlacement placement(Sections sections) {
        return GuestPlacement.of(
                text(sections, "storages"),
                text(sections, "replication"),
                text(sections, "mappings"),
                text(sections, "resources"),
                text(sections, "groups"),
                text(sections, "rules"));
    }

    /** A missing file counts as empty; an unreadable one is an error. */
    private static String text(Sections sections, String name) {
        return switch (sections.file(name)) {
            case Reading.Known<Optional<String>>(var text) -> text.orElse("");
            case Reading.Unknown<Optional<String>>(var why) -> throw new IllegalArgumentException(why);
        };
    }

    private static Set<String> lines(Sections sections, String name) {
        return text(sections, name).lines().filter(line -> !line.isBlank()).collect(Collectors.toSet());
    }

    private static Reading<Long> memory(String text) {
        Optional<Long> available = number(AVAILABLE, text);
        if (available.isEmpty()) {
            return Reading.unknown("/proc/meminfo does not report the available memory");
        }
        long cache = number(CACHE, text).orElse(0L);
        long floor = number(FLOOR, text).orElse(cache);
        return Reading.known(available.get() * 1024 + Math.max(0, cache - floor));
    }

    private static Optional<Long> number(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .map((MatchResult found) -> Long.parseLong(found.group(1)))
                .findFirst();
    }
}
