package holdfast.cli.schedule;

import holdfast.cli.console.Commands;
import holdfast.cli.console.Environment;
import holdfast.cli.console.UsageError;
import holdfast.cli.notify.NotifyOptions;
import holdfast.cli.options.AnsibleOptions;
import holdfast.cli.options.CheckSelection;
import holdfast.cli.options.Credentials;
import holdfast.cli.options.InventoryOptions;
import holdfast.cli.options.RunOptions;
import holdfast.cli.options.SshOptionGroup;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.scan.ScanCommand;
import holdfast.cli.scan.SinceOptions;
import holdfast.cli.settings.Key;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.Settings;
import holdfast.inventory.Inventory;
import holdfast.inventory.Login;
import holdfast.schedule.Schedule;
import holdfast.text.Clean;
import holdfast.text.UnitArgument;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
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
    private static final Pattern FAILED = Pattern.compile("@[0-9A-Za-z][0-9A-Za-z-]{0,63}\\.failed");

    ScanArguments {
        words = List.copyOf(words);
    }

    /** How the scan uses a file. */
    enum FileUse {
        /** An input without secrets. */
        CONFIGURATION,
        /** An input without secrets that may have group_vars and host_vars next to it. */
        INVENTORY,
        /** An input that no other user should read. */
        SECRET,
        /** An output. */
        REPORT,
        /** The history database, which is read and written. */
        STORE
    }

    /** One command-line argument. */
    sealed interface Word {

        /** A literal argument. */
        record Text(String text) implements Word {}

        /** An absolute file path with a prefix, such as {@code html=}. */
        record Named(FileUse use, String before, Path file) implements Word {}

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
        ParseResult parsed = parse(environment, words);
        if (parsed.isUsageHelpRequested() || parsed.isVersionHelpRequested()) {
            throw new UsageError(
                    "a scan with --help or --version cannot be scheduled; for help on schedule, put --help before --");
        }
        List<Word> all = new ArrayList<>();
        for (OptionSpec option : new LinkedHashSet<>(parsed.matchedOptions())) {
            add(all, option);
        }
        // The timer might find a different Ansible configuration than the one found here.
        InventoryOptions inventory = mixin(parsed, "inventory", InventoryOptions.class);
        AnsibleOptions ansible = inventory.ansible;
        // A timer does not read the user's settings, so make the effective ones explicit.
        Settings settings = Settings.ofProcess();
        List<Key> wanted = new ArrayList<>(List.of(Key.POLICY, Key.SSH_CONFIG, Key.FORKS));
        if (parsed.hasMatchedOption(Key.NOTIFY.option())
                || settings.get(Key.NOTIFY).isPresent()) {
            wanted.addAll(List.of(
                    Key.NOTIFY,
                    Key.NOTIFY_ON,
                    Key.NOTIFY_SMTP,
                    Key.NOTIFY_PASSWORD,
                    Key.NOTIFY_FROM,
                    Key.NOTIFY_SECRET,
                    Key.NOTIFY_CA));
        }
        for (Key key : wanted) {
            if (!parsed.hasMatchedOption(key.option())) {
                settings.get(key).ifPresent(setting -> add(all, parsed, setting));
            }
        }
        Optional<Setting> named = inventory.inventory(settings);
        if (named.isPresent() && !named.get().trusted()) {
            throw new UsageError(
                    "the inventory is set in %s, which is not trusted; specify it with -i after --, or trust the directory in config.yml"
                            .formatted(named.get().source()));
        }
        if (named.isPresent()) {
            add(all, parsed, named.get());
        } else if (inventory.sources.isEmpty()) {
            // ANSIBLE_INVENTORY is not set for the timer.
            ansible.configuration().inventory().forEach(source -> {
                all.add(new Word.Text("-i"));
                all.add(file(FileUse.INVENTORY, "", source));
            });
        }
        if (ansible.config == null && !ansible.noConfig) {
            ansible.ownFile().ifPresent(found -> {
                all.add(new Word.Text("--ansible-config"));
                all.add(file(FileUse.CONFIGURATION, "", found.toString()));
            });
        }
        return new ScanArguments(all);
    }

    private static void add(List<Word> all, ParseResult parsed, Setting setting) {
        String option = setting.key().option();
        for (String value : setting.values()) {
            all.add(new Word.Text(name(parsed.commandSpec().findOption(option))));
            all.add(word(option, value));
        }
    }

    /**
     * Returns the one-letter name if there is one, else the name shown in the help. Shorter long names are aliases from
     * other tools.
     */
    private static String name(OptionSpec option) {
        return option.shortestName().startsWith("--") ? option.longestName() : option.shortestName();
    }

    private static ParseResult parse(Environment environment, List<String> words) {
        CommandLine line =
                Commands.literal(new CommandLine(new ScanCommand(environment), Commands.factory(environment)));
        line.setCaseInsensitiveEnumValuesAllowed(true);
        try {
            return line.parseArgs(words.toArray(String[]::new));
        } catch (ParameterException e) {
            throw new UsageError("invalid scan arguments after --: " + Clean.line(Commands.reason(e), 400));
        }
    }

    private static void add(List<Word> all, OptionSpec option) {
        String name = name(option);
        List<String> values = option.originalStringValues();
        if (option.longestName().equals("--called-as")) {
            return;
        }
        if (option.typeInfo().isBoolean() || option.typeInfo().isArray()) {
            int times = option.getValue() instanceof boolean[] each
                    ? each.length
                    : Boolean.FALSE.equals(option.getValue()) ? 0 : 1;
            all.addAll(Collections.nCopies(times, new Word.Text(name)));
        } else if (option.arity().min() == 0) {
            values.forEach(value -> all.add(new Word.Text(value.isEmpty() ? name : name + "=" + value)));
        } else {
            for (String value : values) {
                all.add(new Word.Text(name));
                all.add(word(option.longestName(), value));
            }
        }
    }

    private static Word word(String option, String value) {
        return switch (option) {
            case "--inventory" -> value.contains(",") ? new Word.Text(value) : file(FileUse.INVENTORY, "", value);
            case "--policy", "--ssh-config", "--notify-ca", "--ansible-config" ->
                file(FileUse.CONFIGURATION, "", value);
            case "--private-key", "--notify-secret", "--notify-password", "--vault-password-file" ->
                file(FileUse.SECRET, "", value);
            case "--extra-vars" -> variables(value);
            case "--limit" ->
                value.startsWith("@") && !FAILED.matcher(value).matches()
                        ? file(FileUse.CONFIGURATION, "@", value.substring(1))
                        : new Word.Text(value);
            case "--since" ->
                value.contains("/") || value.endsWith(".json")
                        ? file(FileUse.CONFIGURATION, "", value)
                        : new Word.Text(value);
            case "--store" ->
                value.startsWith("jdbc:") || value.equals("none")
                        ? new Word.Text(value)
                        : file(FileUse.STORE, "", value);
            case "--report" -> {
                RunOptions.ReportFile report = RunOptions.named(value);
                yield file(
                        FileUse.REPORT,
                        report.format().label() + "=",
                        report.file().toString());
            }
            case "--notify" -> notice(value);
            default -> new Word.Text(value);
        };
    }

    private static Word variables(String value) {
        if (value.startsWith("@")) {
            return file(FileUse.CONFIGURATION, "@", value.substring(1));
        }
        if (RunOptions.SECRET.matcher(value).find()) {
            // Do not echo the value.
            throw new UsageError(
                    "-e appears to contain a secret, but unit files are world-readable; put it in a file that only the scan's user can read, and use -e @FILE");
        }
        return new Word.Text(value);
    }

    private static Word notice(String value) {
        if (value.startsWith("webhook=@")) {
            return file(FileUse.SECRET, "webhook=@", value.substring("webhook=@".length()));
        }
        if (value.startsWith("webhook=")) {
            throw new UsageError(
                    "webhook URLs often contain secrets, and unit files are world-readable; put the URL in a file and use --notify webhook=@FILE");
        }
        if (value.startsWith("command=")) {
            String program = value.substring("command=".length()).strip().split("\\s", 2)[0];
            if (program.contains("/") && !program.startsWith("/")) {
                throw new UsageError(
                        "--notify command=%s is a relative path, but the scheduled scan runs in another directory; use an absolute path"
                                .formatted(program));
            }
        }
        return new Word.Text(value);
    }

    private static Word file(FileUse use, String before, String value) {
        if (value.startsWith(CREDENTIAL)) {
            return new Word.Credential(before, value.substring(CREDENTIAL.length()));
        }
        try {
            return new Word.Named(use, before, Path.of(value).toAbsolutePath().normalize());
        } catch (InvalidPathException e) {
            throw new UsageError("'%s' is not a valid path".formatted(Clean.line(value, 200)));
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
                })
                .toList();
    }

    /** Returns the files that the arguments refer to. */
    List<Word.Named> files() {
        return words.stream()
                .filter(Word.Named.class::isInstance)
                .map(Word.Named.class::cast)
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
     * @throws holdfast.problem.ProblemsException for errors in the inventory and policy
     */
    Needs check(Environment environment, List<Schedule.Credential> credentials) {
        if (has("-k")) {
            throw new UsageError("a scheduled scan cannot prompt for a password (-k); use an SSH key");
        }
        if (has("-K") && credentials.stream().noneMatch(one -> one.id().equals(Credentials.SUDO_PASSWORD))) {
            throw new UsageError(
                    "a scheduled scan cannot prompt for the sudo password (-K); pass it with --encrypted-credential %s=FILE, or use -b with passwordless sudo"
                            .formatted(Credentials.SUDO_PASSWORD));
        }
        for (Word word : words) {
            if (word instanceof Word.Credential(String before, String id)
                    && credentials.stream().noneMatch(one -> one.id().equals(id))) {
                throw new UsageError("%s%%d/%s: no such credential; add --credential %s=FILE"
                        .formatted(before, Clean.line(id, 60), Clean.line(id, 60)));
            }
        }
        ParseResult parsed = parse(environment, trial(credentials));
        RunOptions options = mixin(parsed, "options", RunOptions.class);
        options.validate();
        SinceOptions since = mixin(parsed, "since", SinceOptions.class);
        since.validate();
        mixin(parsed, "ssh", SshOptionGroup.class).validate();
        mixin(parsed, "selection", CheckSelection.class).checks();
        NotifyOptions notify = mixin(parsed, "notify", NotifyOptions.class);
        notify.channels();
        StoreOptions store = mixin(parsed, "store", StoreOptions.class);
        if (!store.none()) {
            store.address();
        } else if (since.since != null || notify.asked()) {
            throw new UsageError("--since and --notify require earlier runs, but --store none disables the history");
        }
        InventoryOptions inventory = mixin(parsed, "inventory", InventoryOptions.class);
        Inventory loaded = inventory.load();
        List<Path> files = inventory.select(loaded).stream()
                .map(host -> host.target(Login.NONE))
                .flatMap(target -> Stream.concat(target.privateKey().stream(), filesAmong(target.sshArguments())))
                .distinct()
                .toList();
        return new Needs(files, inventory.ansible.consulted());
    }

    /**
     * Requirements of a scan that its arguments do not mention.
     *
     * @param files keys and SSH configurations from the inventory or ansible.cfg
     * @param variables environment variables, which a timer does not have
     */
    record Needs(List<Path> files, Set<String> variables) {
        Needs {
            files = List.copyOf(files);
            variables = Set.copyOf(variables);
        }
    }

    private static Stream<Path> filesAmong(List<String> sshArguments) {
        return IntStream.range(1, sshArguments.size())
                .filter(i -> sshArguments.get(i - 1).equals("-F")
                        || sshArguments.get(i - 1).equals("-i"))
                .mapToObj(i ->
                        Path.of(sshArguments.get(i).replaceFirst("^~(?=/)", System.getProperty("user.home", "/"))));
    }

    /**
     * Returns the arguments for local validation. Credentials are replaced by their source files, or omitted if
     * encrypted.
     */
    private List<String> trial(List<Schedule.Credential> credentials) {
        List<String> trial = new ArrayList<>();
        for (Word word : words) {
            switch (word) {
                case Word.Text(String text) -> trial.add(text);
                case Word.Named named -> trial.add(named.before() + named.file());
                case Word.Credential(String before, String id) -> {
                    Optional<Path> plain = credentials.stream()
                            .filter(one -> one.id().equals(id) && !one.encrypted())
                            .map(Schedule.Credential::file)
                            .filter(Files::isReadable)
                            .findFirst();
                    if (plain.isPresent()) {
                        trial.add(before + plain.get());
                    } else {
                        trial.removeLast();
                    }
                }
            }
        }
        return trial;
    }

    private static <T> T mixin(ParseResult parsed, String name, Class<T> type) {
        return Optional.ofNullable(parsed.commandSpec().mixins().get(name))
                .map(CommandLine.Model.CommandSpec::userObject)
                .filter(type::isInstance)
                .map(type::cast)
                .orElseThrow(() -> new IllegalStateException("scan has no option group named " + name));
    }
}
