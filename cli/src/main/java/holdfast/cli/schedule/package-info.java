/** The {@code schedule} command, for scheduled scans. */
@NullMarked
package holdfast.cli.schedule;

import org.jspecify.annotations.NullMarked;
