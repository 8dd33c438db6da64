/** Checks that are defined in YAML files. */
@NullMarked
package holdfast.checkfile;

import org.jspecify.annotations.NullMarked;
