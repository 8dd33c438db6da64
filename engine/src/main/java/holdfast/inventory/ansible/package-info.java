/** Files and texts that Ansible's users have beside their inventories: its configuration, its vault, its templates. */
@NullMarked
package holdfast.inventory.ansible;

import org.jspecify.annotations.NullMarked;
