package holdfast.cli.init;

import holdfast.base.text.Plural;
import holdfast.base.yaml.YamlEditor;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Printer;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import holdfast.cli.inventory.MemberAddress;
import holdfast.cli.inventory.MemberDiscovery;
import holdfast.cli.inventory.OverrideRepair;
import holdfast.cli.operation.Confirmation;
import holdfast.cli.options.Connections;
import holdfast.cli.settings.SettingKey;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.discovery.Discovered;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The first stage of {@code init}: finds the hosts, and reads them. {@link #run} has one method for each state of the
 * project.
 *
 * <p>Discovered clusters and their host keys are written to the inventory at once, because the nodes are read through
 * it. This is also the only stage that changes the login, which all later ones use.
 */
final class SurveyStage {
    private final InitContext init;
    private final InitOptions options;
    private final Project project;
    private final Prompts prompts;
    private final Connections ssh;
    private final LoginQuestions logins;

    /**
     * The result of a discovery.
     *
     * @param names the groups and standalone nodes that were added to the inventory
     * @param hasFailed whether a host that the inventory lacks could not be read
     * @param isComplete whether every cluster was read with all of its members
     */
    private record Added(List<String> names, boolean hasFailed, boolean isComplete) {}

    SurveyStage(InitContext init) {
        this.init = init;
        this.options = init.options();
        this.project = init.project();
        this.prompts = init.prompts();
        this.ssh = init.ssh();
        this.logins = new LoginQuestions(ssh, prompts);
    }

    /** Returns empty after an error, which it has printed. */
    Optional<Surveyed> run() throws IOException, InterruptedException {
        List<MemberAddress> seeds = seeds();
        // Without hosts, adopt() and revise() decide on the trust before they load anything.
        boolean isTrusted =
                seeds.isEmpty() || init.inventory().confirmDiscovery(project, options.force, prompts, init.notices());
        ProjectReader files = reader(!seeds.isEmpty(), isTrusted);
        return switch (files.state(seeds)) {
            case NEW -> create(files, seeds);
            case NEW_WITH_INVENTORY -> adopt(files);
            case INTERRUPTED ->
                setUp(files, seeds.getFirst(), addClusters(files, files.undiscovered(seeds), userOf(seeds.getFirst())));
            case COMPLETE -> Optional.of(revise(files, seeds, /* isComplete= */ true));
            case EXTENDED -> extend(files, seeds);
        };
    }

    /** Returns the hosts from which clusters are discovered. It prompts for one if nothing names an inventory. */
    private List<MemberAddress> seeds() throws IOException {
        List<MemberAddress> given = options.members.stream()
                .map(String::strip)
                .map(SurveyStage::member)
                .toList();
        if (!given.isEmpty()) {
            if (!options.inventory.sources.isEmpty() || options.inventory.limit != null) {
                throw new UsageError("specify either hosts to discover or an inventory with -i and -l, not both");
            }
            return given;
        }
        ProjectReader files = reader(/* namesHosts= */ false, /* isTrusted= */ false);
        if (files.isConfigured() || files.namesInventory()) {
            return List.of();
        }
        files.requireOwnInventory();
        return List.of(
                prompts.enabled()
                        ? prompts.value("SSH address of any cluster member ([USER@]HOST)", "", SurveyStage::member)
                        : member(""));
    }

    private static MemberAddress member(String text) {
        if (text.isEmpty()) {
            throw new UsageError("specify a cluster member, for example: holdfast init root@pve1.example.com");
        }
        return MemberAddress.parse(text);
    }

    private ProjectReader reader(boolean namesHosts, boolean isTrusted) {
        return new ProjectReader(project, init.inventory(), init.baseline(), options.force, namesHosts, isTrusted);
    }

    /** Starts a project with an inventory of its own. */
    private Optional<Surveyed> create(ProjectReader files, List<MemberAddress> seeds)
            throws IOException, InterruptedException {
        project.create();
        new OutputFile("--directory", project.policy()).check(options.force);
        new OutputFile("--directory", project.inventory()).check(options.force);
        MemberAddress seed = seeds.getFirst();
        Optional<Discovered> first = discovery().read(seed, /* replacesKeys= */ options.force);
        if (first.isEmpty()) {
            return Optional.empty();
        }
        // One key for all logins would replace the keys of further clusters.
        if (seeds.size() == 1) {
            first.get().privateKey().ifPresent(file -> ssh.options.privateKey = Path.of(file));
        }
        List<YamlEditor.Leaf> before = init.writer().replaced(project.inventory());
        init.writer().write(project.inventory(), discovery().inventory(first.get()));
        project.recordSeed(seed.host());
        Added others = addClusters(files, seeds.subList(1, seeds.size()), userOf(seed));
        init.writer().listDropped(project, project.inventory(), before);
        return setUp(
                files, seed, new Added(others.names(), others.hasFailed(), others.isComplete() && isComplete(first)));
    }

    /** Reads the nodes of a project whose own inventory is written, and whose other files may be missing. */
    private Optional<Surveyed> setUp(ProjectReader files, MemberAddress first, Added added)
            throws InterruptedException {
        if (added.hasFailed()) {
            return stop();
        }
        logInAs(userOf(first));
        Fleet fleet = files.ownFleet();
        boolean hasOnlyAddedClusters =
                !added.names().isEmpty() && !files.policies().isEmpty();
        Survey nodes = read(hasOnlyAddedClusters ? hostsOf(files, added) : fleet.hosts());
        Surveyed.Task task = new Surveyed.SetUp(
                Map.of(SettingKey.KNOWN_HOSTS, project.relative(project.knownHosts())), hasOnlyAddedClusters);
        return Optional.of(new Surveyed(task, files, fleet, nodes, operatorOf(nodes), added.isComplete()));
    }

    /** Adds clusters to a complete project. */
    private Optional<Surveyed> extend(ProjectReader files, List<MemberAddress> seeds)
            throws IOException, InterruptedException {
        Added added = addClusters(
                files,
                files.undiscovered(seeds),
                files.stored(SettingKey.USER).stream().findFirst());
        if (added.names().isEmpty()) {
            return added.hasFailed() ? stop() : Optional.of(revise(files, seeds, added.isComplete()));
        }
        // The new entries of the inventory name their user.
        logInAs(Optional.empty());
        Survey nodes = read(hostsOf(files, added));
        return Optional.of(new Surveyed(
                new Surveyed.AddClusters(added.names()),
                files,
                files.ownFleet(),
                nodes,
                operatorOf(nodes),
                added.isComplete()));
    }

    /** Starts a project for an existing inventory. */
    private Optional<Surveyed> adopt(ProjectReader files) throws IOException, InterruptedException {
        List<String> sources = init.inventory().confirmSources(project, prompts);
        if (project.hasForeignSettings()) {
            throw new UsageError(
                    "init did not create %s, so it cannot store the inventory and the limit there; rename that file, then run init again"
                            .formatted(project.settings()));
        }
        project.create();
        new OutputFile("--directory", project.policy()).check(options.force || project.hasOwnPolicy());
        new OutputFile("--directory", project.settings()).check(options.force);
        Inventory loaded = files.load(sources);
        InventoryChoice.Selection selection = init.inventory().choose(sources, loaded, prompts);
        useKnownHosts();
        ssh.confirmHostKeys(confirmsHostKeys());
        Survey nodes = read(selection.hosts());
        if (nodes.isEmpty()) {
            Printer err = init.environment().terminal().err();
            nodes.errors().forEach(err::line);
            err.line(
                    "holdfast: no Proxmox VE node could be read; correct the selection or the login, then run init again");
            return Optional.empty();
        }
        Optional<OperatorSurvey> operator = operatorOf(nodes);
        List<Host> proxmox = selection.hosts().stream()
                .filter(host -> !nodes.others().contains(host.name()))
                .toList();
        String limit = InventoryChoice.limitFor(loaded, selection.pattern(), proxmox);
        announceLimit(limit, loaded, nodes);
        new RouteAdvice(ssh, init.notices(), init.out()).print(proxmox);
        Surveyed.Task task = new Surveyed.SetUp(Map.of(SettingKey.LIMIT, limit), /* hasOnlyAddedClusters= */ false);
        return Optional.of(new Surveyed(
                task,
                files,
                files.fleet(sources, loaded, proxmox, /* isAdopted= */ true),
                nodes,
                operator,
                /* isComplete= */ true));
    }

    private void announceLimit(String limit, Inventory loaded, Survey nodes) {
        init.out().line("The project is limited to: %s", limit);
        if (InventoryChoice.namesOnlyHosts(loaded, limit)) {
            init.out().line("The limit names no group. Add later nodes to it in %s.", project.settings());
        }
        for (String cluster : nodes.partialClusters()) {
            init.out()
                    .line(
                            "warning: that omits members of the cluster %s, and a cluster-wide fix needs all of them; add them to the inventory and the limit",
                            cluster);
        }
    }

    /** Reads the nodes of a complete project, if there is something to decide. */
    private Surveyed revise(ProjectReader stored, List<MemberAddress> seeds, boolean isComplete)
            throws IOException, InterruptedException {
        Surveyed.Revise task = new Surveyed.Revise(prompts.enabled() || options.policy.isGiven(), !seeds.isEmpty());
        List<String> sources = task.namesHosts() ? project.sources() : stored.stored(SettingKey.INVENTORY);
        requireSomethingToRevise(task, stored, sources);
        ProjectReader files = stored;
        if (task.namesHosts()) {
            logInAs(userOf(seeds.getFirst()));
        } else {
            // The stored inventory can name programs, so the trust is decided before it is loaded.
            init.offerTrust(/* isProposed= */ false);
            files = stored.withUsersTrust(prompts);
        }
        Inventory loaded = files.load(sources);
        Fleet fleet = files.storedFleet(sources, loaded);
        if (!task.decides()) {
            return new Surveyed(task, files, fleet, Survey.NONE, Optional.empty(), isComplete);
        }
        List<Host> hosts = init.inventory().within(fleet, loaded, project);
        ssh.confirmHostKeys(fleet.isAdopted() && confirmsHostKeys());
        Survey nodes = read(hosts);
        Optional<OperatorSurvey> operator = operatorOf(nodes);
        if (hosts.size() < fleet.hosts().size() && !nodes.partialClusters().isEmpty()) {
            throw new UsageError(
                    "--limit omits members of %s, which need the same policy; select entire clusters, or omit -l"
                            .formatted(Plural.list(nodes.partialClusters(), 6)));
        }
        // The questions rely on overrides that name the present members.
        new OverrideRepair(prompts.terminal(), loaded, nodes.clusterHosts(loaded))
                .run(new Confirmation(/* isDryRun= */ false, /* isGiven= */ !prompts.enabled()), List.of());
        return new Surveyed(task, files, fleet, nodes, operator, isComplete);
    }

    private void requireSomethingToRevise(Surveyed.Revise task, ProjectReader files, List<String> sources) {
        List<String> given = options.inventory.sources;
        if (!given.isEmpty() && !ProjectReader.isSame(given, sources)) {
            throw new UsageError(
                    "%s already uses the inventory %s; omit -i, or use --force to write the policy and the settings again"
                            .formatted(project.settings(), String.join(", ", sources)));
        }
        boolean continuesFirstRun = !init.baseline().exists(sources) && (task.namesHosts() || !given.isEmpty());
        if (!task.decides() && !continuesFirstRun && options.trust == null && !options.mail.isGiven()) {
            // A script can rely on this error to detect a directory that is already set up.
            throw new UsageError(
                    "%s already exists; name what to add, such as an account for your SSH key with --admin-user NAME, or run init in a terminal without --yes"
                            .formatted(files.policyFiles().getFirst()));
        }
    }

    /** Adds the seeds' clusters to the inventory. An entry names its user, unless that is the project's. */
    private Added addClusters(ProjectReader files, List<MemberAddress> seeds, Optional<String> projectUser)
            throws IOException, InterruptedException {
        List<String> names = new ArrayList<>();
        boolean isComplete = true;
        for (MemberAddress seed : seeds) {
            Optional<Discovered> found = discovery().read(seed, /* replacesKeys= */ false);
            isComplete &= isComplete(found);
            Inventory present = files.load(project.sources());
            if (found.isEmpty() && !project.hasHost(seed.host(), present)) {
                return new Added(names, /* hasFailed= */ true, isComplete);
            }
            if (found.isPresent() && !project.hasCluster(found.get(), present)) {
                Optional<String> ownUser = userOf(seed).filter(name -> !projectUser.equals(Optional.of(name)));
                Discovered.Addition cluster = discovery().addition(found.get(), present, ownUser);
                project.add(cluster, present, files.policies(), prompts);
                project.recordSeed(seed.host());
                names.add(cluster.name());
                init.out().line("added %s to %s", cluster.name(), project.inventory());
            }
        }
        return new Added(names, /* hasFailed= */ false, isComplete);
    }

    private static boolean isComplete(Optional<Discovered> found) {
        return found.isPresent() && found.get().lacksOnlyOfflineMembers();
    }

    private List<Host> hostsOf(ProjectReader files, Added added) {
        return files.load(project.sources()).select(String.join(",", added.names()));
    }

    private Optional<Surveyed> stop() {
        init.out().line("next: resolve the error above, then run the same command again to continue");
        return Optional.empty();
    }

    private Survey read(List<Host> hosts) throws InterruptedException {
        Survey nodes = Survey.of(hosts, ssh, logins, init.notices(), prompts.enabled());
        ssh.confirmHostKeys(false);
        if (!nodes.others().isEmpty()) {
            init.out().line("Not Proxmox VE: %s", Plural.list(nodes.others(), 12));
        }
        return nodes;
    }

    private Optional<OperatorSurvey> operatorOf(Survey nodes) throws InterruptedException {
        return OperatorSurvey.of(nodes, ssh, init.notices());
    }

    /** Returns empty for root, whom the inventory names by itself. */
    private Optional<String> userOf(MemberAddress member) {
        return member.user().or(() -> Optional.ofNullable(ssh.options.user)).filter(user -> !user.equals("root"));
    }

    /** Makes all later logins use this user, and the host keys that the discovery has saved. */
    private void logInAs(Optional<String> user) {
        ssh.options.user = user.orElse(null);
        useKnownHosts();
    }

    private void useKnownHosts() {
        init.writer()
                .useKnownHosts(
                        project,
                        options.knownHosts,
                        file -> init.inventory()
                                .requireConsent(file.toString(), "delete that file", project.directory(), prompts));
    }

    private ClusterDiscovery discovery() {
        MemberDiscovery reader = new MemberDiscovery(
                ssh, options.addresses, init.notices(), init.environment().terminal());
        return new ClusterDiscovery(
                project, options.knownHosts, options.fingerprints, reader, logins, confirmsHostKeys());
    }

    private boolean confirmsHostKeys() {
        return !ssh.options.hasHostKeyRule() && prompts.enabled();
    }
}
