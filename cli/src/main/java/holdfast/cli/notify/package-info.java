/** Notification options, delivery and testing. */
@NullMarked
package holdfast.cli.notify;

import org.jspecify.annotations.NullMarked;
