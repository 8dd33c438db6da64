/** The {@code maintain} command. */
@NullMarked
package holdfast.cli.maintain;

import org.jspecify.annotations.NullMarked;
