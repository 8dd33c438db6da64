/** Reads configuration backups and verifies their integrity. */
@NullMarked
package holdfast.output.backup;

import org.jspecify.annotations.NullMarked;
