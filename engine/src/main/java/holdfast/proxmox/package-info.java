/** Proxmox VE data that all areas use: membership, quorum and versions. */
@NullMarked
package holdfast.proxmox;

import org.jspecify.annotations.NullMarked;
