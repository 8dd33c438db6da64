/** Runs a maintenance: drains, upgrades and reboots one member of a cluster at a time, and returns its guests. */
@NullMarked
package holdfast.operation.maintenance.run;

import org.jspecify.annotations.NullMarked;
