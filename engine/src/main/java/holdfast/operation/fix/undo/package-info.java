/** Plans the undo of a run, from its journal or from the nodes' records. */
@NullMarked
package holdfast.operation.fix.undo;

import org.jspecify.annotations.NullMarked;
