@NullMarked
package holdfast.operation.grant;

import org.jspecify.annotations.NullMarked;
