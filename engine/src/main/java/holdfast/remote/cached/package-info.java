/** Plain data from earlier scans that the nodes themselves do not retain. */
@NullMarked
package holdfast.remote.cached;

import org.jspecify.annotations.NullMarked;
