package holdfast.audit.check;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The {@link OwnFile}s of one check that exist on a node.
 *
 * @param context the output of {@link Check.WithFiles#contextQuery}
 * @param userKeys the policy keys that the user sets for this node, as opposed to the profile
 */
public record PresentFiles(Map<String, File> byPath, String context, Set<String> userKeys) {
    /** What the node's records of runs show about a file's present content. */
    public enum Origin {
        /** A fix wrote it. */
        FIX,
        /** A fix wrote the file, but not this content. */
        EDITED,
        /** No fix of the file is recorded, or an undo has restored content of unknown origin. */
        UNRECORDED
    }

    /**
     * One file.
     *
     * @param customTemplates the custom templates of the fix that wrote it
     */
    public record File(String text, Origin origin, Set<String> customTemplates) {}

    public Optional<File> file(String path) {
        return Optional.ofNullable(byPath.get(path));
    }

    public Optional<String> text(String path) {
        return file(path).map(File::text);
    }

    public boolean has(String path) {
        return byPath.containsKey(path);
    }
}
