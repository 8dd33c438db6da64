/** What holdfast has recorded on a node about its own runs. These records are untrusted input. */
@NullMarked
package holdfast.model.record;

import org.jspecify.annotations.NullMarked;
