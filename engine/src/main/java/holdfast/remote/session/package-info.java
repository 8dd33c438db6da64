/** Root sessions on nodes, and the single script that collects all probe output. */
@NullMarked
package holdfast.remote.session;

import org.jspecify.annotations.NullMarked;
