@NullMarked
package holdfast.format.journal;

import org.jspecify.annotations.NullMarked;
