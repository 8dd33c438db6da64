/** Checks of guest backups and configuration backups. */
@NullMarked
package holdfast.checks.backup;

import org.jspecify.annotations.NullMarked;
