/** Runs programs on this machine, with limits on time and output. */
@NullMarked
package holdfast.base.process;

import org.jspecify.annotations.NullMarked;
