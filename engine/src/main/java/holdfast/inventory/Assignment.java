package holdfast.inventory;

import holdfast.node.Target;
import holdfast.policy.Policy;

/**
 * A node and the policy that applies to it.
 *
 * @param target the node's connection settings
 * @param policy its merged policy
 */
public record Assignment(Target target, Policy policy) {}
