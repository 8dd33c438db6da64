package holdfast.model.access;

import java.util.List;
import java.util.regex.Pattern;

/** The valid paths of ACL entries (pve-access-control, AccessControl.pm, {@code check_path}). */
public final class AclPaths {

    /** The top-level paths. */
    public static final List<String> TOP =
            List.of("/", "/access", "/mapping", "/nodes", "/pool", "/sdn", "/storage", "/vms");

    /**
     * More lenient than Proxmox VE's own list, which grows below {@code /sdn} and {@code /mapping} with each release.
     */
    private static final Pattern KNOWN = Pattern.compile("/"
            + "|/access(/(groups|realm)(/[A-Za-z0-9._-]+)?)?"
            + "|/nodes(/[A-Za-z0-9._-]+)?"
            + "|/pool(/[A-Za-z0-9._-]+){0,3}"
            + "|/storage(/[A-Za-z0-9._-]+)?"
            + "|/vms(/[1-9][0-9]{2,8})?"
            + "|/(sdn|mapping)(/[A-Za-z0-9._-]+){0,4}");

    private AclPaths() {}

    /**
     * Whether Proxmox VE has objects at such a path. Any other path still inherits the entries above it, so a mistyped
     * path would give a correct but meaningless result.
     *
     * @param path a normalized path
     */
    public static boolean isKnown(String path) {
        return KNOWN.matcher(path).matches();
    }
}
