/** Connections to a machine: over SSH in production, as a local process, or in memory in tests. */
@NullMarked
package holdfast.remote.node;

import org.jspecify.annotations.NullMarked;
