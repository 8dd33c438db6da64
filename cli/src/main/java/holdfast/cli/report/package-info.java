/** The {@code report} command, which shows and compares stored runs. */
@NullMarked
package holdfast.cli.report;

import org.jspecify.annotations.NullMarked;
