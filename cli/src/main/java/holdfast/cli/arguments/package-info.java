/** Repeats a command's options in journals, timers and printed hints, as each option declares with {@code Repeated}. */
@NullMarked
package holdfast.cli.arguments;

import org.jspecify.annotations.NullMarked;
