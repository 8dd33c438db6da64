/** A finished run as plain data, used by reports, the history and notifications. */
@NullMarked
package holdfast.audit.result;

import org.jspecify.annotations.NullMarked;
