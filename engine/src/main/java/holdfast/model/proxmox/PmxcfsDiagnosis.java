package holdfast.model.proxmox;

import holdfast.base.text.Clean;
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
                Clean.line(sections.required("unit"), 20),
                Clean.line(sections.required("log"), 300),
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

    List<String> repair() {
        List<String> steps = new ArrayList<>(causes());
        if (ha.startsWith("armed")) {
            steps.add(
                    "do not delay: this node's HA watchdog is armed and cannot be released without /etc/pve, so it can reset the node and its guests until the restart is complete");
        }
        boolean mayFence = !ha.equals("none") && !ha.equals("armed-standalone");
        if (mayFence) {
            steps.add(
                    (ha.equals("unknown") ? "if the cluster uses HA, stop it" : "stop HA")
                            + " on the other members, which a slow synchronization could otherwise reset; first on each of them: systemctl stop pve-ha-lrm");
            steps.add("then on each of them (HA recovers no guest from now on): systemctl stop pve-ha-crm");
        }
        steps.add("restart the service on this node; running guests are not affected: " + RESTART);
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
        if (mayFence) {
            steps.add("when /etc/pve is writable again, on every member: systemctl start pve-ha-crm pve-ha-lrm");
        }
        return steps;
    }

    private List<String> causes() {
        List<String> steps = new ArrayList<>();
        if (obstacles.contains("full")) {
            steps.add(
                    "free space on the file system of /var/lib/pve-cluster; to find the largest directories: du -xh --max-depth=3 / | sort -h | tail");
        }
        if (obstacles.contains("name")) {
            steps.add(
                    "in /etc/hosts, give the node's name its own address instead of a loopback address; to verify that: getent ahosts \"$(uname -n)\"");
        }
        if (obstacles.contains("not-empty")) {
            steps.add(
                    "move the files that were written to the mount point, which must be empty: test ! -L /etc/pve/local && mv /etc/pve /root/etc-pve.\"$(date +%s)\" && install -d /etc/pve");
        }
        if (unit.equals("masked")) {
            steps.add("allow the service to start: systemctl unmask pve-cluster");
        }
        if (error.contains("memdb_open failed") && !obstacles.contains("full")) {
            steps.add("if the restart fails with the same error, the database is damaged: see docs/guides/recover.md");
        }
        return steps;
    }
}
