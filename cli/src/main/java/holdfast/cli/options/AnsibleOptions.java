package holdfast.cli.options;

import holdfast.ansible.AnsibleConfig;
import holdfast.ansible.NotOpened;
import holdfast.ansible.Vault;
import holdfast.ansible.VaultPassword;
import holdfast.cli.console.UsageError;
import holdfast.inventory.Surroundings;
import holdfast.node.Secret;
import holdfast.problem.Problems;
import holdfast.text.Clean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What an inventory leans on where Ansible is used beside holdfast: {@code ansible.cfg} and the vault's password. */
public final class AnsibleOptions {

    @Option(
            names = "--ansible-config",
            paramLabel = "FILE",
            description = "this ansible.cfg, instead of the one that Ansible would find")
    public @Nullable Path config;

    @Option(names = "--no-ansible-config", description = "no ansible.cfg at all, and no ANSIBLE_… variables")
    public boolean noConfig;

    @Option(
            names = "--vault-password-file",
            paramLabel = "FILE",
            description = "opens what ansible-vault has encrypted; a program is run for it (repeatable)")
    List<Path> vaultPasswordFiles = new ArrayList<>();

    private final Set<String> consulted = new TreeSet<>();

    private final Path home = Path.of(System.getProperty("user.home", "/"));

    /** The file that is used; empty where there is none. */
    Optional<Path> file(Consumer<String> notices) {
        if (config != null && noConfig) {
            throw new UsageError("--ansible-config names a file, and --no-ansible-config wants none: leave out one");
        }
        if (AnsibleConfig.NO_FILE.equals(config)) {
            return Optional.empty();
        }
        if (config != null && !(Files.isRegularFile(config) && Files.isReadable(config))) {
            throw new UsageError(
                    "--ansible-config: there is no file %s that can be read; --no-ansible-config does without"
                            .formatted(config));
        }
        return noConfig
                ? Optional.empty()
                : Optional.ofNullable(config)
                        .or(() -> AnsibleConfig.find(here(), home, AnsibleOptions::variable, notices));
    }

    /** Whether Ansible, started here, would take another inventory than the one of its users' own configuration. */
    boolean namesInventoryHere() {
        return !configuration().inventory().isEmpty()
                && (config != null
                        || variable("ANSIBLE_INVENTORY").isPresent()
                        || variable("ANSIBLE_CONFIG").isPresent()
                        || file(notice -> {})
                                .map(found ->
                                        here().equals(found.toAbsolutePath().getParent()))
                                .orElse(false));
    }

    /** What counts here, as far as it can be read. */
    public AnsibleConfig configuration() {
        return noConfig
                ? AnsibleConfig.NONE
                : AnsibleConfig.read(file(notice -> {}), here(), home, AnsibleOptions::variable, new Problems());
    }

    /** The file that is found here and says something, where another directory or user would find another one. */
    public Optional<Path> ownFile() {
        return file(notice -> {})
                .filter(found -> !found.equals(Path.of("/etc/ansible/ansible.cfg")))
                .filter(found -> !configuration().isSilent());
    }

    /**
     * Reads the configuration and the passwords.
     *
     * @param forInventory whether the configuration has to say which inventory is meant
     */
    Surroundings surroundings(boolean forInventory) {
        Problems problems = new Problems();
        List<String> notices = new ArrayList<>();
        Optional<Path> found = file(notices::add);
        AnsibleConfig ansible =
                noConfig ? AnsibleConfig.NONE : AnsibleConfig.read(found, here(), home, this::consult, problems);
        problems.throwIfAny();
        if (forInventory && !ansible.inventory().isEmpty()) {
            for (String source : ansible.inventory()) {
                if (!Files.exists(Path.of(source))) {
                    throw new UsageError("there is no inventory %s, which %s names: mend it there, or name one with -i"
                            .formatted(source, ansible.source()));
                }
            }
            notices.add("the inventory is %s, as %s says"
                    .formatted(String.join(", ", ansible.inventory()), ansible.source()));
        }
        return new Surroundings(home, this::consult, ansible, vault(ansible), project(found), notices, true);
    }

    /** Where playbooks would be: Ansible reads the group_vars there, too. */
    private Optional<Path> project(Optional<Path> found) {
        return found.map(Path::toAbsolutePath)
                .map(Path::getParent)
                .filter(directory -> config != null || directory.equals(here()));
    }

    private Vault vault(AnsibleConfig ansible) {
        if (vaultPasswordFiles.isEmpty()) {
            // Whoever has such a configuration may have nothing encrypted here, and must not be asked for a password.
            return new Vault(() -> configured(ansible));
        }
        List<Secret> passwords = new ArrayList<>();
        for (Path file : vaultPasswordFiles) {
            try {
                passwords.add(VaultPassword.read(file));
            } catch (NotOpened e) {
                throw new UsageError("the vault's password: %s %s".formatted(file, e.why()));
            }
        }
        return new Vault(passwords);
    }

    private static List<Secret> configured(AnsibleConfig ansible) throws NotOpened {
        List<Secret> passwords = new ArrayList<>();
        for (AnsibleConfig.VaultId id : ansible.vaultIds()) {
            Path file = id.file();
            try {
                passwords.add(VaultPassword.read(file, id.label()));
            } catch (NotOpened e) {
                throw new NotOpened("is encrypted with ansible-vault, and %s, which %s names for the password, %s"
                        .formatted(Clean.line(file.toString()), Clean.line(ansible.source()), e.why()));
            }
        }
        return passwords;
    }

    /** What the environment had to say; a timer has another one. */
    public Set<String> consulted() {
        return Set.copyOf(consulted);
    }

    private Optional<String> consult(String name) {
        Optional<String> value = variable(name);
        // A schedule names the inventory itself.
        if (value.isPresent() && !name.equals("HOME") && !name.equals("ANSIBLE_INVENTORY")) {
            consulted.add(name);
        }
        return value;
    }

    private static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name));
    }

    private static Path here() {
        return Path.of("").toAbsolutePath();
    }

    /** Takes over what the command line leaves open. */
    void unlessGiven(AnsibleOptions other) {
        if (config == null && !noConfig) {
            config = other.config;
            noConfig = other.noConfig;
        }
        vaultPasswordFiles = vaultPasswordFiles.isEmpty() ? other.vaultPasswordFiles : vaultPasswordFiles;
    }

    /** Relative paths were typed in this directory. */
    void startedIn(Path directory) {
        config = config == null ? null : directory.resolve(config);
        vaultPasswordFiles = vaultPasswordFiles.stream().map(directory::resolve).toList();
    }

    /** What a recorded command line does not name was not there: that of an earlier version knew no configuration. */
    public void asRecorded() {
        noConfig = config == null;
    }

    /** As a command line has it that means the same from any directory: the configuration that is found here is named. */
    List<String> words() {
        List<String> words = new ArrayList<>();
        Optional<Path> found = file(notice -> {});
        if (found.isPresent()) {
            words.addAll(List.of("--ansible-config", absolute(found.get())));
        } else if (configuration().isSilent()) {
            words.add("--no-ansible-config");
        } else {
            words.addAll(List.of("--ansible-config", AnsibleConfig.NO_FILE.toString()));
        }
        vaultPasswordFiles.forEach(file -> words.addAll(List.of("--vault-password-file", absolute(file))));
        return words;
    }

    private static String absolute(Path file) {
        return file.toAbsolutePath().normalize().toString();
    }
}
