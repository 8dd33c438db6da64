/** Reads and writes {@code holdfast.report/1}, the machine-readable report format that is also used in the history. */
@NullMarked
package holdfast.output.report.json;

import org.jspecify.annotations.NullMarked;
