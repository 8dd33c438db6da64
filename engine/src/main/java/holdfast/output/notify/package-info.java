/** Determines which changes to report, once each, and delivers them to notification channels. */
@NullMarked
package holdfast.output.notify;

import org.jspecify.annotations.NullMarked;
