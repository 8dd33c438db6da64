/** Plans fixes, applies them with a rollback timer, verifies them, and undoes them. */
@NullMarked
package holdfast.operation.fix;

import org.jspecify.annotations.NullMarked;
