package holdfast.checks.host;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.probe.FieldFlag;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.List;

/**
 * What systemd would do with the node's services at the next boot.
 *
 * @param target the target that the node boots into
 * @param services one for each of {@link #SERVICES}, also if it is not installed
 * @param faults those of the services that are in use, and of the units that these require or want
 */
record BootUnits(String target, List<Unit> services, List<Fault> faults) {

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_UNIT_LENGTH = 200;

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_DETAIL_LENGTH = 300;

    static final String SSH = "ssh.service";
    static final String SSH_SOCKET = "ssh.socket";
    static final String NETWORKING = "networking.service";
    static final String PVE_CLUSTER = "pve-cluster.service";
    static final String COROSYNC = "corosync.service";
    static final String QUORUM_DEVICE = "corosync-qdevice.service";
    static final String NFTABLES_FIREWALL = "proxmox-firewall.service";

    /** The services that a cluster member or a standalone node can depend on. */
    static final List<String> SERVICES = List.of(
            SSH,
            SSH_SOCKET,
            NETWORKING,
            PVE_CLUSTER,
            COROSYNC,
            QUORUM_DEVICE,
            "pvedaemon.service",
            "pveproxy.service",
            "pvestatd.service",
            "pve-firewall.service",
            NFTABLES_FIREWALL,
            "pve-guests.service",
            "chrony.service",
            "systemd-timesyncd.service",
            "ntpsec.service",
            "openntpd.service");

    /**
     * A row of the section {@code services}.
     *
     * @param active its present ActiveState
     * @param unitFile its UnitFileState, such as {@code disabled}
     * @param startsAtBoot whether a boot has a job for it, or for a socket or timer that starts it
     */
    record Unit(
            String name,

            @FieldSyntax("(?:in)?active|(?:de)?activating|reloading|refreshing|failed")
            String active,

            @FieldSyntax("(?:enabled|masked|linked)(?:-runtime)?|disabled|static|generated|alias|indirect|bad|")
            String unitFile,

            @FieldFlag(yes = "started", no = "omitted") boolean startsAtBoot) {
        boolean isActive() {
            return active.equals("active");
        }

        boolean isMasked() {
            return unitFile.equals("masked");
        }
    }

    /**
     * A row of the section {@code faults}.
     *
     * @param subject what is missing or wrong, as its kind describes
     * @param files the files that have the setting
     * @param requiredBy the services that cannot start without the unit, which include the unit if it is one of them
     * @param pulledInBy a unit that requires or wants it
     */
    record Fault(
            @FieldSyntax("\\S+") String unit,
            Kind kind,
            @FieldSyntax(".*") String subject,
            @FieldSyntax(".*") String files,
            List<String> requiredBy,
            @FieldSyntax("\\S+") String pulledInBy) {
        Fault {
            unit = Clean.line(unit, FINGERPRINT_UNIT_LENGTH);
            subject = Clean.line(subject, FINGERPRINT_DETAIL_LENGTH);
            files = Clean.line(files, FINGERPRINT_DETAIL_LENGTH);
            requiredBy = SERVICES.stream().filter(requiredBy::contains).toList();
            pulledInBy = Clean.line(pulledInBy, TextSize.VALUE);
        }

        /** A failed unit may succeed the next time, and systemd may break a cycle at another unit. */
        boolean isCertain() {
            return kind != Kind.CYCLE && kind != Kind.FAILED;
        }
    }

    /** Why a unit would not start. Waivers store these names. */
    enum Kind {
        /** A program or script cannot be run. */
        PROGRAM,
        /** A file or directory of the execution environment is missing. */
        FILE,
        /** A user or group is missing. */
        ACCOUNT,
        /** A condition or assertion is not met. */
        CONDITION,
        /** A required unit or device does not exist. */
        UNIT_MISSING,
        /** A required unit is masked. */
        UNIT_MASKED,
        /** A unit of {@code Requisite=} has no job. */
        UNIT_NOT_STARTED,
        /** The subject is systemd's reason for rejecting the unit. */
        REJECTED,
        /** The unit's last start has failed. */
        FAILED,
        /** The subject lists units, each of which is ordered after the next, and the last after the first. */
        CYCLE
    }

    static final Probe<BootUnits> PROBE = Probe.command(
                    "host.units",
                    Perl.command(PerlScript.beside(BootUnits.class, "boot-units.pl"), SERVICES.toArray(String[]::new)),
                    Duration.ofSeconds(20),
                    output -> of(Sections.parse(output.stdout()).finished()))
            .withSources("The services of the next boot: `systemctl show`, `systemd-analyze verify`,"
                    + " `systemd-analyze condition` and the unit files");

    private static BootUnits of(Sections sections) {
        List.of("services", "faults").forEach(sections::required);
        List<Unit> services = sections.rows("services", Unit.class);
        if (!services.stream().map(Unit::name).toList().equals(SERVICES)) {
            throw new IllegalArgumentException("systemd did not report the state of every service");
        }
        List<Fault> faults = sections.rows("faults", Fault.class);
        return new BootUnits(Clean.line(sections.required("target"), TextSize.NAME), services, faults);
    }

    /** Returns one of {@link #SERVICES}. */
    Unit service(String name) {
        return services.get(SERVICES.indexOf(name));
    }
}
