/** Records how each run changed accounts, keys, tokens and permissions, on the node that it changed. */
@NullMarked
package holdfast.operation.access;

import org.jspecify.annotations.NullMarked;
