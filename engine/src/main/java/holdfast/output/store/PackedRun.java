package holdfast.output.store;

import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.output.report.json.JsonParts;
import holdfast.output.report.json.JsonReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Serializes a run to one blob with deduplicated findings: the header, then each node and cluster with its findings. A
 * finding is written in full once and referenced by number afterward. Runs that are read by the same instance also
 * share their findings.
 */
final class PackedRun {

    private static final int NODE = 1;
    private static final int CLUSTER = 2;
    private static final int END = 0;

    /** The maximum size of one report part. holdfast never writes a larger one. */
    private static final int MAX_PART_SIZE = 32 << 20;

    private final Map<Digest, Finding> findings = new HashMap<>();

    static byte[] pack(Run run) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Deflater fast = new Deflater(Deflater.BEST_SPEED);
        try (DataOutputStream out = new DataOutputStream(new DeflaterOutputStream(bytes, fast, 1 << 14))) {
            text(out, JsonParts.head(run));
            Map<Finding, Integer> numbers = new HashMap<>();
            for (NodeResult node : run.nodes()) {
                out.writeByte(NODE);
                text(out, JsonParts.node(node));
                out.writeLong(node.durationMillis());
                findings(out, node.findings(), numbers);
            }
            for (ClusterResult cluster : run.clusters()) {
                out.writeByte(CLUSTER);
                text(out, JsonParts.cluster(cluster));
                findings(out, cluster.findings(), numbers);
            }
            out.writeByte(END);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            fast.end();
        }
        return bytes.toByteArray();
    }

    private static void findings(DataOutputStream out, List<Finding> findings, Map<Finding, Integer> numbers)
            throws IOException {
        out.writeInt(findings.size());
        for (Finding finding : findings) {
            Integer known = numbers.putIfAbsent(finding, numbers.size());
            out.writeInt(known == null ? numbers.size() - 1 : known);
            if (known == null) {
                text(out, JsonParts.finding(finding));
            }
        }
    }

    private static void text(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    /**
     * Deserializes a run.
     *
     * @throws StoreException if the data is corrupt
     */
    Run unpack(byte[] packed) throws StoreException {
        try (DataInputStream in = new DataInputStream(new InflaterInputStream(new ByteArrayInputStream(packed)))) {
            String head = text(in);
            List<NodeResult> nodes = new ArrayList<>();
            List<ClusterResult> clusters = new ArrayList<>();
            List<Finding> numbered = new ArrayList<>();
            for (int kind = in.readByte(); kind != END; kind = in.readByte()) {
                String subjectJson = text(in);
                if (kind == NODE) {
                    long millis = in.readLong();
                    nodes.add(JsonParts.node(subjectJson, millis, findings(in, numbered)));
                } else {
                    clusters.add(JsonParts.cluster(subjectJson, findings(in, numbered)));
                }
            }
            return JsonParts.run(head, nodes, clusters);
        } catch (IOException | JsonReader.InvalidReportException | IndexOutOfBoundsException e) {
            throw new StoreException(
                    e, "the stored results of a shard are corrupt: %s", String.valueOf(e.getMessage()));
        }
    }

    private List<Finding> findings(DataInputStream in, List<Finding> numbered)
            throws IOException, JsonReader.InvalidReportException {
        List<Finding> found = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            int number = in.readInt();
            if (number == numbered.size()) {
                String json = text(in);
                Digest digest = Digest.of(json.getBytes(StandardCharsets.UTF_8));
                Finding finding = findings.get(digest);
                if (finding == null) {
                    finding = JsonReader.finding(json);
                    findings.put(digest, finding);
                }
                numbered.add(finding);
            }
            found.add(numbered.get(number));
        }
        return found;
    }

    private static String text(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > MAX_PART_SIZE) {
            throw new IOException("invalid record length: %d bytes".formatted(length));
        }
        return new String(in.readNBytes(length), StandardCharsets.UTF_8);
    }
}
