package holdfast.inventory;

import holdfast.model.policy.Policy;
import holdfast.remote.node.Target;

/**
 * A node and the policy that applies to it.
 *
 * @param target the node's connection settings
 * @param policy its merged policy
 */
public record Assignment(Target target, Policy policy) {}
