package holdfast.operation.journal;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import holdfast.base.text.Attribution;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Effect;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * One line of a run's journal. Entries are append-only; a later entry records the outcome of an earlier one.
 *
 * <p>The JSON property names are part of the file format. Journals are read for years, so these names must not change
 * when the Java names do.
 */
public sealed interface Entry {

    /** Returns the time on the controller. */
    Instant at();

    /**
     * The first line, which describes the run.
     *
     * @param run the run id
     * @param command such as {@code fix}, {@code undo} or {@code maintain}
     * @param check whether it is a dry run
     * @param operator who started the run; a label
     * @param controller this machine's name
     * @param version the holdfast version
     * @param arguments the command line, which never contains secrets
     * @param inventory the inventory sources as given
     * @param limit the host pattern; empty for all hosts
     * @param checks the ids of the selected checks
     * @param nodes the inventory names of the selected nodes
     * @param undoes the run that this run undoes
     * @param options the given or inherited login and policy options, with paths that work from any directory
     * @param directory the working directory, since an inventory may contain relative paths; empty if it was not recorded
     * @param user the local account, unless it is the operator
     * @param entries what the nodes' policies had; empty if it was not recorded
     */
    record Started(
            @JsonProperty("at") Instant at,
            @JsonProperty("run") String run,
            @JsonProperty("command") String command,
            @JsonProperty("check") boolean check,
            @JsonProperty("operator") String operator,
            @JsonProperty("controller") String controller,
            @JsonProperty("version") String version,
            @JsonProperty("arguments") List<String> arguments,
            @JsonProperty("inventory") List<String> inventory,
            @JsonProperty("limit") String limit,
            @JsonProperty("checks") List<String> checks,
            @JsonProperty("nodes") List<String> nodes,
            @JsonProperty("undoes") Optional<String> undoes,
            @JsonProperty("options") List<String> options,
            @JsonProperty("directory") Optional<String> directory,

            @JsonProperty("user") @JsonInclude(JsonInclude.Include.NON_ABSENT)
            Optional<String> user,

            @JsonProperty("commit") @JsonInclude(JsonInclude.Include.NON_ABSENT)
            Optional<String> commit,

            @JsonProperty("job") @JsonInclude(JsonInclude.Include.NON_ABSENT)
            Optional<String> job,

            @JsonProperty("entries") @JsonInclude(JsonInclude.Include.NON_ABSENT)
            Optional<List<HostEntries>> entries)
            implements Entry {
        public Started {
            arguments = List.copyOf(arguments);
            inventory = List.copyOf(inventory);
            checks = List.copyOf(checks);
            nodes = List.copyOf(nodes);
            options = List.copyOf(options);
        }

        /** Creates the first line of a local user's run, outside CI and Git. */
        public Started(
                Instant at,
                String run,
                String command,
                boolean check,
                String operator,
                String controller,
                String version,
                List<String> arguments,
                List<String> inventory,
                String limit,
                List<String> checks,
                List<String> nodes,
                Optional<String> undoes,
                List<String> options,
                Optional<String> directory) {
            this(
                    at,
                    run,
                    command,
                    check,
                    operator,
                    controller,
                    version,
                    arguments,
                    inventory,
                    limit,
                    checks,
                    nodes,
                    undoes,
                    options,
                    directory,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
        }

        public Attribution by() {
            return new Attribution(operator, user.orElse(operator), commit, job);
        }

        /** Returns the value of {@code --why}. */
        public Optional<String> why() {
            return whyIn(arguments);
        }

        /** Returns the value of {@code --why} in a command line. */
        public static Optional<String> whyIn(List<String> arguments) {
            int option = arguments.indexOf("--why");
            return option >= 0
                    ? arguments.stream().skip(option + 1L).findFirst()
                    : arguments.stream()
                            .filter(word -> word.startsWith("--why="))
                            .map(word -> word.substring("--why=".length()))
                            .findFirst();
        }
    }

    /**
     * The plan for one target, with enough detail to apply and to undo it.
     *
     * @param target a node name, or {@code cluster NAME}
     * @param node the node that is changed: the target itself or the chosen cluster member
     * @param members for a cluster, the inventory names of all members, on which the result is verified
     * @param checks the failed checks that the plan fixes
     * @param guarded whether the change can cut off access
     * @param files every file, with its content before and after
     * @param commands the commands in execution order, run after the files are written
     * @param validations the commands that run before anything takes effect
     * @param reloads the commands that make services reload their files
     * @param stage the kind of target: {@code account}, {@code inventory}, {@code node} or {@code cluster}
     * @param account the user, in the stage {@code account}
     * @param access the logins and ports before and after; empty if they were not recorded
     * @param undoObstacle present if the plan must not be undone
     */
    record Planned(
            @JsonProperty("at") Instant at,
            @JsonProperty("target") String target,
            @JsonProperty("node") String node,
            @JsonProperty("members") List<String> members,
            @JsonProperty("checks") List<String> checks,
            @JsonProperty("guarded") boolean guarded,
            @JsonProperty("files") List<FileChange> files,
            @JsonProperty("commands") List<CommandChange> commands,
            @JsonProperty("validations") List<Purpose> validations,
            @JsonProperty("reloads") List<Purpose> reloads,
            @JsonProperty("stage") String stage,
            @JsonProperty("account") Optional<String> account,

            @JsonProperty("access") @JsonInclude(JsonInclude.Include.NON_ABSENT)
            Optional<List<NodeAccess>> access,

            @JsonProperty("undoObstacle") @JsonInclude(JsonInclude.Include.NON_ABSENT)
            Optional<UndoObstacle> undoObstacle)
            implements Entry {
        public Planned {
            members = List.copyOf(members);
            checks = List.copyOf(checks);
            files = List.copyOf(files);
            commands = List.copyOf(commands);
            validations = List.copyOf(validations);
            reloads = List.copyOf(reloads);
        }

        /** Creates the plan of a node, or of a cluster if there are members. */
        public Planned(
                Instant at,
                String target,
                String node,
                List<String> members,
                List<String> checks,
                boolean guarded,
                List<FileChange> files,
                List<CommandChange> commands,
                List<Purpose> validations,
                List<Purpose> reloads) {
            this(
                    at,
                    target,
                    node,
                    members,
                    checks,
                    guarded,
                    files,
                    commands,
                    validations,
                    reloads,
                    members.isEmpty() ? "node" : "cluster",
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
        }

        /** Returns the entry as the line that a node keeps. */
        public String line() {
            return new String(LineCodec.write(this, LineCodec.INITIAL_DIGEST), StandardCharsets.UTF_8);
        }

        /** Reverses {@link #line}; empty if the line is corrupt. Anyone can compute its digest, so it is not authentic. */
        public static Optional<Planned> parse(String line) {
            try {
                return LineCodec.read(line.getBytes(StandardCharsets.UTF_8), LineCodec.INITIAL_DIGEST)
                                instanceof Planned planned
                        ? Optional.of(planned)
                        : Optional.empty();
            } catch (LineCodec.CorruptLineException e) {
                return Optional.empty();
            }
        }
    }

    /** The IDs of each {@code GuardedEntry} in the policy of these hosts. */
    record HostEntries(
            @JsonProperty("hosts") List<String> hosts,
            @JsonProperty("ids") List<String> ids) {}

    /** Why the undo of a plan would do harm, and what the operator can do instead. */
    record UndoObstacle(
            @JsonProperty("why") String why,
            @JsonProperty("instead") String instead) {}

    /**
     * The progress on a target.
     *
     * @param step the step name, such as {@code validate}
     * @param message the result; may be empty
     */
    record Step(
            @JsonProperty("at") Instant at,
            @JsonProperty("target") String target,
            @JsonProperty("step") String step,
            @JsonProperty("message") String message)
            implements Entry {

        /** Its message lists the members, with commas, of the clusters that a fix could read only in part. */
        public static final String RESUME_WITH = "resume with";

        /** Returns the step name shown to users. The journal stores the stable internal name. */
        public String displayName() {
            return switch (step) {
                case "ask for quorum" -> "check quorum";
                case "judge the merged files" -> "evaluate the merged files";
                case "arm the way back" -> "arm the rollback timer";
                case "arm the way back again" -> "extend the rollback timer";
                case "switch on" -> "activate";
                case "wait until it takes effect" -> "wait for the change to take effect";
                case "check again" -> "re-run the checks";
                case "log in anew" -> "verify a new login";
                case "put everything back" -> "roll back";
                default -> step;
            };
        }
    }

    /**
     * A fix has completely written its change to a target, and is about to verify it.
     *
     * @param values what a resume needs to make the same verification
     */
    record Written(
            @JsonProperty("at") Instant at,
            @JsonProperty("target") String target,
            @JsonProperty("values") JsonNode values)
            implements Entry {}

    /**
     * The step that maintenance is about to start on a target, and what is needed to resume or abort it.
     *
     * @param target a node name; empty for the run itself
     * @param values an object whose fields the maintenance defines
     */
    record Checkpoint(
            @JsonProperty("at") Instant at,
            @JsonProperty("target") String target,
            @JsonProperty("step") String step,
            @JsonProperty("values") JsonNode values)
            implements Entry {}

    /**
     * The outcome for a target. In a killed run, planned targets may lack this line.
     *
     * @param message one sentence
     */
    record Finished(
            @JsonProperty("at") Instant at,
            @JsonProperty("target") String target,
            @JsonProperty("state") State state,
            @JsonProperty("message") String message)
            implements Entry {}

    /**
     * The last line.
     *
     * @param exitCode the exit code of the process
     */
    record Ended(
            @JsonProperty("at") Instant at,
            @JsonProperty("exitCode") int exitCode) implements Entry {}

    /**
     * A line written by a newer version. It can be read but not written.
     *
     * @param at the time, or {@link Instant#EPOCH} if the line has none
     * @param type the entry type
     * @param line the raw line
     */
    record Other(Instant at, String type, String line) implements Entry {}

    /** The outcome for a target. */
    enum State {
        /** Changed, verified and confirmed. */
        APPLIED,
        /** There was nothing to do. */
        UNCHANGED,
        /** The change failed, and the rollback was completed and verified. */
        ROLLED_BACK,
        /** The change failed, and the rollback could not be confirmed or has not restored access. */
        UNCONFIRMED,
        /** A precondition failed, such as the lock, quorum or a modified file. Nothing was changed. */
        REFUSED,
        /** The run stopped before it reached this target. */
        NOT_TOUCHED;

        /** Returns the name used in reports: lower case with dashes. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * A file before and after the change.
     *
     * @param path the path on the node
     * @param before the previous content in Base64; empty if the file did not exist or {@code keptOnNode} is set
     * @param after the new content, likewise
     * @param existed whether the file existed before
     * @param exists whether the file exists afterward
     * @param beforeDigest the SHA-256 of the previous content; empty if the file did not exist
     * @param afterDigest the SHA-256 of the new content; empty if there is no file or a command creates it
     * @param live whether the file takes effect as soon as it is written
     * @param keptOnNode whether the content must stay on the node (a private key), so that only the node can restore it
     * @param diff the unified diff shown to the operator
     */
    record FileChange(
            @JsonProperty("path") String path,
            @JsonProperty("before") Optional<String> before,
            @JsonProperty("after") Optional<String> after,
            @JsonProperty("existed") boolean existed,
            @JsonProperty("exists") boolean exists,
            @JsonProperty("beforeDigest") Optional<String> beforeDigest,
            @JsonProperty("afterDigest") Optional<String> afterDigest,
            @JsonProperty("live") boolean live,
            @JsonProperty("keptOnNode") boolean keptOnNode,
            @JsonProperty("diff") String diff) {}

    /** The access to one node, with the addresses of its cluster's members. */
    record NodeAccess(
            @JsonProperty("node") String node,
            @JsonProperty("members") List<String> members,
            @JsonProperty("paths") List<PathChange> paths) {}

    /** The networks from which one layer of the configuration allows a login or a port. */
    record PathChange(
            @JsonProperty("layer") String layer,
            @JsonProperty("user") String user,
            @JsonProperty("service") String service,
            @JsonProperty("method") String method,
            @JsonProperty("before") List<String> before,
            @JsonProperty("after") List<String> after,
            @JsonProperty("doubtful") List<String> doubtful) {}

    /**
     * A command and the command that undoes it.
     *
     * @param keepsVote whether the node keeps its vote in the cluster while the command runs
     */
    record CommandChange(
            @JsonProperty("command") String command,
            @JsonProperty("purpose") String purpose,
            @JsonProperty("undo") String undo,
            @JsonProperty("touches") List<String> touches,
            @JsonProperty("voteKept") boolean keepsVote,
            @JsonProperty("effects") List<List<String>> stored) {
        public CommandChange {
            touches = List.copyOf(touches);
        }

        public CommandChange(String command, String purpose, String undo, List<String> touches) {
            this(command, purpose, undo, touches, /* keepsVote= */ false, List.of());
        }

        public CommandChange declaring(Effect... declared) {
            return declaring(List.of(declared));
        }

        public CommandChange declaring(List<Effect> declared) {
            return new CommandChange(command, purpose, undo, touches, keepsVote, StoredEffects.write(declared));
        }

        public List<Effect> effects() {
            return StoredEffects.read(stored);
        }
    }

    /** A validation or a reload, and its purpose. */
    record Purpose(
            @JsonProperty("command") String command,
            @JsonProperty("purpose") String purpose,
            @JsonProperty("voteKept") boolean keepsVote,
            @JsonProperty("effects") List<List<String>> stored) {
        /** Creates a step that changes nothing, such as a validation. */
        public Purpose(String command, String purpose) {
            this(command, purpose, /* keepsVote= */ true, List.of());
        }

        public static Purpose of(Change.Reload reload) {
            return new Purpose(
                    reload.command(), reload.purpose(), reload.keepsVote(), StoredEffects.write(reload.effects()));
        }

        public List<Effect> effects() {
            return StoredEffects.read(stored);
        }
    }
}
