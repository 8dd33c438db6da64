package holdfast.cli;

import holdfast.base.problem.ExitCode;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.cli.console.EditedFile;
import holdfast.cli.console.Environment;
import holdfast.cli.console.LoginPrompts;
import holdfast.cli.console.Notices;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.Baseline;
import holdfast.cli.init.ClusterDiscovery;
import holdfast.cli.init.FirstScan;
import holdfast.cli.init.Fleet;
import holdfast.cli.init.InventoryChoice;
import holdfast.cli.init.MailOptions;
import holdfast.cli.init.NextCommands;
import holdfast.cli.init.PolicyOptions;
import holdfast.cli.init.Project;
import holdfast.cli.init.ProjectWriter;
import holdfast.cli.init.Survey;
import holdfast.cli.inventory.AddressOption;
import holdfast.cli.inventory.DiscoverCommand;
import holdfast.cli.options.ColourOption;
import holdfast.cli.options.RunOptions;
import holdfast.cli.options.SshOptionGroup;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.settings.PersonalFile;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.cli.settings.Trust;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Creates a policy, settings and an approved baseline run, starting from cluster members or from an inventory. */
@Command(
        name = "init",
        sortOptions = false,
        description = "Set up a fleet from its hosts or an Ansible inventory: write a policy, and record a baseline.",
        exitCodeList = {
            "0:inventory, policy and baseline created (regardless of findings)",
            "2:usage error",
            "3:the cluster could not be read, or the first scan has unknown results"
        },
        footer = {
            "",
            "init writes policy.yml and holdfast.yml, so that later commands in that directory need no options. Without an existing inventory, it also writes fleet.yml and fleet.known_hosts. A team can share these files; your own settings go into holdfast.local.yml. In a terminal, it suggests policy values based on the nodes and prompts for anything not set by an option. It changes nothing on the nodes. Run it again to continue after an interruption, to add a cluster, or to decide what is still open.",
            "",
            "Examples:",
            "  holdfast init root@pve1.example.com",
            "  holdfast init root@ams1.example.com root@ber1.example.com    # two clusters",
            "  holdfast init -i inventory/hosts.ini -l proxmox",
            "  holdfast init root@pve1.example.com -k    # a new installation with only a password",
            "  holdfast init root@pve1.example.com --approve-access --admin-user ops --trust --yes",
            "  holdfast init ops@192.0.2.11 -b -d fleet --admin-network 203.0.113.0/24 --break-glass ops --yes"
        })
final class InitCommand implements Callable<Integer> {

    @Parameters(
            arity = "0..*",
            paramLabel = "[USER@]HOST[:PORT]",
            description =
                    "One member of each cluster, and each standalone node: host name, address or SSH config alias")
    private List<String> members = new ArrayList<>();

    @Mixin
    private InventoryChoice inventory = new InventoryChoice();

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

    /** The settings of an existing project. */
    private Settings stored = Settings.NONE;

    /** Whether the files that the settings name may run programs. */
    private boolean isTrusted = true;

    /** Whether a decision could not be offered or recorded. */
    private boolean isIncomplete;

    private final Map<SettingKey, String> personal = new EnumMap<>(SettingKey.class);
    private final LoginPrompts logins = new LoginPrompts();
    private final Environment environment;
    private final Terminal terminal;

    InitCommand(Environment environment) {
        this.environment = environment.with(logins);
        this.ssh = new SshOptionGroup(this.environment);
        this.terminal = environment.terminal();
        inventory.ansible.vault.promptIn(this.environment);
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
        Project project = new Project(directory == null ? Path.of(".") : directory);
        members = members.stream().map(String::strip).map(InitCommand::host).toList();
        if (!members.isEmpty() && (!inventory.sources.isEmpty() || inventory.limit != null)) {
            throw new UsageError("specify either hosts to discover or an inventory with -i and -l, not both");
        }
        stored = force || !Files.isRegularFile(project.settings()) ? Settings.NONE : Settings.in(project.directory());
        List<String> sources = stored(SettingKey.INVENTORY);
        if (members.isEmpty()
                && !sources.isEmpty()
                && !stored(SettingKey.POLICY).isEmpty()) {
            return repeat(project, sources, prompts);
        }
        if (members.isEmpty() && (!inventory.sources.isEmpty() || inventory.ansible.namesInventoryHere())) {
            return adopt(project, prompts);
        }
        if (!stored(SettingKey.LIMIT).isEmpty()
                || (!sources.isEmpty()
                        && !project.hasForeignSettings()
                        && !Files.exists(project.inventory())
                        && !isOwn(project, sources))) {
            throw new UsageError(
                    "this project uses the inventory %s, which init does not edit; add the hosts there and to the limit in %s, then run: holdfast init"
                            .formatted(String.join(", ", sources), project.settings()));
        }
        if (members.isEmpty()) {
            members = List.of(
                    prompts.enabled()
                            ? prompts.value("SSH address of any cluster member ([USER@]HOST)", "", InitCommand::host)
                            : host(""));
        }
        return discoverAll(project, prompts);
    }

    /** Sets up a project with an inventory of its own, or adds clusters to one. */
    private int discoverAll(Project project, Prompts prompts) throws IOException, InterruptedException {
        project.create();
        List<String> sources = List.of(project.inventory().toString());
        boolean continues = !force && project.isStarted();
        boolean isComplete = continues && Files.exists(project.policy()) && Files.exists(project.settings());
        boolean approved =
                continues && Files.exists(project.policy()) && baseline().exists(sources);
        List<String> seeds = new ArrayList<>();
        for (String member : members) {
            // After a fix, a known member's address may name a user that can no longer log in.
            if (!approved || !project.hasHost(DiscoverCommand.hostOf(member), load(project, sources))) {
                seeds.add(member);
            }
        }
        // A script can rely on the error to detect a directory that is already set up.
        boolean replace =
                force || (continues && (!seeds.isEmpty() || prompts.enabled() || trust != null || !isComplete));
        new OutputFile("--directory", project.policy()).check(replace);
        new OutputFile("--directory", project.inventory()).check(replace);
        int found = continues ? ExitCode.OK : discovery(project).start(seeds.removeFirst(), force);
        if (found == ExitCode.USAGE || !Files.exists(project.inventory())) {
            return found;
        }
        // The inventory names root, and no other user.
        Optional<String> user = isComplete ? stored(SettingKey.USER).stream().findFirst() : userOf(members.getFirst());
        List<String> added = new ArrayList<>();
        for (String seed : seeds) {
            ClusterDiscovery.Found cluster = discovery(project).read(seed);
            Inventory present = load(project, sources);
            found = Math.max(found, cluster.exitCode());
            if (cluster.inventory().isEmpty()) {
                // Clusters that were added to an existing policy still need their decisions.
                if (!project.hasHost(DiscoverCommand.hostOf(seed), present) && (!isComplete || added.isEmpty())) {
                    println("next: resolve the error above, then run the same command again to continue");
                    return cluster.exitCode();
                }
            } else if (!project.hasCluster(cluster.inventory(), present)) {
                added.add(project.add(
                        cluster.inventory(),
                        present,
                        userOf(seed).filter(name -> !user.equals(Optional.of(name))),
                        policies(project)));
                project.recordSeed(DiscoverCommand.hostOf(seed));
                println("added %s to %s".formatted(added.getLast(), project.inventory()));
            }
        }
        if (continues && added.isEmpty()) {
            writer().kept(project.inventory());
        }
        boolean isExtended = !added.isEmpty() && !policies(project).isEmpty();
        ssh.user = isExtended && isComplete ? null : userOf(members.getFirst()).orElse(null);
        writer().useKnownHosts(project, knownHosts);
        Inventory loaded = load(project, sources);
        Fleet fleet = fleet(project, sources, loaded.select(), /* isAdopted= */ false);
        if (isExtended) {
            decide(project, fleet, survey(loaded.select(String.join(",", added)), prompts), /* isNew= */ true, prompts);
        } else if (isComplete && prompts.enabled()) {
            decide(project, fleet, survey(fleet.hosts(), prompts), /* isNew= */ false, prompts);
        } else if (writer().isMissing(project.policy())) {
            decide(
                    project,
                    fleet,
                    policy.needsSurvey(prompts) ? survey(fleet.hosts(), prompts) : Survey.NONE,
                    /* isNew= */ true,
                    prompts);
        }
        if (!isExtended || !isComplete) {
            writeSettings(
                    project, fleet, Map.of(SettingKey.KNOWN_HOSTS, project.relative(project.knownHosts())), prompts);
        } else {
            writePersonal(project);
            offerTrust(project, /* isOwn= */ false, prompts);
            println(
                    "The baseline is unchanged. After the fix, review the differences of all clusters, and approve them:");
            println("  %1$s scan --since approved\n  %1$s approve last --why %2$s"
                    .formatted(RunOptions.program(), Shell.quote("added " + String.join(", ", added))));
        }
        int code = finish(project, fleet, !approved && !(isExtended && isComplete));
        return code == ExitCode.OK && found == ExitCode.INCOMPLETE ? found : code;
    }

    /** Sets up a project for an existing inventory. */
    private int adopt(Project project, Prompts prompts) throws IOException, InterruptedException {
        inventory.confirmSources(project, prompts);
        if (project.hasForeignSettings()) {
            throw new UsageError(
                    "init did not create %s, so it cannot store the inventory and the limit there; rename that file, then run init again"
                            .formatted(project.settings()));
        }
        project.create();
        new OutputFile("--directory", project.policy()).check(force || project.hasOwnPolicy());
        new OutputFile("--directory", project.settings()).check(force);
        Inventory loaded = load(project, inventory.sources);
        List<Host> selected = inventory.choose(loaded, prompts);
        writer().useKnownHosts(project, knownHosts);
        if (confirmsHostKeys()) {
            ssh.confirmHostKeys();
        }
        Survey survey = survey(selected, prompts);
        if (survey.isEmpty()) {
            survey.errors().forEach(error -> terminal.err().println(Clean.line(error, 1000)));
            terminal.err()
                    .println(
                            "holdfast: no Proxmox VE node could be read; correct the selection or the login, then run init again");
            return ExitCode.INCOMPLETE;
        }
        Fleet fleet = fleet(
                project,
                inventory.sources,
                selected.stream()
                        .filter(host -> !survey.others().contains(host.name()))
                        .toList(),
                /* isAdopted= */ true);
        String limit = inventory.limitFor(loaded, fleet.hosts());
        println("The project is limited to: " + Clean.line(limit));
        if (!loaded.groups().containsKey(limit)) {
            println("No single group has exactly these hosts. Add later nodes to the limit in %s too."
                    .formatted(project.settings()));
        }
        survey.partialClusters()
                .forEach(name -> println(
                        "warning: that omits members of the cluster %s, and a cluster-wide fix needs all of them; add them to the inventory and the limit"
                                .formatted(name)));
        if (writer().isMissing(project.policy())) {
            decide(project, fleet, survey, /* isNew= */ true, prompts);
        }
        writeSettings(project, fleet, Map.of(SettingKey.LIMIT, limit), prompts);
        return finish(project, fleet, force || !baseline().exists(fleet.sources()));
    }

    /** Offers the decisions that are still open in a project, and completes its first baseline. */
    private int repeat(Project project, List<String> sources, Prompts prompts)
            throws IOException, InterruptedException {
        if (!inventory.sources.isEmpty() && !isSame(inventory.sources, sources)) {
            throw new UsageError(
                    "%s already uses the inventory %s; omit -i, or use --force to write the policy and the settings again"
                            .formatted(project.settings(), String.join(", ", sources)));
        }
        boolean approved = baseline().exists(sources);
        if (!prompts.enabled() && trust == null && (approved || inventory.sources.isEmpty())) {
            throw new UsageError(
                    "%s already exists; to decide what it leaves open, run init in a terminal without --yes"
                            .formatted(stored(SettingKey.POLICY).getFirst()));
        }
        offerTrust(project, /* isOwn= */ false, prompts);
        isTrusted = Trust.covers(project.settings());
        if (!isTrusted && !inventory.sources.isEmpty()) {
            inventory.confirmPrograms(project, prompts);
        }
        Inventory loaded = load(project, sources);
        Fleet fleet = fleet(
                project,
                sources,
                loaded.select(stored(SettingKey.LIMIT).stream().findFirst().orElse("all")),
                !stored(SettingKey.LIMIT).isEmpty() || !isOwn(project, sources) || !project.isStarted());
        if (prompts.enabled()) {
            List<Host> hosts = inventory.limit == null
                    ? fleet.hosts()
                    : loaded.select(inventory.limit).stream()
                            .filter(fleet.hosts()::contains)
                            .toList();
            if (hosts.isEmpty()) {
                throw new UsageError("--limit selects no host of this project; to add hosts, edit the limit in "
                        + project.settings());
            }
            if (fleet.isAdopted() && confirmsHostKeys()) {
                ssh.confirmHostKeys();
            }
            Survey survey = survey(hosts, prompts);
            if (hosts.size() < fleet.hosts().size() && !survey.partialClusters().isEmpty()) {
                throw new UsageError(
                        "--limit omits members of %s, which need the same policy; select entire clusters, or omit -l"
                                .formatted(Plural.list(survey.partialClusters(), 6)));
            }
            decide(project, fleet, survey, /* isNew= */ false, prompts);
            writePersonal(project);
        } else {
            writer().kept(fleet.policies().getFirst());
        }
        return finish(project, fleet, !approved);
    }

    private List<String> stored(SettingKey key) {
        return stored.get(key)
                .filter(setting -> setting.level() == Setting.Level.PROJECT)
                .map(Setting::values)
                .orElse(List.of());
    }

    /** Returns the policy files that exist and are kept. */
    private List<Path> policies(Project project) {
        List<Path> named = stored(SettingKey.POLICY).stream().map(Path::of).toList();
        boolean usesNamed = !named.isEmpty() && (members.isEmpty() || isOwn(project, stored(SettingKey.INVENTORY)));
        List<Path> files = usesNamed ? named : List.of(project.policy());
        return force || !Files.exists(files.getFirst()) ? List.of() : files;
    }

    private Inventory load(Project project, List<String> sources) {
        return inventory.load(sources, policies(project), isTrusted || !inventory.sources.isEmpty());
    }

    private Fleet fleet(Project project, List<String> sources, List<Host> hosts, boolean isAdopted) {
        return new Fleet(
                sources, policies(project).isEmpty() ? List.of(project.policy()) : policies(project), hosts, isAdopted);
    }

    private static boolean isOwn(Project project, List<String> sources) {
        return isSame(sources, List.of(project.inventory().toString()));
    }

    private Optional<String> userOf(String member) {
        return DiscoverCommand.userOf(member)
                .or(() -> Optional.ofNullable(ssh.user))
                .filter(user -> !user.equals("root"));
    }

    private ProjectWriter writer() {
        return new ProjectWriter(force, ssh, terminal.out());
    }

    private Baseline baseline() {
        return new Baseline(store, new Notices(environment, false));
    }

    private Survey survey(List<Host> hosts, Prompts prompts) throws InterruptedException {
        Survey survey = Survey.of(hosts, ssh, new Notices(environment, false), prompts.enabled());
        if (!survey.others().isEmpty()) {
            println("Not Proxmox VE: " + Plural.list(survey.others(), 12));
        }
        return survey;
    }

    /** Writes the policy, or adds to it. */
    private void decide(Project project, Fleet fleet, Survey survey, boolean isNew, Prompts prompts) {
        Optional<EditedFile> file = policies(project).stream().findFirst().map(EditedFile::read);
        isIncomplete = !survey.errors().isEmpty() && file.isPresent();
        if (file.isPresent() && survey.isEmpty()) {
            survey.errors().forEach(error -> println(Clean.line(error, 1000)));
            return;
        }
        PolicyOptions.Chosen chosen = policy.policy(
                fleet,
                survey,
                file.map(EditedFile::text),
                isNew,
                prompts,
                LocalDate.ofInstant(environment.now(), ZoneOffset.UTC));
        if (file.isEmpty()) {
            writer().write(project.policy(), chosen.text());
        } else if (file.get().text().equals(chosen.text())) {
            println("added nothing to " + project.relative(file.get().path()));
        } else if (!file.get().equals(EditedFile.read(file.get().path()))) {
            throw new UsageError("%s was modified during the prompts, and is left unchanged; run init again"
                    .formatted(file.get().path()));
        } else {
            file.get().write(chosen.text());
            println("updated " + project.relative(file.get().path()));
        }
        // In an Ansible inventory, this setting would replace remote_user before the account exists.
        chosen.administrator()
                .filter(name -> !fleet.isAdopted()
                        && (file.isEmpty() || stored(SettingKey.USER).isEmpty()))
                .ifPresent(name -> personal.put(SettingKey.USER, name));
        for (List<String> waive : chosen.waivers()) {
            if (run(
                            environment,
                            Stream.concat(waive.stream(), options(fleet).stream())
                                    .toList())
                    != ExitCode.OK) {
                println(
                        "warning: the tokens are not waived, so holdfast fix sets their expiry date; resolve the error, then run init again");
                isIncomplete = true;
            }
        }
    }

    /** Returns the options of a command that reads the fleet. */
    private List<String> options(Fleet fleet) {
        List<String> words = new ArrayList<>(fleet.arguments());
        words.addAll(connectionOptions());
        if (!fleet.isAdopted()) {
            // The inventory has this option.
            words.remove("-b");
        }
        words.addAll(inventory.ansible.given());
        words.addAll(isTrusted ? List.of() : List.of("--untrusted-policy"));
        words.addAll(isTrusted || !inventory.sources.isEmpty() ? List.of() : List.of("--untrusted-inventory"));
        words.addAll(store.arguments());
        return words;
    }

    private void offerTrust(Project project, boolean isOwn, Prompts prompts) throws IOException {
        if (!Trust.covers(project.settings())
                && (trust != null ? trust : prompts.confirm(Trust.question(project.settings()), isOwn))) {
            println(Trust.add(project.settings()));
        }
    }

    private int finish(Project project, Fleet fleet, boolean needsBaseline) {
        println("");
        if (needsBaseline
                && fleet.isAdopted()
                && !Settings.limitOf(fleet.sources())
                        .map(Setting::value)
                        .equals(Settings.in(project.directory())
                                .get(SettingKey.LIMIT)
                                .map(Setting::value))) {
            println("next: record the baseline in the project's directory, where its limit applies:");
            println("  cd %s && %s init --trust"
                    .formatted(Shell.word(project.directory().toString()), RunOptions.program()));
            return ExitCode.INCOMPLETE;
        }
        int scanned = needsBaseline
                ? new FirstScan(baseline(), words -> run(environment, words), terminal.out())
                        .run(fleet, options(fleet), why)
                : ExitCode.OK;
        if (scanned != ExitCode.OK
                && !(scanned == ExitCode.INCOMPLETE && baseline().exists(fleet.sources()))) {
            return scanned;
        }
        if (terminal.canPrompt() && fleet.dependsOnRoot()) {
            println("warning: the policy has no administrator account, so holdfast fix cannot harden SSH.");
            println("To add one: %s init --admin-user NAME".formatted(RunOptions.program()));
        }
        new NextCommands(ssh, store, inventory.ansible, terminal.out()).print(project, fleet);
        return isIncomplete ? ExitCode.INCOMPLETE : scanned;
    }

    private static String host(String text) {
        if (text.isEmpty()) {
            throw new UsageError("specify a cluster member, for example: holdfast init root@pve1.example.com");
        }
        DiscoverCommand.validateMember(text);
        return text;
    }

    private void writeSettings(Project project, Fleet fleet, Map<SettingKey, String> more, Prompts prompts)
            throws IOException, InterruptedException {
        // Settings that were already there may come from another person.
        boolean isOwn = !project.hasForeignSettings() && (force || !Files.exists(project.settings()));
        if (project.hasForeignSettings()) {
            println("left %s unchanged because init did not create it; set inventory and policy in that file"
                    .formatted(project.settings()));
        } else if (writer().isMissing(project.settings())) {
            Map<SettingKey, String> settings = writer().settings(project, fleet.sources(), baseline());
            settings.putAll(more);
            // Mail needs an account or a relay that another machine may not have.
            personal.putAll(mail.settings(prompts));
            // The paths are those of this user.
            settings.forEach((key, value) -> {
                if (value.startsWith("/")) {
                    personal.put(key, value);
                }
            });
            settings.keySet().removeAll(personal.keySet());
            writer().write(project.settings(), project.settingsText(fleet.sources(), settings));
        }
        writePersonal(project);
        offerTrust(project, isOwn, prompts);
    }

    private void writePersonal(Project project) throws IOException {
        Optional.ofNullable(ssh.user)
                .filter(user -> !stored(SettingKey.USER).contains(user))
                .ifPresent(user -> personal.put(SettingKey.USER, user));
        if (!personal.isEmpty()) {
            PersonalFile file = PersonalFile.of(project.settings());
            file.set(personal);
            println("wrote " + file.file());
        }
        project.ignorePersonalFiles().ifPresent(file -> println("wrote " + file));
    }

    /** Only the first login prompts for a host key. The keys of the other members must match the cluster's. */
    private ClusterDiscovery discovery(Project project) {
        Environment prompting = environment.with(new LoginPrompts(logins.secrets(), confirmsHostKeys()));
        return new ClusterDiscovery(
                project,
                knownHosts,
                Stream.concat(addresses.arguments().stream(), connectionOptions().stream())
                        .toList(),
                terminal,
                (screen, words) -> run(prompting.with(screen), words));
    }

    private boolean confirmsHostKeys() {
        return !spec.commandLine().getParseResult().hasMatchedOption("--host-keys")
                && Prompts.of(terminal, yes).enabled();
    }

    private static boolean isSame(List<String> sources, List<String> others) {
        return Settings.real(sources).equals(Settings.real(others));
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
