package holdfast.model.proxmox;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Whether the cluster file system of a node works. Only a node on which it does not has a diagnosis.
 *
 * @param refusal the error of a write
 */
public record Pmxcfs(State state, String refusal, Optional<PmxcfsDiagnosis> diagnosis) {

    /** What a request to {@code /etc/pve} does. */
    public enum State {
        WORKS,
        /** It responds, but has no quorum or no connection to corosync, so writes cannot be tested. */
        NO_QUORUM,
        UNMOUNTED,
        HUNG,
        REFUSES_WRITES
    }

    public static final String PROBE_NAME = "proxmox.pmxcfs";

    public static final Probe<Pmxcfs> PROBE = Probe.command(
                    PROBE_NAME,
                    Perl.command(PerlScript.beside(Pmxcfs.class, "pmxcfs.pl")),
                    Duration.ofSeconds(30),
                    output -> parse(Sections.parse(output.stdout()).finished()))
            .withSources("Whether `/etc/pve` responds and accepts requests for changes. After a failure:"
                    + " `systemctl show pve-cluster` and `journalctl -t pmxcfs`");

    private static Pmxcfs parse(Sections sections) {
        String text = sections.required("state");
        String refusal =
                text.matches("refuses .+") ? Clean.line(text.substring("refuses ".length()), TextSize.NAME) : "";
        State state = switch (text) {
            case "works" -> State.WORKS;
            case "no-quorum", "unconnected" -> State.NO_QUORUM;
            case "unmounted" -> State.UNMOUNTED;
            case "hung" -> State.HUNG;
            default -> {
                if (refusal.isEmpty()) {
                    throw new IllegalArgumentException(
                            "unrecognized state of pmxcfs: " + Clean.line(text, TextSize.NAME));
                }
                yield State.REFUSES_WRITES;
            }
        };
        boolean isFaulty = state != State.WORKS && state != State.NO_QUORUM;
        return new Pmxcfs(state, refusal, isFaulty ? Optional.of(PmxcfsDiagnosis.parse(sections)) : Optional.empty());
    }

    /** Whether even reading {@code /etc/pve} fails. */
    public boolean isDown() {
        return state == State.UNMOUNTED || state == State.HUNG;
    }

    /** Describes the fault with the service's own error; empty if there is none. */
    public Optional<String> fault() {
        return diagnosis.map(found -> switch (state) {
                    case HUNG -> "pve-cluster is hung, so /etc/pve does not respond";
                    case REFUSES_WRITES -> "pve-cluster refuses every write to /etc/pve (%s)".formatted(refusal);
                    default -> "pve-cluster %s, so /etc/pve is not mounted".formatted(found.describeUnit());
                }
                + (found.error().isEmpty() ? "" : "; its error: " + found.error()));
    }

    /** Whether the node's watchdog resets it unless the repair starts at once. */
    public boolean isRepairUrgent() {
        return diagnosis.filter(PmxcfsDiagnosis::isArmed).isPresent();
    }

    /** Returns the steps that end the fault, for the node itself. */
    public List<String> repair() {
        return diagnosis.map(PmxcfsDiagnosis::repair).orElse(List.of());
    }

    /** Returns the fault and its repair as the refusal of a fix; empty if there is no fault. */
    public Optional<Remedy.Refused> asRefusal() {
        return fault().map(why -> new Remedy.Refused(why, repair(), Optional.empty()));
    }
}
