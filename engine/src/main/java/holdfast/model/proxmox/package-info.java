/** Proxmox VE data that all areas use: membership, quorum and versions. */
@NullMarked
package holdfast.model.proxmox;

import org.jspecify.annotations.NullMarked;
