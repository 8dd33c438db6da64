/** The {@code token} command, which manages the lifecycle of API tokens. */
@NullMarked
package holdfast.cli.token;

import org.jspecify.annotations.NullMarked;
