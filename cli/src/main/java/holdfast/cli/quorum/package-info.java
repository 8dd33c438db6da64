/** The {@code quorum} command, which checks whether a cluster is safe for maintenance. */
@NullMarked
package holdfast.cli.quorum;

import org.jspecify.annotations.NullMarked;
