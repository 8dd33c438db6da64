package holdfast.output.report.json;

import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.drift.Drift;
import holdfast.audit.result.AppliedChange;
import holdfast.audit.result.Basis;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Counts;
import holdfast.audit.result.DataGap;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.PlanDocument;
import holdfast.audit.result.Run;
import holdfast.audit.result.WaiverReview;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.inventory.discovery.InventoryComparison;
import holdfast.model.policy.Waiver;
import holdfast.model.proxmox.NodeFacts;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.core.exc.JacksonIOException;

/**
 * Renders a run as {@code holdfast.report/1}. The order is stable, so reports can be compared with diff(1). Fields may
 * be added but are never renamed. The JSON Schema is {@value #SCHEMA_RESOURCE}.
 */
public final class JsonReport {

    /** The schema name, used as the value of the {@code schema} field. */
    public static final String SCHEMA = "holdfast.report/1";

    /** The class path location of the JSON Schema. */
    public static final String SCHEMA_RESOURCE = "/holdfast/report/report-1.schema.json";

    private JsonReport() {}

    /** Renders the report, pretty-printed with a trailing newline. */
    public static String render(Run run) {
        return render(run, Optional.empty());
    }

    /** Renders the report, including the drift if present. */
    public static String render(Run run, Optional<Drift> drift) {
        StringWriter text = new StringWriter();
        write(run, drift, text);
        return text.toString();
    }

    /**
     * Like {@link #render(Run, Optional)}, but streamed, so that a large report is never held in memory. The writer is
     * flushed but not closed.
     *
     * @throws UncheckedIOException if writing fails
     */
    public static void write(Run run, Optional<Drift> drift, Writer out) {
        write(run, drift, out, true);
    }

    /** Also writes the plan of a dry run. */
    public static void write(Run run, Optional<Drift> drift, Optional<PlanDocument> plan, Writer out) {
        write(out, true, json -> {
            write(json, run, drift);
            plan.ifPresent(found -> PlanJson.write(json.putObject("plan"), found));
        });
    }

    static void write(Run run, Optional<Drift> drift, Writer out, boolean lineBreaks) {
        write(out, lineBreaks, json -> write(json, run, drift));
    }

    private static void write(Writer out, boolean lineBreaks, Consumer<JsonObject> content) {
        try {
            JsonContainer.write(out, lineBreaks, content);
            out.write('\n');
            out.flush();
        } catch (JacksonIOException e) {
            throw new UncheckedIOException(e.getCause());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(JsonObject json, Run run, Optional<Drift> drift) {
        json.put("schema", SCHEMA);
        run(json.putObject("run"), run);
        summary(json.putObject("summary"), run);
        JsonArray nodes = json.putArray("nodes");
        run.nodes().forEach(node -> node(nodes.addObject(), node, true));
        JsonArray clusters = json.putArray("clusters");
        run.clusters().forEach(cluster -> cluster(clusters.addObject(), cluster, true));
        waivers(json.putArray("waivers"), run.waivers());
        run.discovery().ifPresent(found -> discovery(json.putObject("discovery"), found));
        drift.ifPresent(found -> DriftReport.write(json.putObject("drift"), found));
    }

    /** Writes the discovery results. Names and addresses are untrusted node output. */
    static void discovery(JsonObject json, InventoryComparison found) {
        json.put("clusters", found.clusters());
        JsonArray missing = json.putArray("notInInventory");
        found.missing().forEach(member -> {
            JsonObject node = missing.addObject();
            node.put("member", fact(member.member()));
            node.put("cluster", fact(member.cluster()));
            node.put("clusterId", member.clusterId().orElse(null));
            strings(
                    node.putArray("addresses"),
                    member.addresses().stream().limit(20).map(JsonReport::fact).toList());
            strings(node.putArray("toldBy"), member.reportedBy());
        });
        JsonArray nonMembers = json.putArray("notInCluster");
        found.notInCluster().forEach(nonMember -> {
            JsonObject node = nonMembers.addObject();
            node.put("node", nonMember.host());
            node.put("reason", nonMember.reason().label());
            node.put("cluster", fact(nonMember.cluster()));
            node.put("message", Clean.line(nonMember.message(), TextSize.MESSAGE));
        });
        JsonArray unknown = json.putArray("notTold");
        found.unknown().forEach(host -> {
            JsonObject node = unknown.addObject();
            node.put("node", host.host());
            node.put("message", Clean.line(host.why(), TextSize.MESSAGE));
        });
    }

    static void run(JsonObject json, Run run) {
        json.put("id", run.id());
        json.put("command", run.command());
        json.put("startedAt", time(run.startedAt()));
        json.put("finishedAt", time(run.finishedAt()));
        json.put("version", run.context().version());
        run.context().by().labels().forEach(json::put);
        run.context().by().otherUser().ifPresent(user -> json.put("user", user));
        json.put("controller", run.context().controller());
        strings(json.putArray("inventory"), run.context().inventory());
        json.put("policyDigest", run.context().policyDigest());
        unlessEmpty(json, "requirementDigests", run.context().policy().requirements());
        if (run.context().policy().isRecorded()) {
            strings(json.putArray("profiles"), run.context().policy().profiles());
            strings(json.putArray("exemptions"), run.context().policy().exemptions());
        }
        if (!run.context().policy().frameworks().isEmpty()) {
            strings(json.putArray("frameworks"), run.context().policy().frameworks());
        }
        if (!run.context().policy().editions().isEmpty()) {
            JsonObject editions = json.putObject("frameworkEditions");
            run.context().policy().editions().forEach(editions::put);
        }
        json.put("series", run.context().series().text());
        JsonObject selection = json.putObject("selection");
        selection.put("limit", run.context().limit());
        run.context().shard().ifPresent(shard -> {
            selection.put("shard", shard.label());
            selection.put("hosts", shard.hosts());
            if (!shard.round().isEmpty()) {
                selection.put("round", shard.round());
            }
        });
        strings(selection.putArray("checks"), run.checks());
    }

    static void summary(JsonObject json, Run run) {
        Counts counts = run.counts();
        json.put("nodes", counts.nodes());
        json.put("reachable", counts.nodes() - counts.unreachable());
        json.put("unreachable", counts.unreachable());
        for (Finding.Status status : Finding.Status.values()) {
            json.put(status.label(), counts.of(status));
        }
        json.put("failBeforeWaivers", counts.beforeWaivers());
        json.put("waiverExpired", counts.expired());
        JsonObject severities = json.putObject("bySeverity");
        for (Severity severity : Severity.values()) {
            severities.put(severity.label(), counts.of(severity));
        }
    }

    static void waivers(JsonArray array, List<WaiverReview> reviews) {
        reviews.forEach(review -> waiver(array.addObject(), review));
    }

    private static void waiver(JsonObject json, WaiverReview review) {
        waiver(json, review.waiver());
        json.put("state", review.state().label());
        json.put("findings", review.findings());
        json.put("message", review.message());
    }

    private static void waiver(JsonObject json, Waiver waiver) {
        json.put("check", waiver.check());
        strings(json.putArray("nodes"), waiver.nodes());
        unlessEmpty(json, "subjects", waiver.subjects());
        json.put("reason", waiver.reason());
        json.put("owner", waiver.owner());
        json.put("expires", waiver.expires().toString());
    }

    /**
     * Writes a node.
     *
     * @param full whether to include findings and duration; otherwise only the check ids are written
     */
    static void node(JsonObject json, NodeResult node, boolean full) {
        json.put("name", node.name());
        json.put("address", node.address());
        json.put("cluster", node.cluster().orElse(null));
        unlessEmpty(json, "groups", node.groups());
        json.put("status", node.state().label());
        if (node.error().isPresent()) {
            JsonObject error = json.putObject("error");
            error.put("phase", node.error().get().phase().label());
            error.put("message", node.error().get().message());
        } else {
            json.putNull("error");
        }
        JsonObject facts = json.putObject("facts");
        facts.put("os", node.facts().map(NodeFacts::os).map(JsonReport::fact).orElse(null));
        facts.put(
                "pveVersion",
                node.facts()
                        .flatMap(NodeFacts::pveVersion)
                        .map(JsonReport::fact)
                        .orElse(null));
        facts.put(
                "kernel",
                node.facts().map(NodeFacts::kernel).map(JsonReport::fact).orElse(null));
        facts.put(
                "hostname",
                node.facts().map(NodeFacts::hostname).map(JsonReport::fact).orElse(null));
        if (full) {
            json.put("durationMs", node.durationMillis());
        }
        findings(json.putArray("findings"), node.findings(), full);
        changes(json.putArray("changes"), node.changes());
    }

    /**
     * Writes a cluster.
     *
     * @param full whether to include findings; otherwise only the check ids are written
     */
    static void cluster(JsonObject json, ClusterResult cluster, boolean full) {
        Optional<ClusterResult.Count> count = cluster.count();
        json.put("name", cluster.name());
        json.put("id", cluster.id().orElse(null));
        cluster.lineage().caKey().ifPresent(key -> json.put("caKey", key));
        if (!cluster.lineage().earlierIds().isEmpty()) {
            strings(json.putArray("earlierIds"), cluster.lineage().earlierIds());
        }
        strings(json.putArray("members"), cluster.members());
        json.put("quorate", count.map(ClusterResult.Count::quorate).orElse(null));
        json.put("votes", count.map(ClusterResult.Count::votes).orElse(null));
        json.put("expected", count.map(ClusterResult.Count::expected).orElse(null));
        json.put("quorum", count.map(ClusterResult.Count::quorum).orElse(null));
        json.put("margin", count.map(ClusterResult.Count::margin).orElse(null));
        findings(json.putArray("findings"), cluster.findings(), full);
        changes(json.putArray("changes"), cluster.changes());
    }

    private static void changes(JsonArray array, List<AppliedChange> changes) {
        changes.forEach(change -> {
            JsonObject json = array.addObject();
            json.put("check", change.checksText());
            json.put("target", Clean.line(change.target()));
            json.put("action", change.action());
            json.put("diff", Clean.block(change.diff()));
            json.put("state", change.state().label());
            json.put("message", Clean.line(change.message()));
        });
    }

    private static void findings(JsonArray array, List<Finding> findings, boolean full) {
        for (Finding finding : findings) {
            if (full) {
                finding(array.addObject(), finding);
            } else {
                array.add(finding.check());
            }
        }
    }

    static void finding(JsonObject json, Finding finding) {
        json.put("check", finding.check());
        json.put("title", finding.title());
        json.put("severity", finding.severity().label());
        json.put("status", finding.status().label());
        json.put("message", finding.message());
        json.put("expected", finding.expected().isEmpty() ? null : finding.expected());
        json.put("actual", finding.actual().isEmpty() ? null : finding.actual());
        strings(json.putArray("evidence"), finding.evidence());
        json.put("fixable", finding.fixable());
        if (finding.basis().isRecorded()) {
            basis(json, finding.basis());
        }
        finding.resolution().ifPresent(resolution -> {
            json.put("resolution", resolution.label());
            finding.refusal().ifPresent(why -> json.put("refusal", why));
            unlessEmpty(json, "causes", finding.causes());
        });
        strings(json.putArray("advice"), finding.advice());
        if (finding.snippet().isPresent()) {
            JsonObject snippet = json.putObject("snippet");
            snippet.put("path", finding.snippet().get().path());
            snippet.put("content", finding.snippet().get().content());
            if (!finding.snippet().get().others().isEmpty()) {
                JsonArray others = snippet.putArray("others");
                for (Finding.RenderedFile file : finding.snippet().get().others()) {
                    JsonObject other = others.addObject();
                    other.put("path", file.path());
                    other.put("content", file.content());
                }
            }
        } else {
            json.putNull("snippet");
        }
        if (finding.waiver().isPresent()) {
            JsonObject accepted = json.putObject("waiver");
            waiver(accepted, finding.waiver().get());
            accepted.put("expired", finding.waiverExpired());
        } else {
            json.putNull("waiver");
        }
        json.put("fingerprint", finding.fingerprint());
    }

    /**
     * Sanitizes node output. A report may be printed to a terminal, and JSON does not escape C1 controls or
     * bidirectional marks.
     */
    private static String fact(String text) {
        return Clean.line(text, TextSize.VALUE);
    }

    private static void strings(JsonArray array, List<String> values) {
        values.forEach(array::add);
    }

    private static String time(Instant instant) {
        return instant.truncatedTo(ChronoUnit.MILLIS).toString();
    }

    private static void basis(JsonObject json, Basis basis) {
        json.put("reason", basis.reason().map(SkipReason::id).orElse(null));
        basis.exemption().ifPresent(exemption -> json.put("exemption", exemption));
        unlessEmpty(json, "subjects", basis.subjects());
        unlessEmpty(json, "details", basis.details());
        DataGap gap = basis.gap();
        if (!gap.equals(DataGap.NONE)) {
            JsonObject lacking = json.putObject("gap");
            lacking.put("timedOut", gap.timedOut());
            lacking.put("membersRead", gap.membersRead());
            lacking.put("membersTotal", gap.membersTotal());
            strings(lacking.putArray("concerns"), gap.concerns());
        }
        if (!basis.waivers().isEmpty()) {
            JsonArray waivers = json.putArray("waivedBy");
            basis.waivers().forEach(one -> waiver(waivers.addObject(), one));
        }
    }

    private static void unlessEmpty(JsonObject json, String field, List<String> values) {
        if (!values.isEmpty()) {
            strings(json.putArray(field), values);
        }
    }
}
