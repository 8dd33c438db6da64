/** Turns the remedies of failed checks, or an operator's request, into a plan. */
@NullMarked
package holdfast.operation.fix.planning;

import org.jspecify.annotations.NullMarked;
