@NullMarked
package holdfast.model.access;

import org.jspecify.annotations.NullMarked;
