/** Reads configuration backups and verifies their integrity. */
@NullMarked
package holdfast.backup;

import org.jspecify.annotations.NullMarked;
