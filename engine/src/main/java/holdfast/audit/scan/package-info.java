/**
 * A run over a fleet: connect, collect, evaluate.
 *
 * <p>Members are grouped by their CA's key, or by an unambiguous cluster name if the CA is unreadable. A
 * cluster check receives the readings of all members and produces one finding. A machine with two inventory names
 * ({@code scan.Alias}) is evaluated under both and counts as one member. After all nodes are read, they are grouped
 * again ({@code Datacenter}), and any cluster that changed is evaluated again.
 *
 * <p>A node check reads them with {@code Probe.Members}, as for their addresses in the migration network
 * ({@code MemberAddresses}). It is first evaluated without them, and again at the end unless it has passed. A fix is
 * verified with the members' data from its scan. {@code Sshd.around} gives such an address the settings that sshd
 * reported for one that no {@code Match} block distinguishes from it.
 */
@NullMarked
package holdfast.audit.scan;

import org.jspecify.annotations.NullMarked;
