@NullMarked
package holdfast.operation.token;

import org.jspecify.annotations.NullMarked;
