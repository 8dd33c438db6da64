/** The kit of the acceptance suite, which tests holdfast on a live cluster. lab/README.md describes it. */
@NullMarked
package holdfast.acceptance;

import org.jspecify.annotations.NullMarked;
