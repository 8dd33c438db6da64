package holdfast.cli.options;

import holdfast.inventory.ansible.AnsibleInventory;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * Looks up environment variables and {@code ansible-inventory} while an inventory is loaded, and records what was used.
 * A scheduled scan runs in another environment, and must be given the same.
 */
final class AnsibleLookups {

    /** A schedule specifies the inventory explicitly, and never uses Ansible's SSH password. */
    private static final String NOT_NEEDED_BY_SCHEDULE =
            "HOME|ANSIBLE_(INVENTORY|ASK_(VAULT_)?PASS|(BECOME|CONNECTION)_PASSWORD_FILE)";

    private final Set<String> usedVariables = new ConcurrentSkipListSet<>();
    private Optional<Path> usedProgram = Optional.empty();

    Optional<String> variable(String name) {
        Optional<String> value = Optional.ofNullable(System.getenv(name));
        if (value.isPresent() && !name.matches(NOT_NEEDED_BY_SCHEDULE)) {
            usedVariables.add(name);
        }
        return value;
    }

    /** Returns the given program, or else the {@code ansible-inventory} on the {@code PATH}. */
    Optional<Path> pluginProgram(@Nullable Path given) {
        usedProgram = Optional.ofNullable(given).or(AnsibleInventory::find);
        return usedProgram;
    }

    Set<String> usedVariables() {
        return Set.copyOf(usedVariables);
    }

    Optional<Path> usedProgram() {
        return usedProgram;
    }
}
