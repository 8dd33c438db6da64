/** The scripts that a fix runs on a node, including the rollback, and the queries that use them. */
@NullMarked
package holdfast.operation.fix.node;

import org.jspecify.annotations.NullMarked;
