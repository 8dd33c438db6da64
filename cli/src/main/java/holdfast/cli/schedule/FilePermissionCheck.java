package holdfast.cli.schedule;

import holdfast.base.text.Reasons;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Predicts from file modes whether a user will be able to read and write files. ACLs are considered only as far as the
 * mode reflects them.
 *
 * @param who the user's description, for messages
 * @param user the UID, or -1 for a user that owns nothing
 * @param groups the user's GIDs
 */
record FilePermissionCheck(String who, int user, Set<Integer> groups) {

    private static final int READ = 4;
    private static final int WRITE = 2;
    private static final int ENTER = 1;

    FilePermissionCheck {
        groups = Set.copyOf(groups);
    }

    /** Returns a check for a user that owns nothing and is in no group. */
    static FilePermissionCheck anonymous(String who) {
        return new FilePermissionCheck(who, -1, Set.of());
    }

    /** Returns why the user cannot read a file or list a directory, if so. */
    Optional<String> reading(Path file) {
        try {
            if (!Files.exists(file)) {
                return Optional.of("%s does not exist".formatted(file));
            }
            Path real = file.toRealPath();
            return entering(real)
                    .or(() -> denied(real, Files.isDirectory(real) ? READ | ENTER : READ)
                            ? Optional.of(
                                    "%s is not readable by %s; check its owner and permissions".formatted(file, who))
                            : Optional.empty());
        } catch (IOException e) {
            return Optional.of("cannot access %s: %s".formatted(file, Reasons.of(e)));
        }
    }

    /** Returns why a scan by this user would refuse a check file because of its owner, if so. */
    Optional<String> trusting(Path file) {
        try {
            Path real = file.toRealPath();
            for (Path entry : List.of(real, real.resolveSibling("."))) {
                if (Files.getAttribute(entry, "unix:uid") instanceof Integer owner && owner != 0 && owner != user) {
                    return Optional.of("%s must be owned by root or by %s, because checks run as root on the nodes"
                            .formatted(entry.normalize(), who));
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("cannot access %s: %s".formatted(file, Reasons.of(e)));
        }
    }

    /** Returns why the user cannot create files in a directory, if so. */
    Optional<String> writingIn(Path directory) {
        try {
            if (!Files.isDirectory(directory)) {
                return Optional.of("directory %s does not exist; create it first".formatted(directory));
            }
            Path real = directory.toRealPath();
            return entering(real)
                    .or(() -> denied(real, WRITE | ENTER)
                            ? Optional.of("%s cannot write to the directory %s".formatted(who, directory))
                            : Optional.empty());
        } catch (IOException e) {
            return Optional.of("cannot access %s: %s".formatted(directory, Reasons.of(e)));
        }
    }

    /** Returns why a user other than root can change or replace a file, if so. Symbolic links are followed. */
    static Optional<String> changeableByOthers(Path file) {
        try {
            // This also excludes a loop of links.
            if (!Files.exists(file)) {
                return Optional.of("%s does not exist".formatted(file));
            }
            for (Path at = file.toAbsolutePath(); at != null; at = at.getParent()) {
                Map<String, Object> attributes = Files.readAttributes(at, "unix:uid,mode", LinkOption.NOFOLLOW_LINKS);
                if (Files.isSymbolicLink(at)) {
                    Optional<String> why = changeableByOthers(at.resolveSibling(Files.readSymbolicLink(at)));
                    if (why.isPresent()) {
                        return why;
                    }
                } else if (!Integer.valueOf(0).equals(attributes.get("uid"))) {
                    return Optional.of("%s is not owned by root".formatted(at));
                } else if (((Integer) attributes.getOrDefault("mode", -1) & (WRITE << 3 | WRITE)) != 0) {
                    return Optional.of("%s is writable by its group or by others".formatted(at));
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("cannot access %s: %s".formatted(file, Reasons.of(e)));
        }
    }

    private Optional<String> entering(Path real) {
        for (Path at = real.getParent(); at != null; at = at.getParent()) {
            if (denied(at, ENTER)) {
                return Optional.of(
                        "%s is not accessible to %s: no execute permission on directory %s".formatted(real, who, at));
            }
        }
        return Optional.empty();
    }

    private boolean denied(Path file, int wanted) {
        try {
            Map<String, Object> attributes = Files.readAttributes(file, "unix:uid,gid,mode", LinkOption.NOFOLLOW_LINKS);
            int mode = (Integer) attributes.getOrDefault("mode", 0);
            int bits;
            if (attributes.get("uid") instanceof Integer owner && owner == user) {
                bits = mode >> 6;
            } else if (attributes.get("gid") instanceof Integer group && groups.contains(group)) {
                bits = mode >> 3;
            } else {
                bits = mode;
            }
            return (bits & wanted) != wanted;
        } catch (IOException | UnsupportedOperationException e) {
            // If we cannot inspect the file, we cannot conclude that the other user is denied.
            return false;
        }
    }
}
