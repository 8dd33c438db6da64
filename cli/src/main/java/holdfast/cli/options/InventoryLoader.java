package holdfast.cli.options;

import holdfast.base.problem.ProblemsException;
import holdfast.base.text.Attribution;
import holdfast.base.text.Plural;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.UsageError;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.inventory.Assignment;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.InventoryContext;
import holdfast.inventory.Login;
import holdfast.model.policy.PolicyKeys;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;

/** Loads the inventory, and selects hosts from it. A command that includes this class as a mixin gets their options. */
public final class InventoryLoader {

    @Mixin
    public final InventoryOptions options = new InventoryOptions();

    private List<Host> outside = List.of();

    /** Notes on the settings that were used in place of omitted options. */
    private List<String> chosen = List.of();

    /** Whether neither the inventory nor the policy is from the command line. */
    private boolean isProject;

    private final Environment environment;
    private final Notices ignoredFiles;

    public InventoryLoader(Environment environment) {
        this.environment = environment;
        this.ignoredFiles = new Notices(environment, false);
        options.ansible.vault.promptIn(environment);
    }

    /** Returns who runs this command, and from which commit of this inventory. */
    public Attribution attribution() {
        return RunIdentity.attribution(environment, options.sources);
    }

    /** Records that the given files are those of the project in the current directory. */
    public void enterProject() {
        isProject = true;
    }

    /** Records that hosts outside the project's inventory are selected, for which its policy file is the wrong place. */
    public void leaveProject() {
        isProject = false;
    }

    /** Returns the quoted options that {@code holdfast policy} needs in this project, after {@link #load}; empty outside one. */
    public Optional<String> policyCommandOptions() {
        return Optional.of(options.ansible.given().quoted()).filter(options -> isProject);
    }

    /** Returns notes on the inventory and policy that came from settings, with their sources. */
    public List<String> chosen() {
        return chosen;
    }

    /**
     * Returns the configured inventory if the command line has none. A local Ansible configuration takes precedence
     * over the user's settings.
     */
    public Optional<Setting> inventory(Settings settings) {
        return options.sources.isEmpty()
                ? settings.get(SettingKey.INVENTORY)
                        .filter(setting ->
                                setting.level() != Setting.Level.USER || !options.ansible.namesInventoryHere())
                : Optional.empty();
    }

    /** Whether the command line, the settings or Ansible's configuration name an inventory. */
    public boolean hasInventory() {
        return !options.sources.isEmpty() || !configuredSources().isEmpty();
    }

    /** Returns the inventory of the settings, or else that of Ansible's configuration, without loading it. */
    public List<String> configuredSources() {
        return inventory(Settings.ofProcess())
                .map(Setting::sources)
                .orElseGet(
                        () -> options.ansible.inventoryContext(true).ansible().inventory());
    }

    /**
     * Loads the inventory from the command line, the settings or Ansible's configuration, in that order. All errors are
     * reported together.
     */
    public Inventory load() {
        return load(/* withPolicy= */ true);
    }

    /** Loads the hosts with the built-in policy, so that an invalid policy file can be corrected. */
    public Inventory loadWithoutPolicy() {
        return load(/* withPolicy= */ false);
    }

    /** Whether policy files are given, but no option or setting names an inventory. */
    public boolean hasOnlyPolicy() {
        return !options.policies.isEmpty()
                && options.sources.isEmpty()
                && inventory(Settings.ofProcess()).isEmpty()
                && options.ansible.inventoryContext(true).ansible().inventory().isEmpty();
    }

    private Inventory load(boolean withPolicy) {
        Settings settings = options.recorded ? Settings.NONE : Settings.ofProcess();
        Optional<Setting> named = inventory(settings);
        Optional<Setting> policy = options.policies.isEmpty() ? settings.get(SettingKey.POLICY) : Optional.empty();
        isProject = isProject || (options.sources.isEmpty() && policy.isPresent());
        named.ifPresent(setting -> options.sources = setting.sources());
        policy.ifPresent(setting -> options.policies = setting.files());
        InventoryContext context = options.ansible.inventoryContext(options.sources.isEmpty());
        // Completion passes --untrusted-inventory, and must print nothing.
        boolean isUntrustedProject = !options.untrusted
                && named.filter(setting -> !setting.trusted()).isPresent();
        options.untrusted = options.untrusted || isUntrustedProject;
        List<String> notes = new ArrayList<>();
        if (options.untrusted) {
            if (isUntrustedProject
                    && (context.project().isPresent() || !context.ansible().hasNoConnectionSettings())) {
                // Printed at once, because it can explain why loading fails.
                ignoredFiles.accept("ignoring %s, because the project is not trusted; to use it: %s config --trust"
                        .formatted(context.ansible().source(), ProgramName.asTyped()));
            }
            context = context.untrusted();
        }
        if (options.sources.isEmpty()) {
            options.sources = context.ansible().inventory();
        }
        if (options.sources.isEmpty()) {
            boolean searchesAnsibleConfig = options.ansible.config == null && !options.ansible.noConfig;
            List<String> ignored = IgnoredFiles.of(settings, searchesAnsibleConfig).keySet().stream()
                    .map(Path::toString)
                    .toList();
            if (!ignored.isEmpty()) {
                throw new UsageError(
                        "no inventory specified, because holdfast ignores %s; follow the note above, or use -i FILE"
                                .formatted(String.join(" and ", ignored)));
            }
            throw new UsageError(
                    "no inventory specified; change to your project's directory, set up a fleet with 'holdfast init root@HOST', use -i FILE or -i pve1,pve2, or add \"inventory: FILE\" to ~/.config/holdfast/config.yml");
        }
        Optional<Setting> stored = options.projectLimit != null || options.hasRecordedLimit
                ? Optional.empty()
                : Settings.limitOf(options.sources);
        options.fleet = Optional.ofNullable(options.projectLimit)
                .map(pattern -> new Inventory.Limit(pattern, SettingKey.LIMIT.option()))
                .or(() -> stored.map(setting -> new Inventory.Limit(setting.value(), setting.source())));
        notes.addAll(
                0,
                settings.notices(Stream.of(named, policy, stored)
                        .flatMap(Optional::stream)
                        .toList()));
        Inventory inventory =
                Inventory.load(options.sources, options.extraVars, withPolicy ? options.policies : List.of(), context);
        options.context = Optional.of(context);
        outside = options.fleet.map(inventory::outside).orElse(List.of());
        if (named.isEmpty() && stored.isPresent() && options.sources.size() > 1 && !outside.isEmpty()) {
            notes.add("the limit in %s leaves out %s".formatted(stored.get().source(), Plural.list(outside(), 6)));
        }
        chosen = List.copyOf(notes);
        options.untrustedPolicy = options.untrustedPolicy
                || policy.filter(setting -> !setting.trusted()).isPresent();
        if (!options.isTrusted()
                && inventory.hosts().stream()
                        .anyMatch(host -> host.policy()
                                .get(PolicyKeys.LOGGING_VERIFY_COMMAND)
                                .isPresent())) {
            throw new UsageError(
                    "logging.verify_command runs a program, which an untrusted holdfast.yml cannot do: specify the files with -i and --policy, or trust the directory with holdfast config --trust");
        }
        options.ansible.vault.promptFor(inventory, context.ansible());
        return options.strict ? inventory.strict() : inventory;
    }

    /** Returns the loaded inventory as Ansible sees it, which does not get this command's {@code -e}. */
    public Inventory withoutExtraVars(Inventory loaded) {
        if (options.extraVars.isEmpty()) {
            return loaded;
        }
        InventoryContext context = options.ansible.inventoryContext(false);
        try {
            return Inventory.load(
                    options.sources, List.of(), options.policies, options.untrusted ? context.untrusted() : context);
        } catch (ProblemsException e) {
            // The inventory depends on these variables, so Ansible needs them too.
            return loaded;
        }
    }

    /** Returns the selected hosts, or throws with the errors that must be fixed first. */
    public List<Host> select(Inventory inventory) {
        return inventory.select(Stream.concat(
                        options.fleet.stream(),
                        Stream.ofNullable(options.limit)
                                .map(given -> new Inventory.Limit(FailedRuns.expand(given, environment), "--limit")))
                .toList());
    }

    /** Like {@link #select}, without {@code --limit}. */
    public List<Host> selectFleet(Inventory inventory) {
        return inventory.select(options.fleet.stream().toList());
    }

    /** Returns the names of the hosts that the project's limit leaves out of the loaded inventory. */
    public List<String> outside() {
        return outside.stream().map(Host::name).toList();
    }

    /** Returns the logins of those hosts. Only one that a cluster lists as its member may be contacted. */
    public List<Assignment> outside(Login login) {
        return outside.stream()
                .filter(host -> host.errors().isEmpty() && host.unusable().isEmpty())
                .map(host -> host.assignment(login))
                .toList();
    }

    /**
     * Returns the selected hosts that can be cluster members. Hosts with a connection type other than SSH are skipped.
     *
     * @param notices receives the skipped hosts and the inventory in use
     */
    public List<Host> selectMembers(Notices notices) {
        return selectMembers(load(), notices);
    }

    /** Like {@link #selectMembers(Notices)}, for an inventory that these options have loaded. */
    public List<Host> selectMembers(Inventory loaded, Notices notices) {
        List<Host> selected = select(loaded);
        chosen.forEach(notices.once(false));
        List<Host> possible =
                selected.stream().filter(host -> !host.access().foreign()).toList();
        if (possible.isEmpty() || possible.size() == selected.size()) {
            return selected;
        }
        notices.accept("skipping hosts that do not use SSH: "
                + selected.stream()
                        .filter(host -> host.access().foreign())
                        .map(Host::name)
                        .collect(Collectors.joining(", ")));
        return possible;
    }
}
