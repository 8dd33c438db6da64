/** Options shared by several commands. */
@NullMarked
package holdfast.cli.options;

import org.jspecify.annotations.NullMarked;
