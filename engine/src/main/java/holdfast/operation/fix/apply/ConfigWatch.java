package holdfast.operation.fix.apply;

import holdfast.base.text.Digests;
import holdfast.base.text.Shell;
import holdfast.model.proxmox.ClusterFiles;
import holdfast.model.proxmox.ConfigFiles;
import holdfast.model.proxmox.ConfigOrigins;
import holdfast.model.proxmox.Membership;
import holdfast.operation.access.AccountChanges;
import holdfast.operation.fix.node.NodeScript;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.remote.cached.AccessEvent;
import holdfast.remote.cached.ClusterIdentity;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigChange.Kind;
import holdfast.remote.cached.ConfigItem;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Effect;
import holdfast.remote.session.RootSession;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the items of {@code config.drift} before and after a change, and keeps the differences that its steps declare. The
 * time of a change proves nothing, because other administrators can work meanwhile. What cannot be read stays drift.
 *
 * <p>The plans alone would not do: they lack the files of packages, and the digests that only a node can compute.
 */
public final class ConfigWatch {

    private static final Pattern HOST_FIREWALL = Pattern.compile("/etc/pve/nodes/([^/]+)/host\\.fw");

    /** A plan with nothing but these files is spared the queries. */
    private static final Pattern UNWATCHED = Pattern.compile("/etc/(sysctl\\.d|modprobe\\.d)/.*");

    /** The commands that list what changes together with some packages or units. */
    private static final Map<Effect.Kind, String> RELATED = Map.of(
            Effect.Kind.PACKAGE,
                    "apt-cache depends --recurse --important --installed -- %s | sed -n 's/^\\([a-z0-9][^:]*\\).*/\\1/p'",
            Effect.Kind.UNIT, "systemctl cat -- %s | sed -n 's/^Also=//p' | tr ' ' '\\n'");

    /** The key of a cluster or standalone node in the history. */
    private static final Probe<String> CLUSTER_KEY = Probe.both(
            ClusterFiles.PROBE,
            Membership.PROBE,
            (files, node) -> new ClusterIdentity(
                            files.authority().orThrow().identity(),
                            node.clustered() ? node.clusterName().orElse("") : node.nodeName())
                    .storageKey());

    private final String run;
    private final Kind kind;
    private final List<Effect> effects;
    private final List<PlannedFile> files;
    private final String cluster;
    private final String node;
    private final Map<String, String> before;

    /** The items as the steps left them that declare a file without its text. */
    private final Map<String, String> written;

    /** Those that the running step declares, and that nothing else had changed before it. */
    private List<String> writing = List.of();

    /** The commands of the later readings. They pass apt's result on, so that apt is queried only once. */
    private final List<ProbeCommand> again;

    private ConfigWatch(
            String run,
            Kind kind,
            List<Effect> effects,
            List<PlannedFile> files,
            String cluster,
            ConfigFiles read,
            Source first) {
        this.again = ConfigFiles.PROBE
                .commands()
                .distinct()
                .map(command -> command.continuing(
                        first.output(command).map(Output::stdout).orElse("")))
                .toList();
        this.run = run;
        this.kind = kind;
        this.effects = effects;
        this.files = files;
        this.cluster = cluster;
        this.node = read.node();
        this.before = new HashMap<>(ConfigFiles.snapshot(List.of(read)).items());
        this.written = new HashMap<>(before);
    }

    /** Returns empty if nothing that is watched can change, or if the node cannot be read. */
    public static Optional<ConfigWatch> start(
            String run, Kind kind, List<Effect> effects, List<PlannedFile> files, RootSession session) {
        if (effects.isEmpty() && files.stream().map(PlannedFile::named).allMatch(UNWATCHED.asMatchPredicate())) {
            return Optional.empty();
        }
        List<Effect> all = withRelated(effects, session);
        Probe<Map.Entry<String, ConfigFiles>> probe = Probe.both(CLUSTER_KEY, ConfigFiles.PROBE, Map::entry);
        return read(session, probe.commands().distinct().toList())
                .flatMap(source -> probe.read(source)
                        .toOptional()
                        .map(first ->
                                new ConfigWatch(run, kind, all, files, first.getKey(), first.getValue(), source)));
    }

    /** Returns the key under which the history stores the changes on a node, or empty if the node cannot be read. */
    public static Optional<String> clusterKey(RootSession session) {
        return read(session, CLUSTER_KEY.commands().distinct().toList())
                .flatMap(source -> CLUSTER_KEY.read(source).toOptional());
    }

    /**
     * What a resume needs to finish the watch of an interrupted run. The names of the components are stored in journals.
     *
     * @param paths those whose items the plan can explain; empty if its commands can explain any item
     * @param before these items before the change
     * @param written those that a step has generated since
     */
    record Saved(Optional<List<String>> paths, Map<String, String> before, Map<String, String> written) {}

    Saved save() {
        Optional<List<String>> paths = effects.isEmpty()
                ? Optional.of(files.stream()
                        .flatMap(file -> Stream.of(file.named(), file.path()))
                        .distinct()
                        .toList())
                : Optional.empty();
        Map<String, String> kept = new TreeMap<>(before);
        kept.keySet().removeIf(item -> !isAmong(paths, item));
        Map<String, String> generated = new TreeMap<>(written);
        generated.entrySet().removeAll(before.entrySet());
        return new Saved(paths, kept, generated);
    }

    /** Makes a watch that was started after the change into the one that was saved. */
    ConfigWatch restore(Saved saved) {
        before.keySet().removeIf(item -> isAmong(saved.paths(), item));
        before.putAll(saved.before());
        written.clear();
        written.putAll(before);
        written.putAll(saved.written());
        return this;
    }

    private static boolean isAmong(Optional<List<String>> paths, String item) {
        return paths.isEmpty() || paths.get().contains(ConfigItem.of(item).path());
    }

    /** A file without a declared text may change only while its own step runs. */
    void beforeStep(List<Effect> declared, RootSession session) {
        List<String> items = declared.stream()
                .filter(effect ->
                        effect.kind() == Effect.Kind.FILE && effect.value(1).isEmpty())
                .map(effect -> node + ":" + effect.name())
                .toList();
        writing = items.isEmpty()
                ? items
                : snapshot(session).stream()
                        .flatMap(now -> items.stream().filter(item -> isAsWritten(item, now)))
                        .toList();
    }

    void afterStep(RootSession session) {
        if (!writing.isEmpty()) {
            snapshot(session)
                    .ifPresent(now -> writing.forEach(item ->
                            written.compute(item, (key, old) -> now.items().get(item))));
        }
    }

    /** A profile of pam-auth-update is an item itself, so accepting what it generates hides nothing. */
    private boolean isAsWritten(String item, ConfigSnapshot now) {
        return ConfigOrigins.isRegenerated(written.get(item), now.items().get(item));
    }

    /** Returns the changes of the confirmed steps. */
    public List<ConfigChange> finish(RootSession session) {
        List<ConfigChange> changes = new ArrayList<>();
        // One member writes these for the entire cluster, but its probe reads only its own.
        for (PlannedFile file : files) {
            Matcher host = HOST_FIREWALL.matcher(file.path());
            if (host.matches() && file.changes()) {
                changes.add(change(
                        kind,
                        host.group(1) + ":/etc/pve/local/host.fw",
                        file.before().map(ConfigFiles::firewall).orElse(null),
                        file.after().map(ConfigFiles::firewall).orElse(null)));
            }
        }
        snapshot(session).ifPresent(now -> {
            changes.addAll(ofUsers(before.get(ConfigSnapshot.USERS), now.items().get(ConfigSnapshot.USERS)));
            changes.addAll(ofItems(now, session));
        });
        return changes;
    }

    /** Also returns the Linux accounts and keys that the run has ended or granted. */
    List<ConfigChange> finish(RootSession session, Optional<AccountChanges> accounts) {
        List<ConfigChange> changes = finish(session);
        accounts.map(this::ofLogins).ifPresent(changes::addAll);
        return changes;
    }

    private List<ConfigChange> ofLogins(AccountChanges changes) {
        return changes.events(run, kind).stream()
                .filter(event -> event.access().type() == AccessEvent.Type.ACCOUNT
                        || event.access().type() == AccessEvent.Type.KEY)
                .map(event -> event.on(node).asChange(cluster))
                .toList();
    }

    private List<ConfigChange> ofUsers(@Nullable String old, @Nullable String now) {
        if (Objects.equals(old, now) || effects.stream().map(Effect::kind).noneMatch(Effect.Kind::mayEditUsers)) {
            return List.of();
        }
        boolean isUndo = kind == Kind.UNDO;
        PlannedUsers users =
                PlannedUsers.of(isUndo ? List.of() : effects, old == null ? "" : old, now == null ? "" : now);
        List<ConfigChange> changes = new ArrayList<>();
        users.changed().stream()
                .filter(entry -> isUndo || users.isPlanned(entry))
                .forEach(entry -> changes.add(change(
                        kind,
                        entry.key(),
                        users.before().get(entry),
                        users.after().get(entry))));
        changes.addFirst(change(Kind.FOUND, ConfigSnapshot.USERS, null, old == null ? "" : old));
        if (isUndo || users.explainsAll()) {
            changes.add(change(kind, ConfigSnapshot.USERS, old, now));
        }
        return changes;
    }

    private List<ConfigChange> ofItems(ConfigSnapshot now, RootSession session) {
        DeclaredItems declared = new DeclaredItems(withRelated(effects, session), node, before, now.items());
        List<ConfigChange> changes = new ArrayList<>();
        for (String item : now.changedSince(before)) {
            ConfigItem parsed = ConfigItem.of(item);
            if (parsed instanceof ConfigItem.Context
                    || item.equals(ConfigSnapshot.USERS)
                    || parsed.path().equals("/etc/pve/local/host.fw")) {
                continue;
            }
            boolean isDeclared =
                    isAsWritten(item, now) || declared.explains(item) || hasPlannedText(parsed.path(), session);
            if (isDeclared || kind == Kind.UNDO) {
                changes.add(change(Kind.FOUND, item, null, before.get(item)));
                changes.add(change(
                        isDeclared ? kindOfDeclared(parsed) : kind,
                        item,
                        before.get(item),
                        now.items().get(item)));
            }
        }
        // A later upgrade is recognized by the origins of these files.
        List<String> paths = changes.stream()
                .map(change -> ConfigItem.of(change.item()).path())
                .filter(path -> !path.isEmpty())
                .distinct()
                .toList();
        if (!paths.isEmpty()) {
            String packages = node + ":" + ConfigSnapshot.PACKAGES;
            changes.addFirst(change(Kind.FOUND, packages, null, before.get(packages)));
            changes.add(change(
                    Kind.FIX,
                    packages,
                    null,
                    ConfigOrigins.of(now.items(), node).linesFor(paths, ConfigOrigins.of(before, node))));
        }
        return changes;
    }

    /** The timer of a grant is never drift, nor is an undo outside the basic items. */
    private Kind kindOfDeclared(ConfigItem item) {
        boolean isNeverDrift =
                kind == Kind.ACCESS ? item.path().startsWith("/etc/systemd/") : item.group() != ConfigItem.Group.BASIC;
        return isNeverDrift ? Kind.FIX : kind;
    }

    private boolean hasPlannedText(String path, RootSession session) {
        return Stream.concat(
                        files.stream()
                                .filter(file -> file.changes()
                                        && (file.named().equals(path)
                                                || file.path().equals(path)))
                                .map(file -> file.after().map(Digests::sha256)),
                        effects.stream()
                                .filter(effect -> effect.kind() == Effect.Kind.FILE
                                        && effect.name().equals(path)
                                        && !effect.value(1).isEmpty())
                                .map(effect ->
                                        effect.isReversed() ? Optional.<String>empty() : Optional.of(effect.value(1))))
                .anyMatch(digest -> query(
                                session,
                                "if [ -e %1$s ]; then sha256sum <%1$s; else echo absent; fi"
                                        .formatted(Shell.quote(path)))
                        .startsWith(digest.orElse("absent")));
    }

    private ConfigChange change(Kind as, String item, @Nullable String old, @Nullable String now) {
        return new ConfigChange(cluster, run, as, item, ConfigChange.digest(old), Optional.ofNullable(now));
    }

    private static List<Effect> withRelated(List<Effect> effects, RootSession session) {
        List<Effect> all = new ArrayList<>(effects);
        RELATED.forEach((kind, command) -> {
            String names = effects.stream()
                    .filter(effect -> effect.kind() == kind)
                    .map(effect -> Shell.quote(effect.name()))
                    .distinct()
                    .collect(Collectors.joining(" "));
            if (!names.isEmpty()) {
                query(session, "exec 2>/dev/null; " + command.formatted(names))
                        .lines()
                        .map(kind::of)
                        .forEach(all::add);
            }
        });
        return all;
    }

    private static String query(RootSession session, String command) {
        try {
            return session.query(command, NodeScript.STEP_LIMIT, NodeScript.OUTPUT_LIMIT)
                    .output();
        } catch (NodeException e) {
            return "";
        }
    }

    private Optional<ConfigSnapshot> snapshot(RootSession session) {
        return read(session, again)
                .flatMap(source -> ConfigFiles.PROBE.read(source).toOptional())
                .map(read -> ConfigFiles.snapshot(List.of(read)));
    }

    private static Optional<Source> read(RootSession session, List<ProbeCommand> commands) {
        try {
            return Optional.of(session.read(commands));
        } catch (NodeException e) {
            return Optional.empty();
        }
    }
}
