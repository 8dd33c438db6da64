/** Drains, upgrades and reboots nodes, one member of a cluster at a time. */
@NullMarked
package holdfast.maintenance;

import org.jspecify.annotations.NullMarked;
