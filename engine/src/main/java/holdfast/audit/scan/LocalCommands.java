package holdfast.audit.scan;

import holdfast.base.process.Subprocess;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Readings;
import holdfast.remote.session.TimeFactor;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeoutException;

/** Runs the commands of {@link Probe.Local} on the controller, and adds their exit statuses to a node's readings. */
final class LocalCommands {

    private static final int MAX_OUTPUT = 1 << 20;

    private LocalCommands() {}

    static NodeReader.NodeReading run(List<Probe.Local<?>> probes, NodeReader.NodeReading reading, TimeFactor factor) {
        if (probes.isEmpty() || !(reading.data() instanceof Reading.Known<NodeData>(var data))) {
            return reading;
        }
        Readings readings =
                run(probes, data.readings(), reading.assignment().target().name(), factor);
        return new NodeReader.NodeReading(
                reading.assignment(),
                Reading.known(new NodeData(readings, data.address(), data.hostKey(), data.asOf(), data.kept())),
                reading.state(),
                reading.failure(),
                reading.loginFailure(),
                reading.millis());
    }

    static Readings run(List<Probe.Local<?>> probes, Readings readings, String node, TimeFactor factor) {
        Map<String, Reading<Output>> outputs = new HashMap<>();
        Set<String> timedOut = new HashSet<>();
        for (Probe.Local<?> probe : probes) {
            probe.variables(readings).ifPresent(variables -> {
                ProcessBuilder program = new ProcessBuilder(
                                "/bin/sh", "-c", probe.command().command())
                        .redirectInput(new File("/dev/null"));
                program.environment().putAll(variables);
                program.environment().put("HOLDFAST_NODE", node);
                outputs.put(probe.command().name(), status(program, probe.command(), factor, timedOut));
            });
        }
        return readings.with(outputs).withTimeouts(timedOut);
    }

    /** The output is discarded: it can contain credentials and log lines. */
    private static Reading<Output> status(
            ProcessBuilder program, ProbeCommand command, TimeFactor factor, Set<String> timedOut) {
        Duration limit = factor.scale(command.limit());
        try {
            Subprocess.Result result = Subprocess.run(program, limit, MAX_OUTPUT, MAX_OUTPUT);
            return Reading.known(new Output(result.exitStatus(), "", ""));
        } catch (TimeoutException e) {
            timedOut.add(command.name());
            return Reading.unknown("timed out after %d s", limit.toSeconds());
        } catch (IOException e) {
            return Reading.unknown("could not be run: %s", String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Reading.unknown("interrupted");
        }
    }
}
