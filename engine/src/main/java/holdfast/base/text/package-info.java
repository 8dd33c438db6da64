/** Text utilities, including shell quoting and sanitizing for display. */
@NullMarked
package holdfast.base.text;

import org.jspecify.annotations.NullMarked;
