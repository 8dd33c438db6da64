package holdfast.remote.node.ssh.config;

import holdfast.remote.node.ProjectKeyFile;
import java.util.List;

/**
 * The host keys of the projects whose nodes a run connects to.
 *
 * @param files the first one that has keys for a host pins that host
 * @param syncCommand the command that records the new key of a reinstalled node, for messages
 */
public record ProjectKeys(List<ProjectKeyFile> files, String syncCommand) {

    public static final ProjectKeys NONE = new ProjectKeys(List.of(), "holdfast inventory sync");

    public ProjectKeys {
        files = List.copyOf(files);
    }
}
