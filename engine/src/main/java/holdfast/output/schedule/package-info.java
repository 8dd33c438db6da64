/** Scheduled scans: the schedule model and its unit files. Has no side effects. */
@NullMarked
package holdfast.output.schedule;

import org.jspecify.annotations.NullMarked;
