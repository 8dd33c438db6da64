package holdfast.operation.observe;

import holdfast.audit.scan.NodeReader;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.model.netfilter.TrafficObservation;
import holdfast.model.proxmox.Membership;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.fix.planning.DirectPlans;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.remedy.UndoScript;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The plan that starts to count the incoming traffic of nodes. Each run has its own service and directory, so that its
 * undo affects no other run.
 *
 * @param counting the run that already counts, by node
 * @param unread why a node could not be read
 */
public record ObservationPlan(List<TargetPlan> targets, Map<String, String> counting, Map<String, String> unread) {

    /** The command's name in the journal. */
    public static final String COMMAND = "firewall observe";

    private static final String START = ScriptFile.beside(ObservationPlan.class, "start.sh");
    private static final PerlScript SCRIPT = PerlScript.beside(ObservationPlan.class, "observe.pl");

    private record State(Membership membership, Optional<String> run) {}

    private static final Probe<State> STATE = Probe.both(
            Membership.PROBE,
            Probe.command(
                    "firewall.observation",
                    "ls /run | sed -n 's/^%s//p'".formatted(TrafficObservation.PREFIX),
                    Duration.ofSeconds(10),
                    output -> output.stdout().lines().findFirst()),
            State::new);

    public static ObservationPlan of(NodeReader reader, List<Assignment> nodes, String run, Duration duration)
            throws InterruptedException {
        ObservationPlan plan = new ObservationPlan(new ArrayList<>(), new LinkedHashMap<>(), new LinkedHashMap<>());
        DirectPlans.Steps steps = new DirectPlans.Steps(
                List.of(start(TrafficObservation.PREFIX + run, duration)),
                List.of(),
                List.of("the service records addresses and ports, but no payload; a reboot ends it early"),
                false);
        for (NodeReader.NodeReading node :
                reader.readAll(nodes, any -> STATE.commands().distinct().toList())) {
            String name = node.assignment().target().name();
            switch (node.source().then(STATE::read)) {
                case Reading.Unknown<State>(var why) -> plan.unread.put(name, why);
                case Reading.Known<State>(var state) ->
                    state.run()
                            .ifPresentOrElse(
                                    earlier -> plan.counting.put(name, Clean.line(earlier, TextSize.NAME)),
                                    () -> plan.targets.add(
                                            DirectPlans.onNode(node.assignment(), state.membership(), steps)));
            }
        }
        return plan;
    }

    private static PlannedCommand start(String name, Duration duration) {
        return new PlannedCommand(
                "sh -c %s sh %s %s %d %d %d"
                        .formatted(
                                Shell.quote(START),
                                Shell.word(name),
                                Shell.quote(SCRIPT.text()),
                                duration.toSeconds(),
                                TrafficObservation.ENTRIES_PER_PORT,
                                TrafficObservation.ENTRIES),
                "count TCP connection attempts, ping, and UDP to listening ports for " + Plural.duration(duration),
                new UndoScript(
                                "stop counting, and remove the counts",
                                "{ ! systemctl is-active -q %1$s || systemctl stop %1$s; } && rm -rf %2$s"
                                        .formatted(Shell.word(name), Shell.word("/var/lib/" + name)))
                        .text(),
                List.of(),
                Duration.ofSeconds(30),
                false);
    }
}
