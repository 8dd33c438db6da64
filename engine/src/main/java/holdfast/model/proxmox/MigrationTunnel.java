package holdfast.model.proxmox;

import holdfast.base.text.Clean;
import holdfast.remote.probe.Sections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The result of opening the SSH tunnel that a live migration uses, by the members' names in the cluster.
 *
 * @param isKnown false if the test timed out or lost its connection
 * @param settings the settings of the target's sshd that forbid the forwarding, as {@code sshd -T} prints them
 */
public record MigrationTunnel(String from, String to, boolean isKnown, Set<Fault> faults, List<String> settings) {

    /** The settings of the members are compared, so this limit is not one for display. */
    private static final int COMPARED_SETTING_LENGTH = 100;

    /** The fingerprint key of a tunnel that fails. Its values are the two members. */
    public static final String FAULT = "migration-tunnel-failed";

    /** The exit status of a test that has found a fault. */
    private static final int FAILS = 9;

    /** Why a migration would fail. The test prints a row {@code tunnel FAULT} for each, and {@code tunnel setting NAME VALUE}. */
    public enum Fault {
        /** The target prints something at the login, where Proxmox VE expects the tunnel's own greeting. */
        OUTPUT,
        /** The target's sshd refuses to forward a Unix socket. */
        REFUSED,
        /** The source's ssh ignores the request to forward. */
        NOT_REQUESTED
    }

    static MigrationTunnel of(String from, String to, Sections.Section test) {
        if (test.exit() != FAILS) {
            return new MigrationTunnel(from, to, test.ok(), Set.of(), List.of());
        }
        List<String> lines = test.text().lines().toList();
        Set<Fault> faults = EnumSet.noneOf(Fault.class);
        for (Fault fault : Fault.values()) {
            if (lines.contains("tunnel " + fault.name().toLowerCase(Locale.ROOT).replace('_', '-'))) {
                faults.add(fault);
            }
        }
        String prefix = "tunnel setting ";
        List<String> settings = lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> Clean.line(line.substring(prefix.length()), COMPARED_SETTING_LENGTH)
                        .toLowerCase(Locale.ROOT))
                .toList();
        return new MigrationTunnel(from, to, !faults.isEmpty(), faults, settings);
    }

    public boolean fails() {
        return !faults.isEmpty();
    }
}
