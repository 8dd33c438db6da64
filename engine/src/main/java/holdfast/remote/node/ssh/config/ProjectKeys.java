package holdfast.remote.node.ssh.config;

import holdfast.remote.node.ProjectKeyFile;
import java.util.List;
import java.util.Set;

/**
 * The host keys of the projects whose nodes a run connects to.
 *
 * @param files the first one that has keys for a host pins that host
 * @param nodes the addresses that are known to be in the inventory, for messages
 * @param syncCommand the command that records the new key of a reinstalled node, for messages
 */
public record ProjectKeys(List<ProjectKeyFile> files, Set<String> nodes, String syncCommand) {

    public static final ProjectKeys NONE = new ProjectKeys(List.of(), Set.of(), "holdfast inventory sync");

    public ProjectKeys {
        files = List.copyOf(files);
        nodes = Set.copyOf(nodes);
    }
}
