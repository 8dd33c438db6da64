/** The checks. Each has one class, one page and one test. */
@NullMarked
package holdfast.checks;

import org.jspecify.annotations.NullMarked;
