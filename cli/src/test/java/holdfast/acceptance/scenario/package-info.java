/** The scenarios. {@code ./verify --against} runs every class in this package. */
@NullMarked
package holdfast.acceptance.scenario;

import org.jspecify.annotations.NullMarked;
