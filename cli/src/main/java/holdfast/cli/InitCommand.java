package holdfast.cli;

import holdfast.audit.result.Run;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.cli.console.Environment;
import holdfast.cli.console.LoginPrompts;
import holdfast.cli.console.Notices;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.Baseline;
import holdfast.cli.init.MailOptions;
import holdfast.cli.init.PolicyOptions;
import holdfast.cli.init.Project;
import holdfast.cli.init.Survey;
import holdfast.cli.inventory.AddressOption;
import holdfast.cli.inventory.DiscoverCommand;
import holdfast.cli.options.ColourOption;
import holdfast.cli.options.RunOptions;
import holdfast.cli.options.SshOptionGroup;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.settings.PersonalFile;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.cli.settings.Trust;
import holdfast.remote.session.TimeFactor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Creates an inventory, a policy, settings and an approved baseline run, starting from one cluster member. */
@Command(
        name = "init",
        sortOptions = false,
        description = "Set up a fleet: discover a cluster, write an inventory and a policy, and record a baseline.",
        exitCodeList = {
            "0:inventory, policy and baseline created (regardless of findings)",
            "2:usage error",
            "3:the cluster could not be read, or the first scan has unknown results"
        },
        footer = {
            "",
            "init writes fleet.yml, fleet.known_hosts, policy.yml and holdfast.yml, so that later commands in that directory need no options. A team can share these files; your own settings go into holdfast.local.yml. In a terminal, it suggests policy values based on the nodes and prompts for anything not set by an option. It changes nothing on the nodes. If it was interrupted, run it again: it keeps the existing files and continues.",
            "",
            "Examples:",
            "  holdfast init root@pve1.example.com",
            "  holdfast init root@pve1.example.com -k    # a new installation with only a password",
            "  holdfast init root@pve1.example.com --approve-access --admin-user ops --trust --yes",
            "  holdfast init ops@192.0.2.11 -b -d fleet --admin-network 203.0.113.0/24 --break-glass ops --yes"
        })
final class InitCommand implements Callable<Integer> {

    @Parameters(
            arity = "0..1",
            paramLabel = "[USER@]HOST[:PORT]",
            description = "Any cluster member: host name, address or SSH config alias")
    @Nullable
    private String member;

    @Option(
            names = {"-d", "--directory"},
            paramLabel = "DIR",
            description = "Output directory, created if missing (default: current directory)")
    @Nullable
    private Path directory;

    @Mixin
    private PolicyOptions policy = new PolicyOptions();

    @Mixin
    private MailOptions mail = new MailOptions();

    // picocli's annotation processor does not accept a negatable field of type @Nullable Boolean.
    @Option(
            names = "--trust",
            negatable = true,
            description =
                    "Add the directory to the trust setting in your config.yml, so that all settings in its holdfast.yml apply")
    void setTrust(boolean value) {
        trust = value;
    }

    private @Nullable Boolean trust;

    @Option(
            names = "--known-hosts",
            paramLabel = "FILE",
            description = "Add the verified host keys to FILE (default: ~/.ssh/known_hosts)")
    @Nullable
    private Path knownHosts;

    @Option(names = "--why", paramLabel = "TEXT", description = "Reason for approving the first run as the baseline")
    private String why = "initial baseline, created by holdfast init";

    @Option(
            names = {"-y", "--yes"},
            description = "Do not prompt; record only the values given as options")
    private boolean yes;

    @Option(names = "--force", description = "Overwrite existing files")
    private boolean force;

    @Mixin
    private AddressOption addresses = new AddressOption();

    @Mixin
    private SshOptionGroup ssh;

    @Mixin
    private StoreOptions store;

    @Mixin
    private ColourOption colours = new ColourOption();

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    private final LoginPrompts logins = new LoginPrompts();
    private final Environment environment;
    private final Terminal terminal;

    InitCommand(Environment environment) {
        this.environment = environment.with(logins);
        this.ssh = new SshOptionGroup(this.environment);
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Prompts prompts = Prompts.of(terminal, yes);
        ssh.validate();
        policy.validate();
        addresses.byNode();
        mail.validate(prompts);
        if (!store.none()) {
            // An invalid address may contain a password, which must not be written to the settings.
            store.address();
        }
        String seedHost = member != null
                ? member.strip()
                : prompts.enabled()
                        ? prompts.value("SSH address of any cluster member ([USER@]HOST)", "", InitCommand::host)
                        : "";
        host(seedHost);
        Project project = new Project(directory == null ? Path.of(".") : directory);
        project.create();
        Baseline baseline = new Baseline(store, new Notices(environment, false));
        boolean continues = !force && project.isStarted();
        boolean approved = continues
                && Files.exists(project.policy())
                && baseline.exists(List.of(project.inventory().toString()));
        String seedName = DiscoverCommand.hostOf(seedHost);
        if (approved && !project.hasHost(seedName)) {
            throw new UsageError(
                    "%s already exists and does not list %s; for another cluster, choose another directory with -d; for this cluster, use a name or address from that file"
                            .formatted(project.inventory(), seedName));
        }
        // A script can rely on the error to detect a directory that is already set up.
        boolean replace = force
                || (continues
                        && (!approved || prompts.enabled() || trust != null || !Files.exists(project.settings())));
        new OutputFile("--directory", project.policy()).check(replace);
        new OutputFile("--directory", project.inventory()).check(replace);
        // After a fix, the member's address may name a user that can no longer log in.
        int found = approved ? ExitCode.OK : continues ? discoverAgain(seedHost, project) : discover(seedHost, project);
        if (found == ExitCode.USAGE || !Files.exists(project.inventory())) {
            return found;
        }
        if (continues) {
            kept(project.inventory());
        }
        // The inventory names root, and no other user.
        ssh.user = DiscoverCommand.userOf(seedHost)
                .or(() -> Optional.ofNullable(ssh.user))
                .filter(user -> !user.equals("root"))
                .orElse(null);
        return configureAndScan(project, prompts, baseline, approved, found);
    }

    /**
     * Writes the remaining files, and scans unless a baseline is already approved.
     *
     * @param found the exit code of the discovery
     */
    private int configureAndScan(Project project, Prompts prompts, Baseline baseline, boolean approved, int found)
            throws IOException, InterruptedException {
        // Settings that were already there may come from another person.
        boolean ownSettings = !project.hasForeignSettings() && (force || !Files.exists(project.settings()));
        writeFiles(project, prompts, baseline);
        if (!Trust.covers(project.settings())
                && (trust != null ? trust : prompts.confirm(Trust.question(project.settings()), ownSettings))) {
            println(Trust.add(project.settings()));
        }
        println("");
        int scanned = approved ? ExitCode.OK : baseline(project, baseline);
        if (scanned != ExitCode.OK
                && !(scanned == ExitCode.INCOMPLETE
                        && baseline.exists(List.of(project.inventory().toString())))) {
            return scanned;
        }
        if (terminal.canPrompt() && project.dependsOnRoot()) {
            println("warning: the policy has no administrator account, so holdfast fix cannot harden SSH.");
            println("Add one to host.admins, or regenerate the files by running init with: --force --admin-user NAME");
        }
        next(project);
        return scanned == ExitCode.INCOMPLETE || found == ExitCode.INCOMPLETE ? ExitCode.INCOMPLETE : ExitCode.OK;
    }

    private static String host(String text) {
        if (text.isEmpty()) {
            throw new UsageError("specify a cluster member, for example: holdfast init root@pve1.example.com");
        }
        DiscoverCommand.validateMember(text);
        return text;
    }

    private void writeFiles(Project project, Prompts prompts, Baseline baseline)
            throws IOException, InterruptedException {
        Optional<Path> configuration = ssh.configuration();
        // SSH reads only the files of host keys that its configuration names.
        if (knownHosts != null && !isSame(knownHosts, defaultKnownHosts())) {
            if (configuration.filter(file -> isSame(file, project.sshConfig())).isEmpty()
                    && isMissing(project.sshConfig())) {
                write(project.sshConfig(), Project.sshConfigText(knownHosts, configuration));
            }
            ssh.useConfiguration(project.sshConfig());
        }
        Map<SettingKey, String> personal = new EnumMap<>(SettingKey.class);
        if (isMissing(project.policy())) {
            Survey survey = policy.needsSurvey(prompts)
                    ? Survey.of(project.inventory(), ssh, new Notices(environment, false), prompts.enabled())
                    : new Survey(List.of(), List.of());
            PolicyOptions.Chosen chosen = policy.policy(survey, prompts);
            write(project.policy(), chosen.text());
            personal.putAll(chosen.administrator()
                    .filter(name -> ssh.user == null)
                    .map(name -> Map.of(SettingKey.USER, name))
                    .orElse(Map.of()));
        }
        if (project.hasForeignSettings()) {
            println("left %s unchanged because init did not create it; set inventory and policy in that file"
                    .formatted(project.settings()));
        } else if (isMissing(project.settings())) {
            Map<SettingKey, String> settings = settings(project, baseline);
            // Mail needs an account or a relay that another machine may not have.
            personal.putAll(mail.settings(prompts));
            // The paths are those of this user.
            settings.forEach((key, value) -> {
                if (value.startsWith("/")) {
                    personal.put(key, value);
                }
            });
            settings.keySet().removeAll(personal.keySet());
            write(project.settings(), project.settingsText(settings));
        }
        Optional.ofNullable(ssh.user).ifPresent(user -> personal.put(SettingKey.USER, user));
        if (!personal.isEmpty()) {
            PersonalFile file = PersonalFile.of(project.settings());
            file.set(personal);
            println("wrote " + file.file());
        }
        project.ignorePersonalFiles().ifPresent(file -> println("wrote " + file));
    }

    private Map<SettingKey, String> settings(Project project, Baseline baseline) {
        Map<SettingKey, String> settings = new EnumMap<>(SettingKey.class);
        List<String> inventory = List.of(project.inventory().toString());
        // An inventory that has been scanned keeps its series.
        Settings.ofInventory(inventory, SettingKey.SERIES)
                .or(() -> Optional.of(project.newSeries())
                        .filter(name -> store.none() || baseline.last(inventory).isEmpty()))
                .ifPresent(name -> settings.put(SettingKey.SERIES, name));
        settings.put(SettingKey.KNOWN_HOSTS, String.valueOf(project.knownHosts().getFileName()));

        ssh.key().ifPresent(file -> settings.put(SettingKey.PRIVATE_KEY, absolute(file)));
        ssh.configuration().ifPresent(file -> settings.put(SettingKey.SSH_CONFIG, absolute(file)));
        store.arguments().stream()
                .skip(1)
                .forEach(value -> settings.put(
                        SettingKey.STORE,
                        store.none() || value.startsWith("jdbc:") ? value : absolute(Path.of(value))));
        return settings;
    }

    /** Whether a file is to be written. An existing one is kept, unless {@code --force} was given. */
    private boolean isMissing(Path file) {
        if (force || !Files.exists(file)) {
            return true;
        }
        kept(file);
        return false;
    }

    private void kept(Path file) {
        println("left %s unchanged; to regenerate it from the options and prompts, use --force".formatted(file));
    }

    private void write(Path file, String text) {
        new OutputFile("--directory", file).write(text, force);
        println("wrote " + file);
    }

    private int discover(String seedHost, Project project) throws IOException {
        List<String> words = discovery(seedHost, project);
        words.addAll(List.of("-o", project.inventory().toString()));
        if (force) {
            words.add("--force");
        }
        String before = project.inventoryText();
        int found = run(discoveryEnvironment(), words);
        // A failed discovery writes nothing, and may leave the inventory of another cluster.
        if (!project.inventoryText().equals(before)) {
            project.recordSeed(DiscoverCommand.hostOf(seedHost));
        }
        return found;
    }

    /** Adds the host keys of members that were unreachable before, and leaves the inventory as it is. */
    private int discoverAgain(String seedHost, Project project) throws IOException {
        ByteArrayOutputStream inventory = new ByteArrayOutputStream();
        int found = run(
                discoveryEnvironment().with(terminal.withOut(new PrintStream(inventory, true, StandardCharsets.UTF_8))),
                discovery(seedHost, project));
        if (project.isOtherCluster(inventory.toString(StandardCharsets.UTF_8))) {
            throw new UsageError(
                    "%s already exists and describes another cluster; choose another directory with -d, or use --force to overwrite it"
                            .formatted(project.inventory()));
        }
        return found;
    }

    /** Only the first login prompts for a host key. The keys of the other members must match the cluster's. */
    private Environment discoveryEnvironment() {
        boolean isDecided = spec.commandLine().getParseResult().hasMatchedOption("--host-keys");
        return environment.with(new LoginPrompts(
                logins.secrets(), !isDecided && Prompts.of(terminal, yes).enabled()));
    }

    private List<String> discovery(String seedHost, Project project) throws IOException {
        List<String> words =
                new ArrayList<>(List.of("inventory", "discover", seedHost, "--known-hosts", keys().toString()));
        words.addAll(List.of("--project-keys", project.knownHosts().toString()));
        words.addAll(addresses.arguments());
        words.addAll(connectionOptions());
        return words;
    }

    private static Path defaultKnownHosts() {
        return Path.of(System.getProperty("user.home", ""), ".ssh", "known_hosts");
    }

    private Path keys() throws IOException {
        if (knownHosts != null) {
            return knownHosts;
        }
        Path file = defaultKnownHosts();
        Path parent = file.getParent();
        if (parent != null
                && terminal.canPrompt()
                && Files.notExists(parent)
                && Files.isWritable(parent.resolveSibling(""))) {
            Files.createDirectory(
                    parent, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        if (parent == null || !Files.isDirectory(parent)) {
            throw new UsageError("cannot save host keys: directory %s does not exist; create it or use --known-hosts"
                    .formatted(parent));
        }
        return file;
    }

    private int baseline(Project project, Baseline baseline) {
        List<String> scan = new ArrayList<>(List.of(
                "scan",
                "-i",
                project.inventory().toString(),
                "--policy",
                project.policy().toString()));
        scan.addAll(connectionOptions());
        // The inventory has this option.
        scan.remove("-b");
        scan.addAll(store.arguments());
        // Suppress the scan's next-step hint; init prints its own.
        scan.addAll(List.of("--called-as", ""));
        int scanned = run(environment, scan);
        if (scanned == ExitCode.USAGE || scanned > ExitCode.INCOMPLETE) {
            return scanned;
        }
        println("");
        Run run = baseline.last(List.of(project.inventory().toString()))
                .orElseThrow(
                        () -> new UsageError("the scan was not stored; resolve the errors above, then run init again"));
        List<String> unreadableNodes = run.unread();
        if (!unreadableNodes.isEmpty()) {
            println("baseline not approved: %s could not be read, and a baseline must cover every node"
                    .formatted(String.join(", ", unreadableNodes)));
            println("next: resolve the errors above, then run init again to continue");
            println("  If this machine reaches a member only at another address, add: --force --address NODE=ADDRESS");
            println("  --force writes the policy and the settings again too.");
            return ExitCode.INCOMPLETE;
        }
        List<String> timedOut = Baseline.timedOut(run);
        if (!timedOut.isEmpty()) {
            println("baseline not approved: %s timed out, and would appear as drift later"
                    .formatted(Plural.list(timedOut, 5)));
            println("next: run init again to continue; " + TimeFactor.ADVICE);
            return ExitCode.INCOMPLETE;
        }
        List<String> approve = new ArrayList<>(List.of("approve", run.id(), "--why", why));
        approve.addAll(store.arguments());
        int approved = run(environment, approve);
        println("");
        if (scanned == ExitCode.INCOMPLETE) {
            println(
                    "exit code 3: the baseline has unknown results, which are listed above; approve a new scan once they are resolved");
        }
        return approved != ExitCode.OK ? approved : scanned == ExitCode.INCOMPLETE ? ExitCode.INCOMPLETE : ExitCode.OK;
    }

    private void next(Project project) {
        List<String> fix = new ArrayList<>(List.of("fix"));
        boolean trusted = Trust.covers(project.settings());
        if (!trusted) {
            ssh.configuration().ifPresent(file -> fix.addAll(List.of("-F", absolute(file))));
            fix.addAll(store.arguments());
        }
        ssh.arguments().stream().filter(word -> word.matches("-[kK]")).forEach(fix::add);
        println("next: review and apply the fixes, then schedule a nightly scan:");
        if (!isSame(project.directory(), Path.of(""))) {
            println("  cd " + Shell.word(project.directory().toString()));
        }
        println("  %s %s"
                .formatted(RunOptions.program(), fix.stream().map(Shell::word).collect(Collectors.joining(" "))));
        println("  %s schedule install".formatted(RunOptions.program()));
    }

    private static String absolute(Path file) {
        return file.toAbsolutePath().normalize().toString();
    }

    private static boolean isSame(Path one, Path other) {
        return absolute(one).equals(absolute(other));
    }

    /** Returns the SSH options without the user of the settings, which must not conflict with that of the member. */
    private List<String> connectionOptions() {
        List<String> words = new ArrayList<>(ssh.arguments());
        int user = words.indexOf("-u");
        if (ssh.user == null && user >= 0) {
            words.subList(user, user + 2).clear();
        }
        return words;
    }

    private int run(Environment in, List<String> words) {
        List<String> all = new ArrayList<>(words);
        if (colours.off) {
            all.add("--no-color");
        }
        terminal.out().flush();
        return Main.run(in, all.toArray(String[]::new));
    }

    private void println(String line) {
        terminal.out().println(line);
    }
}
