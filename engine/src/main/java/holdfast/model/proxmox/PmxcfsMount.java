package holdfast.model.proxmox;

import holdfast.remote.probe.ScriptFile;

/** Keeps a script's writes out of the mount point of {@code /etc/pve} while {@code pve-cluster} is stopped. */
public final class PmxcfsMount {

    /** The shell functions that every script needs if it can create an entry in the top directory of {@code /etc/pve}. */
    public static final String FUNCTIONS = ScriptFile.beside(PmxcfsMount.class, "pmxcfs.sh");

    /** The status of {@code with_pve} if the service stopped. The command may still have made its change. */
    public static final int STOPPED = 75;

    private PmxcfsMount() {}
}
