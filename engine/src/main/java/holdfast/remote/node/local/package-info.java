/** The local machine as a node, using a {@code /bin/sh} process instead of a network connection. */
@NullMarked
package holdfast.remote.node.local;

import org.jspecify.annotations.NullMarked;
