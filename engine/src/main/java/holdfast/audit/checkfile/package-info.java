/** Checks that are defined in YAML files. */
@NullMarked
package holdfast.audit.checkfile;

import org.jspecify.annotations.NullMarked;
