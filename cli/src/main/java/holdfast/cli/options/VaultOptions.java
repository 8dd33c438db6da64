package holdfast.cli.options;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.arguments.ValueKind;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.inventory.Inventory;
import holdfast.inventory.ansible.AnsibleConfig;
import holdfast.inventory.ansible.AnsibleConfig.VaultId;
import holdfast.inventory.ansible.UnreadableValueException;
import holdfast.inventory.ansible.Vault;
import holdfast.inventory.ansible.VaultPassword;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Secret;
import holdfast.remote.node.SudoPassword;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The sources of Ansible Vault passwords. As in Ansible, those of the options add to those of its configuration. */
public final class VaultOptions {

    @Option(
            names = {"--vault-password-file", "--vault-pass-file"},
            paramLabel = "FILE",
            description = "Ansible Vault password file, or a program that prints the password (repeatable)")
    @Repeated(
            value = ValueKind.SECRET_FILE,
            journal = Journal.UNDO,
            timer = true,
            hint = Hint.FIX_AFTER_SCAN,
            unless = {"--vault-id", "--ask-vault-pass"})
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--vault-id",
            paramLabel = "[LABEL@]SOURCE",
            description = "Vault identity: a password file, a program, or 'prompt' (repeatable)")
    @Repeated(
            value = ValueKind.VAULT_ID,
            journal = Journal.UNDO,
            hint = Hint.FIX_AFTER_SCAN,
            unless = {"--vault-password-file", "--ask-vault-pass"})
    private List<String> ids = new ArrayList<>();

    @Option(
            names = {"--ask-vault-pass", "--ask-vault-password"},
            description = "Prompt for the vault password")
    @Repeated(
            journal = Journal.UNDO,
            hint = Hint.FIX_AFTER_SCAN,
            unless = {"--vault-password-file", "--vault-id"})
    private boolean prompts;

    private @Nullable Terminal terminal;

    /** A command loads its inventory several times, and prompts once. */
    private Map<String, Secret> entered = new ConcurrentHashMap<>();

    /** Allows prompts. */
    public void promptIn(Environment environment) {
        terminal = environment.terminal();
        environment.loginPrompts().ifPresent(shared -> entered = shared.secrets());
    }

    /** Disables prompts, so that a timer is tested with only the passwords that it will have. */
    public void neverPrompt() {
        terminal = null;
    }

    /** Returns a vault that uses an identity only when it is needed, because it may prompt. */
    Vault open(AnsibleConfig ansible) {
        List<Secret> given = new ArrayList<>();
        for (Path file : files) {
            try {
                given.add(VaultPassword.read(file, ansible.vaultIdentity()));
            } catch (UnreadableValueException e) {
                throw new UsageError("vault password file %s %s".formatted(file, e.why()));
            }
        }
        List<Vault.Passwords> sources = new ArrayList<>();
        sources.add(() -> given);
        all(ansible)
                .sorted(Comparator.comparing(VaultId::isPrompt))
                .forEach(id -> sources.add(
                        () -> List.of(read(id, ansible.vaultIds().contains(id) ? ansible.source() : "--vault-id"))));
        return new Vault(sources.toArray(Vault.Passwords[]::new))
                .namedBy(Arguments.of(this).absolute().words());
    }

    /** Prompts now if a sudo password needs it. Otherwise the prompt would appear during the parallel logins. */
    public void promptFor(Inventory inventory, AnsibleConfig ansible) {
        if (terminal != null && terminal.canPrompt() && all(ansible).anyMatch(VaultId::isPrompt)) {
            inventory.hosts().forEach(host -> host.access().sudoPassword().ifPresent(VaultOptions::decrypt));
        }
    }

    private static void decrypt(SudoPassword password) {
        try {
            password.read();
        } catch (NodeException e) {
            // A login that needs the password reports the error.
        }
    }

    private Stream<VaultId> own() {
        return Stream.concat(
                ids.stream().map(id -> VaultId.parse(id, file -> Path.of(file).toAbsolutePath())),
                Stream.of(VaultId.PROMPT).filter(id -> prompts));
    }

    private Stream<VaultId> all(AnsibleConfig ansible) {
        return Stream.concat(own(), ansible.vaultIds().stream()).distinct();
    }

    private Secret read(VaultId id, String origin) throws UnreadableValueException {
        if (id.isPrompt()) {
            return prompt(id)
                    .orElseThrow(
                            () -> new UnreadableValueException(
                                    "is encrypted with ansible-vault, and there is no terminal for the prompt: specify the password file with --vault-password-file"));
        }
        try {
            return VaultPassword.read(id.file(), id.label());
        } catch (UnreadableValueException e) {
            throw new UnreadableValueException(
                    "is encrypted with ansible-vault, but the password file %s (set in %s) %s"
                            .formatted(Clean.line(id.file().toString()), Clean.line(origin), e.why()));
        }
    }

    private Optional<Secret> prompt(VaultId id) {
        return Optional.ofNullable(terminal)
                .filter(Terminal::canPrompt)
                .map(screen -> entered.computeIfAbsent(
                        "vault password"
                                + (id.equals(VaultId.PROMPT)
                                        ? ""
                                        : " (%s)".formatted(Clean.line(id.label(), TextSize.NAME))),
                        prompt -> Secret.of(
                                new String(screen.readPassword(prompt)).strip().toCharArray())));
    }
}
