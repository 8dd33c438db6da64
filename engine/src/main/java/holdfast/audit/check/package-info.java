/** The check interface and the results that a check can return. */
@NullMarked
package holdfast.audit.check;

import org.jspecify.annotations.NullMarked;
