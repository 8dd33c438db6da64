/** SSH connections. The only package that uses Apache MINA SSHD. */
@NullMarked
package holdfast.remote.node.ssh;

import org.jspecify.annotations.NullMarked;
