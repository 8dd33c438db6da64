package holdfast.remote.cached;

import holdfast.remote.cached.ConfigItem.Group;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the stored key of a {@link ConfigItem}. */
final class ConfigKeys {

    private static final String UNITS_OF = "/var/lib/dpkg/info/";

    /** Precedes the path of a file that sshd includes from an unusual place. */
    private static final String INCLUDED = "/etc/ssh/Include";

    private static final Pattern DEVICES = Pattern.compile("(?:vm|ct):(\\d+)");
    private static final Pattern FIREWALL = Pattern.compile("/etc/pve/firewall/(\\d+)\\.fw");

    private static final Pattern BASIC = Pattern.compile("/etc/pve/(?:user|storage)\\.cfg|/var/spool/cron/.*"
            + "|/etc/(?:pve/(?:firewall/|sdn/firewall/|local/host\\.fw)|network/interfaces|sudoers|cron).*");

    private static final Pattern SSHD =
            Pattern.compile("/etc/default/ssh|/etc/ssh/(?:sshrc|sshd_config|sshd_config\\.d/[^/]*\\.conf)");

    private static final Map<String, Group> CONTEXT = Map.of(
            ConfigSnapshot.GUESTS, Group.SYSTEM,
            ConfigSnapshot.PACKAGES, Group.SYSTEM,
            ConfigSnapshot.CRON_BACKUPS, Group.SYSTEM,
            ConfigSnapshot.SSHD_READ, Group.SSHD,
            ConfigSnapshot.TEMPLATES, Group.TEMPLATES,
            ConfigSnapshot.DESTROYED, Group.DESTROY_TASKS,
            ConfigSnapshot.KERNEL_DIRECTIVES, Group.KERNEL_DIRECTIVES,
            ConfigSnapshot.AUTHORITY, Group.BASIC,
            ConfigSnapshot.ACCEPTED, Group.BASIC);

    private ConfigKeys() {}

    static ConfigItem parse(String key) {
        Matcher devices = DEVICES.matcher(key);
        if (devices.matches()) {
            return new ConfigItem.GuestDevices(key, devices.group(1));
        }
        Matcher firewall = FIREWALL.matcher(key);
        if (firewall.matches()) {
            return new ConfigItem.GuestFirewall(key, firewall.group(1));
        }
        int colon = key.startsWith("/") ? -1 : key.indexOf(":/");
        String node = key.substring(0, Math.max(0, colon));
        String path = key.substring(colon + 1);
        Group ofContext = CONTEXT.get(path);
        if (ofContext != null) {
            return new ConfigItem.Context(key, node, path, ofContext);
        }
        return node.isEmpty() ? new ConfigItem.SharedFile(key, groupOf(path)) : ofNode(key, node, path);
    }

    private static ConfigItem ofNode(String key, String node, String path) {
        if (path.equals("/")) {
            return new ConfigItem.Member(key, node);
        }
        if (path.startsWith(ConfigSnapshot.ACCOUNT)) {
            return new ConfigItem.Account(key, node, path, path.substring(ConfigSnapshot.ACCOUNT.length()));
        }
        if (path.startsWith(UNITS_OF)) {
            return new ConfigItem.PackageUnits(key, node, path, path.substring(UNITS_OF.length()));
        }
        return path.startsWith(INCLUDED + "/")
                ? new ConfigItem.NodeFile(key, node, path.substring(INCLUDED.length()), Group.SSHD)
                : new ConfigItem.NodeFile(key, node, path, groupOf(path));
    }

    private static Group groupOf(String path) {
        if (BASIC.matcher(path).matches()) {
            return Group.BASIC;
        }
        if (path.equals(ConfigSnapshot.CUSTOM_CERTIFICATE)) {
            return Group.CERTIFICATE;
        }
        return SSHD.matcher(path).matches() ? Group.SSHD : Group.SYSTEM;
    }
}
