package holdfast.inventory;

import holdfast.model.policy.Policy;
import holdfast.remote.cached.KnownAuthorities;
import holdfast.remote.node.Target;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A node and the policy that applies to it.
 *
 * @param target the node's connection settings
 * @param policy its merged policy
 */
public record Assignment(Target target, Policy policy) {
    /** See {@link Policy#knowing}. */
    public Assignment knowing(KnownAuthorities authorities) {
        return policy.namesAuthority() ? new Assignment(target, policy.knowing(authorities)) : this;
    }

    /** Finds the host of a cluster member without connecting: by its address, or else by its name. */
    public static Optional<Assignment> ofMember(String member, Collection<String> addresses, List<Assignment> hosts) {
        return Stream.concat(
                        hosts.stream()
                                .filter(host -> addresses.contains(host.target().host())),
                        hosts.stream().filter(host -> (host.target().name() + ".").startsWith(member + ".")))
                .findFirst();
    }
}
