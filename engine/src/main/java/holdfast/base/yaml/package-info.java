/** Parses YAML and JSON into a small tree with source locations. This is the only package that uses the YAML parser. */
@NullMarked
package holdfast.base.yaml;

import org.jspecify.annotations.NullMarked;
