/** The {@code scan} command, with its options, console output and notifications. */
@NullMarked
package holdfast.cli.scan;

import org.jspecify.annotations.NullMarked;
