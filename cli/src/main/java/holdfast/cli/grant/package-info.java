/** The commands that change access: {@code access grant} and {@code access offboard}. */
@NullMarked
package holdfast.cli.grant;

import org.jspecify.annotations.NullMarked;
