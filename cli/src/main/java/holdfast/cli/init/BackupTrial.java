package holdfast.cli.init;

import holdfast.base.problem.Problems;
import holdfast.base.text.BackupTarget;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.checks.backup.DestinationAccess;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Terminal;
import holdfast.cli.options.Connections;
import holdfast.inventory.Host;
import holdfast.model.policy.Policies;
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
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Tests the policy's backup destination from the nodes, and prints what is missing. Changes nothing. */
record BackupTrial(Connections ssh, Notices notices, Terminal terminal) {

    private static final int FORKS = 8;
    private static final Duration LIMIT = Duration.ofSeconds(40);

    /** Tests on the surveyed hosts that have a destination. */
    void run(Fleet fleet, Survey survey) throws InterruptedException {
        Policies written = Policies.read(fleet.policies(), new Problems());
        Map<String, BackupTarget> targets = new HashMap<>();
        for (Host host : survey.hosts()) {
            host.policy()
                    .get(PolicyKeys.BACKUP_TO)
                    .or(() -> written.forHost(host.name(), host.groups()).base().get(PolicyKeys.BACKUP_TO))
                    .ifPresent(target -> targets.put(host.name(), target));
        }
        passes(survey, targets);
    }

    /** Tests a destination that the operator has entered. */
    boolean isUsable(Survey survey, BackupTarget target) {
        Map<String, BackupTarget> targets = new HashMap<>();
        survey.hosts().forEach(host -> targets.put(host.name(), target));
        try {
            return passes(survey, targets);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private boolean passes(Survey survey, Map<String, BackupTarget> targets) throws InterruptedException {
        List<Host> hosts = survey.hosts().stream()
                .filter(host -> targets.containsKey(host.name()))
                .toList();
        if (hosts.isEmpty()) {
            return true;
        }
        List<Optional<Remedy.Refused>> results = ssh.on(
                hosts,
                notices,
                (sessions, nodes, progress) -> Parallel.map(FORKS, nodes, node -> {
                    String name = node.target().name();
                    Optional<Remedy.Refused> result =
                            test(sessions, node.target(), Objects.requireNonNull(targets.get(name)));
                    progress.reached(name, Phase.DONE);
                    return result;
                }));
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

    private static Optional<Remedy.Refused> test(Sessions sessions, Target node, BackupTarget target) {
        DestinationAccess access = new DestinationAccess(target);
        try (RootSession session = sessions.open(node)) {
            Probe<Optional<Remedy>> place = access.place();
            if (place.read(session.read(place.commands().toList()))
                            .orElse(Optional.empty())
                            .orElse(null)
                    instanceof Remedy.Refused refused) {
                return Optional.of(refused);
            }
            return access.refusal(session.query(access.query(), LIMIT, 1 << 16)
                    .output()
                    .lines()
                    .toList());
        } catch (NodeException e) {
            return Optional.of(Remedy.refused("the backup destination could not be tested: " + e.why()));
        }
    }

    private void print(Remedy.Refused refusal, List<String> hosts) {
        terminal.say(Clean.line(
                "warning: holdfast fix cannot set up the backup on %s yet: %s"
                        .formatted(Plural.list(hosts, 6), refusal.why()),
                1000));
        // The destination belongs to a cluster, and the next scan prints the command with that target.
        for (Advice step : refusal.instead()) {
            String text = step.action() instanceof Advice.Entries ? step.instruction() : step.toString();
            terminal.out().println("  " + Clean.line(text, 1000));
        }
    }
}
