package holdfast.remote.session;

import java.util.Map;

/** What each probe reads, in the operator's terms. */
final class ProbeSubjects {

    /** By the probe's name, or by its part before the dot. */
    private static final Map<String, String> SUBJECTS = Map.ofEntries(
            Map.entry("access", "users and permissions"),
            Map.entry("access.failed-logins", "failed logins"),
            Map.entry("access.log", "the API access log"),
            Map.entry("accounts", "Linux accounts"),
            Map.entry("accounts.sudo", "sudo rules"),
            Map.entry("backup", "backups and backup jobs"),
            Map.entry("ceph", "Ceph's status"),
            Map.entry("cluster", "the cluster's state"),
            Map.entry("cluster.corosync-start", "the test of corosync's configuration"),
            Map.entry("cluster.member-logins", "the SSH logins between members"),
            Map.entry("config", "configuration files"),
            Map.entry("fact", "the node's configuration"),
            Map.entry("fact.accounts", "Linux accounts"),
            Map.entry("fact.command", "the output of a check's commands"),
            Map.entry("fact.file", "files"),
            Map.entry("fact.listening", "listening ports"),
            Map.entry("fact.module", "kernel modules"),
            Map.entry("fact.mount", "mounts"),
            Map.entry("fact.package", "installed packages"),
            Map.entry("fact.search", "the permissions of all local files"),
            Map.entry("fact.session", "the limits of a login session"),
            Map.entry("fact.sysctl", "kernel parameters"),
            Map.entry("fact.unit", "systemd units"),
            Map.entry("firewall", "the firewall"),
            Map.entry("guest", "the guests' configuration"),
            Map.entry("holdfast", "the state of holdfast's runs"),
            Map.entry("host.cpu", "the CPU's vendor"),
            Map.entry("host.fail2ban", "fail2ban's state"),
            Map.entry("host.packages", "the checksums of installed programs"),
            Map.entry("host.plain-secrets", "files that may contain token secrets"),
            Map.entry("host.setup", "the host name, mounts and network"),
            Map.entry("host.startup", "the boot configuration"),
            Map.entry("host.units", "the systemd units"),
            Map.entry("logging", "the logs and their configuration"),
            Map.entry("network", "the network interfaces"),
            Map.entry("notify", "the notification settings"),
            Map.entry("proxmox.api-daemon", "the response of pvedaemon"),
            Map.entry("proxmox.api-endpoint", "the API port"),
            Map.entry("proxmox.web-login", "the login page"),
            Map.entry("proxmox.certificate-keys", "the keys of certificates"),
            Map.entry("proxmox.certificate-renewal", "the renewal rules of certificates"),
            Map.entry("proxmox.certificates", "certificates"),
            Map.entry("proxmox.reverse-proxies", "the certificates of reverse proxies"),
            Map.entry("proxmox.services", "the state of Proxmox VE's services"),
            Map.entry("service", "the files that a service has not loaded"),
            Map.entry("sshd", "the SSH server's configuration"),
            Map.entry("sshd.refused-keys", "the SSH server's log"),
            Map.entry("storage", "disks and storages"),
            Map.entry("time", "the state of time synchronization"),
            Map.entry("token", "the use of API tokens"),
            Map.entry("updates", "repositories and updates"),
            Map.entry("updates.major-upgrade", "the checklist of pve8to9"),
            Map.entry("updates.processes", "the libraries of running processes"));

    private ProbeSubjects() {}

    static String of(String probe) {
        return SUBJECTS.getOrDefault(probe, SUBJECTS.getOrDefault(probe.replaceFirst("\\..*", ""), "the node's state"));
    }
}
