package holdfast.audit.query;

import holdfast.base.text.Glob;
import holdfast.model.access.AccessDiff;
import holdfast.model.access.AccessExport;
import holdfast.model.access.AccessFiles;
import holdfast.model.access.AccessList;
import holdfast.model.access.AccessMatrix;
import holdfast.model.access.ClusterAccess;
import holdfast.model.access.ConfigEdit;
import holdfast.model.access.PermissionDecision;
import holdfast.model.access.Permissions;
import holdfast.model.access.Principal;
import holdfast.model.access.TemporaryRole;
import holdfast.model.access.UserConfig;
import holdfast.model.proxmox.Guest;
import holdfast.remote.probe.Reading;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The access data collected from the clusters, and the queries on it.
 *
 * @param queriedAt the controller's time, used to evaluate expiry dates
 * @param millis the duration
 * @param polled the collected data
 */
public record AccessRun(Instant queriedAt, long millis, AccessPoll.Result polled) {

    /** The cluster names that a policy accepts. */
    private static final Pattern LABEL = Pattern.compile("[A-Za-z0-9][A-Za-z0-9:._-]{0,94}");

    /** Whether a user or token has a privilege. */
    public enum Decision {
        ALLOWED("ALLOWED"),
        DENIED("DENIED"),
        CANNOT_TELL("UNKNOWN");

        private final String label;

        Decision(String label) {
            this.label = label;
        }

        /** Returns the text to display. */
        public String label() {
            return label;
        }
    }

    /**
     * A permission query.
     *
     * @param subject a user or token
     * @param privilege such as {@code VM.PowerMgmt}
     * @param path a normalized path
     */
    public record AccessQuery(Principal subject, String privilege, String path) {}

    /**
     * The result for one cluster.
     *
     * @param because one sentence
     * @param reasons the supporting facts
     * @param notes additional information
     */
    public record AccessResult(
            AccessPoll.OfCluster cluster, Decision decision, String because, List<String> reasons, List<String> notes) {
        public AccessResult {
            reasons = List.copyOf(reasons);
            notes = List.copyOf(notes);
        }
    }

    /**
     * Selects the rows of a matrix.
     *
     * @param subjects IDs or globs of users and tokens, or {@code @group} for its members and their tokens; empty for
     *     all
     * @param paths normalized paths; empty for the paths of the ACL entries
     * @param privilege only roles that grant it
     * @param effective whether to show effective permissions on every guest and storage
     */
    public record MatrixFilter(
            List<String> subjects, List<String> paths, Optional<String> privilege, boolean effective) {
        public MatrixFilter {
            subjects = List.copyOf(subjects);
            paths = List.copyOf(paths);
        }
    }

    /**
     * A cluster's rows; empty if it could not be evaluated.
     *
     * @param gaps those notes that say why rows are missing
     */
    public record Matrix(AccessPoll.OfCluster cluster, AccessMatrix matrix, List<String> notes, List<String> gaps) {
        public Matrix {
            notes = List.copyOf(notes);
        }
    }

    /**
     * A cluster compared with its access list.
     *
     * @param list the policy's list for it; empty if there is none or the cluster could not be evaluated
     */
    public record Compared(
            AccessPoll.OfCluster cluster,
            Optional<AccessList> list,
            List<AccessDiff.Difference> differences,
            List<String> notes) {
        public Compared {
            differences = List.copyOf(differences);
            notes = List.copyOf(notes);
        }

        /** Whether the cluster was evaluated and the policy has no list for it. */
        public boolean unlisted() {
            return list.isEmpty() && cluster.access().isKnown();
        }
    }

    /** A cluster's present state as a list, or why there is none. */
    public record Exported(AccessPoll.OfCluster cluster, Reading<AccessList> list) {}

    /** Whether every cluster was evaluated and every queried node belongs to one of them. */
    public boolean complete() {
        return polled.unplaced().isEmpty()
                && polled.clusters().stream()
                        .allMatch(cluster -> cluster.access().isKnown()
                                && cluster.divergentMembers().isEmpty());
    }

    /** Evaluates a query on every cluster. */
    public List<AccessResult> can(AccessQuery query) {
        return polled.clusters().stream().map(cluster -> can(cluster, query)).toList();
    }

    private AccessResult can(AccessPoll.OfCluster cluster, AccessQuery query) {
        return switch (cluster.access()) {
            case Reading.Unknown<ClusterAccess>(var why) ->
                new AccessResult(cluster, Decision.CANNOT_TELL, why, List.of(), List.of());
            case Reading.Known<ClusterAccess>(var known) -> {
                PermissionDecision result = PermissionDecision.of(
                        new Permissions(known.files().config()),
                        query.subject(),
                        query.privilege(),
                        query.path(),
                        queriedAt.getEpochSecond());
                List<String> notes = new ArrayList<>(notes(cluster));
                absent(known.files(), query.path()).ifPresent(notes::add);
                yield cluster.divergentMembers().isEmpty()
                        ? new AccessResult(
                                cluster,
                                result.allowed() ? Decision.ALLOWED : Decision.DENIED,
                                result.because(),
                                result.reasons(),
                                notes)
                        : new AccessResult(
                                cluster,
                                Decision.CANNOT_TELL,
                                "the result differs between members; on most members: " + result.because(),
                                result.reasons(),
                                notes);
            }
        };
    }

    /** Returns the overall result: unknown overrides denied, which overrides allowed. */
    public Decision decision(List<AccessResult> results) {
        if (!polled.unplaced().isEmpty()
                || results.isEmpty()
                || results.stream().anyMatch(result -> result.decision() == Decision.CANNOT_TELL)) {
            return Decision.CANNOT_TELL;
        }
        return results.stream().allMatch(result -> result.decision() == Decision.ALLOWED)
                ? Decision.ALLOWED
                : Decision.DENIED;
    }

    /** Every cluster's rows. */
    public List<Matrix> matrix(MatrixFilter wanted) {
        return polled.clusters().stream()
                .map(cluster -> switch (cluster.access()) {
                    case Reading.Unknown<ClusterAccess> unknown ->
                        new Matrix(cluster, new AccessMatrix(List.of(), Optional.empty()), List.of(), List.of());
                    case Reading.Known<ClusterAccess>(var known) -> matrix(cluster, known.files(), wanted);
                })
                .toList();
    }

    private Matrix matrix(AccessPoll.OfCluster cluster, AccessFiles files, MatrixFilter wanted) {
        List<String> notes = new ArrayList<>(notes(cluster));
        List<String> gaps = new ArrayList<>();
        List<String> paths = wanted.effective() ? AccessMatrix.objects(files) : wanted.paths();
        if (wanted.effective()) {
            if (files.guests() instanceof Reading.Unknown<List<Guest>>(var why)) {
                gaps.add("the guest list could not be read: " + why);
            }
            if (files.storages() instanceof Reading.Unknown<SortedSet<String>>(var why)) {
                gaps.add("the storage list could not be read: " + why);
            }
        }
        wanted.paths().forEach(path -> absent(files, path).ifPresent(notes::add));
        wanted.subjects().stream()
                .filter(subject -> !exists(subject, files.config()))
                .forEach(subject -> notes.add("no such user, group or token: " + subject));
        AccessMatrix matrix = wanted.effective() && paths.isEmpty()
                ? new AccessMatrix(List.of(), Optional.empty())
                : AccessMatrix.of(
                        files.config(),
                        new AccessMatrix.Query(subjects(wanted.subjects(), files.config()), paths, wanted.privilege()),
                        queriedAt.getEpochSecond());
        matrix.limit().ifPresent(why -> gaps.add(why + "; select fewer with --subject or --path"));
        notes.addAll(gaps);
        return new Matrix(cluster, matrix, notes, gaps);
    }

    /** Whether a subject exists. A glob need not match anything. */
    private static boolean exists(String subject, UserConfig config) {
        return subject.startsWith("@")
                ? config.groups().containsKey(subject.substring(1))
                : subject.matches(".*[*?].*")
                        || config.users().containsKey(subject)
                        || config.tokens().containsKey(subject);
    }

    private static Predicate<Principal> subjects(List<String> patterns, UserConfig config) {
        Set<String> members = patterns.stream()
                .filter(pattern -> pattern.startsWith("@"))
                .flatMap(pattern -> Stream.ofNullable(config.groups().get(pattern.substring(1))))
                .flatMap(group -> group.members().stream())
                .collect(Collectors.toSet());
        List<String> globs =
                patterns.stream().filter(pattern -> !pattern.startsWith("@")).toList();
        return subject -> patterns.isEmpty()
                || members.contains(subject.owner())
                || globs.stream().anyMatch(glob -> Glob.matches(glob, subject.id()));
    }

    /** Returns a copy in which a cluster is unknown if its access list cannot be determined. */
    public AccessRun withKnownLists() {
        List<AccessPoll.OfCluster> clusters = polled.clusters().stream()
                .map(cluster -> cluster.with(cluster.access()
                        .then(known -> cluster.policy().accessList(known).map(_ -> known))))
                .toList();
        return new AccessRun(queriedAt, millis, new AccessPoll.Result(clusters, polled.unplaced()));
    }

    /** Compares every cluster with its list in the policy. */
    public List<Compared> diff() {
        return polled.clusters().stream().map(this::compare).toList();
    }

    private Compared compare(AccessPoll.OfCluster cluster) {
        return switch (cluster.access().then(cluster.policy()::accessList)) {
            case Reading.Unknown<Optional<AccessList>> _ ->
                new Compared(cluster, Optional.empty(), List.of(), List.of());
            case Reading.Known<Optional<AccessList>>(var list) -> {
                List<String> notes = new ArrayList<>(notes(cluster));
                UserConfig config =
                        withoutGrants(cluster.access().orThrow().files().config(), queriedAt, notes);
                yield new Compared(
                        cluster,
                        list,
                        list.map(wanted -> AccessDiff.of(wanted, config)).orElseGet(List::of),
                        notes);
            }
        };
    }

    /** An export omits temporary grants. Any role can have such a name, so only a plausible end counts, with a note. */
    private static UserConfig withoutGrants(UserConfig config, Instant now, List<String> notes) {
        ConfigEdit edit = new ConfigEdit(config);
        List<TemporaryRole> active = TemporaryRole.all(config).stream()
                .filter(role -> role.end().isAfter(now) && !role.end().isAfter(now.plus(TemporaryRole.LONGEST)))
                .toList();
        for (TemporaryRole role : active) {
            edit.removeRole(role.name());
            notes.add("the temporary grant %s (%s) is not compared; it ends at %s: %s"
                    .formatted(
                            role.id(),
                            role.label(),
                            role.end(),
                            role.entries(config).stream()
                                    .map(entry -> entry.subject() + " on " + entry.path())
                                    .collect(Collectors.joining(", "))));
        }
        return active.isEmpty() ? config : edit.result();
    }

    /**
     * Exports every cluster's state as a list, preserving the additional settings of the policy's current list. A
     * cluster whose members disagree is not exported.
     */
    public List<Exported> export() {
        return polled.clusters().stream()
                .map(cluster -> new Exported(
                        cluster,
                        cluster.access()
                                .then(known -> cluster.divergentMembers().isEmpty()
                                        ? label(known).then(label -> list(cluster, known, label))
                                        : Reading.<AccessList>unknown(
                                                "the cluster members disagree: %s",
                                                String.join("; ", notes(cluster))))))
                .toList();
    }

    private static Reading<AccessList> list(AccessPoll.OfCluster cluster, ClusterAccess known, String label) {
        UserConfig config = known.files().config();
        List<Guest> guests = known.files().guests().orElse(List.of());
        return cluster.policy()
                .accessList(known)
                .map(list -> list.map(former -> AccessExport.of(Optional.of(label), config, guests, former))
                        .orElseGet(() -> AccessExport.of(Optional.of(label), config, guests)));
    }

    /**
     * Returns the name that a policy uses for the list: the cluster name, or the key of its CA if the name is not
     * unique.
     */
    private Reading<String> label(ClusterAccess cluster) {
        boolean unique = polled.clusters().stream()
                        .filter(other -> other.name().equals(cluster.name()))
                        .count()
                == 1;
        if (unique && LABEL.matcher(cluster.name()).matches()) {
            return Reading.known(cluster.name());
        }
        return cluster.authority()
                .map(authority -> Reading.known(authority.key()))
                .orElseGet(
                        () -> Reading.unknown(
                                "the cluster's name is not unique and its CA could not be read: export this cluster separately with -l"));
    }

    /** Returns the notes about a cluster that apply to every query. */
    public static List<String> notes(AccessPoll.OfCluster cluster) {
        List<String> notes = new ArrayList<>();
        cluster.unreachable().forEach((node, why) -> notes.add("%s could not be queried: %s".formatted(node, why)));
        if (cluster.access() instanceof Reading.Known<ClusterAccess>(var known)) {
            known.others()
                    .forEach((node, files) -> notes.add("%s has a different %s than %s"
                            .formatted(node, String.join(", ", files), String.join(", ", known.consistentMembers()))));
            List<UserConfig.Dropped> dropped = known.files().config().dropped();
            if (!dropped.isEmpty()) {
                notes.add("Proxmox VE ignores %s in user.cfg: %s%s"
                        .formatted(
                                dropped.size() == 1 ? "one entry" : dropped.size() + " entries",
                                dropped.stream()
                                        .limit(3)
                                        .map(part -> "line %d, %s".formatted(part.line(), part.why()))
                                        .collect(Collectors.joining("; ")),
                                dropped.size() > 3 ? "; …" : ""));
            }
        }
        return notes;
    }

    /** Adds a note for a path to an object that does not exist. It is evaluated like any other, but may be a typo. */
    private static Optional<String> absent(AccessFiles files, String path) {
        String[] parts = path.split("/");
        if (parts.length < 3) {
            return Optional.empty();
        }
        String name = path.substring(parts[1].length() + 2);
        UserConfig config = files.config();
        return switch (parts[1]) {
            case "vms" ->
                name.matches("\\d{1,9}") && files.mayHaveGuest(Integer.parseInt(name))
                        ? Optional.empty()
                        : Optional.of("no such guest: " + name);
            case "storage" ->
                files.storages().matches(known -> !known.contains(name))
                        ? Optional.of("no such storage: " + name)
                        : Optional.empty();
            case "pool" -> config.pools().containsKey(name) ? Optional.empty() : Optional.of("no such pool: " + name);
            default -> Optional.empty();
        };
    }
}
