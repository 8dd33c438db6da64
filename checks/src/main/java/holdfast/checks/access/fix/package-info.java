/** Plans the fixes of the access checks, and simulates their effect on permissions. */
@NullMarked
package holdfast.checks.access.fix;

import org.jspecify.annotations.NullMarked;
