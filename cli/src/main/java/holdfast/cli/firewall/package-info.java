/** The {@code firewall} command, which shows which addresses can reach a node. */
@NullMarked
package holdfast.cli.firewall;

import org.jspecify.annotations.NullMarked;
