package holdfast.cli.replay;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.cli.replay.Recording.Output;
import holdfast.lab.access.HealthyAccess;
import holdfast.remote.node.Command;
import holdfast.remote.node.Connection;
import holdfast.remote.node.Connector;
import holdfast.remote.node.Execution;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Target;
import holdfast.remote.probe.OfferedAlgorithms;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A recorded cluster with the nodes pve1 to pve3, for commands that only read. It starts no process and opens no socket. A command
 * that runs a probe which the recording lacks fails the test.
 */
public final class Replay implements Connector {

    /** Hardened with {@code holdfast fix}. The faulty recordings are the same clusters after {@code recordings/faults.sh}. */
    public static final String PVE8 = "pve8-healthy";

    public static final String PVE8_FAULTY = "pve8-faulty";
    public static final String PVE9 = "pve9-healthy";
    public static final String PVE9_FAULTY = "pve9-faulty";

    /** The call of the function, not its definition, which every maintenance script has. */
    private static final Pattern TASK_QUERY = Pattern.compile("(?m)^active_tasks'?$");

    private static final Pattern OWN_FILES_QUERY = Pattern.compile("(?m)^own '");

    private final String name;
    private final Recording recording;
    private final Path directory;
    private final Clock clock;
    private volatile String user;
    private final Map<String, Map<String, Output>> outputs = new ConcurrentHashMap<>();
    private final Set<String> down = ConcurrentHashMap.newKeySet();
    private final Set<String> used = new ConcurrentSkipListSet<>();
    private final Set<String> missing = new ConcurrentSkipListSet<>();
    private final AtomicInteger logins = new AtomicInteger();

    Replay(String name, Recording recording, Path directory) {
        this.name = name;
        this.recording = recording;
        this.directory = directory;
        this.clock = Clock.offset(Clock.systemUTC(), Duration.between(Instant.now(), recording.recordedAt()));
        restore();
        only(recording.nodes().keySet().toArray(String[]::new));
    }

    /**
     * Loads a recording.
     *
     * @param directory receives the inventory and the state directory
     */
    public static Replay of(String name, Path directory) {
        return new Replay(name, Recording.named(name), directory);
    }

    public Program program() {
        return new Program(directory.resolve("state"), ssh -> this, clock);
    }

    public Path inventory() {
        return directory.resolve("recorded.ini");
    }

    /** Runs a command on the inventory. */
    public Invocation run(String... words) {
        return program().run(words(words));
    }

    /** Returns the arguments with the inventory option appended. */
    public String[] words(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("-i", inventory().toString()));
        return all.toArray(String[]::new);
    }

    /** The address that the recording was made from. */
    public String controller() {
        Matcher client = Pattern.compile("CLIENT/(\\S+)").matcher(recording.text());
        if (!client.find()) {
            throw new AssertionError("sshd.effective does not name the client in " + name);
        }
        return client.group(1);
    }

    /** How many connections were opened. */
    public int logins() {
        return logins.get();
    }

    /** What the recorded clusters need to pass: their named administrator, and support for Proxmox VE 8. */
    private String policy() {
        return "{\"access\": {\"administrators\": [\"%s\"]}%s}"
                .formatted(
                        HealthyAccess.ADMINISTRATOR,
                        name.startsWith("pve8") ? ", \"updates\": {\"supported_until\": \"2099-12-31\"}" : "");
    }

    /** Limits the inventory to these nodes. */
    public Replay only(String... nodes) {
        try {
            Files.writeString(
                    inventory(),
                    "[pve]\n%s\n[pve:vars]\nansible_become=true\nholdfast=%s\n"
                            .formatted(String.join("\n", nodes), policy()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return this;
    }

    /** Takes a node's output of the probes with this prefix from the faulty recording; fails when there is none. */
    public Replay fault(String node, String probes) {
        Recording faulty = Recording.named(name.replace("healthy", "faulty"));
        Map<String, Output> found =
                Objects.requireNonNull(faulty.nodes().get(node), node).probes().subMap(probes, probes + "~");
        if (found.isEmpty()) {
            throw new AssertionError("no probe's name starts with " + probes);
        }
        outputs(node).putAll(found);
        return this;
    }

    /** Edits a node's output of one probe; fails when nothing changes. */
    public Replay edit(String node, String probe, UnaryOperator<String> edit) {
        Map<String, Output> before = Map.copyOf(outputs(node));
        outputs(node).replaceAll((key, output) -> key.startsWith(probe + " ") ? output.edited(edit) : output);
        if (before.equals(outputs(node))) {
            throw new AssertionError("the edit does not change the output of %s on %s".formatted(probe, node));
        }
        return this;
    }

    /** Replaces a section of a probe's output on all nodes. */
    public Replay section(String probe, String section, String text) {
        Pattern old = Pattern.compile("(?ms)^#: " + Pattern.quote(section) + "\n.*?^#= \\d+$");
        String replacement = Matcher.quoteReplacement("#: %s\n%s\n#= 0".formatted(section, text));
        outputs.keySet()
                .forEach(node -> edit(node, probe, output -> old.matcher(output).replaceFirst(replacement)));
        return this;
    }

    /** Replaces the user of the recorded logins. */
    public Replay loggedInAs(String name) {
        user = name;
        return this;
    }

    /** Makes the node refuse connections. */
    public Replay down(String node) {
        down.add(node);
        return this;
    }

    /** Removes all faults and edits. */
    public void restore() {
        down.clear();
        recording.nodes().forEach((node, recorded) -> outputs.put(node, new HashMap<>(recorded.probes())));
    }

    /** The keys of the probes that were replayed. */
    Set<String> used() {
        return used;
    }

    /** Runs a command, and returns the keys of the probes that the recording lacks. */
    Set<String> missingFor(String... words) {
        try {
            run(words);
        } catch (AssertionError e) {
            if (missing.isEmpty()) {
                throw e;
            }
        }
        return missing;
    }

    private Map<String, Output> outputs(String node) {
        return Objects.requireNonNull(outputs.get(node), node);
    }

    @Override
    public Connection open(Target target, Consumer<Phase> progress) throws NodeException {
        logins.incrementAndGet();
        Recording.Node node = recording.nodes().get(target.host());
        if (node == null || down.contains(target.host())) {
            throw new NodeException(Phase.CONNECT, "%s refused the connection", target.host());
        }
        return new Replayed(target.host(), node);
    }

    /** The check is here because the program turns an exception on a node's thread into an unknown result. */
    @Override
    public void close() {
        if (!missing.isEmpty()) {
            throw Recording.lacks(name, missing, "lab/record NAME ORIGIN --probes PROBE,… -i INVENTORY");
        }
    }

    private final class Replayed implements Connection {

        private final String host;
        private final Recording.Node node;

        Replayed(String host, Recording.Node node) {
            this.host = host;
            this.node = node;
        }

        @Override
        public Execution execute(Command command) throws NodeException {
            Optional<CollectProtocol> script = CollectProtocol.of(command);
            if (script.isEmpty()) {
                // Running tasks are not recorded, so 'quorum --without' notes that it could not determine them.
                // Nor are holdfast's own files, so 'fix' notes that it could not compare them.
                String query = CollectProtocol.decoded(command.input());
                if (!TASK_QUERY.matcher(query).find()
                        && !OWN_FILES_QUERY.matcher(query).find()) {
                    missing.add("a command that is not a probe");
                }
                throw new NodeException(Phase.PROBE, "only probes can be replayed");
            }
            Map<String, Output> found = new HashMap<>();
            script.get().keys().forEach((probe, key) -> {
                // Only a fix reads the details of earlier runs, and a replayed node has had none.
                if (probe.equals("holdfast.runs")) {
                    found.put(probe, Output.of(0, "#: details\n\n#= 0\n#: runs\n\n#= 0\n", ""));
                    return;
                }
                Output output = outputs(host).get(key);
                (output == null ? missing : used).add(key);
                if (output != null) {
                    found.put(probe, output);
                }
            });
            command.onMarker().run();
            long sent = System.nanoTime();
            Instant now = clock.instant();
            long arrived = System.nanoTime();
            byte[] response = script.get().response(now, found);
            return new Execution(OptionalInt.of(0), response, new byte[0], false, null, sent, OptionalLong.of(arrived));
        }

        @Override
        public String address() {
            return host + ":22";
        }

        @Override
        public String user() {
            return user == null ? node.user() : user;
        }

        @Override
        public boolean byKey() {
            return true;
        }

        @Override
        public Optional<String> key() {
            return Optional.of(node.key());
        }

        @Override
        public Optional<OfferedAlgorithms> offered() {
            return Optional.of(node.offered());
        }

        @Override
        public Optional<HostKey> hostKey() {
            return Optional.empty();
        }

        @Override
        public void close() {}
    }
}
