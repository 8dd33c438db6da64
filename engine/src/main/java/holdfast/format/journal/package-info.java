/** Upgrades the lines of journals. A node's record of a run and the lock of a maintenance store the same lines. */
@NullMarked
package holdfast.format.journal;

import org.jspecify.annotations.NullMarked;
