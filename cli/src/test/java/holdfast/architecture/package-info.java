/** Architecture and lint rules for all modules. */
@NullMarked
package holdfast.architecture;

import org.jspecify.annotations.NullMarked;
