package holdfast.inventory;

import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The login options from the command line: {@code -u}, {@code -p}, {@code --private-key}, {@code -b}. As in Ansible,
 * inventory variables override these, and {@code -e} overrides both; {@code ansible.cfg} has the lowest precedence.
 */
public record Login(Optional<String> user, OptionalInt port, Optional<Path> privateKey, boolean become) {

    /** No login options. */
    public static final Login NONE = new Login(Optional.empty(), OptionalInt.empty(), Optional.empty(), false);
}
