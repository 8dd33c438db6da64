/** The {@code firewall} command, which shows which addresses can reach a node, and counts those that do. */
@NullMarked
package holdfast.cli.firewall;

import org.jspecify.annotations.NullMarked;
