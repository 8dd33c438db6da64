package holdfast.model.fact.linux;

import holdfast.base.text.Shell;
import holdfast.model.fact.Deviation;
import holdfast.model.fact.Query;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Effect;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.UndoScript;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Starts, stops, enables, disables, masks or unmasks one unit. */
final class UnitFix {

    private static final String FUNCTIONS = ScriptFile.beside(UnitFix.class, "unit.sh");

    private static final Pattern CHANGEABLE = Pattern.compile("\\w.*\\.(service|socket|timer|path)");

    /** What the cluster, its guests, the login or the rollback timer needs. */
    private static final Pattern NEEDED = Pattern.compile(
            "(sshd?|networking|ifupdown2?(-pre)?|openvswitch-switch|ovs.*|frr"
                    + "|corosync.*|watchdog-mux|pve-(cluster|ha-.*|guests|firewall|container|lxc-syscalld)|proxmox-firewall"
                    + "|pve(daemon|proxy|statd|scheduler|netcommit)|qmeventd|lxc.*|ceph-(mon|mgr|osd|mds|volume)"
                    + "|zfs-(import.*|mount|volume-wait)|lvm2-.*|dm-event|iscsid|open-iscsi|multipathd|dbus(-broker)?"
                    + "|systemd-(journald|logind|udevd|networkd|user-sessions).*|user|holdfast-(guard|rollback)-.*)(@.*)?\\.\\w+");

    /** Starting these shuts the node down, or replaces its firewall rules. */
    private static final Pattern DISRUPTIVE = Pattern.compile(
            "(systemd-(halt|poweroff|reboot|soft-reboot|kexec|exit|suspend.*"
                    + "|hibernate|hybrid-sleep)|rescue|emergency|nftables|netfilter-persistent|ufw|firewalld)\\.service");

    /** A unit that stops with this one, or conflicts with it. */
    private record Affected(String role, String name, String state) {}

    private final UnitFact.Unit unit;
    private final List<List<String>> rows;
    private final Query query;
    private final List<String> verbs = new ArrayList<>();

    UnitFix(List<List<String>> rows, Query query, Deviation deviation) {
        this.unit = UnitFact.Unit.of(rows.getFirst());
        this.rows = rows;
        this.query = query;
        boolean masks = wants(deviation, UnitFact.MASKED, "true");
        add(wants(deviation, UnitFact.MASKED, "false"), "unmask");
        add(wants(deviation, UnitFact.ENABLED, "true"), "enable");
        add(wants(deviation, UnitFact.ENABLED, "false") && (!masks || isEnabled()), "disable");
        add(wants(deviation, UnitFact.ACTIVE, "true"), "start");
        add(wants(deviation, UnitFact.ACTIVE, "false"), "stop");
        add(masks, "mask");
    }

    private static boolean wants(Deviation deviation, String attribute, String value) {
        return deviation.attributes().contains(attribute)
                && deviation.wanted(attribute).equals(Optional.of(value));
    }

    private void add(boolean needed, String verb) {
        if (needed) {
            verbs.add(verb);
        }
    }

    private boolean isEnabled() {
        return unit.fileState().equals(UnitFact.ENABLED);
    }

    private boolean does(String... any) {
        return Stream.of(any).anyMatch(verbs::contains);
    }

    private Stream<Affected> affected(String role) {
        return rows.stream().filter(row -> row.getFirst().equals(role)).map(row -> RowFormat.of(Affected.class, row));
    }

    Remedy remedy() {
        String id = unit.id();
        Optional<Remedy> refusal = impossible().or(this::harmful);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        String recorded = Stream.concat(
                        does("start", "stop") ? Stream.of(id) : Stream.empty(),
                        affected(does("stop") ? "stops" : "").map(Affected::name))
                .distinct()
                .map(name -> " " + Shell.quote(name))
                .collect(Collectors.joining());
        String commands = verbs.stream()
                .map(verb -> "systemctl %s%s %s"
                        .formatted(
                                verb,
                                verb.equals("unmask") && unit.fileState().endsWith("-runtime") ? " --runtime" : "",
                                Shell.word(id)))
                .collect(Collectors.joining(" && "));
        String start = "change=%s\n%s".formatted(Shell.quote(id + "." + String.join("-", verbs)), FUNCTIONS);
        Remedy.Steps steps = Remedy.steps(new Change.Run(
                        start + "record" + recorded + "\n" + commands.replace("systemctl start ", "start "),
                        String.join(", ", verbs) + " " + id,
                        new UndoScript("restore the previous state of " + id, start + "restore").text(),
                        List.of(),
                        Duration.ofMinutes(2),
                        commands)
                .declaring(Effect.unit(id)));
        if (does("stop")) {
            steps = steps.given(Change.Precondition.unused(
                    "clients" + recorded,
                    id + " has connected clients",
                    "move the clients to another server, or waive the check for this node"));
        }
        if (does("enable") && unit.activeState().equals(UnitFact.ACTIVE)) {
            steps = steps.given(new Change.Precondition(
                    start + "can_enable_running " + Shell.quote(id),
                    "systemd could lose track of the running %s when its alias is added".formatted(id),
                    "enable it while it is stopped: systemctl stop %1$s && systemctl enable --now %1$s"
                            .formatted(Shell.word(id))));
        }
        List<String> stopped = affected(does("stop") ? "stops" : "")
                .filter(row -> row.state().equals(UnitFact.ACTIVE))
                .map(Affected::name)
                .toList();
        return stopped.isEmpty() ? steps : steps.noting("Stopping %s also stops %s.", id, String.join(", ", stopped));
    }

    private Optional<Remedy> impossible() {
        if (verbs.isEmpty() || (!unit.exists() && does("enable", "start"))) {
            return refuse("cannot be created or removed by holdfast", "install or remove the package that provides it");
        }
        if (!UnitFact.NAME.matcher(unit.id()).matches()
                || !CHANGEABLE.matcher(unit.id()).matches()) {
            return refuse("is not a service, socket, timer or path unit", "change it manually with systemctl");
        }
        if (unit.isMasked() && !does("unmask") && does("enable", "start")) {
            return refuse("is masked", "add 'masked: false' to the check, or unmask the unit");
        }
        if (does("disable")
                ? !isEnabled()
                : does("enable") && List.of("static", "generated", "transient").contains(unit.fileState())) {
            return refuse(
                    "is %s, so it cannot be enabled or disabled".formatted(unit.fileState()),
                    "use 'active' or 'masked' in the check");
        }
        if (does("stop") && unit.fileState().equals("transient")) {
            return refuse("is transient, so an undo could not start it again", "stop it manually");
        }
        if (does("mask") && unit.file().equals("/etc/systemd/system/" + unit.id())) {
            return refuse(
                    "cannot be masked, because its file is in /etc/systemd/system",
                    "use 'enabled: false' in the check");
        }
        return Optional.empty();
    }

    private Optional<Remedy> harmful() {
        String waive = "waive the check for this node, or change the unit manually";
        if (does("stop", "disable", "mask") && (isNeeded(unit.id()) || isNeeded(query.subject()))) {
            return refuse("is needed by the cluster, its guests or the login", waive);
        }
        if (does("start", "enable", "stop") && DISRUPTIVE.matcher(unit.id()).matches()) {
            return refuse("shuts the node down or replaces its firewall rules", waive);
        }
        // The state is empty for a target or mount, and for a unit whose own dependents were not read.
        Optional<String> dependent = affected(does("stop", "mask") ? "stops" : "")
                .filter(row -> isNeeded(row.name()) || row.state().isEmpty())
                .map(row -> "is required by " + row.name())
                .findFirst();
        return dependent
                .or(() -> affected(does("start") ? "conflicts" : "")
                        .filter(row -> !List.of("inactive", "failed").contains(row.state()))
                        .map(row -> "would stop %s, because they conflict".formatted(row.name()))
                        .findFirst())
                .flatMap(why -> refuse(why, waive));
    }

    private static boolean isNeeded(String name) {
        return NEEDED.matcher(name).matches();
    }

    private Optional<Remedy> refuse(String why, String instead) {
        return Optional.of(Remedy.refused(query.subject() + " " + why, instead));
    }
}
