/** The settings that decide how long a node keeps its configuration backups and its logs. */
@NullMarked
package holdfast.model.retention;

import org.jspecify.annotations.NullMarked;
