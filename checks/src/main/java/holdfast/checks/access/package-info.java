/** Checks of users, API tokens, ACLs, roles, realms and two-factor authentication. */
@NullMarked
package holdfast.checks.access;

import org.jspecify.annotations.NullMarked;
