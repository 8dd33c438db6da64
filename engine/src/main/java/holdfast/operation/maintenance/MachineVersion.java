package holdfast.operation.maintenance;

import holdfast.remote.probe.Perl;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.List;

/**
 * A versioned machine type that a VM depends on.
 *
 * @param type such as {@code pc-i440fx-5.1}
 * @param isDeprecated according to the installed QEMU
 */
public record MachineVersion(String guest, Use use, String type, boolean isDeprecated) {

    /** What the VM needs the machine type for. */
    public enum Use {
        /** The VM runs with it now, and keeps it in a live migration. */
        RUNNING,
        /** The VM is running, and gets it at its next start. */
        RESTART,
        /** The VM is stopped or a template, and gets it at its next start. */
        STOPPED
    }

    /** Its rows have the guest, the use, the type, and the word {@code deprecated} or {@code supported}. */
    static final Probe<List<MachineVersion>> PROBE = Probe.command(
            "maintenance.machine-versions",
            Perl.command(ScriptFile.beside(MachineVersion.class, "machine-versions.pl")),
            Duration.ofSeconds(90),
            output -> parse(Sections.parse(output.stdout()).finished()));

    private static List<MachineVersion> parse(Sections sections) {
        return sections.rows("machines", "vm:\\d{1,9}\t(?:running|restart|stopped)\t[\\w.-]+\t(?:deprecated|supported)")
                .map(row -> new MachineVersion(
                        row[0], MaintenanceRequest.constant(Use.class, row[1]), row[2], row[3].equals("deprecated")))
                .toList();
    }
}
