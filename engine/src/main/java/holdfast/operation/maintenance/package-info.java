/** What a maintenance reads from nodes, decides before it takes one down, and records. The package {@code run} performs it. */
@NullMarked
package holdfast.operation.maintenance;

import org.jspecify.annotations.NullMarked;
