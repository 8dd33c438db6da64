package holdfast.remote.remedy;

import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Which changes can keep an administrator from logging in. This decides a warning, and never whether a fix is guarded. */
public final class Lockout {

    /** Ends a command, and its undo, that is known to leave logins alone. Any other command could do anything. */
    public static final String NO_EFFECT = "\n# does not affect logins";

    /** What logins, sudo, the network or the boot depend on, including the programs and jobs that could change those. */
    private static final Pattern PATHS =
            Pattern.compile("/(etc|var|var/lib)?|/(root|home|s?bin|lib\\w*|boot|opt|var/spool)(/.*)?"
                    + "|/usr(?!/share/(doc|keyrings|man)\\b)(/.*)?|/etc/(g?shadow|passwd|group|crontab)|/etc/cron\\.\\w+/.+"
                    + "|/etc/(ssh|pam|secur|sudo|nologin|nsswitch|login\\.|shells|profile|bash\\.|zsh|environment|host|resolv|net"
                    + "|nftables|iptables|ufw|fail2ban|crowdsec|sssd|nslcd|krb5|ldap|ssl|default/(ssh|pve|grub|net)|udev|sysctl|modprobe"
                    + "|modules|kernel|fstab|crypttab|ld\\.so|corosync|pve|apparmor|wireguard|openvpn|frr|update-motd|rc\\.local|init"
                    + "|systemd(?!/(journal|coredump|timesyncd))).*");

    /** The restart that follows a change of their settings. */
    private static final Pattern HARMLESS_RELOAD =
            Pattern.compile("if systemctl is-active --quiet (systemd-(?:journald|journal-upload|timesyncd)\\.service); "
                    + "then systemctl reset-failed \\1 && systemctl restart \\1(?: && journalctl --flush)?; fi");

    /** Manual steps have no rollback. A multiplexed connection would reuse the old login and verify nothing. */
    public static final Advice KEEP_SESSION = Advice.onNode(
            "keep a root session open during these steps, and revert them there unless a new login can still become root",
            "ssh -o ControlPath=none USER@NODE");

    public static final Advice ADD_ACCOUNT = Advice.of(
            "list your name and public key in host.admins, so that the fix creates that account first; init proposes both",
            Advice.INIT);

    private Lockout() {}

    /** Puts the precaution before the manual steps of a check that is about logins. */
    public static List<Advice> cautioned(String check, Collection<String> tags, List<Advice> advice) {
        return advice.isEmpty()
                        || Stream.of("sshd", "pam", "sudo")
                                .noneMatch(tag -> tags.contains(tag) || check.startsWith(tag + "."))
                ? advice
                : Stream.concat(Stream.of(KEEP_SESSION), advice.stream()).toList();
    }

    public static boolean isPossible(Change change) {
        return switch (change) {
            case Change.Run run -> byCommand(run.command());
            case Change.Reload reload ->
                !HARMLESS_RELOAD.matcher(reload.command()).matches();
            case Change.Rescue rescue -> true;
            default -> change.paths().anyMatch(Lockout::byFile);
        };
    }

    public static boolean byCommand(String command) {
        return !command.stripTrailing().endsWith(NO_EFFECT);
    }

    public static boolean byFile(String path) {
        return PATHS.matcher(path).matches();
    }
}
