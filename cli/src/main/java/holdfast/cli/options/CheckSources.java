package holdfast.cli.options;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckRegistry;
import holdfast.audit.checkfile.DataCheck;
import holdfast.audit.framework.Framework;
import holdfast.audit.framework.FrameworkFile;
import holdfast.audit.result.Run;
import holdfast.base.problem.Problems;
import holdfast.base.problem.ProblemsException;
import holdfast.base.text.Shell;
import holdfast.checks.Library;
import holdfast.checks.updates.Vulnerabilities;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.arguments.SettingsAware;
import holdfast.cli.arguments.ValueKind;
import holdfast.cli.console.Environment;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.UsageError;
import holdfast.cli.settings.CheckDirectories;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.inventory.Host;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.policy.PolicySummary;
import holdfast.model.vulnerability.Advisory;
import holdfast.model.vulnerability.VulnerabilityData;
import holdfast.output.download.FeedDirectory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The option that adds checks from files, and the registry that results from it. */
public final class CheckSources implements SettingsAware {

    @Option(
            names = "--checks-dir",
            paramLabel = "DIR",
            description =
                    "Also load the check and framework files in DIR, besides those in ~/.config/holdfast/checks.d and in a trusted project's checks.d (repeatable)")
    @Repeated(value = ValueKind.CHECK_FILES, journal = Journal.RESUME, timer = true, hint = Hint.CHECKS)
    private List<Path> given = new ArrayList<>();

    private final Environment environment;

    /** Whether recorded options were applied. They take precedence over the current settings. */
    private boolean recorded;

    /** The directories and checks that {@link #load} has read. */
    private List<Path> directories = List.of();

    private List<DataCheck> loaded = List.of();
    private List<FrameworkFile.Source> frameworks = List.of();
    private List<Advisory> advisories = List.of();

    private Settings settings = Settings.NONE;

    public CheckSources(Environment environment) {
        this.environment = environment;
    }

    /** Sets the option, for a command line that was not parsed. */
    public CheckSources from(List<Path> option) {
        given = List.copyOf(option);
        return this;
    }

    @Override
    public void beforeRestore() {
        recorded = given.isEmpty();
    }

    /** Returns the directories that a command reads if it has these values for the option. */
    public static List<Path> directories(Settings settings, List<Path> option) {
        Set<Path> all = new LinkedHashSet<>(
                option.isEmpty()
                        ? settings.get(SettingKey.CHECKS_DIR)
                                .map(Setting::files)
                                .orElse(List.of())
                        : option);
        all.addAll(CheckDirectories.standard(settings));
        return List.copyOf(all);
    }

    @Override
    public Map<String, Optional<?>> valuesInEffect() {
        return Map.of("--checks-dir", Optional.of(directories));
    }

    /** Returns the option as it was typed, for a suggested command. */
    public String typed() {
        return Arguments.of(this).quoted();
    }

    /** Returns the options that select the checks of a finished run again. Its series has the selection. */
    public String typedFor(Run run) {
        return run.context().series().frameworkOption() + typed();
    }

    /**
     * Returns the built-in checks and those from files.
     *
     * @throws ProblemsException with all errors in the files
     */
    public CheckRegistry load() {
        return load(new VulnerabilityOptions(environment));
    }

    /** Like {@link #load()}, for a command with options for vulnerability data. */
    public CheckRegistry load(VulnerabilityOptions options) {
        CheckRegistry registry = loadFiles();
        VulnerabilityData data = vulnerabilityData(options.location());
        return data.isEmpty() ? registry : registry.replacing(new Vulnerabilities(data));
    }

    /** Returns Debian's data from a location, with the advisories that {@link #load} has found. */
    public VulnerabilityData vulnerabilityData(Optional<Path> location) {
        return new VulnerabilityData(location.map(FeedDirectory::read).orElse(Map.of()), advisories);
    }

    private CheckRegistry loadFiles() {
        CheckRegistry builtIn = environment.builtInChecks().get();
        settings = Settings.ofProcess();
        directories = recorded ? given : directories(settings, given);
        if (directories.isEmpty()) {
            return builtIn;
        }
        Problems problems = new Problems();
        CheckFiles files = new CheckFiles(directories, problems);
        files.requireSafe(settings);
        problems.throwIfAny();
        loaded = files.read(builtIn);
        problems.throwIfAny();
        frameworks = files.frameworks();
        advisories = files.advisories();
        return builtIn.with(loaded.stream().map(CheckSources::custom).toList());
    }

    /** The user's frameworks that {@link #load} has found. */
    List<FrameworkFile.Source> frameworks() {
        return frameworks;
    }

    /** Adds the frameworks of a stored run, in the editions that it had. One whose file is missing or invalid is left out. */
    public CheckRegistry withFrameworksOfRun(CheckRegistry registry, PolicySummary policy, Consumer<String> notices) {
        List<String> names = policy.frameworks();
        if (names.isEmpty()) {
            return registry;
        }
        List<String> known = Library.names(frameworks);
        names.stream()
                .filter(name -> !known.contains(name))
                .distinct()
                .forEach(name -> notices.accept(
                        "the framework %s is not loaded, so its controls are omitted; to load it, use --checks-dir"
                                .formatted(name)));
        try {
            CheckRegistry ofRun = Library.read(names, policy.editions(), registry.with(customs(registry)), frameworks)
                    .addTo(registry, names);
            List<String> found =
                    ofRun.frameworks().stream().map(Framework::name).toList();
            policy.editions().forEach((name, edition) -> {
                if (known.contains(name) && !found.contains(name)) {
                    notices.accept(
                            "the run used edition %s of the framework %s, which is not loaded, so its controls are omitted; use the holdfast version and the framework files of that run"
                                    .formatted(edition, name));
                }
            });
            return ofRun;
        } catch (ProblemsException e) {
            notices.accept(
                    "a framework file is invalid, so its controls are omitted; for the errors, use 'checks test'");
            return Library.read(names, policy.editions(), registry, List.of()).addTo(registry, names);
        }
    }

    private List<CheckRegistry.Custom> customs(CheckRegistry besides) {
        return loaded.stream()
                .filter(one -> besides.find(one.check().id()).isEmpty())
                .map(CheckSources::custom)
                .toList();
    }

    /** Includes the checks of frameworks in {@link #validate}. */
    void alsoValidate(List<DataCheck> checks) {
        loaded = Stream.concat(loaded.stream(), checks.stream()).toList();
    }

    public static CheckRegistry.Custom custom(DataCheck check) {
        return new CheckRegistry.Custom(check.check(), check.where(), check.digest(), check.explanation());
    }

    /** Like {@link #load}, but returns only the built-in checks after an error. */
    public CheckRegistry loadOrBuiltIn(Consumer<String> notices) {
        try {
            return load();
        } catch (ProblemsException | UsageError e) {
            loaded = List.of();
            notices.accept(
                    "the check files could not be loaded, so their descriptions are omitted; for the errors, run: %s checks%s"
                            .formatted(ProgramName.asTyped(), typed()));
            return environment.builtInChecks().get();
        }
    }

    /**
     * Returns the checks that describe a stored run. Its files may have been changed or removed since, so a check with
     * another title is left out, and its findings describe themselves.
     */
    public CheckRegistry describing(Run run, Consumer<String> notices) {
        List<String> names = run.context().policy().frameworks();
        boolean hasOwnFramework = !Library.names().containsAll(names);
        if (hasOwnFramework) {
            loadOrBuiltIn(notices);
        }
        CheckRegistry builtIn = withFrameworksOfRun(
                environment.builtInChecks().get(), run.context().policy(), notices);
        if (run.checks().stream().allMatch(builtIn::isBuiltIn)) {
            return builtIn;
        }
        if (!hasOwnFramework) {
            loadOrBuiltIn(notices);
        }
        Map<String, String> titles = new HashMap<>();
        run.findings().forEach(finding -> titles.putIfAbsent(finding.check(), finding.title()));
        return builtIn.with(loaded.stream()
                .filter(one -> !builtIn.isBuiltIn(one.check().id()))
                .filter(one -> one.check()
                        .definition()
                        .title()
                        .equals(titles.get(one.check().id())))
                .map(CheckSources::custom)
                .toList());
    }

    /**
     * Validates the loaded checks with the variables of these hosts' policies.
     *
     * @param notices receives the variables that no check declares
     * @throws ProblemsException with all values that a check cannot use
     */
    public void validate(List<Host> hosts, Consumer<String> notices) {
        Set<String> declared = new HashSet<>();
        for (DataCheck check : loaded) {
            declared.addAll(check.variables());
        }
        Set<String> unused = new TreeSet<>();
        for (Host host : hosts) {
            unused.addAll(host.policy().get(PolicyKeys.VARS).keySet());
        }
        unused.removeAll(declared);
        // The variables of a framework are in use whenever it is selected.
        unused.removeIf(name -> name.startsWith("cis_") && declared.stream().noneMatch(one -> one.startsWith("cis_")));
        for (String name : unused) {
            notices.accept("the policy sets the variable '%s', but no loaded check declares it%s"
                    .formatted(name, Problems.hint(name, declared)));
        }
        if (!loaded.isEmpty()) {
            validate(loaded, hosts);
        }
    }

    /**
     * Validates checks with each distinct policy.
     *
     * @throws ProblemsException with all values that a check cannot use
     */
    public static void validate(List<DataCheck> checks, List<Host> hosts) {
        Problems problems = new Problems();
        for (Policy policy : hosts.stream().map(Host::policy).distinct().toList()) {
            checks.forEach(check -> check.validate(policy, problems));
        }
        problems.throwIfAny();
    }

    /** Returns the selected checks. If the selection is invalid, files that were not loaded may be the cause. */
    public List<Check<?>> select(
            CheckSelection selection, CheckRegistry registry, List<String> inventories, Consumer<String> notices) {
        try {
            return selection.checks(registry);
        } catch (UsageError e) {
            ignored(inventories).forEach(notices);
            throw e;
        }
    }

    /** Returns notes on the check files that were not loaded: those of the project, and those next to an inventory. */
    public List<String> ignored(List<String> inventories) {
        List<String> notes = new ArrayList<>();
        Path project = CheckDirectories.ofProject(settings);
        if (!recorded && isIgnored(project)) {
            notes.add(
                    "ignoring the checks in %s, because the directory is not trusted; review them, then add \"trust: %s\" to %s or use --checks-dir"
                            .formatted(
                                    project,
                                    project.getParent(),
                                    settings.userFile().map(Path::toString).orElse("~/.config/holdfast/config.yml")));
        }
        for (String source : inventories) {
            File inventory = new File(source).getAbsoluteFile();
            if (inventory.exists()) {
                Path beside = new File(
                                inventory.isDirectory() ? inventory : inventory.getParentFile(), CheckDirectories.NAME)
                        .toPath()
                        .normalize();
                if (!beside.equals(project) && isIgnored(beside)) {
                    notes.add("ignoring the checks next to the inventory; review them, then use --checks-dir "
                            + Shell.word(beside.toString()));
                }
            }
        }
        for (Path directory : given) {
            if (new CheckFiles(List.of(directory), new Problems()).files().isEmpty()) {
                notes.add("%s contains no check files (*.yml, *.yaml)".formatted(directory));
            }
        }
        return notes;
    }

    private boolean isIgnored(Path directory) {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try {
            for (Path read : directories) {
                if (directory.toRealPath().startsWith(read.toRealPath())) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            return true;
        }
    }
}
