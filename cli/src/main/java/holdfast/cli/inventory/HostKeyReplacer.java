package holdfast.cli.inventory;

import holdfast.cli.console.OutputFile;
import holdfast.remote.node.HostKeyScanner;
import holdfast.remote.node.ProjectKeyFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Stores the confirmed new key of a node in the files that decide on its login. */
final class HostKeyReplacer {

    private HostKeyReplacer() {}

    /**
     * Returns the files in which a key was replaced.
     *
     * @param keys the file for new keys
     */
    static List<Path> store(ChangedHostKeys.Replacement change, HostKeyFile keys, List<ProjectKeyFile> projectFiles) {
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
        keys.add(List.of(change.line()));
        // The user's key can be that of another site's machine, so it stays unless it would prevent the login.
        boolean isIdentified = projectFiles.stream()
                .filter(ProjectKeyFile::isTrusted)
                .anyMatch(
                        project -> file(project.path()).keysOf(change.knownAs()).contains(change.key()));
        if (!isIdentified) {
            for (Path own : change.files()) {
                if (file(own).replace(change.line())) {
                    replaced.add(own);
                }
            }
        }
        return replaced;
    }

    private static HostKeyFile file(Path path) {
        return new HostKeyFile(OutputFile.shared("known_hosts", path));
    }
}
