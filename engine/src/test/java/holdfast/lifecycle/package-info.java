@NullMarked
package holdfast.lifecycle;

import org.jspecify.annotations.NullMarked;
