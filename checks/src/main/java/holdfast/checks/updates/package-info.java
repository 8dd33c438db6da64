@NullMarked
package holdfast.checks.updates;

import org.jspecify.annotations.NullMarked;
