/** The Linux accounts of a node: which can log in, and which can become root. */
@NullMarked
package holdfast.model.accounts;

import org.jspecify.annotations.NullMarked;
