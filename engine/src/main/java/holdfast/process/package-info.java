/** Runs programs on this machine, with limits on time and output. */
@NullMarked
package holdfast.process;

import org.jspecify.annotations.NullMarked;
