package holdfast.model.proxmox;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.session.RootSession;
import java.time.Duration;
import java.util.Optional;

/** Writes a node's changes to its disk, so that a power failure cannot lose what holdfast reports as done. */
public final class DiskFlush {

    /** The shell functions of every script that flushes. */
    public static final String FUNCTIONS = ScriptFile.beside(DiskFlush.class, "flush.sh");

    /** The time limit of one flush, before the time factor. */
    public static final Duration LIMIT = Duration.ofSeconds(30);

    /** Follows an error if access was revoked although that could not be flushed. */
    public static final String ADVICE =
            "check the disk of that node with 'dmesg', and then run there: sync -f /etc /home /root /var/lib/pve-cluster";

    private DiskFlush() {}

    /** Flushes a member's copy of {@code /etc/pve}. Returns the error, or empty on success. */
    public static Optional<String> ofClusterFiles(RootSession session) throws NodeException {
        RootSession.ScriptResult result =
                session.query(FUNCTIONS + "flush_files /etc/pve/", LIMIT.plusSeconds(10), 64 * 1024);
        return result.ok()
                ? Optional.empty()
                : Optional.of(Clean.line(result.output().strip(), TextSize.VALUE));
    }
}
