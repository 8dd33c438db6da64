/** What a check can require of a node: kinds of facts, their attributes, and conditions on them. */
@NullMarked
package holdfast.model.fact;

import org.jspecify.annotations.NullMarked;
