/** Collects errors in user input, with their locations, and reports them together. */
@NullMarked
package holdfast.problem;

import org.jspecify.annotations.NullMarked;
