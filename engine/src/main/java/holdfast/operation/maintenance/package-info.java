/** Drains, upgrades and reboots nodes, one member of a cluster at a time. */
@NullMarked
package holdfast.operation.maintenance;

import org.jspecify.annotations.NullMarked;
