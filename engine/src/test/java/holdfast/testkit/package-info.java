/** The test kit: evaluates a check against a fake node and asserts the result in one line. */
@NullMarked
package holdfast.testkit;

import org.jspecify.annotations.NullMarked;
