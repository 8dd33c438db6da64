package holdfast.cli.schedule;

import holdfast.audit.check.CheckRegistry;
import holdfast.base.problem.Problems;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.base.text.UnitArgument;
import holdfast.cli.arguments.Argument;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.arguments.DeclaredOption;
import holdfast.cli.arguments.FileUse;
import holdfast.cli.arguments.ValueKind;
import holdfast.cli.console.Commands;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.UsageError;
import holdfast.cli.notify.NotifyOptions;
import holdfast.cli.notify.SummaryOption;
import holdfast.cli.options.AnsibleOptions;
import holdfast.cli.options.CheckFiles;
import holdfast.cli.options.CheckSelection;
import holdfast.cli.options.CheckSources;
import holdfast.cli.options.Connections;
import holdfast.cli.options.Credentials;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.options.ReportFile;
import holdfast.cli.options.RunOptions;
import holdfast.cli.options.SshOptionGroup;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.options.VulnerabilityOptions;
import holdfast.cli.scan.ScanCommand;
import holdfast.cli.scan.SinceOptions;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.Login;
import holdfast.output.schedule.Schedule;
import holdfast.remote.node.ProjectKeyFile;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * The arguments of an unattended scan: parsed like those of {@code scan}, with absolute paths, and without anything
 * that would prompt.
 */
record ScanArguments(List<ScanArguments.Word> words) {

    private static final String CREDENTIAL = "%d/";
    private static final String COMMAND = "command=";
    private static final Word VAULT_PASSWORD = new Word.Credential("", Credentials.VAULT_PASSWORD);

    /** The settings that a scan takes only if it is that of a project. */
    static final List<SettingKey> PROJECT_SETTINGS = List.of(SettingKey.PRIVATE_KEY, SettingKey.STORE);

    ScanArguments {
        words = List.copyOf(words);
    }

    /** One word of the command line. */
    sealed interface Word {

        /** A literal argument. */
        record Text(String text) implements Word {}

        /** An absolute file path with a prefix, such as {@code html=}. */
        record Named(FileUse use, String before, Path file) implements Word {}

        /** The shell command of a notification channel. It reaches a schedule only through a file. */
        record Command(String text) implements Word {}

        /** A credential path with a prefix. */
        record Credential(String before, String id) implements Word {}
    }

    /**
     * Parses the arguments after {@code --}.
     *
     * @throws UsageError if {@code scan} would reject them or they would cause a prompt
     */
    static ScanArguments of(Environment environment, List<String> given) {
        List<String> words =
                !given.isEmpty() && given.getFirst().equals("scan") ? given.subList(1, given.size()) : given;
        if (words.isEmpty()) {
            throw new UsageError(
                    "missing scan arguments; add them after --, for example: -- -i /etc/holdfast/fleet.yml");
        }
        return withSettings(environment, words);
    }

    /** Returns the scan that {@code holdfast scan} runs in this directory, with these additional arguments. */
    static ScanArguments ofProject(Environment environment, List<String> more) {
        Settings settings = Settings.ofProcess();
        List<String> words = new ArrayList<>(more);
        for (SettingKey key : PROJECT_SETTINGS) {
            settings.get(key).ifPresent(setting -> words.addAll(List.of(key.option(), setting.value())));
        }
        return withSettings(environment, words);
    }

    private static ScanArguments withSettings(Environment environment, List<String> words) {
        ParseResult parsed = parse(environment, words);
        if (parsed.isUsageHelpRequested() || parsed.isVersionHelpRequested()) {
            throw new UsageError(
                    "a scan with --help or --version cannot be scheduled; for help on schedule, put --help before --");
        }
        List<Word> all = new ArrayList<>();
        Arguments typed = Arguments.parse(parsed.commandSpec(), words);
        for (OptionSpec option : new LinkedHashSet<>(parsed.matchedOptions())) {
            for (Argument argument : typed.only(option.longestName()).all()) {
                add(all, argument, option.arity().min() == 0);
            }
        }
        // The timer might find a different Ansible configuration than the one found here.
        InventoryLoader inventory = mixin(parsed, "inventory", InventoryLoader.class);
        AnsibleOptions ansible = inventory.options.ansible;
        // A timer does not read the user's settings, so make the effective ones explicit.
        Settings settings = parsed.hasMatchedOption(SettingKey.NOTIFY.option())
                ? Settings.ofProcess()
                : Settings.notifyingAbout(inventory.options.sources);
        for (SettingKey key : copiedSettings(parsed.hasMatchedOption(SettingKey.NOTIFY.option())
                || settings.get(SettingKey.NOTIFY).isPresent())) {
            boolean isReplaced = (key == SettingKey.VULNERABILITY_DATA || key == SettingKey.VULNERABILITY_DOWNLOAD)
                    ? mixin(parsed, "vulnerabilities", VulnerabilityOptions.class)
                            .isGiven()
                    : parsed.hasMatchedOption(key.option());
            // The host keys are those of the inventory's project, which is known below.
            if (!isReplaced && key != SettingKey.KNOWN_HOSTS) {
                settings.get(key).ifPresent(setting -> add(all, parsed, setting));
            }
        }
        if (!parsed.hasMatchedOption(SettingKey.POLICY.option())
                && settings.get(SettingKey.POLICY)
                        .filter(setting -> !setting.trusted())
                        .isPresent()) {
            all.add(new Word.Text("--untrusted-policy"));
        }
        List<Path> given = parsed.matchedOptionValue(SettingKey.CHECKS_DIR.option(), List.<Path>of());
        for (Path directory : CheckSources.directories(settings, given)) {
            Word word = file(FileUse.CHECKS, "", directory.toString());
            if (!all.contains(word)) {
                all.add(new Word.Text(SettingKey.CHECKS_DIR.option()));
                all.add(word);
            }
        }
        Optional<Setting> named = inventory.inventory(settings);
        if (named.isPresent() && !named.get().trusted()) {
            throw new UsageError(
                    "the inventory is set in %s, which is not trusted; specify it with -i after --, or trust the directory with holdfast config --trust"
                            .formatted(named.get().source()));
        }
        if (named.isPresent()) {
            add(all, parsed, named.get());
        } else if (inventory.options.sources.isEmpty()) {
            // ANSIBLE_INVENTORY is not set for the timer.
            ansible.configuration().inventory().forEach(source -> {
                all.add(new Word.Text("-i"));
                all.add(file(FileUse.INVENTORY, "", source));
            });
        }
        List<String> sources = named.map(Setting::values).orElse(inventory.options.sources);
        for (SettingKey key : List.of(SettingKey.SERIES, SettingKey.PROJECT_NAME, SettingKey.USER)) {
            Word option = new Word.Text(declared(parsed, key).name());
            Settings.ofInventory(sources, key)
                    .filter(value -> !all.contains(option))
                    .ifPresent(value -> all.addAll(List.of(option, new Word.Text(value))));
        }
        if (!parsed.hasMatchedOption(SettingKey.BASELINE.option())) {
            DeclaredOption option = declared(parsed, SettingKey.BASELINE);
            Settings.ofInventory(sources, SettingKey.BASELINE)
                    .ifPresent(file -> all.addAll(List.of(new Word.Text(option.name()), word(option, file))));
        }
        for (ProjectKeyFile keys : Settings.hostKeysOf(sources)) {
            String name = keys.isTrusted() ? SettingKey.KNOWN_HOSTS.option() : SshOptionGroup.UNTRUSTED_KNOWN_HOSTS;
            if (!parsed.hasMatchedOption(name)) {
                DeclaredOption option = DeclaredOption.of(parsed.commandSpec().findOption(name));
                all.addAll(List.of(new Word.Text(name), word(option, keys.path().toString())));
            }
        }
        boolean usesSudo = Settings.requestsSudo(sources)
                || settings.get(SettingKey.BECOME).filter(Setting::isOn).isPresent();
        if (usesSudo && !parsed.hasMatchedOption(SettingKey.BECOME.option())) {
            all.add(new Word.Text("-b"));
        }
        if (!parsed.hasMatchedOption(SettingKey.LIMIT.option())) {
            Settings.limitOf(sources.isEmpty() ? ansible.configuration().inventory() : sources)
                    .ifPresent(limit -> add(all, parsed, limit));
        }
        if (ansible.config == null && !ansible.noConfig) {
            ansible.dependenciesOfLoadedInventory().configFile().ifPresent(found -> {
                all.add(new Word.Text("--ansible-config"));
                all.add(file(FileUse.CONFIGURATION, "", found.toString()));
            });
        }
        return new ScanArguments(all);
    }

    /** Returns a copy that reads the vault password and the sudo password from their credentials, if there are any. */
    ScanArguments withPasswords(List<Schedule.Credential> credentials) {
        List<Word> all = new ArrayList<>(words);
        if (!has("-K") && credentials.stream().anyMatch(one -> one.id().equals(Credentials.SUDO_PASSWORD))) {
            all.add(new Word.Text("-K"));
        }
        if (!all.contains(VAULT_PASSWORD)
                && credentials.stream().anyMatch(one -> one.id().equals(Credentials.VAULT_PASSWORD))) {
            all.addAll(List.of(new Word.Text("--vault-password-file"), VAULT_PASSWORD));
        }
        return new ScanArguments(all);
    }

    /** Returns a copy that runs inventory plugins with the program and configuration that were found here. */
    ScanArguments withPlugins(Requirements needs) {
        List<Word> all = new ArrayList<>(words);
        BiConsumer<String, Path> pin = (option, file) -> {
            if (!has(option)) {
                all.addAll(List.of(new Word.Text(option), file(FileUse.CONFIGURATION, "", file.toString())));
            }
        };
        needs.pluginProgram().ifPresent(program -> {
            pin.accept("--plugin-program", program);
            needs.ansibleConfig().ifPresent(file -> pin.accept("--ansible-config", file));
        });
        return new ScanArguments(all);
    }

    /** Returns the value of the scan's {@code --time-factor}. */
    int timeFactor() {
        int at = words.lastIndexOf(new Word.Text(SettingKey.TIME_FACTOR.option()));
        return at >= 0 && words.get(at + 1) instanceof Word.Text(var value) ? Integer.parseInt(value) : 1;
    }

    /** Returns the settings that every scheduled scan takes, besides the inventory. */
    static List<SettingKey> copiedSettings(boolean notifies) {
        List<SettingKey> keys = new ArrayList<>(List.of(
                SettingKey.POLICY,
                SettingKey.USER,
                SettingKey.KNOWN_HOSTS,
                SettingKey.SSH_CONFIG,
                SettingKey.PROXY_JUMP,
                SettingKey.FORKS,
                SettingKey.TIME_FACTOR,
                SettingKey.VULNERABILITY_DATA,
                SettingKey.VULNERABILITY_DOWNLOAD));
        if (notifies) {
            keys.addAll(List.of(
                    SettingKey.NOTIFY,
                    SettingKey.NOTIFY_ON,
                    SettingKey.NOTIFY_SUMMARY,
                    SettingKey.NOTIFY_SMTP,
                    SettingKey.NOTIFY_PASSWORD,
                    SettingKey.NOTIFY_FROM,
                    SettingKey.NOTIFY_SECRET,
                    SettingKey.NOTIFY_CA));
        }
        return keys;
    }

    /** Whether a unit has these values for a setting's option if it is installed now. */
    static boolean isWrittenAs(Setting setting, List<String> values) {
        if (setting.key().isSwitch()) {
            return setting.isOn() != values.isEmpty();
        }
        try {
            DeclaredOption option = declared(parse(Environment.ofProcess(), List.of()), setting.key());
            return setting.values().stream()
                    .map(value -> switch (word(option, value)) {
                        case Word.Named named -> named.before() + named.file();
                        case Word.Command(String text) -> COMMAND + text;
                        default -> value;
                    })
                    .toList()
                    .equals(values);
        } catch (UsageError e) {
            // No unit contains a value that cannot be scheduled.
            return false;
        }
    }

    private static void add(List<Word> all, Argument argument, boolean isValueOptional) {
        DeclaredOption option = argument.option();
        if (!option.isInTimer()) {
            throw refusalOf(option);
        }
        if (isValueOptional) {
            all.add(new Word.Text(
                    option.name() + argument.value().map("="::concat).orElse("")));
        } else {
            all.addAll(List.of(
                    new Word.Text(option.name()), word(option, argument.value().orElseThrow())));
        }
    }

    private static void add(List<Word> all, ParseResult parsed, Setting setting) {
        if (setting.key().isSwitch()) {
            all.addAll(setting.isOn() ? List.of(new Word.Text(setting.key().option())) : List.of());
            return;
        }
        DeclaredOption option = declared(parsed, setting.key());
        setting.values().forEach(value -> all.addAll(List.of(new Word.Text(option.name()), word(option, value))));
    }

    private static DeclaredOption declared(ParseResult parsed, SettingKey key) {
        return DeclaredOption.of(parsed.commandSpec().findOption(key.option()));
    }

    private static ParseResult parse(Environment environment, List<String> words) {
        CommandLine line =
                Commands.configured(new CommandLine(new ScanCommand(environment), Commands.factory(environment)));
        line.setCaseInsensitiveEnumValuesAllowed(true);
        try {
            ParseResult parsed = line.parseArgs(words.toArray(String[]::new));
            if (parsed.hasMatchedPositional(0)) {
                throw new UsageError(
                        "invalid scan arguments after --: a scheduled scan takes no HOST; select hosts with -i or -l");
            }
            mixin(parsed, "inventory", InventoryLoader.class)
                    .options
                    .ansible
                    .vault
                    .neverPrompt();
            return parsed;
        } catch (ParameterException e) {
            throw new UsageError(
                    "invalid scan arguments after --: " + Clean.line(Commands.reason(e), TextSize.SENTENCE));
        }
    }

    private static Word word(DeclaredOption option, String value) {
        if (option.kind().isSecret(value)) {
            if (option.kind() == ValueKind.CHANNEL && value.startsWith(COMMAND)) {
                return command(value.substring(COMMAND.length()).strip());
            }
            throw refusalOfSecret(option);
        }
        if (option.kind() == ValueKind.REPORT) {
            ReportFile report = ReportFile.parse(value);
            return file(
                    FileUse.REPORT, report.format().label() + "=", report.file().toString());
        }
        return option.kind()
                .fileIn(value)
                .map(file -> file(file.use(), file.prefix(), file.path()))
                .orElse(new Word.Text(value));
    }

    /** No message repeats the value. */
    private static UsageError refusalOfSecret(DeclaredOption option) {
        if (option.kind() != ValueKind.CHANNEL) {
            return new UsageError(
                    "%1$s appears to contain a secret, but unit files are world-readable; put it in a file that only the scan's user can read, and use %1$s @FILE"
                            .formatted(option.name()));
        }
        return new UsageError(
                "webhook URLs often contain secrets, and unit files are world-readable; put the URL in a file and use --notify webhook=@FILE");
    }

    private static Word command(String text) {
        String program = text.split("\\s", 2)[0];
        // A first word with an equals sign sets a variable, perhaps to a secret URL.
        if (program.contains("/") && !program.startsWith("/") && !program.contains("=")) {
            throw new UsageError(
                    "--notify command=%s is a relative path, but the scheduled scan runs in another directory; use an absolute path"
                            .formatted(program));
        }
        return new Word.Command(text);
    }

    private static UsageError refusalOf(DeclaredOption option) {
        if (option.isNamed("--ask-pass")) {
            return new UsageError("a scheduled scan cannot prompt for a password (-k); use an SSH key");
        }
        if (option.isNamed("--ask-vault-pass") || option.isNamed("--vault-id")) {
            return new UsageError(
                    "a scheduled scan takes the vault password from a file; replace --ask-vault-pass and --vault-id with --credential %s=FILE before the --, or --encrypted-credential for a system unit"
                            .formatted(Credentials.VAULT_PASSWORD));
        }
        return new UsageError("a scheduled scan cannot use %s; omit it".formatted(option.name()));
    }

    private static Word file(FileUse use, String before, String value) {
        if (value.startsWith(CREDENTIAL)) {
            return new Word.Credential(before, value.substring(CREDENTIAL.length()));
        }
        try {
            return new Word.Named(use, before, Path.of(value).toAbsolutePath().normalize());
        } catch (InvalidPathException e) {
            throw new UsageError("'%s' is not a valid path".formatted(Clean.line(value, TextSize.VALUE)));
        }
    }

    // ------------------------------------------------------------------ derived values

    /** Returns the arguments for a unit file. */
    List<UnitArgument> forUnit() {
        return mapped(Word.Named::file);
    }

    /**
     * Returns the arguments with their file paths mapped.
     *
     * @throws IllegalArgumentException for an argument that a unit cannot contain
     */
    List<UnitArgument> mapped(Function<Word.Named, Path> names) {
        return words.stream()
                .map(word -> switch (word) {
                    case Word.Text(String text) -> new UnitArgument(text);
                    case Word.Named named -> new UnitArgument(named.before() + names.apply(named));
                    case Word.Credential(String before, String id) -> new UnitArgument(before, Optional.of(id));
                    case Word.Command ignored -> throw new IllegalStateException("a command has no file yet");
                })
                .toList();
    }

    /** Returns the commands of the notification channels. */
    List<String> commands() {
        return words.stream()
                .flatMap(word -> word instanceof Word.Command(String text) ? Stream.of(text) : Stream.empty())
                .distinct()
                .toList();
    }

    /** Returns a copy with another word in place of each command. */
    ScanArguments withCommands(Function<String, Word> replacement) {
        return new ScanArguments(words.stream()
                .map(word -> word instanceof Word.Command(String text) ? replacement.apply(text) : word)
                .toList());
    }

    /** Returns a copy that names each check file instead of its directory. */
    ScanArguments withSingleCheckFiles() {
        List<Word> all = new ArrayList<>();
        for (Word word : words) {
            if (word instanceof Word.Named named && named.use() == FileUse.CHECKS) {
                all.removeLast();
            } else {
                all.add(word);
            }
        }
        for (Path file : checkFiles()) {
            all.add(new Word.Text(SettingKey.CHECKS_DIR.option()));
            all.add(new Word.Named(FileUse.CHECKS, "", file));
        }
        return new ScanArguments(all);
    }

    /** Returns the check files that the scan would load now. */
    List<Path> checkFiles() {
        return new CheckFiles(
                        files().stream()
                                .filter(file -> file.use() == FileUse.CHECKS)
                                .map(Word.Named::file)
                                .toList(),
                        new Problems())
                .files();
    }

    /** Returns the files that the arguments refer to. */
    List<Word.Named> files() {
        return words.stream()
                .filter(Word.Named.class::isInstance)
                .map(Word.Named.class::cast)
                .toList();
    }

    /** Returns the source files of the credentials that the arguments refer to. */
    List<Path> credentialFiles(List<Schedule.Credential> credentials) {
        return credentials.stream()
                .filter(one -> words.stream()
                        .anyMatch(word -> word instanceof Word.Credential used
                                && used.id().equals(one.id())))
                .map(Schedule.Credential::file)
                .toList();
    }

    /** Whether the arguments include an option. */
    boolean has(String option) {
        return words.contains(new Word.Text(option));
    }

    /** Whether the arguments specify an SSH configuration. */
    boolean hasConfiguration() {
        return has("-F");
    }

    /**
     * Validates the arguments as {@code scan} does before connecting, and rejects any that would prompt.
     *
     * @param credentials the service's credentials
     * @return the additional requirements of the selected hosts
     * @throws UsageError for the first error
     * @throws holdfast.base.problem.ProblemsException for errors in the inventory and policy
     */
    Requirements check(Environment environment, List<Schedule.Credential> credentials) {
        if (has("-K") && credentials.stream().noneMatch(one -> one.id().equals(Credentials.SUDO_PASSWORD))) {
            throw new UsageError(
                    "a scheduled scan cannot prompt for the sudo password (-K); pass it with --credential %s=FILE, or --encrypted-credential for a system unit, or use -b with passwordless sudo"
                            .formatted(Credentials.SUDO_PASSWORD));
        }
        for (Word word : words) {
            if (word instanceof Word.Credential(String before, String id)
                    && credentials.stream().noneMatch(one -> one.id().equals(id))) {
                throw new UsageError("%s%%d/%s: no such credential; add --credential %s=FILE"
                        .formatted(before, Clean.line(id, TextSize.NAME), Clean.line(id, TextSize.NAME)));
            }
        }
        ParseResult parsed = parse(environment, forValidation(credentials));
        RunOptions options = mixin(parsed, "options", RunOptions.class);
        options.validate();
        SinceOptions since = mixin(parsed, "since", SinceOptions.class);
        since.validate();
        mixin(parsed, "ssh", Connections.class).options.validate();
        CheckSources sources = mixin(parsed, "sources", CheckSources.class);
        CheckRegistry available = sources.load(mixin(parsed, "vulnerabilities", VulnerabilityOptions.class));
        NotifyOptions notify = mixin(parsed, "notify", NotifyOptions.class);
        notify.channels();
        mixin(parsed, "summary", SummaryOption.class).validate(notify);
        StoreOptions store = mixin(parsed, "store", StoreOptions.class);
        if (!store.none()) {
            store.address();
        } else if (since.since != null || notify.isConfigured()) {
            throw new UsageError("--since and --notify require earlier runs, but --store none disables the history");
        }
        InventoryLoader inventory = mixin(parsed, "inventory", InventoryLoader.class);
        Inventory loaded = inventory.load();
        List<Host> hosts = inventory.select(loaded);
        Notices notices = new Notices(environment, false);
        CheckSelection selection = mixin(parsed, "selection", CheckSelection.class);
        selection.checks(selection.withFrameworks(available, hosts, sources));
        sources.ignored(inventory.options.sources).forEach(notices);
        sources.validate(hosts, notices);
        AnsibleOptions.Dependencies ansible = inventory.options.ansible.dependenciesOfLoadedInventory();
        Set<String> variables = new LinkedHashSet<>(ansible.variables());
        if (has("--vault-password-file")) {
            variables.remove("ANSIBLE_VAULT_PASSWORD_FILE");
        }
        boolean isOnlyLocal =
                hosts.stream().allMatch(host -> host.target(Login.NONE).local());
        return new Requirements(
                ScanInputs.of(this, new Parsed(parsed), hosts, notices),
                variables,
                ansible.pluginProgram(),
                ansible.configFile(),
                isOnlyLocal);
    }

    /** Returns the scan's command, parsed for use in this process. */
    Parsed parsed(Environment environment, List<Schedule.Credential> credentials) {
        return new Parsed(parse(environment, forValidation(credentials)));
    }

    /** The option groups of a scan. */
    record Parsed(ParseResult result) {
        InventoryLoader inventory() {
            return mixin(result, "inventory", InventoryLoader.class);
        }

        Connections ssh() {
            return mixin(result, "ssh", Connections.class);
        }

        StoreOptions store() {
            return mixin(result, "store", StoreOptions.class);
        }

        boolean comparesWithApproved() {
            return "approved".equals(mixin(result, "since", SinceOptions.class).since);
        }

        /** Runs the scan in this process, without its next-step hint. */
        int run() throws InterruptedException {
            result.commandSpec().findOption("--called-as").setValue("");
            return ((ScanCommand) result.commandSpec().userObject()).call();
        }
    }

    /**
     * Requirements of a scan that its arguments do not mention.
     *
     * @param inputs the files among them
     * @param variables environment variables, which a timer does not have
     * @param pluginProgram the {@code ansible-inventory} for the inventory's plugins
     * @param ansibleConfig the file that it reads
     * @param isOnlyLocal whether every selected host has a local connection
     */
    record Requirements(
            ScanInputs inputs,
            Set<String> variables,
            Optional<Path> pluginProgram,
            Optional<Path> ansibleConfig,
            boolean isOnlyLocal) {
        Requirements {

            variables = Set.copyOf(variables);
        }
    }

    /**
     * Returns the arguments for local validation. Credentials are replaced by their source files, or omitted if
     * encrypted.
     */
    private List<String> forValidation(List<Schedule.Credential> credentials) {
        List<String> forValidation = new ArrayList<>();
        for (Word word : words) {
            switch (word) {
                case Word.Text(String text) -> forValidation.add(text);
                case Word.Command(String text) -> forValidation.add(COMMAND + text);
                case Word.Named named -> forValidation.add(named.before() + named.file());
                case Word.Credential(String before, String id) -> {
                    Optional<Path> plain = credentials.stream()
                            .filter(one -> one.id().equals(id) && !one.encrypted())
                            .map(Schedule.Credential::file)
                            .filter(Files::isReadable)
                            .findFirst();
                    if (plain.isPresent()) {
                        forValidation.add(before + plain.get());
                    } else {
                        forValidation.removeLast();
                    }
                }
            }
        }
        return forValidation;
    }

    private static <T> T mixin(ParseResult parsed, String name, Class<T> type) {
        return Optional.ofNullable(parsed.commandSpec().mixins().get(name))
                .map(CommandLine.Model.CommandSpec::userObject)
                .filter(type::isInstance)
                .map(type::cast)
                .orElseThrow(() -> new IllegalStateException("scan has no option group named " + name));
    }
}
