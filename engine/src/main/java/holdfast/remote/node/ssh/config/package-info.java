/** Computes a host's SSH settings from the options, the inventory and ssh_config, as OpenSSH does. */
@NullMarked
package holdfast.remote.node.ssh.config;

import org.jspecify.annotations.NullMarked;
