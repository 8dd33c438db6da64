/** The stages of {@code holdfast fix}, in their order. The packages below this one plan, guard, apply and undo a fix. */
@NullMarked
package holdfast.operation.fix;

import org.jspecify.annotations.NullMarked;
