/** Collects errors in user input, with their locations, and reports them together. */
@NullMarked
package holdfast.base.problem;

import org.jspecify.annotations.NullMarked;
