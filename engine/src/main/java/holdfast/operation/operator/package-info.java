/** Determines how the operator reaches a cluster when holdfast runs on one of its nodes. It only reads. */
@NullMarked
package holdfast.operation.operator;

import org.jspecify.annotations.NullMarked;
