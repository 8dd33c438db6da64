/** Decides whether a change is safe: for quorum, for the logins of administrators, and for the services that it reloads. */
@NullMarked
package holdfast.operation.fix.guard;

import org.jspecify.annotations.NullMarked;
