/** Tests of the installed program, on machines without Java. */
@NullMarked
package holdfast.packaging;

import org.jspecify.annotations.NullMarked;
