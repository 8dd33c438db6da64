/** Compares two runs. This package has no side effects. */
@NullMarked
package holdfast.drift;

import org.jspecify.annotations.NullMarked;
