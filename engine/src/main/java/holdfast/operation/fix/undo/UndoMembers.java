package holdfast.operation.fix.undo;

import holdfast.base.text.Cidr;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.PublicKeyLine;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.model.proxmox.Membership;
import holdfast.operation.fix.plan.Peers;
import holdfast.operation.fix.plan.PlanException;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.RecordedRun;
import holdfast.remote.node.NodeException;
import holdfast.remote.remedy.Effect;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the hosts of a recorded run with the present members of their clusters. Each host is read at most once. */
final class UndoMembers {

    static final String LEAVE = "to revert the hardening from the present state, follow the guide 'Remove holdfast'";

    private static final Pattern ROOT_KEY = Pattern.compile("root@([A-Za-z0-9-]{1,63})(?:\\..*)?");
    private static final Pattern MATCH = Pattern.compile("(?m)^Match .*?\\bAddress (\\S+)");

    /**
     * What one host reports.
     *
     * @param directories the names in /etc/pve/nodes, which 'pvecm delnode' keeps
     */
    private record View(String host, Membership membership, List<String> directories) {

        boolean lists(String name) {
            return membership.corosync().stream()
                    .flatMap(conf -> conf.nodes().stream())
                    .anyMatch(node ->
                            isSame(name, node.name()) || node.addresses().contains(name));
        }

        boolean isAuthoritative() {
            return lists(membership.nodeName()) && membership.members().matches(Membership.Members::quorate);
        }
    }

    private final Sessions sessions;
    private final RecordedRun run;
    private final Map<String, Assignment> nodes;
    private final Supplier<List<RecordedRun>> journals;
    private final Map<String, Optional<View>> views = new HashMap<>();
    private final Set<List<String>> recorded = new HashSet<>();

    UndoMembers(
            Sessions sessions, RecordedRun run, Map<String, Assignment> nodes, Supplier<List<RecordedRun>> journals) {
        this.sessions = sessions;
        this.run = run;
        this.nodes = nodes;
        this.journals = journals;
    }

    /** Whether a host is no longer in the inventory, and its cluster has quorum and omits it. */
    boolean hasLeft(String host) {
        if (nodes.containsKey(host)) {
            return false;
        }
        List<String> known = companions(host).toList();
        List<View> witnesses = (known.isEmpty()
                        ? run.planned().values().stream().map(Entry.Planned::node)
                        : known.stream())
                .flatMap(other -> view(other).stream())
                .filter(view -> view.isAuthoritative() && hadMember(view, host))
                .toList();
        // An entry that was not named after its node could be any member that has no host now.
        return !witnesses.isEmpty()
                && witnesses.stream()
                        .allMatch(view -> !view.lists(host)
                                && (hasDirectory(view, host)
                                        || hosts(view, known).size()
                                                >= view.membership()
                                                        .memberNames()
                                                        .size()));
    }

    /** Returns the hosts that a change concerns now: without former members, and with those that have joined. */
    List<String> concerned(Entry.Planned entry) {
        List<String> staying = (entry.members().isEmpty() ? List.of(entry.node()) : entry.members())
                .stream().filter(host -> !hasLeft(host)).toList();
        return entry.members().isEmpty()
                ? staying
                : Stream.concat(
                                staying.stream(),
                                staying.stream()
                                        .limit(1)
                                        .flatMap(host -> view(host).stream())
                                        .flatMap(view -> joined(view, staying)))
                        .toList();
    }

    /** Omits the commands whose undo logs in to a former member. */
    List<Entry.CommandChange> commands(Entry.Planned entry) {
        return entry.commands().stream()
                .filter(command -> command.effects().stream()
                        .filter(effect -> effect.kind() == Effect.Kind.MEMBER)
                        .noneMatch(login ->
                                entry.members().stream().anyMatch(host -> isSame(host, login.name()) && hasLeft(host))))
                .toList();
    }

    /** Returns the root keys of former members that restoring a file would authorize again. */
    List<PublicKeyLine> formerKeys(String host, String present, String restored) throws PlanException {
        List<String> kept = PublicKeyLine.in(present).stream()
                .map(PublicKeyLine::fingerprint)
                .toList();
        List<PublicKeyLine> former = new ArrayList<>();
        for (PublicKeyLine key : PublicKeyLine.in(restored)) {
            Matcher name = ROOT_KEY.matcher(key.comment());
            if (!name.matches() || kept.contains(key.fingerprint())) {
                continue;
            }
            Optional<View> view = view(host);
            if (view.filter(known -> !known.membership().clustered()
                            || known.lists(name.group(1))
                            || !hadMember(known, name.group(1)))
                    .isPresent()) {
                continue;
            }
            if (view.filter(View::isAuthoritative).isEmpty()) {
                throw new PlanException(
                        "the key %s may be that of a former member, and %s has no current member list"
                                .formatted(key.describe(), host),
                        "make sure that the node has quorum, then try again");
            }
            former.add(key);
        }
        return former;
    }

    /** Refuses an older list of root's sources that omits a member. The health check would miss one that is down. */
    static void requireRootLogins(Membership membership, List<PlannedFile> files) throws PlanException {
        for (PlannedFile file : files) {
            if (file.after().filter(UndoGuard::closesRoot).isEmpty()) {
                continue;
            }
            List<String> lost = membership.memberAddresses().entrySet().stream()
                    .filter(member -> member.getValue().stream()
                            .flatMap(address -> Cidr.parse(address).stream())
                            .anyMatch(address -> admits(file.before(), address) && !admits(file.after(), address)))
                    .map(member -> Clean.line(member.getKey(), TextSize.NAME))
                    .toList();
            if (!lost.isEmpty()) {
                throw new PlanException(
                        "the previous version of %s would refuse root's login from %s, which the cluster needs"
                                .formatted(file.path(), Plural.list(lost, 5)),
                        LEAVE);
            }
        }
    }

    private static boolean admits(Optional<String> text, Cidr address) {
        return text.filter(UndoGuard::closesRoot).isEmpty()
                || MATCH.matcher(text.orElse(""))
                        .results()
                        .flatMap(match -> Stream.of(match.group(1).split(",")))
                        .flatMap(source -> Cidr.parse(source).stream())
                        .anyMatch(source -> source.covers(address));
    }

    private Set<String> hosts(View cluster, List<String> known) {
        return Stream.concat(known.stream(), joined(cluster, known))
                .flatMap(host -> view(host).stream())
                .map(view -> view.membership().nodeName())
                .filter(cluster::lists)
                .collect(Collectors.toSet());
    }

    /** Another cluster may use the same node names, so a host needs a member's address or configuration. */
    private Stream<String> joined(View cluster, List<String> known) {
        return cluster.membership().memberAddresses().entrySet().stream()
                .filter(member -> known.stream().noneMatch(host -> isSame(host, member.getKey())))
                .flatMap(member -> nodes.values().stream()
                        .map(Assignment::target)
                        .filter(node -> !known.contains(node.name()) && isSame(node.name(), member.getKey()))
                        .filter(node -> member.getValue().contains(node.host())
                                || view(node.name())
                                        .filter(view -> view.membership()
                                                .corosyncText()
                                                .equals(cluster.membership().corosyncText()))
                                        .isPresent())
                        .map(node -> node.name()));
    }

    private boolean hadMember(View view, String name) {
        return hasDirectory(view, name) || companions(name).anyMatch(view.host()::equals);
    }

    private static boolean hasDirectory(View view, String name) {
        return view.directories().stream().anyMatch(directory -> isSame(name, directory));
    }

    /** Returns the hosts that shared a cluster-wide change with this one, in any run on the same inventory. */
    private Stream<String> companions(String name) {
        if (recorded.isEmpty()) {
            Stream.concat(Stream.of(run), journals.get().stream())
                    .filter(other ->
                            other.started().inventory().equals(run.started().inventory()))
                    .flatMap(other -> other.planned().values().stream())
                    .forEach(entry -> recorded.add(entry.members()));
        }
        return recorded.stream()
                .filter(members -> members.stream().anyMatch(member -> isSame(member, name)))
                .flatMap(List::stream)
                .distinct();
    }

    private static boolean isSame(String host, String name) {
        return host.equals(name) || host.replaceFirst("\\..*", "").equalsIgnoreCase(name);
    }

    private Optional<View> view(String host) {
        return views.computeIfAbsent(
                host, name -> Optional.ofNullable(nodes.get(name)).flatMap(this::read));
    }

    private Optional<View> read(Assignment node) {
        try (RootSession session = sessions.open(node.target())) {
            RootSession.ScriptResult listed =
                    session.query("[ ! -e /etc/pve/nodes ] || ls /etc/pve/nodes", Duration.ofSeconds(20), 256 * 1024);
            return Peers.membership(session)
                    .toOptional()
                    .filter(membership -> listed.ok())
                    .map(membership -> new View(
                            node.target().name(),
                            membership,
                            listed.output().lines().toList()));
        } catch (NodeException e) {
            // A host that cannot be read is no witness, and its own changes are refused with the error.
            return Optional.empty();
        }
    }
}
