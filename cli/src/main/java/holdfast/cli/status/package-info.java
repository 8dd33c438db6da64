/** The {@code status} command: the state of a fleet from the history, the journals and the timers. */
@NullMarked
package holdfast.cli.status;

import org.jspecify.annotations.NullMarked;
