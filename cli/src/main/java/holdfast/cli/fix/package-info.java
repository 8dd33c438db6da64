/** The {@code fix} and {@code undo} commands, which change nodes. */
@NullMarked
package holdfast.cli.fix;

import org.jspecify.annotations.NullMarked;
