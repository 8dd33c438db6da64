/** Terminal and process support shared by all commands. Does not depend on any command or option. */
@NullMarked
package holdfast.cli.console;

import org.jspecify.annotations.NullMarked;
