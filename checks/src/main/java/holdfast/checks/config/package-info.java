/** Changes to the configuration since the approved run. */
@NullMarked
package holdfast.checks.config;

import org.jspecify.annotations.NullMarked;
