package holdfast.cli.validate;

import holdfast.base.problem.ExitCode;
import holdfast.base.problem.Problem;
import holdfast.base.problem.Problems;
import holdfast.base.problem.ProblemsException;
import holdfast.base.problem.SourceLocation;
import holdfast.base.text.Plural;
import holdfast.base.yaml.TextFile;
import holdfast.checks.TemplatesIndex;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.baseline.BaselineFile;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Printer;
import holdfast.cli.options.IgnoredFiles;
import holdfast.cli.settings.CheckDirectories;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.inventory.Inventory;
import holdfast.inventory.OfflineInventory;
import holdfast.inventory.ansible.AnsibleConfig;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Checks all files of a project with their usual readers. Trust makes no difference, because nothing is run. */
@Command(
        name = "validate",
        sortOptions = false,
        description = "Check the project's files for errors, without contacting a node.",
        exitCodeList = {"0:no error was found", "2:a file has an error, or is ignored"},
        footer = {
            "",
            "It needs no key and no trust, writes nothing, and runs no program that the project names. It lists what it therefore could not check.",
            "",
            "Examples:",
            "  holdfast validate",
            "  holdfast validate -i fleet.yml --policy policy.yml"
        })
public final class ValidateCommand implements Callable<Integer> {

    @Option(
            names = {"-i", "--inventory"},
            paramLabel = "SOURCE",
            description = "Inventory file or directory, in place of the project's (repeatable)")
    @NotRepeated
    private List<String> sources = new ArrayList<>();

    @Option(
            names = "--policy",
            paramLabel = "FILE",
            description = "Policy file, in place of the project's (repeatable)")
    @NotRepeated
    private List<Path> policyOption = new ArrayList<>();

    @Option(
            names = {"-e", "--extra-vars"},
            paramLabel = "VARS",
            description = "Variables as key=value or @FILE; they override the inventory (repeatable)")
    @NotRepeated
    private List<String> extraVars = new ArrayList<>();

    @Option(
            names = "--checks-dir",
            paramLabel = "DIR",
            description = "Also validate the check and framework files in DIR (repeatable)")
    @NotRepeated
    private List<Path> checksOption = new ArrayList<>();

    @Option(names = "--templates", paramLabel = "DIR", description = "Directory of custom templates")
    @NotRepeated
    private @Nullable Path templatesOption;

    @Option(names = "--no-ansible-config", description = "Ignore ansible.cfg and the ANSIBLE_… environment variables")
    @NotRepeated
    private boolean noAnsibleConfig;

    private final Environment environment;
    private final ValidationResult result = new ValidationResult();

    ValidateCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        ProjectSettings project = new ProjectSettings(result);
        List<Path> policyFiles = project.files(SettingKey.POLICY, policyOption);
        boolean hasIgnoredFiles = reportIgnoredFiles(project.settings(), policyFiles);
        Policies policies = Policies.read(policyFiles, result.errors);
        OfflineInventory inventory = inventory(project, policies, hasIgnoredFiles);
        ProjectChecks checks = new ProjectChecks(
                checkDirectories(project), environment.builtInChecks().get(), result);
        if (!hasIgnoredFiles) {
            // Otherwise the command that was advised for the whole directory would be repeated for each file.
            checks.requireSafe(project.settings());
        }
        checks.validateWith(distinctPolicies(policies, inventory));
        validateReferences(policyFiles, policies, inventory, checks);
        int templates = validateTemplates(project);

        Notices notices = new Notices(environment, false);
        project.files(SettingKey.BASELINE, List.of()).forEach(file -> validateBaseline(file, notices));
        project.settings().notices(List.of()).forEach(notices);
        inventory.notices().forEach(notices);
        return finish(List.of(
                Plural.count(inventory.fleet().size(), "host"),
                Plural.count(policyFiles.size(), "policy file"),
                Plural.count(checks.count(), "custom check"),
                Plural.count(templates, "template")));
    }

    /** An empty file is no error, because the first approval of a project can start from one. */
    private void validateBaseline(Path file, Notices notices) {
        result.attempt(() -> BaselineFile.read(file))
                .filter(baseline -> baseline.content().isEmpty() && Files.exists(file))
                .ifPresent(empty -> notices.accept(empty.describeAbsence() + "; " + empty.adviceForAbsence()));
    }

    private boolean reportIgnoredFiles(Settings settings, List<Path> policyFiles) {
        Map<Path, String> ignored = IgnoredFiles.of(settings, !noAnsibleConfig);
        // An inventory or a policy can have the name of the settings file.
        List<String> inputs = new ArrayList<>(sources);
        policyFiles.forEach(file -> inputs.add(file.toString()));
        inputs.forEach(
                input -> ignored.remove(Path.of(Settings.real(List.of(input)).getFirst())));
        ignored.forEach(
                (file, why) -> result.errors.add(SourceLocation.in(file.toString()), "the file is ignored: " + why));
        return !ignored.isEmpty();
    }

    private OfflineInventory inventory(ProjectSettings project, Policies policies, boolean hasIgnoredFiles) {
        Path here = Path.of("").toAbsolutePath();
        AnsibleConfig ansible = noAnsibleConfig ? AnsibleConfig.NONE : ansibleConfig(here);
        Optional<Path> playbooks = ansible.file().map(Path::getParent).filter(here::equals);
        // As in other commands, a local ansible.cfg takes precedence over the user's settings.
        boolean isNamedHere = playbooks.isPresent() && !ansible.inventory().isEmpty();
        Optional<Setting> named = project.settings()
                .get(SettingKey.INVENTORY)
                .filter(setting -> setting.level() != Setting.Level.USER || !isNamedHere);
        List<String> chosen = sources.isEmpty() ? named.map(Setting::values).orElse(ansible.inventory()) : sources;
        if (chosen.isEmpty() && project.isComplete() && !hasIgnoredFiles) {
            result.errors.add(
                    SourceLocation.in("--inventory"),
                    "no inventory specified; change to your project's directory, or use -i FILE");
        } else if (chosen.isEmpty() || !project.isComplete()) {
            result.unchecked.add(SourceLocation.in("settings"), "any file that an invalid or ignored setting names");
        }
        boolean isOfSettings = named.filter(
                        setting -> Settings.real(setting.values()).equals(Settings.real(chosen)))
                .isPresent();
        Optional<Inventory.Limit> limit = project.settings()
                .get(SettingKey.LIMIT)
                .filter(setting ->
                        isOfSettings && setting.level() == named.orElseThrow().level())
                .map(setting -> new Inventory.Limit(setting.value(), setting.source()));
        OfflineInventory inventory = new OfflineInventory(chosen, extraVars, limit, policies, ansible, playbooks);
        // A file that a setting names in vain has been reported at that setting.
        List<String> missing = named.map(Setting::missing).orElse(List.of());
        inventory.errors().stream()
                .filter(error -> !missing.contains(error.where().file()))
                .forEach(result.errors::add);
        inventory.unchecked().forEach(result.unchecked::add);
        return inventory;
    }

    private AnsibleConfig ansibleConfig(Path here) {
        Path home = Path.of(System.getProperty("user.home", "/"));
        Optional<Path> file = AnsibleConfig.find(here, home, ValidateCommand::ansibleVariable, skipped -> {});
        return AnsibleConfig.read(file, here, home, ValidateCommand::ansibleVariable, result.errors);
    }

    /** A path in {@code ansible.cfg} can refer to any variable, and an error would print its value. */
    private static Optional<String> ansibleVariable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> name.matches("HOME|PWD|ANSIBLE_.*"));
    }

    private List<Path> checkDirectories(ProjectSettings project) {
        List<Path> directories = new ArrayList<>(project.files(SettingKey.CHECKS_DIR, checksOption));
        Stream.concat(
                        CheckDirectories.ofUser(project.settings()).stream(),
                        Stream.of(CheckDirectories.ofProject(project.settings())))
                .filter(Files::exists)
                .forEach(directories::add);
        return directories;
    }

    /** An override counts even if its hosts could not be read. */
    private static Set<Policy> distinctPolicies(Policies policies, OfflineInventory inventory) {
        Set<Policy> distinct = new LinkedHashSet<>();
        inventory.fleet().forEach(host -> distinct.add(host.policy()));
        if (!inventory.hasAllHosts()) {
            distinct.add(policies.base());
            policies.overridden()
                    .forEach(name ->
                            distinct.add(policies.forHost(name, List.of()).base()));
        }
        return distinct;
    }

    private void validateReferences(
            List<Path> policyFiles, Policies policies, OfflineInventory inventory, ProjectChecks checks) {
        LocalDate today = LocalDate.ofInstant(environment.now(), ZoneOffset.UTC);
        PolicyReferences references = new PolicyReferences(checks, inventory, today, result);
        // A policy does not keep the locations of its values.
        Problems reported = new Problems();
        for (Path file : policyFiles) {
            TextFile.read(file, reported)
                    .flatMap(text -> TextFile.parse(file, text, reported))
                    .ifPresent(references::validate);
        }
        inventory.policyMaps().forEach(references::validate);
        policies.overrides().forEach(references::validate);
    }

    private int validateTemplates(ProjectSettings project) {
        Optional<Path> directory = Optional.ofNullable(templatesOption)
                .or(() ->
                        project.files(SettingKey.TEMPLATES, List.of()).stream().findFirst());
        return result.attempt(() -> TemplatesIndex.load(directory).customNames().size())
                .orElse(0);
    }

    private int finish(List<String> checked) {
        Printer out = environment.terminal().out();
        for (Problem gap : ValidationResult.forDisplay(result.unchecked)) {
            out.line("not checked: %s", gap);
        }
        out.line(
                "not checked: SSH configuration, keys, logins, the commands of checks and fixes, and the subjects of waivers, which need a node");
        if (!result.errors.isEmpty()) {
            throw new ProblemsException(ValidationResult.forDisplay(result.errors));
        }
        out.line("No errors in %s", String.join(", ", checked));
        return ExitCode.OK;
    }
}
