package holdfast.cli.options;

import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.arguments.SettingsAware;
import holdfast.cli.arguments.ValueKind;
import holdfast.inventory.Inventory;
import holdfast.inventory.InventoryContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The inventory and policy options. {@link InventoryLoader} fills in those that the settings supply. */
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
    @Nullable
    String projectLimit;

    /** Used in recorded options: an inventory that a run did not trust is not trusted by its undo either. */
    @Option(names = "--untrusted-inventory", hidden = true, description = "Do not let the inventory run programs")
    @Repeated(journal = Journal.UNDO, timer = true, hint = Hint.FIX_AFTER_SCAN, unless = "--inventory")
    boolean untrusted;

    @Option(names = "--untrusted-policy", hidden = true, description = "Do not let the policy run programs")
    @Repeated(journal = Journal.UNDO, timer = true, hint = Hint.FIX_AFTER_SCAN, unless = "--policy")
    boolean untrustedPolicy;

    /** Whether the inventory is that of a recorded run, whose limit applies even if it had none. */
    boolean hasRecordedLimit;

    /** The hosts of the loaded inventory that form the fleet; empty for all. */
    Optional<Inventory.Limit> fleet = Optional.empty();

    /** What the inventory was loaded with. */
    Optional<InventoryContext> context = Optional.empty();

    @Mixin
    public AnsibleOptions ansible = new AnsibleOptions();

    /** Whether recorded options were applied. They take precedence over the current settings. */
    boolean recorded;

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

    /** Returns the policy files in order. After the inventory is loaded, they include those from the settings. */
    public List<Path> policyFiles() {
        return List.copyOf(policies);
    }

    public List<String> variables() {
        return List.copyOf(extraVars);
    }

    /** Call this after the inventory is loaded. A new context could prompt for the vault password again. */
    public InventoryContext loadedContext() {
        return context.orElseThrow();
    }

    /** Whether the loaded inventory and policy may run programs. */
    public boolean isTrusted() {
        return !untrusted && !untrustedPolicy;
    }

    /** Adds a variable, as {@code -e} does. */
    public void addVariable(String assignment) {
        extraVars = Stream.concat(extraVars.stream(), Stream.of(assignment)).toList();
    }
}
