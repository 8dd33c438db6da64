package holdfast.model.fact.linux;

import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Edit;
import holdfast.remote.remedy.EditException;
import holdfast.remote.remedy.SshdService;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Which files a check file may write, and what must accompany the change whatever the check file says. */
public final class FileWrites {

    /** Files whose content never leaves a node. Valid in both Java and Perl. */
    static final String SECRET_PATHS = "^/etc/(g?shadow|security/opasswd|corosync/authkey|krb5\\.keytab|ssl/private/)"
            + "|^/etc/pve/priv/|^/etc/pve/nodes/[^/]+/priv/|^/var/lib/pve-cluster/|^/var/lib/holdfast/"
            + "|^/var/backups/g?shadow|^/proc/.*/(environ|mem)$|(\\.key|_key|keyring|\\.secret|\\.netrc|\\.pgpass)$"
            + "|/id_[a-z0-9_]+$|/\\.gnupg/";

    /** Text that is secret in any file. Valid in both Java and Perl. */
    static final String SECRET_TEXT = "PRIVATE KEY-----|AGE-SECRET-KEY-|\\$(g?y|[1567]|2[aby]|apr1)\\$[^\\s:]{20}";

    private static final Pattern SECRET_CONTENT = Pattern.compile(SECRET_TEXT);
    private static final Pattern SECRET = Pattern.compile(SECRET_PATHS);
    private static final Pattern PLAIN = Pattern.compile("(/[A-Za-z0-9._@:+-]+)+");

    /** A rollback cannot restore these: corosync accepts no older version, and the others depend on the member. */
    private static final Pattern NOT_RESTORABLE = Pattern.compile(
            "/etc/(pve|corosync)/corosync\\.conf|/etc/pve/(local|qemu-server|lxc|openvz)/.*|/(proc|sys|dev)/.*");

    /** The cluster file system, and the links into it that Proxmox VE creates. */
    private static final Pattern SHARED =
            Pattern.compile("/etc/pve/.*|/etc/ceph/ceph\\.conf|/root/\\.ssh/authorized_keys");

    private static final Pattern NETWORK =
            Pattern.compile("/etc/(network/interfaces.*|systemd/network/.*|nftables\\.conf|iptables/.*)");

    private FileWrites() {}

    /**
     * Returns why a file cannot be written.
     *
     * @param reloads whether the fix has a reload step of its own
     */
    public static Optional<String> problem(String path, boolean reloads) {
        if (!PLAIN.matcher(path).matches() || (path + "/").matches(".*/\\.\\.?/.*")) {
            return Optional.of("a fix can write only to an absolute path of letters, digits and . _ @ : + -, not '%s'"
                    .formatted(path));
        }
        if (SECRET.matcher(path).find()) {
            return Optional.of(
                    "a fix cannot write %s, because its secrets would be stored in the journal".formatted(path));
        }
        if (NOT_RESTORABLE.matcher(path).matches()) {
            return Optional.of("a fix cannot write %s, because a rollback could not restore it".formatted(path));
        }
        if (SHARED.matcher(path).matches()) {
            return Optional.of(
                    "a fix cannot write %s, because all cluster members share it and the fix is verified on one node only; change it with the Proxmox VE tools"
                            .formatted(path));
        }
        if (!reloads && NETWORK.matcher(path).matches()) {
            return Optional.of(("a change to %s would take effect at the next boot, without a rollback timer; "
                            + "use explicit steps that end with a reload, such as 'reload: ifreload -a'")
                    .formatted(path));
        }
        return Optional.empty();
    }

    public static String defaultMode(String path) {
        return path.startsWith("/etc/sudoers") ? "0440" : "0644";
    }

    /** Returns the edit, and the steps that make a change to sshd or sudo take effect while the timer runs. */
    public static List<Change> changes(String path, Edit edit) {
        Change.EditFile plain = new Change.EditFile(path, edit, false);
        Change write = edit.mode().equals("0644")
                ? plain
                : plain.manual("%s\nif the file is new: chmod %s %s".formatted(plain.manual(), edit.mode(), path));
        if (path.startsWith("/etc/ssh/sshd_config")) {
            return List.of(write, SshdService.VALIDATE, SshdService.RELOAD);
        }
        return path.startsWith("/etc/sudoers")
                ? List.of(write, new Change.Validate("visudo -c", "the complete sudo configuration"))
                : List.of(write);
    }

    /** Refuses to edit a text that the plan and the journal must not contain. */
    public static void requireNoSecret(Optional<String> text) throws EditException {
        if (text.filter(content -> SECRET_CONTENT.matcher(content).find()).isPresent()) {
            throw new EditException("it holds a private key or password hash, which would be stored in the journal");
        }
    }
}
