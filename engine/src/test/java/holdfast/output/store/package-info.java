/** Tests of the history on both databases. */
@NullMarked
package holdfast.output.store;

import org.jspecify.annotations.NullMarked;
