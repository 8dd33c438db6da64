/** Queries of many nodes for the commands other than scan: access, failed logins, firewall, quorum and Ceph. */
@NullMarked
package holdfast.audit.query;

import org.jspecify.annotations.NullMarked;
