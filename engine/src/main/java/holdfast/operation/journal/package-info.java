/** The journal of changes, stored on the controller with enough detail to explain and undo them. */
@NullMarked
package holdfast.operation.journal;

import org.jspecify.annotations.NullMarked;
