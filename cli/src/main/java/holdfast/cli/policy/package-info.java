/** The {@code policy} command, which edits the project's policy files. */
@NullMarked
package holdfast.cli.policy;

import org.jspecify.annotations.NullMarked;
