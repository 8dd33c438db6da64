/** The {@code inventory} command, which shows inventories and discovers clusters. */
@NullMarked
package holdfast.cli.inventory;

import org.jspecify.annotations.NullMarked;
