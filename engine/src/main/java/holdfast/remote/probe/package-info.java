/** Describes, as data, what to read on a node and how to parse it. */
@NullMarked
package holdfast.remote.probe;

import org.jspecify.annotations.NullMarked;
