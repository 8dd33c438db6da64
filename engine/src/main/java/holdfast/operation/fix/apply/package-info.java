/** Applies a plan with a rollback timer, verifies each change, and then confirms it or rolls it back. */
@NullMarked
package holdfast.operation.fix.apply;

import org.jspecify.annotations.NullMarked;
