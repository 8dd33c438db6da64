package holdfast.model.proxmox;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Whether some guests can start on one member, according to the read-only functions of Proxmox VE.
 *
 * @param machines the machine version of each of those VMs that the member runs
 * @param paths the files and directories that each guest needs there
 */
public record GuestStarts(
        List<StartObstacle> obstacles, Map<String, String> machines, Map<String, List<String>> paths) {
    public static final GuestStarts NONE = new GuestStarts(List.of(), Map.of(), Map.of());

    static final String GUEST = "(?:vm|ct):\\d{1,9}";

    private record MachineRow(
            @FieldSyntax(GUEST) String guest,
            @FieldSyntax("[\\w.+-]+") String version) {}

    private record PathRow(
            @FieldSyntax(GUEST) String guest,
            @FieldSyntax("/.*") String path) {}

    /**
     * Returns a probe for these guests, which may run on any member.
     *
     * @param machines the machine versions of the VMs that run on other members
     */
    public static Probe<GuestStarts> probe(Collection<String> guests, Map<String, String> machines) {
        String[] arguments = guests.stream()
                .map(guest -> guest + "=" + machines.getOrDefault(guest, ""))
                .toArray(String[]::new);
        return Probe.command(
                "guest.start",
                Perl.command(PerlScript.beside(GuestStarts.class, "guest-start.pl"), arguments),
                Duration.ofSeconds(90),
                output -> parse(Sections.parse(output.stdout()).finished()));
    }

    /** A failed query says nothing about a guest, so it leads to neither a refusal nor a shutdown. */
    public static GuestStarts unread(Collection<String> guests, String why) {
        List<StartObstacle> obstacles = new ArrayList<>();
        for (String guest : guests) {
            for (StartObstacle.Mode mode : StartObstacle.Mode.values()) {
                obstacles.add(new StartObstacle(
                        guest, mode, StartObstacle.Certainty.DOUBTFUL, StartObstacle.Kind.UNREAD, "", "", why));
            }
        }
        return new GuestStarts(obstacles, Map.of(), Map.of());
    }

    private static GuestStarts parse(Sections sections) {
        List<StartObstacle> obstacles = sections.rows("obstacles", StartObstacle.class).stream()
                .map(GuestStarts::cleaned)
                .toList();
        Map<String, String> machines = new HashMap<>();
        sections.rows("machines", MachineRow.class).forEach(row -> machines.put(row.guest(), row.version()));
        Map<String, List<String>> paths = new HashMap<>();
        for (PathRow row : sections.rows("paths", PathRow.class)) {
            paths.computeIfAbsent(row.guest(), guest -> new ArrayList<>()).add(row.path());
        }
        return new GuestStarts(obstacles, machines, paths);
    }

    private static StartObstacle cleaned(StartObstacle read) {
        return new StartObstacle(
                read.guest(),
                read.mode(),
                read.certainty(),
                read.kind(),
                Clean.line(read.option(), TextSize.NAME),
                Clean.line(read.subject(), TextSize.VALUE),
                Clean.line(read.error(), TextSize.VALUE));
    }

    public List<StartObstacle> of(String guest, StartObstacle.Mode mode) {
        return obstacles.stream()
                .filter(obstacle -> obstacle.guest().equals(guest) && obstacle.mode() == mode)
                .toList();
    }

    /** Omits what the operator has overridden for the guests that are assumed to start. */
    public GuestStarts assuming(Predicate<String> starts) {
        return new GuestStarts(
                obstacles.stream()
                        .filter(obstacle -> !starts.test(obstacle.guest()) || obstacle.concernsCopies())
                        .toList(),
                machines,
                paths);
    }

    /** Returns why a migration of the guest to this member would certainly fail. */
    public Optional<StartObstacle> againstMigration(String guest) {
        return of(guest, StartObstacle.Mode.MIGRATION).stream()
                .filter(StartObstacle::isCertain)
                .findFirst();
    }
}
