/** Plain data from earlier scans that the nodes themselves do not retain. */
@NullMarked
package holdfast.memory;

import org.jspecify.annotations.NullMarked;
