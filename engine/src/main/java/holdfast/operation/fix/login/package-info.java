/** Tests new logins to a node, and switches the inventory's login between root and the administrator account. */
@NullMarked
package holdfast.operation.fix.login;

import org.jspecify.annotations.NullMarked;
