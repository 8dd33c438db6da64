package holdfast.model.proxmox;

import holdfast.base.text.Clean;
import holdfast.base.text.Manual;
import holdfast.base.text.TextSize;
import holdfast.remote.probe.Sections;
import java.util.ArrayList;
import java.util.List;

/**
 * Why the cluster file system does not work, and what its repair must take into account.
 *
 * @param unit systemd's state of pve-cluster, or {@code masked}
 * @param error the last error of the running process or of a failed start; empty if the journal has none
 * @param ha {@code armed} or {@code armed-standalone} if this node's watchdog runs, or else {@code configured}, {@code none} or {@code unknown}
 * @param failedUnits the services of Proxmox VE that have failed
 * @param obstacles the causes that still exist, as {@code pmxcfs.pl} names them
 */
public record PmxcfsDiagnosis(String unit, String error, String ha, List<String> failedUnits, List<String> obstacles) {

    public static final String RESTART = "systemctl reset-failed pve-cluster; systemctl restart pve-cluster";

    /** The probe reports these states only if the marker of watchdog-mux is absent, which does not depend on pmxcfs. */
    private static final List<String> UNARMED = List.of("configured", "none", "unknown");

    /** These fail at boot without /etc/pve, and do not start again by themselves. */
    private static final List<String> DEPENDENT = List.of(
            "pve-firewall",
            "pvedaemon",
            "pveproxy",
            "spiceproxy",
            "pvestatd",
            "pvescheduler",
            "pve-ha-crm",
            "pve-ha-lrm");

    static PmxcfsDiagnosis parse(Sections sections) {
        return new PmxcfsDiagnosis(
                Clean.line(sections.required("unit"), TextSize.NAME),
                Clean.line(sections.required("log"), TextSize.VALUE),
                sections.required("ha"),
                List.of(sections.required("failed").split(" ")),
                List.of(sections.required("obstacles").split(" ")));
    }

    /** Completes "pve-cluster …". */
    String describeUnit() {
        return switch (unit) {
            case "failed" -> "has failed";
            case "masked" -> "is masked";
            case "inactive" -> "is stopped";
            default -> "is not running";
        };
    }

    /** Whether this node's own watchdog can reset it. An unrecognized state counts as armed. */
    boolean isArmed() {
        return !UNARMED.contains(ha);
    }

    /**
     * An armed watchdog expires about a minute after pmxcfs has stopped, and stopping HA on the other members can take
     * as long. On an armed node, only what the restart needs therefore precedes it.
     */
    List<String> repair() {
        List<String> steps = new ArrayList<>();
        if (isArmed()) {
            steps.add(
                    "do not delay, and do nothing on another member first: this node's HA watchdog resets the node and its guests about a minute after /etc/pve has stopped working");
        }
        steps.addAll(causes());
        boolean stopsHaFirst = !isArmed() && !ha.equals("none");

        if (stopsHaFirst) {
            steps.add(
                    (ha.equals("unknown") ? "if the cluster uses HA, stop it" : "stop HA")
                            + " on the other members, which a slow synchronization could otherwise reset; first on each of them: systemctl stop pve-ha-lrm");
            steps.add((ha.equals("unknown") ? "if you stop HA, " : "")
                    + "then on each of them (HA recovers no guest from now on): systemctl stop pve-ha-crm");
        }
        steps.add("restart the service on this node; running guests are not affected: " + RESTART);
        if (error.contains("memdb_open failed") && !obstacles.contains("full")) {
            steps.add("if the restart fails with the same error, the database is damaged: see "
                    + Manual.page("guides/recover.md"));
        }
        List<String> dependent =
                DEPENDENT.stream().filter(failedUnits::contains).toList();
        if (!dependent.isEmpty()) {
            steps.add(
                    "then start the services that failed without it: systemctl reset-failed %1$s; systemctl start %1$s"
                            .formatted(String.join(" ", dependent)));
        }
        if (failedUnits.contains("pve-guests")) {
            steps.add("then start the guests that should have started at boot: pvenode startall");
        }
        if (stopsHaFirst) {
            steps.add((ha.equals("unknown") ? "if you have stopped HA, start it " : "")
                    + "when /etc/pve is writable again, on every member: systemctl start pve-ha-crm pve-ha-lrm");
        }
        return steps;
    }

    private List<String> causes() {
        List<String> steps = new ArrayList<>();
        if (obstacles.contains("full")) {
            // Searching the disk can take longer than an armed watchdog allows.
            steps.add("free space on the file system of /var/lib/pve-cluster"
                    + (isArmed()
                            ? "; a few megabytes are enough, for example from apt's cache: apt-get clean"
                            : "; to find the largest directories: du -xh --max-depth=3 / | sort -h | tail"));
        }
        if (obstacles.contains("name")) {
            steps.add(
                    "in /etc/hosts, list the node's name with its own address, which must not be a loopback address; to verify that: getent ahosts \"$(uname -n)\"");
        }
        if (obstacles.contains("not-empty")) {
            steps.add(
                    "move the files that were written to the mount point, which must be empty: test ! -L /etc/pve/local && mv /etc/pve /root/etc-pve.\"$(date +%s)\" && install -d /etc/pve");
        }
        if (unit.equals("masked")) {
            steps.add("allow the service to start: systemctl unmask pve-cluster");
        }
        return steps;
    }
}
