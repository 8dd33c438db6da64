/** The health of the cluster's own Ceph. */
@NullMarked
package holdfast.checks.ceph;

import org.jspecify.annotations.NullMarked;
