package holdfast.cli.inventory;

import holdfast.base.problem.Problems;
import holdfast.base.text.Names;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.UsageError;
import holdfast.inventory.discovery.Discovered;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** The addresses of members that this machine cannot reach at their cluster addresses. */
public final class AddressOption {

    @Option(
            names = "--address",
            paramLabel = "NODE=ADDRESS",
            description = "Contact a node at this address instead of its known or cluster address (repeatable)")
    @NotRepeated
    private Map<String, String> addresses = new LinkedHashMap<>();

    /** Returns the validated addresses by node name. */
    public Map<String, String> byNode() {
        addresses.forEach((node, address) -> {
            if (!Names.isNodeName(node) || !Names.isHost(address)) {
                throw new UsageError(
                        "--address expects a node name and its address, such as pve2=192.0.2.12, not '%s=%s'"
                                .formatted(node, address));
            }
        });
        return addresses;
    }

    /** Reports the names that no discovered member has. */
    void reportUnused(Discovered found, Consumer<String> notices) {
        List<String> members =
                found.members().stream().map(Discovered.Member::name).toList();
        addresses.keySet().stream()
                .filter(node -> !members.contains(node))
                .forEach(node -> notices.accept(
                        "--address: the cluster has no member %s%s".formatted(node, Problems.hint(node, members))));
    }
}
