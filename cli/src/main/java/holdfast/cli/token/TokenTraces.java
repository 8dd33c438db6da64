package holdfast.cli.token;

import holdfast.audit.query.AccessPoll;
import holdfast.operation.token.Trace;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One token's activity in the logs of all nodes, as a single timeline.
 *
 * @param rows requests and tasks, oldest first
 * @param unread the nodes whose logs could not be read, with the reasons
 * @param truncated whether any node reached the line limit
 */
record TokenTraces(List<TokenReport.TraceEvent> rows, Map<String, String> unread, boolean truncated) {

    static TokenTraces of(AccessPoll.Result polled, Probe<Trace> probe) {
        List<TokenReport.TraceEvent> rows = new ArrayList<>();
        Map<String, String> unread = new LinkedHashMap<>(polled.unplaced());
        boolean truncated = false;
        for (AccessPoll.OfCluster cluster : polled.clusters()) {
            if (cluster.unreachable().isEmpty()) {
                cluster.notQueried().forEach(node -> unread.put(node, "the node was not selected"));
            }
            for (Map.Entry<String, Reading<Source>> member : cluster.sources().entrySet()) {
                switch (member.getValue().then(probe::read)) {
                    case Reading.Unknown<Trace>(var why) -> unread.put(member.getKey(), why);
                    case Reading.Known<Trace>(var trace) -> {
                        truncated |= trace.truncated();
                        trace.calls()
                                .forEach(call -> rows.add(new TokenReport.TraceEvent(
                                        call.at(),
                                        member.getKey(),
                                        call.address(),
                                        call.request(),
                                        Integer.toString(call.status()))));
                        trace.tasks()
                                .forEach(task -> rows.add(new TokenReport.TraceEvent(
                                        task.at(),
                                        member.getKey(),
                                        "",
                                        "task " + task.type() + (task.subject().isEmpty() ? "" : " " + task.subject()),
                                        task.status())));
                    }
                }
            }
        }
        rows.sort(Comparator.comparing(TokenReport.TraceEvent::at));
        return new TokenTraces(rows, unread, truncated);
    }
}
