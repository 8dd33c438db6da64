package holdfast.cli.inventory;

import holdfast.cli.console.OutputFile;
import holdfast.remote.node.HostKeyScanner;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Stores the confirmed new key of a node in the files that have an old one. */
final class HostKeyReplacer {

    private HostKeyReplacer() {}

    /**
     * Returns the files in which a key was replaced.
     *
     * @param keys the file for new keys
     */
    static List<Path> store(ChangedHostKeys.Replacement change, HostKeyFile keys) {
        List<Path> replaced = new ArrayList<>();
        Optional<HostKeyScanner.PinnedKeys> pinned = change.pinned();
        if (pinned.isPresent()) {
            HostKeyFile project = file(pinned.get().file().path());
            project.replace(change.line());
            // The old key can be listed under another name, or the project has only an authority.
            project.add(List.of(change.line()));
            replaced.add(project.output().file());
        }
        if (keys.replace(change.line())) {
            replaced.add(keys.output().file());
        }
        for (Path own : change.files()) {
            if (hasOldKey(own, change) && file(own).replace(change.line())) {
                replaced.add(own);
            }
        }
        keys.add(List.of(change.line()));
        return replaced;
    }

    /** If a trusted project identifies the node, any other key of the user can be that of another project's node. */
    private static boolean hasOldKey(Path own, ChangedHostKeys.Replacement change) {
        return Files.isRegularFile(own)
                && change.pinned()
                        .filter(pinned -> pinned.file().isTrusted())
                        .map(pinned ->
                                !Collections.disjoint(pinned.keys(), file(own).keysOf(change.knownAs())))
                        .orElse(true);
    }

    private static HostKeyFile file(Path path) {
        return new HostKeyFile(OutputFile.shared("known_hosts", path));
    }
}
