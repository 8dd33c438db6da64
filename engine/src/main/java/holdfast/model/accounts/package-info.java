/** The Linux accounts of a node: which can log in and become root, and what a change means for its clients. */
@NullMarked
package holdfast.model.accounts;

import org.jspecify.annotations.NullMarked;
