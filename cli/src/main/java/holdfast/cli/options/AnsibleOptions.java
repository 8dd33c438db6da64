package holdfast.cli.options;

import holdfast.base.problem.Problems;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.arguments.SettingsAware;
import holdfast.cli.arguments.ValueKind;
import holdfast.cli.console.UsageError;
import holdfast.inventory.InventoryContext;
import holdfast.inventory.ansible.AnsibleConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options for inventories shared with Ansible: {@code ansible.cfg} and the vault password. */
public final class AnsibleOptions implements SettingsAware {

    /** Every user finds this file in every directory. */
    private static final Path SYSTEM_CONFIG = Path.of("/etc/ansible/ansible.cfg");

    @Option(
            names = "--ansible-config",
            paramLabel = "FILE",
            description = "Use this ansible.cfg instead of searching for one")
    @Repeated(
            value = ValueKind.FILE,
            journal = Journal.UNDO,
            timer = true,
            hint = Hint.TARGET,
            unless = "--no-ansible-config")
    public @Nullable Path config;

    @Option(names = "--no-ansible-config", description = "Ignore ansible.cfg and the ANSIBLE_… environment variables")
    @Repeated(journal = Journal.UNDO, timer = true, hint = Hint.TARGET, unless = "--ansible-config")
    public boolean noConfig;

    /** A timer has another PATH than the user who installs it. */
    @Option(names = "--plugin-program", hidden = true, paramLabel = "FILE", description = "Path of ansible-inventory")
    @Repeated(value = ValueKind.FILE, timer = true, hint = Hint.FIX_AFTER_SCAN)
    private @Nullable Path program;

    @Mixin
    public VaultOptions vault = new VaultOptions();

    private final AnsibleLookups lookups = new AnsibleLookups();

    /**
     * What an inventory has taken from the user's environment, and a scheduled scan would not find by itself.
     *
     * @param configFile the {@code ansible.cfg}, unless it is the system's or has no effect
     * @param pluginProgram the {@code ansible-inventory} that has run the inventory's plugins; empty if there are none
     * @param variables the names of the environment variables that were used
     */
    public record Dependencies(Optional<Path> configFile, Optional<Path> pluginProgram, Set<String> variables) {}

    /** Returns the configuration that holdfast uses, ignoring its errors. */
    public AnsibleConfig configuration() {
        return noConfig ? AnsibleConfig.NONE : read(configFile(), AnsibleOptions::variable, new Problems());
    }

    /** Returns the configuration that Ansible itself uses, even with {@code --no-ansible-config}. */
    public AnsibleConfig configurationOfAnsible() {
        return noConfig ? read(searchConfigFile(), AnsibleOptions::variable, new Problems()) : configuration();
    }

    /** Whether the configuration file in use is that of the working directory. */
    public boolean usesFileHere() {
        return configFile().filter(AnsibleOptions::isInWorkingDirectory).isPresent();
    }

    /**
     * Whether Ansible would take its inventory from this directory or environment, rather than from the user's own
     * configuration.
     */
    public boolean namesInventoryHere() {
        if (configuration().inventory().isEmpty()) {
            return false;
        }
        boolean isFromEnvironment = variable("ANSIBLE_INVENTORY").isPresent()
                || variable("ANSIBLE_CONFIG").isPresent();
        return config != null || isFromEnvironment || usesFileHere();
    }

    /**
     * Reads the configuration and the vault passwords.
     *
     * @param forInventory whether the inventory must come from the configuration
     */
    public InventoryContext inventoryContext(boolean forInventory) {
        Optional<Path> file = configFile();
        Problems problems = new Problems();
        AnsibleConfig ansible = noConfig ? AnsibleConfig.NONE : read(file, lookups::variable, problems);
        problems.throwIfAny();
        List<String> notices = new ArrayList<>();
        if (forInventory && !ansible.inventory().isEmpty()) {
            requireInventory(ansible);
            notices.add(
                    "using inventory %s from %s".formatted(String.join(", ", ansible.inventory()), ansible.source()));
        }
        return new InventoryContext(
                home(),
                lookups::variable,
                ansible,
                vault.open(ansible),
                playbookDirectory(file),
                notices,
                true,
                () -> lookups.pluginProgram(program));
    }

    /** Call this after the inventory is loaded, because only loading shows which plugins and variables it uses. */
    public Dependencies dependenciesOfLoadedInventory() {
        boolean usesPlugins = lookups.usedProgram().isPresent();
        Optional<Path> file = configFile()
                .filter(found -> !found.equals(SYSTEM_CONFIG))
                .filter(_ -> usesPlugins || !configuration().hasNoConnectionSettings());
        return new Dependencies(file, lookups.usedProgram(), lookups.usedVariables());
    }

    /** A journal names the configuration file, because another directory would have another one. */
    @Override
    public Map<String, Optional<?>> valuesInEffect() {
        Optional<Path> file = configFile();
        // Without a file, the environment can still have settings.
        boolean isUnused = file.isEmpty() && configuration().hasNoConnectionSettings();
        return Map.of(
                "--ansible-config",
                isUnused ? Optional.empty() : Optional.of(file.orElse(AnsibleConfig.NO_FILE)),
                "--no-ansible-config",
                Optional.of(isUnused));
    }

    /** Returns the options that the command line has, with absolute paths. */
    public Arguments given() {
        return Arguments.of(this).without("--plugin-program").absolute();
    }

    /** Returns the {@code ansible.cfg} of the working directory if the search skips it, as Ansible's does. */
    static Optional<Path> skippedConfigFile() {
        List<Path> skipped = new ArrayList<>();
        AnsibleConfig.find(workingDirectory(), home(), AnsibleOptions::variable, skipped::add);
        return skipped.stream().findFirst();
    }

    /** Returns the file that the options name, or else the one that the search finds. */
    private Optional<Path> configFile() {
        if (config == null) {
            return noConfig ? Optional.empty() : searchConfigFile();
        }
        if (noConfig) {
            throw new UsageError("--ansible-config and --no-ansible-config cannot be combined");
        }
        if (config.equals(AnsibleConfig.NO_FILE)) {
            return Optional.empty();
        }
        if (!Files.isRegularFile(config) || !Files.isReadable(config)) {
            throw new UsageError(
                    "--ansible-config: %s is missing or unreadable; use --no-ansible-config to run without one"
                            .formatted(config));
        }
        return Optional.of(config);
    }

    private static Optional<Path> searchConfigFile() {
        return AnsibleConfig.find(workingDirectory(), home(), AnsibleOptions::variable, _ -> {});
    }

    private static AnsibleConfig read(
            Optional<Path> file, Function<String, Optional<String>> variables, Problems problems) {
        return AnsibleConfig.read(file, workingDirectory(), home(), variables, problems);
    }

    private static void requireInventory(AnsibleConfig ansible) {
        for (String source : ansible.inventory()) {
            if (!Files.exists(Path.of(source))) {
                throw new UsageError("inventory %s, set in %s, does not exist; correct the setting or use -i"
                        .formatted(source, ansible.source()));
            }
        }
    }

    /** Ansible also reads {@code group_vars} in this directory. */
    private Optional<Path> playbookDirectory(Optional<Path> configFile) {
        return configFile
                .filter(file -> config != null || isInWorkingDirectory(file))
                .map(file -> file.toAbsolutePath().getParent());
    }

    private static boolean isInWorkingDirectory(Path file) {
        return workingDirectory().equals(file.toAbsolutePath().getParent());
    }

    private static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name));
    }

    private static Path home() {
        return Path.of(System.getProperty("user.home", "/"));
    }

    private static Path workingDirectory() {
        return Path.of("").toAbsolutePath();
    }
}
