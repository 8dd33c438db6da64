/** A run over a fleet: connect, collect, evaluate. */
@NullMarked
package holdfast.run;

import org.jspecify.annotations.NullMarked;
