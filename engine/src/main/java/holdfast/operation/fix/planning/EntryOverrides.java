package holdfast.operation.fix.planning;

import java.util.Set;

/**
 * The entries that the operator changes on purpose, whatever the nodes have recorded. Each is the name of a {@code
 * GuardedEntry}.
 */
public record EntryOverrides(Set<String> removed, Set<String> restored) {}
