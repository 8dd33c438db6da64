/** The {@code history} and {@code approve} commands, and storage of finished runs. */
@NullMarked
package holdfast.cli.history;

import org.jspecify.annotations.NullMarked;
