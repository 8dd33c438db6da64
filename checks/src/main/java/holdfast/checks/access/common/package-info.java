/** What all access checks share: the configuration that they read, the identity of a violation, and the commands that they advise. */
@NullMarked
package holdfast.checks.access.common;

import org.jspecify.annotations.NullMarked;
