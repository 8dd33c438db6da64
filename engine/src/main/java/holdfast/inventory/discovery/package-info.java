/** Compares the member lists of clusters with the members' host keys and with the inventory. No I/O. */
@NullMarked
package holdfast.inventory.discovery;

import org.jspecify.annotations.NullMarked;
