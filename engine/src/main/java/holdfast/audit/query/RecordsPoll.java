package holdfast.audit.query;

import holdfast.audit.scan.Progress;
import holdfast.inventory.Assignment;
import holdfast.model.record.NodeRecord;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The records that the nodes have of holdfast's runs. Clusters are found as for any poll, never from a record. */
public record RecordsPoll(List<OfNode> nodes, Map<String, String> unread) {

    /** The records of one node, newest first. */
    public record OfNode(String name, AccessPoll.OfCluster cluster, List<NodeRecord> records) {}

    public static RecordsPoll query(Sessions sessions, List<Assignment> assignments, int forks, Progress progress)
            throws InterruptedException {
        AccessPoll.Result polled =
                new AccessPoll(sessions, forks, progress, List.of(NodeRecord.PROBE)).query(assignments);
        List<OfNode> nodes = new ArrayList<>();
        Map<String, String> unread = new TreeMap<>(polled.unplaced());
        for (AccessPoll.OfCluster cluster : polled.clusters()) {
            cluster.sources().forEach((name, source) -> {
                switch (source.then(NodeRecord.PROBE::read)) {
                    case Reading.Known<List<NodeRecord>>(var records) -> nodes.add(new OfNode(name, cluster, records));
                    case Reading.Unknown<List<NodeRecord>>(var why) -> unread.put(name, why);
                }
            });
        }
        return new RecordsPoll(nodes, unread);
    }
}
