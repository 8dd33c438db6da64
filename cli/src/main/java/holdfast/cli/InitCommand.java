package holdfast.cli;

import holdfast.base.problem.ExitCode;
import holdfast.base.problem.ProblemsException;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.yaml.YamlEditor;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.EditedFile;
import holdfast.cli.console.Environment;
import holdfast.cli.console.LoginPrompts;
import holdfast.cli.console.Notices;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.Baseline;
import holdfast.cli.init.BackupTrial;
import holdfast.cli.init.ClusterDiscovery;
import holdfast.cli.init.Dialog;
import holdfast.cli.init.FirstScan;
import holdfast.cli.init.Fleet;
import holdfast.cli.init.InventoryChoice;
import holdfast.cli.init.LoginQuestions;
import holdfast.cli.init.MailOptions;
import holdfast.cli.init.NextCommands;
import holdfast.cli.init.OperatorSurvey;
import holdfast.cli.init.PolicyOptions;
import holdfast.cli.init.Project;
import holdfast.cli.init.ProjectReader;
import holdfast.cli.init.ProjectWriter;
import holdfast.cli.init.Survey;
import holdfast.cli.inventory.AddressOption;
import holdfast.cli.inventory.ClusterReader;
import holdfast.cli.inventory.MemberAddress;
import holdfast.cli.inventory.OverrideRepair;
import holdfast.cli.operation.Confirmation;
import holdfast.cli.options.ColourOption;
import holdfast.cli.options.InventoryOptions;
import holdfast.cli.options.SshOptionGroup;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.scan.ScanCommand;
import holdfast.cli.scan.WaiveCommand;
import holdfast.cli.settings.PersonalFile;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.cli.settings.Trust;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.discovery.Discovered;
import holdfast.remote.session.Controller;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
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
            "init writes policy.yml and holdfast.yml, so that later commands in that directory need no options. Without an existing inventory, it also writes fleet.yml and fleet.known_hosts. A team can share these files; your own settings go into holdfast.local.yml. In a terminal, it suggests policy values based on the nodes and prompts for anything not set by an option. It changes nothing on the nodes. Run it again to continue after an interruption, to add a cluster, to decide what is still open, or to add what the options name.",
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
    @NotRepeated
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
    @NotRepeated
    void setTrust(boolean value) {
        trust = value;
    }

    private @Nullable Boolean trust;

    @Option(
            names = "--known-hosts",
            paramLabel = "FILE",
            description = "Add the verified host keys to FILE (default: ~/.ssh/known_hosts)")
    @NotRepeated
    @Nullable
    private Path knownHosts;

    @Option(names = "--why", paramLabel = "TEXT", description = "Reason for approving the first run as the baseline")
    @NotRepeated
    private String why = "initial baseline, created by holdfast init";

    @Option(
            names = {"-y", "--yes"},
            description = "Do not prompt; record only the values given as options")
    @NotRepeated
    private boolean yes;

    @Option(
            names = "--force",
            description = "Write the files again, and list the entries that this drops; an existing baseline stays")
    @NotRepeated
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

    @SuppressWarnings("NullAway.Init") // set once the options are valid
    private ProjectReader existing;

    @SuppressWarnings("NullAway.Init") // likewise
    private LoginQuestions logins;

    /** The nodes that this run has read. */
    private Survey surveyed = Survey.NONE;

    /** Present if this machine is one of those nodes, or a member of their cluster. */
    private Optional<OperatorSurvey> operator = Optional.empty();

    /** Whether a cluster could not be read completely, or a decision could not be recorded. */
    private boolean isIncomplete;

    private final Map<SettingKey, String> personal = new EnumMap<>(SettingKey.class);

    private final Environment environment;
    private final Terminal terminal;
    private final Instant started;

    InitCommand(Environment environment) {
        this.environment = environment.with(new LoginPrompts());
        this.ssh = new SshOptionGroup(this.environment);
        this.terminal = environment.terminal();
        this.started = environment.now();
        inventory.ansible.vault.promptIn(this.environment);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Prompts prompts = Prompts.of(terminal, yes);
        ssh.validate();
        logins = new LoginQuestions(ssh, prompts);
        policy.validate();
        addresses.byNode();
        mail.validate(prompts);
        if (!store.none()) {
            // An invalid address may contain a password, which must not be written to the settings.
            store.address();
        }
        Project project = new Project(directory == null ? Path.of(".") : directory);
        boolean wantsNewTrustedProject = !Boolean.FALSE.equals(trust) && !Files.exists(project.settings());
        if (wantsNewTrustedProject && Controller.ifProxmox().isPresent()) {
            Trust.requireSafeUnderSudo(project.directory());
        }
        List<MemberAddress> seeds =
                members.stream().map(String::strip).map(InitCommand::member).toList();
        if (!seeds.isEmpty() && (!inventory.sources.isEmpty() || inventory.limit != null)) {
            throw new UsageError("specify either hosts to discover or an inventory with -i and -l, not both");
        }
        existing = new ProjectReader(project, inventory, baseline(), force, !seeds.isEmpty());
        if (seeds.isEmpty() && !existing.isConfigured() && !existing.namesInventory()) {
            existing.requireOwnInventory();
            seeds = List.of(
                    prompts.enabled()
                            ? prompts.value("SSH address of any cluster member ([USER@]HOST)", "", InitCommand::member)
                            : member(""));
            existing = new ProjectReader(project, inventory, baseline(), force, /* namesHosts= */ true);
        }
        return switch (existing.state(seeds)) {
            case NEW -> create(project, seeds, prompts);
            case NEW_WITH_INVENTORY -> adopt(project, prompts);
            case INTERRUPTED -> resume(project, seeds, prompts);
            case COMPLETE -> repeat(project, seeds, prompts);
            case EXTENDED -> extend(project, seeds, prompts);
        };
    }

    /** Sets up a project with an inventory of its own. */
    private int create(Project project, List<MemberAddress> seeds, Prompts prompts)
            throws IOException, InterruptedException {
        project.create();
        new OutputFile("--directory", project.policy()).check(force);
        new OutputFile("--directory", project.inventory()).check(force);
        Optional<Discovered> first = discover(project, seeds.getFirst(), force);
        if (first.isEmpty()) {
            return ExitCode.INCOMPLETE;
        }
        List<YamlEditor.Leaf> before = writer().replaced(project.inventory());
        writer().write(project.inventory(), discovery(project).inventory(first.get()));
        project.recordSeed(seeds.getFirst().host());
        Added added = addClusters(project, seeds.subList(1, seeds.size()), userOf(seeds.getFirst()), prompts);
        writer().listDropped(project, project.inventory(), before);
        return writeRemainingFiles(project, seeds.getFirst(), added, prompts);
    }

    /** Continues after an interruption, and keeps the files that exist. */
    private int resume(Project project, List<MemberAddress> seeds, Prompts prompts)
            throws IOException, InterruptedException {
        Added added = addClusters(project, existing.undiscovered(seeds), userOf(seeds.getFirst()), prompts);
        return writeRemainingFiles(project, seeds.getFirst(), added, prompts);
    }

    /** Adds clusters to a complete project. */
    private int extend(Project project, List<MemberAddress> seeds, Prompts prompts)
            throws IOException, InterruptedException {
        Added added = addClusters(
                project,
                existing.undiscovered(seeds),
                existing.stored(SettingKey.USER).stream().findFirst(),
                prompts);
        if (added.names().isEmpty()) {
            return added.hasFailed() ? stop() : repeat(project, seeds, prompts);
        }
        // The new entries name their user.
        ssh.user = null;
        writer().useKnownHosts(project, knownHosts);
        decideAdded(project, added, prompts);
        addSettings(project, prompts);
        offerTrust(project, /* isOwn= */ false, prompts);
        println("The baseline is unchanged. After the fix, review the differences of all clusters, and approve them:");
        println("  %1$s scan --since approved\n  %1$s approve last --why %2$s"
                .formatted(ProgramName.asTyped(), Shell.quote("added " + String.join(", ", added.names()))));
        return finish(project, existing.ownFleet(), /* needsBaseline= */ false);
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
        Inventory loaded = existing.load(inventory.sources);
        List<Host> selected = inventory.choose(loaded, prompts);
        writer().useKnownHosts(project, knownHosts);
        ssh.confirmHostKeys(confirmsHostKeys());
        Survey survey = survey(selected, prompts);
        if (survey.isEmpty()) {
            survey.errors().forEach(error -> terminal.err().println(Clean.line(error, 1000)));
            terminal.err()
                    .println(
                            "holdfast: no Proxmox VE node could be read; correct the selection or the login, then run init again");
            return ExitCode.INCOMPLETE;
        }
        Fleet fleet = existing.fleet(
                inventory.sources,
                selected.stream()
                        .filter(host -> !survey.others().contains(host.name()))
                        .toList(),
                /* isAdopted= */ true);
        String limit = inventory.limitFor(loaded, fleet.hosts());
        println("The project is limited to: " + Clean.line(limit));
        if (InventoryChoice.namesOnlyHosts(loaded, limit)) {
            println("The limit names no group. Add later nodes to it in %s.".formatted(project.settings()));
        }
        survey.partialClusters()
                .forEach(name -> println(
                        "warning: that omits members of the cluster %s, and a cluster-wide fix needs all of them; add them to the inventory and the limit"
                                .formatted(name)));
        decideFirst(project, fleet, survey, prompts);
        writeSettings(project, fleet, Map.of(SettingKey.LIMIT, limit), prompts);
        return finish(project, fleet, !baseline().exists(fleet.sources()));
    }

    /** Adds what the options name, offers the decisions that are still open, and completes the first baseline. */
    private int repeat(Project project, List<MemberAddress> seeds, Prompts prompts)
            throws IOException, InterruptedException {
        List<String> sources = seeds.isEmpty() ? existing.stored(SettingKey.INVENTORY) : project.sources();
        if (!inventory.sources.isEmpty() && !ProjectReader.isSame(inventory.sources, sources)) {
            throw new UsageError(
                    "%s already uses the inventory %s; omit -i, or use --force to write the policy and the settings again"
                            .formatted(project.settings(), String.join(", ", sources)));
        }
        boolean needsBaseline = !baseline().exists(sources);
        boolean decides = prompts.enabled() || policy.isGiven();
        boolean continues = needsBaseline && !(seeds.isEmpty() && inventory.sources.isEmpty());
        if (!decides && !continues && trust == null && !mail.isGiven()) {
            // A script can rely on this error to detect a directory that is already set up.
            throw new UsageError(
                    "%s already exists; name what to add, such as an account for your SSH key with --admin-user NAME, or run init in a terminal without --yes"
                            .formatted(existing.policyFiles().getFirst()));
        }
        if (seeds.isEmpty()) {
            offerTrust(project, /* isOwn= */ false, prompts);
            existing.confirmStoredFiles(prompts);
        } else {
            useLoginOf(seeds.getFirst(), project);
        }
        if (decides) {
            decideOpen(project, sources, prompts);
        }
        if (decides || mail.isGiven() || !seeds.isEmpty()) {
            addSettings(project, prompts);
        }
        if (!seeds.isEmpty()) {
            offerTrust(project, /* isOwn= */ false, prompts);
        }
        return finish(project, existing.storedFleet(sources, existing.load(sources)), needsBaseline);
    }

    private void decideOpen(Project project, List<String> sources, Prompts prompts)
            throws IOException, InterruptedException {
        Inventory loaded = existing.load(sources);
        Fleet fleet = existing.storedFleet(sources, loaded);
        List<Host> hosts = inventory.within(fleet, loaded, project);
        ssh.confirmHostKeys(fleet.isAdopted() && confirmsHostKeys());
        Survey survey = survey(hosts, prompts);
        if (hosts.size() < fleet.hosts().size() && !survey.partialClusters().isEmpty()) {
            throw new UsageError(
                    "--limit omits members of %s, which need the same policy; select entire clusters, or omit -l"
                            .formatted(Plural.list(survey.partialClusters(), 6)));
        }
        new OverrideRepair(prompts.terminal(), loaded, survey.clusterHosts(loaded))
                .run(new Confirmation(/* isDryRun= */ false, /* isGiven= */ !prompts.enabled()), List.of());
        decide(project, fleet, survey, /* isNew= */ false, prompts);
    }

    /**
     * The groups and standalone nodes that were added to the inventory.
     *
     * @param hasFailed whether a host that it lacks could not be read
     */
    private record Added(List<String> names, boolean hasFailed) {}

    /** The inventory names root, and a user that differs from that of the project. */
    private Added addClusters(Project project, List<MemberAddress> seeds, Optional<String> projectUser, Prompts prompts)
            throws IOException, InterruptedException {
        List<String> names = new ArrayList<>();
        for (MemberAddress seed : seeds) {
            Optional<Discovered> found = discover(project, seed, /* replacesKeys= */ false);
            Inventory present = existing.load(project.sources());
            if (found.isEmpty() && !project.hasHost(seed.host(), present)) {
                return new Added(names, /* hasFailed= */ true);
            }
            if (found.isPresent() && !project.hasCluster(found.get(), present)) {
                Discovered.Addition cluster = discovery(project)
                        .addition(
                                found.get(),
                                present,
                                userOf(seed).filter(name -> !projectUser.equals(Optional.of(name))));
                project.add(cluster, present, existing.policies(), prompts);
                project.recordSeed(seed.host());
                names.add(cluster.name());
                println("added %s to %s".formatted(cluster.name(), project.inventory()));
            }
        }
        return new Added(names, /* hasFailed= */ false);
    }

    private Optional<Discovered> discover(Project project, MemberAddress seed, boolean replacesKeys)
            throws IOException, InterruptedException {
        Optional<Discovered> found = discovery(project).read(seed, replacesKeys);
        isIncomplete |= found.isEmpty() || found.get().exitCode() == ExitCode.INCOMPLETE;
        return found;
    }

    private int stop() {
        println("next: resolve the error above, then run the same command again to continue");
        return ExitCode.INCOMPLETE;
    }

    private int writeRemainingFiles(Project project, MemberAddress first, Added added, Prompts prompts)
            throws IOException, InterruptedException {
        if (added.hasFailed()) {
            return stop();
        }
        useLoginOf(first, project);
        Fleet fleet = existing.ownFleet();
        if (added.names().isEmpty() || existing.policies().isEmpty()) {
            decideFirst(project, fleet, survey(fleet.hosts(), prompts), prompts);
        } else {
            decideAdded(project, added, prompts);
        }
        writeSettings(project, fleet, Map.of(SettingKey.KNOWN_HOSTS, project.relative(project.knownHosts())), prompts);
        return finish(project, fleet, !baseline().exists(fleet.sources()));
    }

    private void useLoginOf(MemberAddress member, Project project) {
        ssh.user = userOf(member).orElse(null);
        writer().useKnownHosts(project, knownHosts);
    }

    /** An interrupted run that wrote the policy has completed its prompts. */
    private void decideFirst(Project project, Fleet fleet, Survey survey, Prompts prompts) throws InterruptedException {
        if (existing.policies().isEmpty()) {
            decide(project, fleet, survey, /* isNew= */ true, prompts);
        } else if (policy.isGiven()) {
            decide(project, fleet, survey, /* isNew= */ false, new Prompts(terminal, /* enabled= */ false));
        } else {
            writer().kept(project.policy());
        }
    }

    private void decideAdded(Project project, Added added, Prompts prompts) throws InterruptedException {
        List<Host> hosts = existing.load(project.sources()).select(String.join(",", added.names()));
        decide(project, existing.ownFleet(), survey(hosts, prompts), /* isNew= */ true, prompts);
    }

    private Optional<String> userOf(MemberAddress member) {
        return member.user().or(() -> Optional.ofNullable(ssh.user)).filter(user -> !user.equals("root"));
    }

    private ProjectWriter writer() {
        return new ProjectWriter(force, ssh, terminal.out());
    }

    private Baseline baseline() {
        return new Baseline(store, new Notices(environment, false));
    }

    private Survey survey(List<Host> hosts, Prompts prompts) throws InterruptedException {
        Survey survey = Survey.of(hosts, ssh, logins, new Notices(environment, false), prompts.enabled());
        surveyed = survey;
        ssh.confirmHostKeys(false);
        operator = OperatorSurvey.of(survey, ssh, new Notices(environment, false));
        if (!survey.others().isEmpty()) {
            println("Not Proxmox VE: " + Plural.list(survey.others(), 12));
        }
        return survey;
    }

    /** Writes the policy, or adds to it. */
    private void decide(Project project, Fleet fleet, Survey survey, boolean isNew, Prompts prompts)
            throws InterruptedException {
        List<YamlEditor.Leaf> before = writer().replaced(project.policy());
        Optional<EditedFile> file = existing.policies().stream().findFirst().map(EditedFile::read);
        isIncomplete |= !survey.errors().isEmpty() && file.isPresent();
        if (file.isPresent() && survey.isEmpty()) {
            survey.errors().forEach(error -> println(Clean.line(error, 1000)));
            return;
        }
        boolean offersSummary = file.isEmpty() && mail.leavesSummaryOpen();
        Dialog dialog = new Dialog(
                prompts,
                LocalDate.ofInstant(environment.now(), ZoneOffset.UTC),
                Duration.between(started, environment.now()),
                new BackupTrial(ssh, new Notices(environment, false), terminal)::isUsable,
                offersSummary,
                operator);
        PolicyOptions.Chosen chosen = policy.policy(fleet, survey, file.map(EditedFile::text), isNew, dialog);
        if (offersSummary && chosen.acceptsRecommendations()) {
            mail.acceptSummary();
        }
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
        // On a node, holdfast does not have the account's key.
        chosen.administrator()
                .filter(name -> operator.isEmpty())
                .filter(name -> !fleet.isAdopted()
                        && (file.isEmpty() || existing.stored(SettingKey.USER).isEmpty()))
                .ifPresent(name -> personal.put(SettingKey.USER, name));
        isIncomplete |= !chosen.isRecorded() && !isNew;
        for (PolicyOptions.Waived waived : chosen.waivers()) {
            waive(fleet, waived);
        }
        writer().listDropped(project, project.policy(), before);
    }

    private void waive(Fleet fleet, PolicyOptions.Waived waived) throws InterruptedException {
        InventoryOptions hosts = inventory.options(environment, fleet, existing.isTrusted());
        hosts.limit = String.join(",", waived.hosts());
        try {
            WaiveCommand.of(environment, hosts, ssh, store, waived.waiver()).call();
        } catch (UsageError | ProblemsException e) {
            terminal.err().println("holdfast: " + Clean.line(String.valueOf(e.getMessage()), 1000));
            println(
                    "warning: the tokens are not waived, so holdfast fix sets their expiry date; resolve the error, then run init again");
            isIncomplete = true;
        }
    }

    private void offerTrust(Project project, boolean isOwn, Prompts prompts) throws IOException {
        if (!Trust.covers(project.settings())
                && (trust != null ? trust : prompts.confirm(Trust.question(project.settings()), isOwn))) {
            println(Trust.add(project.settings()));
        }
    }

    private int finish(Project project, Fleet fleet, boolean needsBaseline) throws IOException, InterruptedException {
        println("");
        if (force && !needsBaseline) {
            println("The baseline is unchanged. To review the differences: %s scan --since approved"
                    .formatted(ProgramName.asTyped()));
        }
        if (needsBaseline
                && fleet.isAdopted()
                && !Settings.limitOf(fleet.sources())
                        .map(Setting::value)
                        .equals(Settings.in(project.directory())
                                .get(SettingKey.LIMIT)
                                .map(Setting::value))) {
            println("next: record the baseline in the project's directory, where its limit applies:");
            println("  cd %s && %s init --trust"
                    .formatted(Shell.word(project.directory().toString()), ProgramName.asTyped()));
            return ExitCode.INCOMPLETE;
        }
        InventoryOptions files = inventory.options(environment, fleet, existing.isTrusted());
        boolean isHere = project.directory()
                .toAbsolutePath()
                .normalize()
                .equals(Path.of("").toAbsolutePath());
        if (isHere && !project.hasForeignSettings()) {
            files.enterProject();
        }
        int scanned = needsBaseline
                ? new FirstScan(
                                baseline(),
                                ScanCommand.of(environment.with(screen()), files, ssh, store),
                                terminal.out())
                        .run(fleet, why)
                : ExitCode.OK;
        if (scanned != ExitCode.OK
                && !(scanned == ExitCode.INCOMPLETE && baseline().exists(fleet.sources()))) {
            return scanned;
        }
        if (terminal.canPrompt() && operator.isEmpty() && fleet.dependsOnRoot()) {
            println("warning: the policy has no administrator account, so holdfast fix cannot harden SSH.");
            println("To add one: %s init --admin-user NAME".formatted(ProgramName.asTyped()));
        }
        new BackupTrial(ssh, new Notices(environment, false), terminal).run(fleet, surveyed);
        new NextCommands(ssh, store, inventory, terminal.out()).print(project, fleet, surveyed, operator.isPresent());
        return isIncomplete ? ExitCode.INCOMPLETE : scanned;
    }

    private static MemberAddress member(String text) {
        if (text.isEmpty()) {
            throw new UsageError("specify a cluster member, for example: holdfast init root@pve1.example.com");
        }
        return MemberAddress.parse(text);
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
            if (needsSudoSetting()) {
                settings.put(SettingKey.BECOME, "true");
            }
            // Mail needs an account or a relay that another machine may not have.
            personal.putAll(mail.settings(prompts));
            // The paths are those of this user.
            settings.forEach((key, value) -> {
                if (value.startsWith("/")) {
                    personal.put(key, value);
                }
            });
            settings.keySet().removeAll(personal.keySet());
            List<YamlEditor.Leaf> before = writer().replaced(project.settings());
            writer().write(project.settings(), project.settingsText(fleet.sources(), settings));
            writer().listDropped(project, project.settings(), before);
        }
        writePersonal(project);
        offerTrust(project, isOwn, prompts);
    }

    private void addSettings(Project project, Prompts prompts) throws IOException, InterruptedException {
        if (mail.isGiven()) {
            personal.putAll(mail.settings(prompts));
        }
        writePersonal(project);
    }

    private void writePersonal(Project project) throws IOException {
        Optional.ofNullable(ssh.user)
                .filter(user -> !existing.stored(SettingKey.USER).contains(user))
                .ifPresent(user -> personal.put(SettingKey.USER, user));
        if (needsSudoSetting()
                && Settings.in(project.directory()).get(SettingKey.BECOME).isEmpty()) {
            personal.put(SettingKey.BECOME, "true");
        }
        if (!personal.isEmpty()) {
            PersonalFile file = PersonalFile.of(project.settings());
            file.set(personal);
            println("wrote " + file.file());
        }
        project.ignorePersonalFiles().ifPresent(file -> println("wrote " + file));
    }

    /** Whether this run used sudo, and the inventory may not request it in a later one. */
    private boolean needsSudoSetting() {
        boolean mayBeExtraVariable = !inventory.extraVars.isEmpty();
        return surveyed.sudoHosts().stream()
                .anyMatch(host -> mayBeExtraVariable || host.access().become().isEmpty());
    }

    private ClusterDiscovery discovery(Project project) {
        return new ClusterDiscovery(
                project,
                knownHosts,
                new ClusterReader(ssh, addresses, new Notices(environment, false), screen()),
                logins,
                confirmsHostKeys());
    }

    private Terminal screen() {
        return colours.off ? terminal.withoutColour() : terminal;
    }

    private boolean confirmsHostKeys() {
        return !spec.commandLine().getParseResult().hasMatchedOption("--host-keys")
                && Prompts.of(terminal, yes).enabled();
    }

    private void println(String line) {
        terminal.out().println(line);
    }
}
