package holdfast.remote.probe;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The one Perl reader for each source that several probes need. Java and YAML checks of the same setting therefore
 * see the same value.
 */
public enum SourceReader {
    ACCOUNT_FILES("lines", "account-files"),
    APT("apt-query"),
    COROSYNC_KEY("corosync-key"),
    DATACENTER("datacenter"),
    ETC_PVE("etc-pve", "storages"),
    INTERFACES("interfaces"),
    KEY_FILES("key-files"),
    LINES("lines"),
    LOGIN_AGENTS("login-agents"),
    PAM("lines", "pam"),
    ROOT_CAS("root-cas"),
    SSHD("sshd-state"),
    SUDOERS("sudoers"),
    SYSTEMD_SETTINGS("lines", "systemd-settings"),
    TCP_WRAPPERS("tcp-wrappers"),
    UNITS("units");

    @SuppressWarnings("ImmutableEnumChecker") // an unmodifiable list
    private final List<String> files;

    SourceReader(String... files) {
        this.files = List.of(files);
    }

    /** Returns the functions of these readers, to be put before a script. */
    public static String code(SourceReader... readers) {
        return Stream.of(readers)
                .flatMap(reader -> reader.files.stream())
                .distinct()
                .map(name -> ScriptFile.beside(SourceReader.class, "library/" + name + ".pl"))
                .collect(Collectors.joining());
    }
}
