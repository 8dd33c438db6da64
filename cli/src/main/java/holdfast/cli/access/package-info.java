/** The {@code access} command, which inspects users and permissions. */
@NullMarked
package holdfast.cli.access;

import org.jspecify.annotations.NullMarked;
