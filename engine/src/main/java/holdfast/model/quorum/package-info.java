/**
 * Decides whether it is safe to work on a cluster, by applying votequorum's rules and comparing the members' views.
 * Pure.
 */
@NullMarked
package holdfast.model.quorum;

import org.jspecify.annotations.NullMarked;
