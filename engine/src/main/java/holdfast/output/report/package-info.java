/** Renders finished runs and query results in the supported report formats. */
@NullMarked
package holdfast.output.report;

import org.jspecify.annotations.NullMarked;
