/** The isolation of guests from the host and from each other. */
@NullMarked
package holdfast.checks.guest;

import org.jspecify.annotations.NullMarked;
