package holdfast.operation.maintenance;

import holdfast.audit.check.Check;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.scan.Progress;
import holdfast.audit.scan.Scan;
import holdfast.base.template.Templates;
import holdfast.base.text.Attribution;
import holdfast.base.text.Clean;
import holdfast.base.text.Reasons;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.model.proxmox.ClusterFiles;
import holdfast.model.proxmox.Guest;
import holdfast.model.proxmox.GuestPlacement;
import holdfast.model.proxmox.GuestStarts;
import holdfast.model.proxmox.HighAvailability;
import holdfast.model.proxmox.MemberLoad;
import holdfast.model.record.NodeRecord;
import holdfast.model.record.PendingChange;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import holdfast.remote.session.Controller;
import holdfast.remote.session.Sessions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Performs the operations on real nodes. */
public final class SshOperations implements Operations {

    static final Probe<Set<String>> INTERFACES = rows("interfaces", "working");
    static final Probe<Set<String>> PORTS = rows("ports", "ports");

    private static final Duration APT_LIMIT = Duration.ofMinutes(10);

    /** This text is written to the node, so its limit is not one for display. */
    private static final int STORED_HOLDER_LENGTH = 200;

    /** Consoles stay open for days, and hold no work. */
    private static final Pattern CONSOLE = Pattern.compile("(?:vnc|spice|term)(?:proxy|shell)");

    /** A rolling restart of Ceph is a {@code srvrestart} task, and Ceph is clean between its steps (pve-manager, Ceph.pm). */
    private static final Pattern CLUSTER_TASK = Pattern.compile("vzdump|.*migrate.*|srvrestart");

    private final Sessions sessions;
    private final ClusterQueries clusters;
    private final Settings settings;
    private final Probe<NodeStatus> status;
    private final NodeShell shell;
    private final GuestPlanner planner;

    /**
     * The settings of one maintenance.
     *
     * @param origin the ID of the run that began it
     * @param by who runs it
     * @param why the reason that was given
     * @param machine where
     * @param directory the working directory of the operator's command
     */
    public record Settings(
            String origin,
            Attribution by,
            Optional<String> why,
            String machine,
            Controller controller,
            List<Check<?>> checks,
            Probe<Kernels> kernels,
            Templates templates,
            Path directory) {
        /** The second line of the lock's holder file. */
        String holder() {
            return Clean.line(by.operator() + " on " + machine, STORED_HOLDER_LENGTH);
        }
    }

    public SshOperations(Sessions sessions, ClusterQueries clusters, Settings settings) {
        this.sessions = sessions;
        this.clusters = clusters;
        this.settings = settings;
        this.status = StatusProbe.of(settings.controller());
        this.shell = new NodeShell(clusters, settings.origin());
        this.planner = new GuestPlanner(clusters, shell);
    }

    private static Probe<Set<String>> rows(String script, String section) {
        return Probe.command(
                "maintenance." + script,
                Perl.command(PerlScript.beside(SshOperations.class, script + ".pl")),
                Duration.ofSeconds(20),
                output -> Sections.parse(output.stdout())
                        .finished()
                        .required(section)
                        .lines()
                        .filter(line -> !line.isEmpty())
                        .collect(Collectors.toSet()));
    }

    @Override
    public NodeStatus status(String node) throws NodeException {
        return clusters.read(node, status);
    }

    @Override
    public ClusterStatus cluster(MaintainedNode node) throws NodeException, InterruptedException {
        return node.peers().isEmpty() ? clusters.alone(node, status(node.name())) : clusters.status(node);
    }

    @Override
    public GuestPlan guests(MaintainedNode node, HighAvailability ha, MaintenanceRequest request)
            throws NodeException, InterruptedException {
        return shell.call(node.name(), "[ -d /etc/pve ] || echo other").isBlank()
                ? planner.plan(node, ha, request)
                : GuestPlan.NONE;
    }

    @Override
    public GuestStarts starts(String node, List<String> guests) throws NodeException {
        return planner.starts(node, guests);
    }

    @Override
    public Map<String, Mount> mounts(String node, Collection<String> paths) throws NodeException {
        return clusters.read(node, Mount.probe(paths));
    }

    @Override
    public Map<String, String> owners(String node) throws NodeException {
        List<Guest> guests = ClusterQueries.known(
                node, clusters.read(node, ClusterFiles.PROBE).guests());
        return guests.stream().collect(Collectors.toMap(Guest::serviceId, Guest::node));
    }

    @Override
    public Map<String, String> suspended(String node) throws NodeException {
        Map<String, String> states = new TreeMap<>();
        for (JsonNode vm : shell.list(node, "/nodes/localhost/qemu", "--full 1")) {
            String state = vm.path("qmpstatus").asString("running");
            if (vm.path("status").asString("").equals("running") && !state.equals("running")) {
                states.put("vm:" + vm.path("vmid").asString(""), state);
            }
        }
        return states;
    }

    @Override
    public Map<String, Long> localDisks(String node, String vm) throws NodeException, InterruptedException {
        return planner.localDisks(node, vm);
    }

    @Override
    public Map<String, Long> storages(String node, String member) throws NodeException {
        return planner.storages(node, member);
    }

    @Override
    public Set<String> interfaces(String node) throws NodeException {
        return clusters.read(node, INTERFACES);
    }

    @Override
    public Set<String> ports(String node) throws NodeException {
        return clusters.read(node, PORTS);
    }

    @Override
    public Set<String> networkPackages(String node) throws NodeException {
        return Simulation.rows(shell.call(node, "network_packages"), "Network").keySet();
    }

    @Override
    public HaScheduling scheduling(String node) throws NodeException {
        return clusters.read(node, HaScheduling.PROBE);
    }

    @Override
    public List<MachineVersion> machineVersions(String node) throws NodeException {
        return clusters.read(node, MachineVersion.PROBE);
    }

    @Override
    public List<OlderMember> olderMembers(String node) throws NodeException {
        return clusters.read(node, OlderMember.PROBE);
    }

    @Override
    public Set<Long> migrationLocks(String node) throws NodeException {
        return shell.call(node, "migration_locks")
                .lines()
                .filter(line -> line.matches("\\d{1,9}"))
                .map(Long::valueOf)
                .collect(Collectors.toSet());
    }

    @Override
    public GuestPlacement placement(String node) throws NodeException {
        return ClusterQueries.known(
                node, clusters.read(node, MemberLoad.WITH_MIGRATION).placement());
    }

    @Override
    public List<String> backupServerTasks(String node) throws NodeException {
        return backupServerTasks(node, shell.call(node, "backup_server_tasks"));
    }

    /** Parses a list of {@code TaskListItem} (proxmox-backup, pbs-api-types). */
    static List<String> backupServerTasks(String node, String output) throws NodeException {
        return running(node, output, "worker_", type -> !CONSOLE.matcher(type).matches()).stream()
                .map(task -> "the Proxmox Backup Server task %s is running on %s".formatted(task, node))
                .toList();
    }

    @Override
    public Set<String> unfinished(String node) throws NodeException {
        return Simulation.rows(shell.call(node, "unfinished"), "Unfinished").keySet();
    }

    /** A boot configuration that cannot be read is the concern of {@code host.boots}. */
    @Override
    public Kernels kernels(String node) throws NodeException {
        return clusters.read(node, Probe.attempt(settings.kernels())).orElse(new Kernels("", Optional.empty()));
    }

    @Override
    public Set<String> haFailures(MaintainedNode node, Duration within) throws NodeException {
        long seconds = Math.max(1, within.toSeconds() + 1);
        Set<String> failed = new TreeSet<>();
        for (String member : node.members()) {
            failed.addAll(shell.call(member, "ha_failures " + seconds).lines().toList());
        }
        if (failed.isEmpty()) {
            return failed;
        }
        List<JsonNode> tasks = new ArrayList<>();
        for (String member : node.members()) {
            NodeShell.json(member, shell.call(member, "failed_tasks " + seconds))
                    .forEach(tasks::add);
        }
        failed.removeIf(guest -> onlyLackedLock(guest, tasks));
        return failed;
    }

    /** Whether a guest has failed migration tasks, and each of them timed out on the guest's migration lock. */
    public static boolean onlyLackedLock(String guest, List<JsonNode> failedTasks) {
        List<String> errors = failedTasks.stream()
                .filter(task -> guest.endsWith(":" + task.path("id").asString("")))
                .filter(task -> Set.of("qmigrate", "vzmigrate", "qmstart", "vzstart")
                        .contains(task.path("type").asString("")))
                .map(task -> task.path("status").asString(""))
                .toList();
        return !errors.isEmpty() && errors.stream().allMatch(Job.Migrate::lackedLock);
    }

    @Override
    public List<String> obstacles(MaintainedNode node) throws NodeException, InterruptedException {
        return clusters.obstacles(node);
    }

    @Override
    public List<String> pendingChanges(MaintainedNode node) throws NodeException, InterruptedException {
        return clusters.pendingChanges(node).stream()
                .map(PendingChange::explanation)
                .toList();
    }

    @Override
    public List<String> tasks(MaintainedNode node) throws NodeException, InterruptedException {
        return NodeQueries.together(
                node.members(),
                member -> tasks(member, member.equals(node.name()), shell.call(member, "active_tasks")));
    }

    public static List<String> tasks(String member, boolean all, String output) throws NodeException {
        return running(member, output, "", all ? CONSOLE.asMatchPredicate().negate() : CLUSTER_TASK.asMatchPredicate())
                .stream()
                .map(task -> "the task %s is running on %s".formatted(task, member))
                .toList();
    }

    /** Returns the type and ID of the running tasks of these types. The prefix is that of the two fields. */
    private static List<String> running(String member, String output, String prefix, Predicate<String> types)
            throws NodeException {
        JsonNode list = NodeShell.json(member, output);
        if (!list.isArray()) {
            throw new NodeException(Phase.PROBE, "the active tasks of %s are not a JSON array", member);
        }
        return list.valueStream()
                .filter(task -> !task.has("endtime")
                        && types.test(task.path(prefix + "type").asString("")))
                .map(task -> (task.path(prefix + "type").asString("") + " "
                                + task.path(prefix + "id").asString(""))
                        .strip())
                .toList();
    }

    @Override
    public List<OpenFinding> scan(MaintainedNode node, Predicate<String> selected)
            throws NodeException, InterruptedException {
        Map<Boolean, List<Check<?>>> byScope = settings.checks().stream()
                .filter(check -> selected.test(check.id()))
                .collect(Collectors.groupingBy(
                        check -> check instanceof Check.OfCluster<?>, TreeMap::new, Collectors.toList()));
        return NodeQueries.together(
                List.copyOf(byScope.entrySet()),
                scope -> scan(
                        node,
                        scope.getValue(),
                        scope.getKey() ? clusters.members(node) : List.of(clusters.assignment(node.name()))));
    }

    private List<OpenFinding> scan(MaintainedNode node, List<Check<?>> checks, List<Assignment> nodes)
            throws NodeException, InterruptedException {
        Scan.Result result = new Scan(sessions, checks, nodes.size(), Progress.NONE, settings.templates())
                .forFix()
                .run(nodes);
        List<Finding> findings = new ArrayList<>();
        for (NodeResult scanned : result.nodes()) {
            if (scanned.error().isPresent()) {
                throw new NodeException(
                        scanned.error().get().phase(),
                        "%s: %s",
                        scanned.name(),
                        scanned.error().get().message());
            }
            findings.addAll(scanned.name().equals(node.name()) ? scanned.findings() : List.of());
        }
        result.clusters().forEach(cluster -> findings.addAll(cluster.findings()));
        // The result says nothing about the node until the change has ended, so the caller must wait.
        for (Finding finding : findings) {
            if (finding.isUnsettled() && Gate.DECIDING.contains(finding.check())) {
                throw new NodeException(Phase.PROBE, "%s", finding.message());
            }
        }
        return findings.stream().map(OpenFinding::allOf).flatMap(List::stream).toList();
    }

    @Override
    public Simulation simulate(String node, boolean readOnly) throws NodeException {
        String output =
                NodeShell.output(node, shell.execute(node, APT_LIMIT, readOnly ? "simulate read-only" : "simulate"));
        try {
            return Simulation.parse(output, kernels(node));
        } catch (IllegalArgumentException e) {
            throw new NodeException(
                    e, Phase.PROBE, "the upgrade could not be simulated: %s", String.valueOf(e.getMessage()));
        }
    }

    @Override
    public List<PackageChange> upgraded(String node) throws NodeException {
        return PackageChange.between(shell.call(node, "cat \"$S/packages\""), shell.call(node, "packages"));
    }

    @Override
    public List<String> newFiles(String node) throws NodeException {
        return shell.call(node, "new_files").lines().sorted().toList();
    }

    @Override
    public UpgradeLog upgradeLog(String node) throws NodeException {
        String output = shell.call(node, "upgrade_log");
        return new UpgradeLog(after("log ", output), after("message ", output));
    }

    private static List<String> after(String prefix, String output) {
        return output.lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> Clean.line(line.substring(prefix.length()), TextSize.VALUE))
                .toList();
    }

    @Override
    public Optional<String> lockHolder(MaintainedNode node) throws NodeException {
        return clusters.maintenanceLock(node)
                .filter(hold -> !hold.isOf(settings.origin()))
                .map(hold -> hold.description() + "\n" + String.join("\n", hold.steps()));
    }

    @Override
    public Optional<String> lock(MaintainedNode node) throws NodeException {
        String note = NodeRecord.note(
                settings.origin(),
                MaintenanceState.COMMAND,
                NodeRecord.author(settings.by(), settings.why()),
                settings.machine());
        String command = "lock %s\n%s".formatted(Shell.quote(settings.holder()), note);
        if (shell.onAnyMember(node, command).ok()) {
            return Optional.empty();
        }
        Optional<String> holder = lockHolder(node);
        if (holder.isEmpty()) {
            throw new NodeException(Phase.PROBE, "another run has just released the lock");
        }
        return holder;
    }

    @Override
    public boolean holdsLock(MaintainedNode node) throws NodeException {
        return shell.onAnyMember(node, "lock_owned").ok();
    }

    @Override
    public boolean storeProgress(MaintainedNode node, String progress) throws NodeException {
        return shell.onAnyMember(node, "lock_progress " + Shell.quote(progress)).ok();
    }

    @Override
    public void unlock(MaintainedNode node) throws NodeException {
        NodeShell.output(node.name(), shell.onAnyMember(node, "unlock"));
    }

    @Override
    public void testWrite(String node) throws NodeException {
        shell.call(node, "test_write");
    }

    @Override
    public void setHaMaintenance(MaintainedNode node, boolean enabled) throws NodeException {
        NodeShell.output(
                node.name(),
                shell.onAnyMember(
                        node,
                        "ha-manager crm-command node-maintenance %s %s"
                                .formatted(enabled ? "enable" : "disable", Shell.quote(node.member()))));
    }

    @Override
    public void setNoout(MaintainedNode node, List<String> osds, boolean enabled) throws NodeException {
        NodeShell.output(
                node.name(),
                shell.onAnyMember(
                        node,
                        "timeout 40 ceph osd %s noout %s --connect-timeout 10"
                                .formatted(
                                        enabled ? "set-group" : "unset-group",
                                        osds.stream().map(Shell::quote).collect(Collectors.joining(" ")))));
    }

    @Override
    public void start(String node, Job job) throws NodeException {
        shell.call(node, "start %s %s".formatted(Shell.quote(job.name()), Shell.quote(job.command())));
    }

    @Override
    public Optional<JobResult> result(String node, Job job) throws NodeException {
        String[] parts = shell.call(node, "result " + Shell.quote(job.name())).split("\n", 2);
        return parts[0].equals("running")
                ? Optional.empty()
                : Optional.of(new JobResult(parts[0].equals("0"), parts[parts.length - 1].strip()));
    }

    @Override
    public int runCommand(MaintainedNode node, String command, Pacing pacing)
            throws NodeException, InterruptedException {
        Map<String, String> variables = Map.of(
                "HOLDFAST_NODE",
                node.name(),
                "HOLDFAST_ADDRESS",
                clusters.assignment(node.name()).target().host(),
                "HOLDFAST_CLUSTER",
                node.cluster(),
                OperatorCommand.RUN_VARIABLE,
                settings.origin());
        try {
            return OperatorCommand.run(settings.origin(), command, settings.directory(), variables, pacing);
        } catch (IOException e) {
            throw new NodeException(
                    e, Phase.PROBE, "the command could not be started in %s: %s", settings.directory(), Reasons.of(e));
        }
    }

    @Override
    public void reboot(String node, String bootId) throws NodeException {
        shell.call(node, "reboot_from " + Shell.quote(bootId));
    }
}
