/** The desired state: policy files, profiles, and how they are merged. */
@NullMarked
package holdfast.model.policy;

import org.jspecify.annotations.NullMarked;
