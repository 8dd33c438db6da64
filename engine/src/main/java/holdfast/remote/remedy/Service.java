package holdfast.remote.remedy;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The services whose files are examined before holdfast reloads or restarts them. */
public enum Service {
    SSHD("ssh sshd", "/etc/ssh /etc/default/ssh"),
    /** spiceproxy reads the same access list. */
    PVEPROXY("pveproxy spiceproxy", "/etc/default/pveproxy /etc/pve/nodes"),
    CHRONY("chrony chronyd", "/etc/chrony"),
    FAIL2BAN("fail2ban fail2ban-client", "/etc/fail2ban"),
    RSYSLOG("rsyslog rsyslogd syslog", "/etc/rsyslog.conf /etc/rsyslog.d");

    /** The services that operators need to reach a node. Every scan examines them. */
    public static final List<Service> FOR_ACCESS = List.of(SSHD, PVEPROXY);

    private final String names;
    private final String paths;

    Service(String names, String paths) {
        this.names = names;
        this.paths = paths;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the names of its units and programs. */
    List<String> names() {
        return List.of(names.split(" "));
    }

    public String unit() {
        return names().getFirst();
    }

    /** Returns its configuration files and their directories. */
    public List<String> paths() {
        return List.of(paths.split(" "));
    }

    public boolean reads(String file) {
        return paths().stream().anyMatch(path -> file.equals(path) || file.startsWith(path + "/"));
    }

    public ServiceLoads reload() {
        return new ServiceLoads(Map.of(this, LoadAction.RELOAD));
    }

    public ServiceLoads restart() {
        return new ServiceLoads(Map.of(this, LoadAction.RESTART));
    }

    /** Returns what a restart of this unit loads. Its name can omit ".service". */
    public static ServiceLoads restartOf(String unit) {
        for (Service service : values()) {
            if (service.names().contains(unit.replace(".service", ""))) {
                return service.restart();
            }
        }
        return ServiceLoads.NONE;
    }
}
