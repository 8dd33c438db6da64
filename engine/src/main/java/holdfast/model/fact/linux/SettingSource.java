package holdfast.model.fact.linux;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A configuration that {@code setting} can read.
 *
 * @param name the value of {@code in}
 * @param file the main file, or the name of a PAM service
 * @param section the section of a systemd file; otherwise empty
 * @param activation the command that makes a change take effect; empty if none is needed
 */
record SettingSource(String name, Syntax syntax, String file, String section, String activation) {

    /** Each has a parser in {@code setting.pl}. */
    enum Syntax {
        LOGIN_DEFS,
        USERADD,
        SYSTEMD,
        PWQUALITY,
        FAILLOCK,
        PWHISTORY,
        PAM,
        SUDOERS,
        COLON,
        SECTIONS
    }

    private static final Pattern PAM_SERVICE = Pattern.compile("pam/[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    private static final List<SettingSource> ALL = List.of(
            plain("login.defs", Syntax.LOGIN_DEFS, "/etc/login.defs"),
            plain("useradd", Syntax.USERADD, "/etc/default/useradd"),
            plain("pwquality", Syntax.PWQUALITY, "/etc/security/pwquality.conf"),
            plain("faillock", Syntax.FAILLOCK, "/etc/security/faillock.conf"),
            plain("pwhistory", Syntax.PWHISTORY, "/etc/security/pwhistory.conf"),
            plain("sudoers", Syntax.SUDOERS, "/etc/sudoers"),
            // A journald that wrote to memory moves to the disk only on request.
            systemd("journald", "Journal", restart("systemd-journald").replace("; fi", " && journalctl --flush; fi")),
            systemd("journal-upload", "Upload", restart("systemd-journal-upload")),
            systemd("coredump", "Coredump", ""),
            systemd("timesyncd", "Time", restart("systemd-timesyncd")),
            systemd("logind", "Login", restart("systemd-logind")),
            systemd("system", "Manager", "systemctl daemon-reload"),
            plain("vzdump.conf", Syntax.COLON, "/etc/vzdump.conf"),
            plain("datacenter.cfg", Syntax.COLON, "/etc/pve/datacenter.cfg"),
            plain("storage.cfg", Syntax.SECTIONS, "/etc/pve/storage.cfg"),
            plain("jobs.cfg", Syntax.SECTIONS, "/etc/pve/jobs.cfg"),
            plain("replication.cfg", Syntax.SECTIONS, "/etc/pve/replication.cfg"));

    private static SettingSource plain(String name, Syntax syntax, String file) {
        return new SettingSource(name, syntax, file, "", "");
    }

    private static SettingSource systemd(String name, String section, String activation) {
        return new SettingSource(name, Syntax.SYSTEMD, "/etc/systemd/" + name + ".conf", section, activation);
    }

    /** The service may not be installed. Several fixes and undos in a row must not reach its start limit. */
    private static String restart(String service) {
        return "if systemctl is-active --quiet %1$s; then systemctl reset-failed %1$s && systemctl restart %1$s; fi"
                .formatted(service + ".service");
    }

    static Optional<SettingSource> named(String name) {
        for (SettingSource source : ALL) {
            if (source.name.equals(name)) {
                return Optional.of(source);
            }
        }
        return PAM_SERVICE.matcher(name).matches()
                ? Optional.of(plain(name, Syntax.PAM, name.substring("pam/".length())))
                : Optional.empty();
    }

    static String names() {
        return ALL.stream().map(SettingSource::name).collect(Collectors.joining(", ", "", " or pam/SERVICE"));
    }

    boolean isOnClusterFileSystem() {
        return file.startsWith("/etc/pve/");
    }

    /** Whether this is the file of a PAM module, whose arguments override it. */
    boolean isOfModule() {
        return syntax == Syntax.PWQUALITY || syntax == Syntax.FAILLOCK || syntax == Syntax.PWHISTORY;
    }

    /** The argument for {@code setting.pl}. */
    String subject(String key) {
        String full = syntax == Syntax.PAM && !key.endsWith(".so") ? key + ".so" : key;
        return String.join(" ", syntax.name().toLowerCase(Locale.ROOT), file, section, full);
    }
}
