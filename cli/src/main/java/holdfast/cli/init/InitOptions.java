package holdfast.cli.init;

import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import holdfast.cli.inventory.AddressOption;
import holdfast.cli.inventory.FingerprintOption;
import holdfast.cli.options.Connections;
import holdfast.cli.options.StoreOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** All options of {@code init}. */
final class InitOptions {
    @Parameters(
            arity = "0..*",
            paramLabel = "[USER@]HOST[:PORT]",
            description =
                    "One member of each cluster, and each standalone node: host name, address or SSH config alias")
    List<String> members = new ArrayList<>();

    @Mixin
    InventorySourceOptions inventory = new InventorySourceOptions();

    @Option(
            names = {"-d", "--directory"},
            paramLabel = "DIR",
            description = "Output directory, created if missing (default: current directory)")
    @NotRepeated
    @Nullable
    Path directory;

    @Option(
            names = "--project-name",
            paramLabel = "NAME",
            description = "Name of this site in notifications and reports (default: the directory's name)")
    @NotRepeated
    @Nullable
    String projectName;

    @Mixin
    PolicyOptions policy = new PolicyOptions();

    @Mixin
    MailOptions mail = new MailOptions();

    // picocli's annotation processor does not accept a negatable field of type @Nullable Boolean.
    @Option(
            names = "--trust",
            negatable = true,
            description =
                    "Add the directory to the trust setting in your config.yml, so that all settings in its holdfast.yml apply")
    @NotRepeated
    void setTrust(boolean value) {
        trust = value;
    }

    @Nullable
    Boolean trust;

    @Option(
            names = "--known-hosts",
            paramLabel = "FILE",
            description = "Add the verified host keys to FILE (default: ~/.ssh/known_hosts)")
    @NotRepeated
    @Nullable
    Path knownHosts;

    @Mixin
    FingerprintOption fingerprints = new FingerprintOption();

    @Option(names = "--why", paramLabel = "TEXT", description = "Reason for approving the first run as the baseline")
    @NotRepeated
    String why = "initial baseline, created by holdfast init";

    @Option(
            names = {"-y", "--yes"},
            description = "Do not prompt; record only the values given as options")
    @NotRepeated
    boolean yes;

    @Option(
            names = "--force",
            description = "Write the files again, and list the entries that this drops; an existing baseline stays")
    @NotRepeated
    boolean force;

    @Mixin
    AddressOption addresses = new AddressOption();

    @Mixin
    Connections ssh;

    @Mixin
    StoreOptions store;

    InitOptions(Environment environment) {
        this.ssh = new Connections(environment);
        inventory.ansible.vault.promptIn(environment);
    }

    /** Validates the options before any node is contacted. */
    void validate(Prompts prompts) {
        ssh.options.validate();
        if (projectName != null && projectName.isBlank()) {
            throw new UsageError("--project-name is empty; give a name, or omit the option");
        }
        policy.validate();
        addresses.byNode();
        fingerprints.validate();
        if (fingerprints.isGiven() && members.isEmpty()) {
            throw new UsageError(
                    "--fingerprint confirms a host that you name, as in: holdfast init root@HOST; for a host of an inventory, use: holdfast inventory sync");
        }
        mail.validate(prompts);
        if (!store.none()) {
            // An invalid address may contain a password, which must not be written to the settings.
            store.address();
        }
    }
}
