/** A run over a fleet: connect, collect, evaluate. */
@NullMarked
package holdfast.audit.scan;

import org.jspecify.annotations.NullMarked;
