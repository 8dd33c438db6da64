package holdfast.remote.node;

import java.nio.file.Path;
import java.util.List;

/**
 * The existing files that the user's SSH configuration names for one target and its jump hosts.
 *
 * @param keys those that a login offers if the target names none
 * @param others the configuration with its included files, certificates, revoked keys, and the keys of jump hosts
 */
public record SshFiles(List<Path> keys, List<Path> knownHosts, List<Path> others) {

    public static final SshFiles NONE = new SshFiles(List.of(), List.of(), List.of());
}
