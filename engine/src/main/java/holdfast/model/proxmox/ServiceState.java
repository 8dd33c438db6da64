package holdfast.model.proxmox;

import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.ServiceUnit;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state of a systemd unit (systemctl(1) show).
 *
 * @param id the unit's name
 * @param load {@code loaded}, {@code masked}, {@code not-found}
 * @param active its ActiveState, such as {@code failed}
 * @param sub {@code running}, {@code dead}, {@code auto-restart}
 * @param unitFile {@code enabled}, {@code disabled}, {@code masked}
 * @param linked whether the boot target wants it, which a mask hides
 * @param restarts the automatic restarts since the last manual start
 * @param runningSeconds how long the main process has run; empty if it is not running
 */
public record ServiceState(
        String id,
        String load,
        String active,
        String sub,
        String unitFile,
        boolean linked,
        int restarts,
        Optional<Double> runningSeconds) {

    /** The API services, the firewall, and the other services that a node needs after boot, by unit name. */
    public static final Probe<Map<String, ServiceState>> PROBE = Probe.command(
                    "proxmox.services",
                    Sections.SHELL + """
            small uptime /proc/uptime
            wanted() { for unit in /etc/systemd/system/multi-user.target.wants/*; do printf '%s\\n' "${unit##*/}"; done; }
            section wanted wanted
            section units systemctl show -p Id,LoadState,ActiveState,SubState,UnitFileState,NRestarts,ExecMainStartTimestampMonotonic pveproxy.service pvedaemon.service pve-firewall.service proxmox-firewall.service pve-cluster.service corosync.service corosync-qdevice.service pvestatd.service pve-guests.service networking.service ssh.service ssh.socket
            """,
                    Duration.ofSeconds(8),
                    output -> parse(Sections.parse(output.stdout())))
            .withSources("The services of Proxmox VE: `systemctl show`");

    static Map<String, ServiceState> parse(Sections sections) {
        double uptime =
                Double.parseDouble(sections.text("uptime").orThrow().strip().split(" ")[0]);
        List<String> wanted = sections.section("wanted").stream()
                .flatMap(section -> section.text().lines())
                .map(String::strip)
                .toList();
        Map<String, ServiceState> states = new HashMap<>();
        for (UnitProperties unit : UnitProperties.all(sections.text("units").orThrow())) {
            String started = unit.get("ExecMainStartTimestampMonotonic");
            ServiceState state = new ServiceState(
                    unit.get("Id"),
                    unit.get("LoadState"),
                    unit.get("ActiveState"),
                    unit.get("SubState"),
                    unit.get("UnitFileState"),
                    wanted.contains(unit.get("Id")),
                    unit.get("NRestarts").matches("\\d{1,9}") ? Integer.parseInt(unit.get("NRestarts")) : 0,
                    started.matches("[1-9]\\d{0,17}")
                            ? Optional.of(uptime - Long.parseLong(started) / 1e6)
                            : Optional.empty());
            states.put(state.id(), state);
        }
        return Map.copyOf(states);
    }

    /**
     * Converts the state for use in a fix.
     *
     * @param name the unit's name as defined by holdfast; node output is never used in commands
     */
    public ServiceUnit unit(String name) {
        return new ServiceUnit(name, load, active, unitFile, linked);
    }

    public boolean isActive() {
        return active.equals("active");
    }

    /** Whether systemd makes no further attempt to start the unit. */
    public boolean isFailed() {
        return active.equals("failed");
    }

    /** Whether the unit is restarting now, or has restarted repeatedly and was last started less than five minutes ago. */
    public boolean hasCrashedRepeatedly() {
        return sub.equals("auto-restart") || (restarts >= 2 && runningSeconds.orElse(0.0) < 300);
    }

    /** Whether the unit has crashed repeatedly, and systemd still restarts it. */
    public boolean isCrashLooping() {
        return hasCrashedRepeatedly() && !isFailed() && !active.equals("inactive");
    }

    public String describe() {
        return "%s is %s (%s)%s%s"
                .formatted(
                        id,
                        active,
                        sub,
                        load.equals("masked") ? ", masked" : "",
                        restarts > 0 ? ", restarted %d times by systemd".formatted(restarts) : "");
    }
}
