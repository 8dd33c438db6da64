package holdfast.cli.options;

import holdfast.base.problem.ProblemsException;
import holdfast.base.text.Plural;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.arguments.SettingsAware;
import holdfast.cli.arguments.ValueKind;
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
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The inventory and policy options, shared by all commands that work with nodes. */
public final class InventoryOptions implements SettingsAware {

    @Option(
            names = {"-i", "--inventory"},
            paramLabel = "SOURCE",
            description =
                    "Inventory file, directory or script, or a comma-separated host list such as 'pve1,pve2' or 'pve1,' (repeatable)")
    @Repeated(value = ValueKind.INVENTORY, timer = true, hint = Hint.TARGET)
    public List<String> sources = new ArrayList<>();

    @Option(
            names = {"-l", "--limit"},
            paramLabel = "PATTERN",
            description =
                    "Limit the run to these hosts: names, groups, globs, prod:&eu:!canary, ~regex, @file, or @RUN.failed for the nodes a fix did not finish")
    @Repeated(value = ValueKind.HOST_PATTERN, timer = true, hint = Hint.TARGET)
    public @Nullable String limit;

    @Option(
            names = {"-e", "--extra-vars"},
            paramLabel = "VARS",
            description = "Variables as key=value or @FILE; they override the inventory (repeatable)")
    @Repeated(value = ValueKind.VARIABLES, journal = Journal.UNDO, timer = true, hint = Hint.TARGET)
    List<String> extraVars = new ArrayList<>();

    @Option(
            names = "--policy",
            paramLabel = "FILE",
            description = "Policy file, merged over its profile (repeatable; later files take precedence)")
    @Repeated(value = ValueKind.FILE, journal = Journal.UNDO, timer = true, hint = Hint.TARGET)
    List<Path> policies = new ArrayList<>();

    @Option(names = "--strict", description = "Fail on any inventory error, even in hosts that are not selected")
    @Repeated(timer = true, hint = Hint.TARGET)
    boolean strict;

    /** Carries the {@code limit} setting into a timer and into recorded options, which do not read the settings. */
    @Option(
            names = "--project-limit",
            hidden = true,
            paramLabel = "PATTERN",
            description = "Treat these hosts as the entire fleet")
    @Repeated(journal = Journal.UNDO, timer = true, hint = Hint.FIX_AFTER_SCAN, unless = "--inventory")
    private @Nullable String projectLimit;

    /** Used in recorded options: an inventory that a run did not trust is not trusted by its undo either. */
    @Option(names = "--untrusted-inventory", hidden = true, description = "Do not let the inventory run programs")
    @Repeated(journal = Journal.UNDO, timer = true, hint = Hint.FIX_AFTER_SCAN, unless = "--inventory")
    private boolean untrusted;

    @Option(names = "--untrusted-policy", hidden = true, description = "Do not let the policy run programs")
    @Repeated(journal = Journal.UNDO, timer = true, hint = Hint.FIX_AFTER_SCAN, unless = "--policy")
    private boolean untrustedPolicy;

    /** Whether the inventory is that of a recorded run, whose limit applies even if it had none. */
    private boolean hasRecordedLimit;

    /** The hosts of the loaded inventory that form the fleet; empty for all. */
    private Optional<Inventory.Limit> fleet = Optional.empty();

    private List<Host> outside = List.of();

    @Mixin
    public AnsibleOptions ansible = new AnsibleOptions();

    /** Whether recorded options were applied. They take precedence over the current settings. */
    private boolean recorded;

    /** Notes on the settings that were used in place of omitted options. */
    private List<String> chosen = List.of();

    /** Whether neither the inventory nor the policy is from the command line. */
    private boolean isProject;

    private final Environment environment;

    public InventoryOptions(Environment environment) {
        this.environment = environment;
        ansible.vault.promptIn(environment);
    }

    /** Sets the policy files and the variables, in place of a command line. */
    public void use(List<Path> policyFiles, List<String> variables) {
        policies = policyFiles;
        extraVars = variables;
    }

    /** Sets which of the given files may run programs. */
    public void trust(boolean inventory, boolean policy) {
        untrusted = !inventory;
        untrustedPolicy = !policy;
    }

    @Override
    public void beforeRestore() {
        recorded = true;
        hasRecordedLimit = sources.isEmpty() && projectLimit == null;
    }

    @Override
    public Map<String, Optional<?>> valuesInEffect() {
        return Map.of("--project-limit", fleet.map(Inventory.Limit::pattern));
    }

    /** Returns the policy files in order. After {@link #load}, they include those from the settings. */
    public List<Path> policyFiles() {
        return List.copyOf(policies);
    }

    /** Records that the given files are those of the project in the current directory. */
    public void enterProject() {
        isProject = true;
    }

    /** Records that hosts outside the project's inventory are selected, for which its policy file is the wrong place. */
    public void leaveProject() {
        isProject = false;
    }

    /** Whether the loaded inventory and policy may run programs. */
    public boolean isTrusted() {
        return !untrusted && !untrustedPolicy;
    }

    /** Returns the quoted options that {@code holdfast policy} needs in this project, after {@link #load}; empty outside one. */
    public Optional<String> policyCommandOptions() {
        return Optional.of(ansible.given().quoted()).filter(options -> isProject);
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
        return sources.isEmpty()
                ? settings.get(SettingKey.INVENTORY)
                        .filter(setting -> setting.level() != Setting.Level.USER || !ansible.namesInventoryHere())
                : Optional.empty();
    }

    /** Whether the command line, the settings or Ansible's configuration name an inventory. */
    public boolean hasInventory() {
        return !sources.isEmpty() || !configuredSources().isEmpty();
    }

    /** Returns the inventory of the settings, or else that of Ansible's configuration, without loading it. */
    public List<String> configuredSources() {
        return inventory(Settings.ofProcess())
                .map(Setting::sources)
                .orElseGet(() -> ansible.inventoryContext(true).ansible().inventory());
    }

    /** Adds a variable, as {@code -e} does. */
    public void addVariable(String assignment) {
        extraVars = Stream.concat(extraVars.stream(), Stream.of(assignment)).toList();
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
        return !policies.isEmpty()
                && sources.isEmpty()
                && inventory(Settings.ofProcess()).isEmpty()
                && ansible.inventoryContext(true).ansible().inventory().isEmpty();
    }

    private Inventory load(boolean withPolicy) {
        Settings settings = recorded ? Settings.NONE : Settings.ofProcess();
        Optional<Setting> named = inventory(settings);
        Optional<Setting> policy = policies.isEmpty() ? settings.get(SettingKey.POLICY) : Optional.empty();
        isProject = isProject || (sources.isEmpty() && policy.isPresent());
        named.ifPresent(setting -> sources = setting.sources());
        policy.ifPresent(setting -> policies = setting.files());
        InventoryContext context = ansible.inventoryContext(sources.isEmpty());
        untrusted = untrusted || named.filter(setting -> !setting.trusted()).isPresent();
        List<String> notes = new ArrayList<>();
        if (untrusted) {
            if (named.isPresent()
                    && (context.project().isPresent() || !context.ansible().hasNoConnectionSettings())) {
                notes.add("ignoring %s, because the project is not trusted; to use it: %s config --trust"
                        .formatted(context.ansible().source(), ProgramName.asTyped()));
            }
            context = context.untrusted();
        }
        if (sources.isEmpty()) {
            sources = context.ansible().inventory();
        }
        if (sources.isEmpty()) {
            throw new UsageError(
                    "no inventory specified; change to your project's directory, set up a fleet with 'holdfast init root@HOST', use -i FILE or -i pve1,pve2, or add \"inventory: FILE\" to ~/.config/holdfast/config.yml");
        }
        Optional<Setting> stored =
                projectLimit != null || hasRecordedLimit ? Optional.empty() : Settings.limitOf(sources);
        fleet = Optional.ofNullable(projectLimit)
                .map(pattern -> new Inventory.Limit(pattern, SettingKey.LIMIT.option()))
                .or(() -> stored.map(setting -> new Inventory.Limit(setting.value(), setting.source())));
        notes.addAll(
                0,
                settings.notices(Stream.of(named, policy, stored)
                        .flatMap(Optional::stream)
                        .toList()));
        Inventory inventory = Inventory.load(sources, extraVars, withPolicy ? policies : List.of(), context);
        outside = fleet.map(inventory::outside).orElse(List.of());
        if (named.isEmpty() && stored.isPresent() && sources.size() > 1 && !outside.isEmpty()) {
            notes.add("the limit in %s leaves out %s".formatted(stored.get().source(), Plural.list(outside(), 6)));
        }
        chosen = List.copyOf(notes);
        untrustedPolicy =
                untrustedPolicy || policy.filter(setting -> !setting.trusted()).isPresent();
        if (!isTrusted()
                && inventory.hosts().stream()
                        .anyMatch(host -> host.policy()
                                .get(PolicyKeys.LOGGING_VERIFY_COMMAND)
                                .isPresent())) {
            throw new UsageError(
                    "logging.verify_command runs a program, which an untrusted holdfast.yml cannot do: specify the files with -i and --policy, or trust the directory in config.yml");
        }
        ansible.vault.promptFor(inventory, context.ansible());
        return strict ? inventory.strict() : inventory;
    }

    /** Returns the loaded inventory as Ansible sees it, which does not get this command's {@code -e}. */
    public Inventory withoutExtraVars(Inventory loaded) {
        if (extraVars.isEmpty()) {
            return loaded;
        }
        InventoryContext context = ansible.inventoryContext(false);
        try {
            return Inventory.load(sources, List.of(), policies, untrusted ? context.untrusted() : context);
        } catch (ProblemsException e) {
            // The inventory depends on these variables, so Ansible needs them too.
            return loaded;
        }
    }

    /** Returns the selected hosts, or throws with the errors that must be fixed first. */
    public List<Host> select(Inventory inventory) {
        return inventory.select(Stream.concat(
                        fleet.stream(),
                        Stream.ofNullable(limit).map(given -> new Inventory.Limit(expandFailedRun(given), "--limit")))
                .toList());
    }

    /** Like {@link #select}, without {@code --limit}. */
    public List<Host> selectFleet(Inventory inventory) {
        return inventory.select(fleet.stream().toList());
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

    /**
     * Expands {@code @RUN.failed} to the nodes that the run did not finish. If a file of that name exists, it is read
     * as in Ansible.
     */
    private String expandFailedRun(String limit) {
        Matcher run = ValueKind.FAILED_RUN.matcher(limit);
        if (!run.matches() || Files.exists(Path.of(limit.substring(1)))) {
            return limit;
        }
        try {
            List<String> remainingNodes = remainingNodes(environment.runs().read(run.group(1)));
            if (remainingNodes.isEmpty()) {
                throw new UsageError("--limit: run %s has no failed or unfinished nodes".formatted(run.group(1)));
            }
            return String.join(",", remainingNodes);
        } catch (JournalException e) {
            throw new UsageError("--limit: file %s does not exist, and %s".formatted(limit.substring(1), e.why()));
        }
    }

    /** Returns the nodes needed to finish a run. A cluster-wide change is verified on all members. */
    public static List<String> remainingNodes(RecordedRun run) {
        List<String> failed = run.failedNodes();
        List<String> members = run.planned().values().stream()
                .filter(planned -> failed.contains(planned.node()))
                .filter(planned -> run.stateOf(planned.target())
                        .filter(state -> state == Entry.State.APPLIED || state == Entry.State.UNCHANGED)
                        .isEmpty())
                .flatMap(planned -> planned.members().stream())
                .toList();
        List<String> ofUnread = failed.stream()
                .flatMap(node -> run.steps(node).stream())
                .filter(step -> step.step().equals(Entry.Step.RESUME_WITH))
                .flatMap(step -> Stream.of(step.message().split(",")))
                .toList();
        return Stream.of(failed, members, ofUnread)
                .flatMap(List::stream)
                .distinct()
                .toList();
    }
}
