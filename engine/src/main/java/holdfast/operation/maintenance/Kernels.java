package holdfast.operation.maintenance;

import java.util.Optional;

/**
 * The kernel versions of a node.
 *
 * @param running empty if it is unknown
 * @param next the one that is selected for the next boot; empty if that is unknown, or the node is a container
 */
public record Kernels(String running, Optional<String> next) {}
