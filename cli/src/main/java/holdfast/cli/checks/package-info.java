/** The commands that list, create and test checks. */
@NullMarked
package holdfast.cli.checks;

import org.jspecify.annotations.NullMarked;
