package holdfast.cli;

import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.stream.Stream;

/**
 * When the tests run as root, the program is started as the user {@code nobody}, because root bypasses permission
 * checks.
 */
public final class OrdinaryUser {

    private static final int NOBODY = 65_534;
    private static final boolean ROOT = System.getProperty("user.name").equals("root");

    private OrdinaryUser() {}

    /** The command prefix that drops root privileges. */
    static List<String> prefix() {
        return ROOT ? List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups") : List.of();
    }

    /**
     * Makes the user the owner of a directory and the files directly in it, such as the key and inventory of simulated
     * nodes.
     */
    public static void give(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory, 1)) {
            own(all.filter(path -> path.equals(directory) || Files.isRegularFile(path)), NOBODY);
        }
    }

    /**
     * Like {@link #give}, but the directory keeps its owner. The nodes' files are below it, and in another account's
     * directory they are read with dd, which a simulated node does not have.
     */
    public static void giveClientFiles(SimulatedCluster cluster) throws IOException {
        UserPrincipal owner = Files.getOwner(cluster.directory());
        give(cluster.directory());
        Files.setOwner(cluster.directory(), owner);
        Files.setPosixFilePermissions(cluster.directory(), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Makes the user, or root again, the owner of the entire temporary directory that contains a path. */
    static void lend(Path inside, boolean lent) throws IOException {
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        if (!inside.startsWith(temporary)) {
            throw new IllegalArgumentException("not in a temporary directory: " + inside);
        }
        try (Stream<Path> all =
                Files.walk(temporary.resolve(temporary.relativize(inside).getName(0)))) {
            own(all, lent ? NOBODY : 0);
        }
    }

    private static void own(Stream<Path> paths, int uid) throws IOException {
        if (ROOT) {
            for (Path path : paths.toList()) {
                Files.setAttribute(path, "unix:uid", uid, LinkOption.NOFOLLOW_LINKS);
            }
        }
    }
}
