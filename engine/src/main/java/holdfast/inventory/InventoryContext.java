package holdfast.inventory;

import holdfast.inventory.ansible.AnsibleConfig;
import holdfast.inventory.ansible.AnsibleInventory;
import holdfast.inventory.ansible.UnreadableValueException;
import holdfast.inventory.ansible.Vault;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Everything an inventory depends on besides its own files.
 *
 * @param home the user's home directory
 * @param environment reads an environment variable
 * @param ansible the settings from {@code ansible.cfg}
 * @param vault decrypts encrypted values
 * @param project the playbook directory, which may have its own group_vars
 * @param notices warnings about these settings
 * @param trusted whether the inventory may run programs; false if an untrusted file specifies it
 * @param ansibleInventory finds the program that runs inventory plugins
 */
public record InventoryContext(
        Path home,
        Function<String, Optional<String>> environment,
        AnsibleConfig ansible,
        Vault vault,
        Optional<Path> project,
        List<String> notices,
        boolean trusted,
        Supplier<Optional<Path>> ansibleInventory) {

    public InventoryContext {
        notices = List.copyOf(notices);
    }

    /** Creates a context without a playbook directory or warnings. */
    public InventoryContext(
            Path home, Function<String, Optional<String>> environment, AnsibleConfig ansible, Vault vault) {
        this(home, environment, ansible, vault, Optional.empty(), List.of(), true, AnsibleInventory::find);
    }

    /**
     * Returns the context for an untrusted inventory: it cannot run programs, read the environment or decrypt anything.
     * {@code ansible.cfg} is ignored too, since it may come from the same source.
     */
    public InventoryContext untrusted() {
        return new InventoryContext(
                home,
                name -> Optional.empty(),
                AnsibleConfig.NONE,
                new Vault(() -> {
                    throw new UnreadableValueException(
                            "is encrypted with ansible-vault, and the inventory is named by an untrusted settings file: review the inventory, and name it with -i, or run: holdfast config --trust");
                }),
                Optional.empty(),
                List.of(),
                false,
                Optional::empty);
    }

    /** Returns this process's context, without an Ansible configuration or a vault password. */
    public static InventoryContext ofThisProcess() {
        return new InventoryContext(
                Path.of(System.getProperty("user.home", "/")),
                name -> Optional.ofNullable(System.getenv(name)),
                AnsibleConfig.NONE,
                new Vault(List.of()));
    }
}
