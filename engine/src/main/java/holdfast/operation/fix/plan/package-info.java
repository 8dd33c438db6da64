/** A plan and its outcome, as data: what a fix or an undo changes on each target, and what it refuses. */
@NullMarked
package holdfast.operation.fix.plan;

import org.jspecify.annotations.NullMarked;
