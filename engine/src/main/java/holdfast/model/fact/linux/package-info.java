/** The facts of a Debian system. Each has one class and one script. */
@NullMarked
package holdfast.model.fact.linux;

import org.jspecify.annotations.NullMarked;
