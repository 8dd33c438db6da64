/** The API token lifecycle: listing, creating, rotating, revoking, tracing and diagnosing. */
@NullMarked
package holdfast.operation.token;

import org.jspecify.annotations.NullMarked;
