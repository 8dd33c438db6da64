package holdfast.maintenance;

import holdfast.check.Check;
import holdfast.inventory.Assignment;
import holdfast.node.NodeException;
import holdfast.node.Phase;
import holdfast.probe.Probe;
import holdfast.probe.ScriptFile;
import holdfast.process.Subprocess;
import holdfast.result.Finding;
import holdfast.result.NodeResult;
import holdfast.run.Progress;
import holdfast.run.Scan;
import holdfast.session.RootSession;
import holdfast.session.Sessions;
import holdfast.template.Templates;
import holdfast.text.Reasons;
import holdfast.text.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Performs the operations on real nodes. Each uses a new connection, because nodes restart in between. */
public final class SshOperations implements Operations {

    private static final String SCRIPT = ScriptFile.beside(SshOperations.class, "maintain.sh");
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Duration APT_LIMIT = Duration.ofMinutes(10);
    private static final int LOCKED = 3;

    /** Consoles stay open for days, and hold no work. */
    private static final Pattern CONSOLE = Pattern.compile("(?:vnc|spice|term)(?:proxy|shell)");

    private static final Pattern CLUSTER_TASK = Pattern.compile("vzdump|.*migrate.*");

    private final Sessions sessions;
    private final ClusterReader clusters;
    private final Settings settings;
    private final Probe<NodeStatus> status;

    /**
     * The settings of one maintenance.
     *
     * @param origin the ID of the run that began it
     * @param holder who runs it and where, for the lock
     * @param directory the working directory of the operator's command
     */
    public record Settings(
            String origin,
            String holder,
            Controller controller,
            List<Check<?>> checks,
            Templates templates,
            Path directory) {}

    public SshOperations(Sessions sessions, ClusterReader clusters, Settings settings) {
        this.sessions = sessions;
        this.clusters = clusters;
        this.settings = settings;
        this.status = StatusProbe.of(settings.controller());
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
    public List<String> obstacles(MaintainedNode node) throws NodeException, InterruptedException {
        return clusters.obstacles(node);
    }

    @Override
    public List<String> tasks(MaintainedNode node) throws NodeException {
        List<String> tasks = new ArrayList<>();
        for (String member : node.members()) {
            tasks.addAll(tasks(member, member.equals(node.name()), call(member, "tasks")));
        }
        return tasks;
    }

    static List<String> tasks(String member, boolean all, String output) throws NodeException {
        if (output.startsWith("fix ")) {
            return List.of("run %s holds the lock on %s"
                    .formatted(output.substring(4).lines().findFirst().orElse(""), member));
        }
        try {
            JsonNode list = JSON.readTree(output);
            if (!list.isArray()) {
                throw new NodeException(Phase.PROBE, "the active tasks of %s are not a JSON array", member);
            }
            List<String> tasks = new ArrayList<>();
            for (JsonNode task : list) {
                String type = task.path("type").asString("");
                if (!task.has("endtime")
                        && (all
                                ? !CONSOLE.matcher(type).matches()
                                : CLUSTER_TASK.matcher(type).matches())) {
                    tasks.add("the task %s is running on %s"
                            .formatted((type + " " + task.path("id").asString("")).strip(), member));
                }
            }
            return tasks;
        } catch (JacksonException e) {
            throw new NodeException(e, Phase.PROBE, "the active tasks of %s are not valid JSON", member);
        }
    }

    @Override
    public List<OpenFinding> scan(MaintainedNode node, Predicate<String> selected)
            throws NodeException, InterruptedException {
        List<Finding> findings = new ArrayList<>();
        for (boolean ofCluster : List.of(false, true)) {
            List<Check<?>> checks = settings.checks().stream()
                    .filter(check -> selected.test(check.id()) && (check instanceof Check.OfCluster<?>) == ofCluster)
                    .toList();
            List<Assignment> nodes = ofCluster ? clusters.members(node) : List.of(clusters.assignment(node.name()));
            Scan.Result result =
                    new Scan(sessions, checks, nodes.size(), Progress.NONE, settings.templates()).run(nodes);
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
        }
        return findings.stream().map(OpenFinding::of).flatMap(Optional::stream).toList();
    }

    @Override
    public List<PackageChange> simulate(String node, boolean readOnly) throws NodeException {
        try {
            return PackageChange.simulated(
                    output(node, execute(node, APT_LIMIT, readOnly ? "simulate read-only" : "simulate")));
        } catch (IllegalArgumentException e) {
            throw new NodeException(
                    e, Phase.PROBE, "the upgrade could not be simulated: %s", String.valueOf(e.getMessage()));
        }
    }

    @Override
    public List<PackageChange> upgraded(String node) throws NodeException {
        return PackageChange.between(call(node, "cat \"$S/packages\""), call(node, "packages"));
    }

    @Override
    public Optional<String> lockHolder(MaintainedNode node) throws NodeException {
        return otherRun(onAnyMember(node, "lock_holder"));
    }

    @Override
    public Optional<String> lock(MaintainedNode node) throws NodeException {
        return otherRun(onAnyMember(node, "lock " + Shell.quote(settings.holder())));
    }

    private static Optional<String> otherRun(RootSession.ScriptResult result) {
        if (result.ok()) {
            return Optional.empty();
        }
        List<String> lines = result.output().lines().toList();
        List<String> holder = lines.subList(Math.max(0, lines.size() - 3), lines.size());
        return Optional.of(
                holder.size() == 3
                                && holder.getFirst().startsWith("/")
                                && holder.get(1).matches("[\\w-]+")
                        ? "run %s by %s holds the maintenance lock; wait for it, or resume or abort it on that machine:\nholdfast maintain --abort %s\nif its journal is lost, clear its noout flags and HA maintenance mode, and remove %s"
                                .formatted(holder.get(1), holder.get(2), holder.get(1), holder.getFirst())
                        : "the maintenance lock has no valid holder; if no maintenance is running, remove /etc/pve/priv/holdfast-maintenance");
    }

    @Override
    public void unlock(MaintainedNode node) throws NodeException {
        output(node.name(), onAnyMember(node, "unlock"));
    }

    @Override
    public void testWrite(String node) throws NodeException {
        call(node, "test_write");
    }

    @Override
    public void setHaMaintenance(MaintainedNode node, boolean enabled) throws NodeException {
        output(
                node.name(),
                onAnyMember(
                        node,
                        "ha-manager crm-command node-maintenance %s %s"
                                .formatted(enabled ? "enable" : "disable", Shell.quote(node.member()))));
    }

    @Override
    public void setNoout(MaintainedNode node, List<String> osds, boolean enabled) throws NodeException {
        output(
                node.name(),
                onAnyMember(
                        node,
                        "timeout 40 ceph osd %s noout %s --connect-timeout 10"
                                .formatted(
                                        enabled ? "set-group" : "unset-group",
                                        osds.stream().map(Shell::quote).collect(Collectors.joining(" ")))));
    }

    @Override
    public void start(String node, Job job) throws NodeException {
        call(node, "start %s %s".formatted(Shell.quote(job.name()), Shell.quote(job.command())));
    }

    @Override
    public Optional<JobResult> result(String node, Job job) throws NodeException {
        String[] parts = call(node, "result " + Shell.quote(job.name())).split("\n", 2);
        return parts[0].equals("running")
                ? Optional.empty()
                : Optional.of(new JobResult(parts[0].equals("0"), parts[parts.length - 1].strip()));
    }

    @Override
    public int runCommand(MaintainedNode node, String command) throws NodeException, InterruptedException {
        // Standard output is reserved for the report.
        ProcessBuilder program = new ProcessBuilder("/bin/sh", "-c", "exec >&2 </dev/null\n" + command)
                .directory(settings.directory().toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        program.environment()
                .putAll(Map.of(
                        "HOLDFAST_NODE", node.name(),
                        "HOLDFAST_ADDRESS",
                                clusters.assignment(node.name()).target().host(),
                        "HOLDFAST_CLUSTER", node.cluster(),
                        "HOLDFAST_RUN", settings.origin()));
        try (Subprocess running = Subprocess.start(program)) {
            return running.waitFor();
        } catch (IOException e) {
            throw new NodeException(
                    e, Phase.PROBE, "the command could not be started in %s: %s", settings.directory(), Reasons.of(e));
        }
    }

    @Override
    public void reboot(String node, String bootId) throws NodeException {
        call(node, "reboot_from " + Shell.quote(bootId));
    }

    /** Returns the first conclusive result. The node itself comes last, because it may be down. */
    private RootSession.ScriptResult onAnyMember(MaintainedNode node, String command) throws NodeException {
        NodeException failure = null;
        for (String member : node.members().reversed()) {
            try {
                RootSession.ScriptResult result = execute(member, LIMIT, command);
                if (result.exit() != LOCKED || !command.startsWith("lock")) {
                    output(member, result);
                }
                return result;
            } catch (NodeException e) {
                failure = failure == null ? e : failure;
            }
        }
        throw Objects.requireNonNull(failure);
    }

    private String call(String node, String command) throws NodeException {
        return output(node, execute(node, LIMIT, command));
    }

    private RootSession.ScriptResult execute(String node, Duration limit, String command) throws NodeException {
        try (RootSession session = sessions.open(clusters.assignment(node).target())) {
            return session.run(
                    "RUN=%s\n%s\n%s".formatted(Shell.quote(settings.origin()), SCRIPT, command), limit, 4 << 20);
        }
    }

    private static String output(String node, RootSession.ScriptResult result) throws NodeException {
        if (!result.ok()) {
            List<String> lines =
                    result.output().lines().filter(line -> !line.isBlank()).toList();
            throw new NodeException(
                    Phase.PROBE,
                    "on %s: %s",
                    node,
                    lines.isEmpty()
                            ? "exit status " + result.exit()
                            : String.join("\n", lines.subList(Math.max(0, lines.size() - 8), lines.size())));
        }
        return result.output();
    }
}
