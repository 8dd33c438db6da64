package holdfast.operation.maintenance;

import holdfast.remote.probe.FieldFlag;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.List;

/**
 * A versioned machine type that a VM depends on.
 *
 * @param type such as {@code pc-i440fx-5.1}
 * @param isDeprecated according to the installed QEMU
 */
public record MachineVersion(
        @FieldSyntax("vm:\\d{1,9}") String guest,
        Use use,
        @FieldSyntax("[\\w.-]+") String type,
        @FieldFlag(yes = "deprecated", no = "supported") boolean isDeprecated) {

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
            Perl.command(PerlScript.beside(MachineVersion.class, "machine-versions.pl")),
            Duration.ofSeconds(90),
            output -> Sections.parse(output.stdout()).finished().rows("machines", MachineVersion.class));
}
