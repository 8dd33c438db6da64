/** Compares two runs. This package has no side effects. */
@NullMarked
package holdfast.audit.drift;

import org.jspecify.annotations.NullMarked;
