/**
 * The only code that knows the older formats of stored data. It upgrades JSON trees, text and SQL tables, and uses no
 * type of the layers above it.
 */
@NullMarked
package holdfast.format;

import org.jspecify.annotations.NullMarked;
