package holdfast.checks.config;

import holdfast.model.proxmox.ConfigFiles;
import holdfast.model.proxmox.FileWrite;
import holdfast.model.record.NodeRecord;
import holdfast.remote.probe.Probe;
import java.util.List;
import java.util.Map;

/** The runs of holdfast that the members have a record of, by the name of each member. */
record OwnRuns(Map<String, Records> byNode) {

    /** One member's records, and what these runs did to its watched files. */
    record Records(List<NodeRecord> runs, List<FileWrite> writes) {}

    /** Records only name authors, so a node on which they cannot be read has none. */
    static final Probe<Records> PROBE = Probe.both(
            Probe.attempt(NodeRecord.RECENT),
            ConfigFiles.WRITES,
            (runs, writes) -> new Records(runs.orElse(List.of()), writes));

    List<NodeRecord> on(String node) {
        Records records = byNode.get(node);
        return records == null ? List.of() : records.runs();
    }
}
