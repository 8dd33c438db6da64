/** Plans the counting of a node's incoming traffic. {@code holdfast.operation.fix} applies the plans. */
@NullMarked
package holdfast.operation.observe;

import org.jspecify.annotations.NullMarked;
