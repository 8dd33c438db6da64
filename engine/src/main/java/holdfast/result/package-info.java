/** A finished run as plain data, used by reports, the history and notifications. */
@NullMarked
package holdfast.result;

import org.jspecify.annotations.NullMarked;
