/** Compliant and faulty access configurations ({@code /etc/pve} files) for embedded and container nodes. */
@NullMarked
package holdfast.lab.access;

import org.jspecify.annotations.NullMarked;
