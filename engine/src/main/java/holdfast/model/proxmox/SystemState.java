package holdfast.model.proxmox;

import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Whether a node is up, booting or shutting down, according to {@code systemctl is-system-running}. A node votes for minutes
 * while it waits for its guests to shut down, and again long before it has started them.
 */
public enum SystemState {
    RUNNING("running"),
    STARTING("still booting"),
    STOPPING("shutting down"),
    /** Running, but {@code shutdown} or an unattended upgrade has set a time. Only the node's own probe reads that. */
    SCHEDULED("scheduled to reboot or shut down");

    /** The exit status is not 0 for {@code degraded}, so only the output counts. */
    public static final Probe<SystemState> PROBE = Probe.any(
            "node.system-state",
            """
            state=$(systemctl is-system-running)
            plan=/run/systemd/shutdown/scheduled
            case $state in running | degraded) if [ -e $plan ] && ! grep -q '^MODE=dry-' $plan; then state=scheduled; fi ;; esac
            echo "$state\"""",
            Duration.ofSeconds(4),
            output -> parse(output.stdout())
                    .map(Reading::known)
                    .orElseGet(() -> Reading.unknown(
                            "systemctl is-system-running: %s",
                            output.stdout().isBlank()
                                    ? output.errorMessage()
                                    : output.stdout().strip())));

    /** The state of the other online members by name, read over root's SSH login. Members that cannot be read are omitted. */
    public static final Probe<Map<String, SystemState>> OF_PEERS = Probe.command(
            "cluster.peer-states",
            Perl.command(PerlScript.beside(SystemState.class, "peer-states.pl"), MemberLogins.PEER_SSH),
            Duration.ofSeconds(20),
            output -> peers(Sections.parse(output.stdout()).finished()));

    private final String description;

    SystemState(String description) {
        this.description = description;
    }

    /** Completes "pve2 is ...". */
    public String description() {
        return description;
    }

    private static Optional<SystemState> parse(String text) {
        return switch (text.strip()) {
            case "running", "degraded" -> Optional.of(RUNNING);
            case "initializing", "starting" -> Optional.of(STARTING);
            case "stopping" -> Optional.of(STOPPING);
            case "scheduled" -> Optional.of(SCHEDULED);
            default -> Optional.empty();
        };
    }

    private static Map<String, SystemState> peers(Sections sections) {
        Map<String, SystemState> states = new TreeMap<>();
        sections.all().forEach((name, section) -> {
            if (name.startsWith("peer ")) {
                // A login banner or a warning of ssh may surround the state.
                section.text()
                        .lines()
                        .flatMap(line -> parse(line).stream())
                        .forEach(state -> states.put(name.substring("peer ".length()), state));
            }
        });
        return states;
    }
}
