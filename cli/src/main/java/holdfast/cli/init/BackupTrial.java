package holdfast.cli.init;

import holdfast.base.problem.Problems;
import holdfast.base.text.BackupTarget;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.checks.backup.DestinationAccess;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Terminal;
import holdfast.cli.options.Connections;
import holdfast.inventory.Host;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Target;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/** Tests the policy's backup destination from the nodes, and prints what is missing. Leaves nothing behind. */
record BackupTrial(Connections ssh, Notices notices, Terminal terminal) {

    /** Who else can reach a destination, from the least to the most. */
    enum Sharing {
        /** It is a disk of the node, and keeps new files private. */
        NONE,
        /** It is a share or another machine, or could not be examined. */
        POSSIBLE,
        /** Other users can read new files there. */
        EXPOSED
    }

    private static final Set<String> DISK_TYPES = Set.of("ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs");

    private static final int FORKS = 8;
    private static final Duration LIMIT = Duration.ofSeconds(40);

    /** Tests on the surveyed hosts that have a destination. */
    void run(Fleet fleet, Survey survey) throws InterruptedException {
        Policies written = Policies.read(fleet.policies(), new Problems());
        Map<String, DestinationAccess> targets = new HashMap<>();
        for (Host host : survey.hosts()) {
            Policy policy = written.forHost(host.name(), host.groups()).base();
            boolean isEncrypted = BackupRecipients.areListed(host.policy()) || BackupRecipients.areListed(policy);
            host.policy()
                    .get(PolicyKeys.BACKUP_TO)
                    .or(() -> policy.get(PolicyKeys.BACKUP_TO))
                    .ifPresent(target -> targets.put(host.name(), new DestinationAccess(target, isEncrypted)));
        }
        passes(survey, targets);
    }

    /** Tests a destination that the operator has entered. The question of encryption comes later. */
    boolean isUsable(Survey survey, BackupTarget target) {
        Map<String, DestinationAccess> targets = new HashMap<>();
        survey.hosts()
                .forEach(host -> targets.put(host.name(), new DestinationAccess(target, /* isEncrypted= */ true)));
        try {
            return passes(survey, targets);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Prints nothing. */
    Sharing sharing(Survey survey, BackupTarget target) {
        try {
            return onEach(survey.hosts(), (sessions, node) -> sharing(sessions, node, target)).stream()
                    .max(Comparator.naturalOrder())
                    .orElse(Sharing.POSSIBLE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Sharing.POSSIBLE;
        }
    }

    private static Sharing sharing(Sessions sessions, Target node, BackupTarget target) {
        try (RootSession session = sessions.open(node)) {
            if (DestinationAccess.needsEncryption(
                    lines(session, new DestinationAccess(target, /* isEncrypted= */ false).query()))) {
                return Sharing.EXPOSED;
            }
            // The directory itself may not exist yet.
            String type =
                    "for at in %1$s \"$(dirname %1$s)\"; do timeout -k 1 10 findmnt -n -o FSTYPE -T \"$at\" && break; done"
                            .formatted(Shell.quote(target.directory()));
            List<String> types = target.isRemote() ? List.of() : lines(session, type);
            return !types.isEmpty() && DISK_TYPES.contains(types.getLast()) ? Sharing.NONE : Sharing.POSSIBLE;
        } catch (NodeException e) {
            return Sharing.POSSIBLE;
        }
    }

    private static List<String> lines(RootSession session, String query) throws NodeException {
        return session.query(query, LIMIT, 1 << 16).output().lines().toList();
    }

    private <T> List<T> onEach(List<Host> hosts, BiFunction<Sessions, Target, T> test) throws InterruptedException {
        return ssh.on(
                hosts,
                notices,
                (sessions, nodes, progress) -> Parallel.map(FORKS, nodes, node -> {
                    T result = test.apply(sessions, node.target());
                    progress.reached(node.target().name(), Phase.DONE);
                    return result;
                }));
    }

    private boolean passes(Survey survey, Map<String, DestinationAccess> targets) throws InterruptedException {
        List<Host> hosts = survey.hosts().stream()
                .filter(host -> targets.containsKey(host.name()))
                .toList();
        if (hosts.isEmpty()) {
            return true;
        }
        List<Optional<Remedy.Refused>> results = onEach(
                hosts, (sessions, node) -> test(sessions, node, Objects.requireNonNull(targets.get(node.name()))));
        Map<Remedy.Refused, List<String>> refusals = new LinkedHashMap<>();
        for (int i = 0; i < hosts.size(); i++) {
            String name = hosts.get(i).name();
            results.get(i)
                    .ifPresent(refusal -> refusals.computeIfAbsent(refusal, first -> new ArrayList<>())
                            .add(name));
        }
        refusals.forEach(this::print);
        return refusals.isEmpty();
    }

    private static Optional<Remedy.Refused> test(Sessions sessions, Target node, DestinationAccess access) {
        try (RootSession session = sessions.open(node)) {
            Probe<Optional<Remedy>> place = access.place();
            if (place.read(session.read(place.commands().toList()))
                            .orElse(Optional.empty())
                            .orElse(null)
                    instanceof Remedy.Refused refused) {
                return Optional.of(refused);
            }
            return access.refusal(lines(session, access.query()));
        } catch (NodeException e) {
            return Optional.of(Remedy.refused("the backup destination could not be tested: " + e.why()));
        }
    }

    private void print(Remedy.Refused refusal, List<String> hosts) {
        terminal.say(
                "warning: holdfast fix cannot set up the backup on %s yet: %s", Plural.list(hosts, 6), refusal.why());
        // The destination belongs to a cluster, and the next scan prints the command with that target.
        for (Advice step : refusal.instead()) {
            String text = step.action() instanceof Advice.Entries ? step.instruction() : step.toString();
            terminal.out().line("  %s", text);
        }
    }
}
