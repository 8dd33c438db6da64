package holdfast.checks.storage;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.Severity;
import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Partial;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.List;

/**
 * The SMART status of disks. These queries are slow, so a result without faults is cached for the day.
 *
 * @param healthy the number of disks that passed their self-assessment
 * @param unreported the number of disks that reported none: asleep, virtual, or behind a controller
 */
record DiskHealth(int healthy, int unreported, StorageFaults smart) implements Partial {

    /** The bits of smartctl's exit status for a failing disk and for attributes below their thresholds. */
    private static final int FAILING = 8 | 16;

    /** The bits for a disk that did not respond. */
    private static final int NO_RESPONSE = 1 | 2 | 4;

    /** The highest exit status of {@code smartctl -H}. */
    private static final int HIGHEST = 63;

    /** The exit status of smartctl for a disk, and an attribute that has reached its threshold. */
    private record Disk(
            @FieldSyntax("\\S+") String name,
            @FieldSyntax("\\d{1,3}") int status,
            @FieldSyntax("\\S{0,40}") String attribute) {}

    static final Probe<DiskHealth> PROBE = Probe.recalling(
            Probe.command(
                            "storage.disks",
                            Perl.command(PerlScript.beside(DiskHealth.class, "disks.pl")),
                            Duration.ofSeconds(30),
                            output -> of(output.stdout()))
                    .withSources("Disk health: `smartctl -H`"),
            new CacheMode.Daily(output -> of(output).isFaultless()).reusedByFix());

    @Override
    public List<String> unrecognized() {
        return smart.unrecognized();
    }

    private boolean isFaultless() {
        return smart.faults().isEmpty() && unrecognized().isEmpty();
    }

    private static DiskHealth of(String output) {
        Sections sections = Sections.parse(output).finished();
        StorageFaults smart = new StorageFaults();
        int healthy = 0;
        int unreported = 0;
        for (String line : smart.text(sections, "disks").orElse("").lines().toList()) {
            Disk disk = RowFormat.words(Disk.class).parse(line).orElse(null);
            if (disk == null || disk.status() > HIGHEST) {
                smart.unrecognized(
                        "smartctl",
                        line.replace(" 124", " timed out").replace(" 127", " was not checked: install smartmontools"));
            } else if ((disk.status() & FAILING) != 0) {
                smart.fault(
                        FaultId.of("smart-failing", disk.name()),
                        Severity.HIGH,
                        "SMART predicts that disk %s will fail soon".formatted(Clean.line(disk.name(), TextSize.NAME)),
                        "show the disk's SMART data: smartctl -a " + Shell.word("/dev/" + disk.name()),
                        "back up the disk's data, then replace the disk");
            } else if (!disk.attribute().isEmpty()) {
                smart.fault(
                        FaultId.of("smart-attribute", disk.name(), disk.attribute()),
                        Severity.MEDIUM,
                        "the SMART attribute %s of disk %s has reached its threshold"
                                .formatted(Clean.line(disk.attribute()), Clean.line(disk.name(), TextSize.NAME)),
                        "plan the replacement of the disk; its SMART data: smartctl -a "
                                + Shell.word("/dev/" + disk.name()));
            } else if ((disk.status() & NO_RESPONSE) != 0) {
                unreported++;
            } else {
                healthy++;
            }
        }
        return new DiskHealth(healthy, unreported, smart);
    }
}
