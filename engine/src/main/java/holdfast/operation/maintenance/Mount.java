package holdfast.operation.maintenance;

import holdfast.remote.probe.FieldFlag;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The file system behind a storage or a path. Its device is left out, because device names can change at a boot.
 *
 * <p>The key of encrypted ZFS volumes counts as a mount on the directory in which the volumes appear once it is loaded.
 *
 * @param point its mount point
 * @param isMountedAtBoot whether anything is known to mount it at the next boot
 * @param responds false if an access hangs or fails
 * @param outlivesServer whether it is the node's own NFS export, and a shutdown may stop the server first
 */
public record Mount(String point, boolean isMountedAtBoot, boolean responds, boolean outlivesServer) {
    public static final String ROOT = "/";

    private static final String ZFS_VOLUMES = "/dev/zvol/";

    /** Returns the encrypted ZFS dataset if the mount point stands for its key. */
    public static Optional<String> encryptedDataset(String point) {
        return point.startsWith(ZFS_VOLUMES) ? Optional.of(point.substring(ZFS_VOLUMES.length())) : Optional.empty();
    }

    /**
     * Returns a probe for the directory storages and the encrypted ZFS storages, by their IDs, for these absolute paths,
     * and for the node's own exports.
     */
    static Probe<Map<String, Mount>> probe(Collection<String> paths) {
        PerlScript script = PerlScript.beside(Mount.class, "mounts.pl");
        return Probe.command(
                "maintenance.mounts",
                Perl.command(script, paths.toArray(String[]::new)),
                Duration.ofSeconds(90),
                output -> parse(Sections.parse(output.stdout()).finished()));
    }

    private record Row(
            @FieldSyntax("[\\w.-]+|/.*") String name,
            @FieldSyntax("/.*") String point,
            @FieldFlag(yes = "boot", no = "manual") boolean isMountedAtBoot,
            @FieldFlag(yes = "responds", no = "hangs") boolean responds) {}

    private static Map<String, Mount> parse(Sections sections) {
        Map<String, Mount> mounts = new TreeMap<>();
        sections.rows("mounts", Row.class)
                .forEach(row ->
                        mounts.put(row.name(), new Mount(row.point(), row.isMountedAtBoot(), row.responds(), false)));
        sections.lines("own-exports", "/[^\t]*")
                .forEach(path -> mounts.merge(
                        path,
                        new Mount(path, true, true, true),
                        (known, own) -> new Mount(known.point, known.isMountedAtBoot, known.responds, true)));
        return mounts;
    }
}
