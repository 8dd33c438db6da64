/** A cluster's users, tokens, groups, roles and ACLs as Proxmox VE reads them, and the resulting permissions. */
@NullMarked
package holdfast.model.access;

import org.jspecify.annotations.NullMarked;
