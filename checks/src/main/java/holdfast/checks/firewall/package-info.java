/**
 * The checks of the Proxmox VE firewall, and their fixes.
 *
 * <ul>
 *   <li>{@code Enabled} and {@code AdminNetworks} share the fix {@code EnableFirewall}. The fix of {@code Exposure} is
 *       {@code DisableOpenRules}.
 *   <li>{@code FirewallFile} parses cluster.fw and host.fw, and {@code FirewallEdit} edits them. {@code ReachModel}
 *       predicts what these files allow. What the kernel allows comes from {@code holdfast.model.netfilter}.
 *   <li>{@code RequiredAccess} has the clients that a fix must not lock out. {@code FirewallObstacles} collects the
 *       reasons to refuse a fix.
 *   <li>Before the firewall is enabled, {@code TrafficComparison} determines which traffic it would block.
 * </ul>
 */
@NullMarked
package holdfast.checks.firewall;

import org.jspecify.annotations.NullMarked;
