/** Plans and verifies temporary grants and the offboarding of users. {@code holdfast.operation.fix} applies the plans. */
@NullMarked
package holdfast.operation.grant;

import org.jspecify.annotations.NullMarked;
