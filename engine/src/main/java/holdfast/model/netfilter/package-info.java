/** Computes how the kernel's packet filter handles a connection, from its listed rules. Pure. */
@NullMarked
package holdfast.model.netfilter;

import org.jspecify.annotations.NullMarked;
