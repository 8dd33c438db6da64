@NullMarked
package holdfast.checks.notify;

import org.jspecify.annotations.NullMarked;
