/** The workflow that all changing commands share: confirm, journal, handle Ctrl-C, and store the run. */
@NullMarked
package holdfast.cli.operation;

import org.jspecify.annotations.NullMarked;
