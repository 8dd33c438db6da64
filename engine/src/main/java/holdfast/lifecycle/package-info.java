/** Plans and verifies temporary grants and the offboarding of users. {@code holdfast.fix} applies the plans. */
@NullMarked
package holdfast.lifecycle;

import org.jspecify.annotations.NullMarked;
