package holdfast.cli.init;

import holdfast.base.problem.Problems;
import holdfast.inventory.Host;
import holdfast.inventory.Login;
import holdfast.model.policy.Policies;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The inventory and policy of a project.
 *
 * @param policies the policy files; init edits the first
 * @param hosts those within the project's limit
 * @param allHosts those of the entire inventory, which a group in the policy can select too
 * @param isAdopted whether the inventory is the user's own, which init never edits
 */
record Fleet(List<String> sources, List<Path> policies, List<Host> hosts, List<Host> allHosts, boolean isAdopted) {

    /** Returns a fleet from an inventory that init has written, and that has no limit. */
    static Fleet own(List<String> sources, List<Path> policies, List<Host> hosts) {
        return new Fleet(sources, policies, hosts, hosts, /* isAdopted= */ false);
    }

    /** Whether a host is reached as root, and its policy names no other account that a fix of sshd can verify. */
    boolean dependsOnRoot() {
        Policies written = Policies.read(policies, new Problems());
        return hosts.stream()
                .anyMatch(host -> host.target(Login.NONE).user().equals(Optional.of("root"))
                        && Stream.of(
                                        host.policy(),
                                        written.forHost(host.name(), host.groups())
                                                .base())
                                .flatMap(policy -> policy.loginUsers().stream())
                                .allMatch("root"::equals));
    }
}
