/** Renders the text that is written to nodes. This is the only package that uses FreeMarker. */
@NullMarked
package holdfast.base.template;

import org.jspecify.annotations.NullMarked;
