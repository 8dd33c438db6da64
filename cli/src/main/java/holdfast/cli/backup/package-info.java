/** The {@code backup} command, for configuration backups. */
@NullMarked
package holdfast.cli.backup;

import org.jspecify.annotations.NullMarked;
