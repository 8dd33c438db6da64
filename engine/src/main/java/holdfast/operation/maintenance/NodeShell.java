package holdfast.operation.maintenance;

import holdfast.base.text.Shell;
import holdfast.model.proxmox.DiskFlush;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.session.RootSession;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Calls the functions of {@code maintain.sh}. Each call uses a new connection, because nodes restart in between.
 *
 * @param origin the ID of the run that began the maintenance
 */
record NodeShell(ClusterQueries clusters, String origin) {

    static final Duration LIMIT = Duration.ofMinutes(1);

    /** The exit status of a lock function if another run has the lock, or none has. */
    private static final int LOCKED = 3;

    /** The exit status of {@code stop_if_unwritable}. */
    private static final int UNWRITABLE = 74;

    static final String SCRIPT = DiskFlush.FUNCTIONS
            + perlFunction("require_space", "space.pl")
            + perlFunction("link_addresses", "link-addresses.pl")
            + ScriptFile.beside(NodeShell.class, "maintain.sh");

    /** Defines a shell function that passes its arguments to a Perl script. */
    private static String perlFunction(String name, String script) {
        String command = Perl.command(PerlScript.beside(NodeShell.class, script));
        return "%s() (\n%s \"$@\"\n)\n".formatted(name, command.stripTrailing());
    }

    /** Returns the output of a command that must succeed. */
    String call(String node, String command) throws NodeException {
        return output(node, execute(node, LIMIT, command));
    }

    /** Queries a list from the API. */
    JsonNode list(String node, String path, String options) throws NodeException {
        JsonNode list = json(node, call(node, "list %s %s".formatted(Shell.quote(path), options)));
        if (!list.isArray()) {
            throw new NodeException(Phase.PROBE, "on %s: the result of %s is not a JSON array", node, path);
        }
        return list;
    }

    static JsonNode json(String node, String text) throws NodeException {
        try {
            return JsonMapper.shared().readTree(text);
        } catch (JacksonException e) {
            throw new NodeException(e, Phase.PROBE, "on %s: the output of the API is not valid JSON", node);
        }
    }

    RootSession.ScriptResult execute(String node, Duration limit, String command) throws NodeException {
        try (RootSession session = clusters.open(node)) {
            return execute(session, origin, limit, command);
        }
    }

    static RootSession.ScriptResult execute(RootSession session, String origin, Duration limit, String command)
            throws NodeException {
        return session.query("RUN=%s\n%s\n%s".formatted(Shell.quote(origin), SCRIPT, command), limit, 4 << 20);
    }

    static String output(String node, RootSession.ScriptResult result) throws NodeException {
        if (result.exit() == UNWRITABLE) {
            throw new NodeException(
                    new UnwritableException(),
                    Phase.PROBE,
                    "on %s: %s",
                    node,
                    result.output().strip());
        }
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

    /** Returns the first conclusive result. The node itself comes last, because it may be down. */
    RootSession.ScriptResult onAnyMember(MaintainedNode node, String command) throws NodeException {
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
}
