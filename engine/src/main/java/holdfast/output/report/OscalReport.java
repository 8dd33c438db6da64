package holdfast.output.report;

import holdfast.audit.framework.Framework;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Counts;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.model.policy.Waiver;
import holdfast.model.proxmox.NodeFacts;
import java.io.IOException;
import java.io.Writer;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Renders a run as OSCAL assessment results (NIST, model version 1.1.2, JSON). Each check is an objective with a
 * finding that states whether it is satisfied. Passed and skipped results form one observation per check; each failed,
 * waived or unknown result is a separate observation. A failure is a risk with status {@code open}, or
 * {@code deviation-approved} if it is waived, which still leaves the objective unsatisfied.
 *
 * <p>UUIDs are name-based, so the output is reproducible and a node has the same UUID in every run.
 */
final class OscalReport {

    /** A token identifies an item across reports, so its limit must not change. */
    private static final int STORED_TOKEN_LENGTH = 200;

    /** The OSCAL model version. */
    static final String VERSION = "1.1.2";

    /** The namespace of holdfast's properties. */
    private static final String NAMESPACE = "urn:holdfast:oscal";

    private static final int MAX_TEXT_LENGTH = 4000;

    private final Run run;
    private final Map<String, CheckPage> pages;
    private final List<Scope> subjects;
    private final String tool;

    private final OscalControls controls;

    /** Whether equal results share an observation and a risk. A framework has about 100 failures on a new node. */
    private final boolean grouped;

    /** The UUIDs of the observations and risks written so far, by check. The findings refer to them. */
    private final Map<String, List<String>> observations = new HashMap<>();

    private final Map<String, List<String>> risks = new HashMap<>();

    private OscalReport(ReportModel reported) {
        this.run = reported.run();
        this.pages = reported.checks();
        this.subjects = Scope.of(run);
        this.tool = Uuids.of("tool", run.context().version());
        this.controls = new OscalControls(run.id(), reported.assessments());
        this.grouped = reported.frameworks().stream().anyMatch(Framework::hasScore);
    }

    static void write(ReportModel reported, Writer out) throws IOException {
        LazyArray.write(new OscalReport(reported).document(), out);
    }

    /** The result of one check on one node or cluster. */
    private record SubjectFinding(Scope subject, Finding finding) {}

    private ObjectNode document() {
        ObjectNode document = JsonMapper.shared().createObjectNode();
        ObjectNode results = document.putObject("assessment-results");
        results.put("uuid", Uuids.of("results", run.id()));
        metadata(results.putObject("metadata"));
        String plan = Uuids.of("plan", run.id());
        ObjectNode imported = results.putObject("import-ap");
        imported.put("href", "#" + plan);
        imported.put(
                "remarks", "There is no OSCAL assessment plan. The holdfast policy and node selection take its place.");
        Map<String, List<SubjectFinding>> checks = checks();
        if (!checks.isEmpty()) {
            ArrayNode objectives = results.putObject("local-definitions").putArray("objectives-and-methods");
            checks.forEach((check, evaluated) -> objective(objectives.addObject(), check, title(check, evaluated)));
            controls.objectives(objectives);
        }
        result(results.putArray("results").addObject(), checks);
        ArrayNode resources = results.putObject("back-matter").putArray("resources");
        ObjectNode resource = resources.addObject();
        resource.put("uuid", plan);
        resource.put("title", "Assessment scope");
        resource.put(
                "description",
                "Policy: %s (SHA-256 of the merged policies); inventory: %s; scope: %s."
                        .formatted(
                                markup(run.context().policyDigest()),
                                markup(String.join(", ", run.context().inventory())),
                                run.context().limit().isEmpty()
                                        ? "all nodes"
                                        : markup(run.context().limit())));
        controls.resources(resources);
        return document;
    }

    private void metadata(ObjectNode metadata) {
        metadata.put("title", "holdfast run " + markup(run.id()));
        metadata.put("last-modified", Rfc3339.of(run.finishedAt()));
        metadata.put("version", value(run.id()));
        metadata.put("oscal-version", VERSION);
        ObjectNode operator = metadata.putArray("parties").addObject();
        operator.put("uuid", Uuids.of("operator", run.context().operator()));
        operator.put("type", "person");
        operator.put("name", value(run.context().operator()));
    }

    /** Returns the findings by check, in run order. A check without findings has an empty list. */
    private Map<String, List<SubjectFinding>> checks() {
        Map<String, List<SubjectFinding>> checks = new LinkedHashMap<>();
        run.checks().forEach(check -> checks.put(check, new ArrayList<>()));
        for (Scope subject : subjects) {
            for (Finding finding : subject.findings()) {
                checks.computeIfAbsent(finding.check(), _ -> new ArrayList<>())
                        .add(new SubjectFinding(subject, finding));
            }
        }
        return checks;
    }

    private String title(String check, List<SubjectFinding> evaluated) {
        return Optional.ofNullable(pages.get(check))
                .map(CheckPage::title)
                .or(() -> evaluated.stream().map(one -> one.finding().title()).findFirst())
                .orElse(check);
    }

    private void objective(ObjectNode objective, String check, String title) {
        objective.put("control-id", token(check));
        objective.put("description", markup(title));
        Optional.ofNullable(pages.get(check)).ifPresent(page -> {
            if (!page.references().isEmpty()) {
                ArrayNode props = objective.putArray("props");
                page.references().forEach(reference -> property(props, "reference", reference));
            }
        });
        ObjectNode part = objective.putArray("parts").addObject();
        part.put("id", token(check));
        part.put("name", "assessment-objective");
        part.put("prose", markup(title));
    }

    private void result(ObjectNode result, Map<String, List<SubjectFinding>> checks) {
        result.put("uuid", Uuids.of("result", run.id()));
        result.put("title", "holdfast " + markup(run.command()));
        result.put(
                "description",
                "Compliance of the nodes and clusters with the policy, based on data collected over SSH in one run.");
        result.put("start", Rfc3339.of(run.startedAt()));
        result.put("end", Rfc3339.of(run.finishedAt()));
        Counts counts = run.counts();
        ArrayNode props = result.putArray("props");
        property(props, "policy-digest", run.context().policyDigest());
        property(props, "series", run.context().series().text());
        run.context().by().commit().ifPresent(commit -> property(props, "commit", commit));
        run.context().by().job().ifPresent(job -> property(props, "job", job));
        ExemptedCheck.notes(run).forEach(note -> property(props, "policy", note));
        for (Finding.Status status : Finding.Status.values()) {
            property(props, "findings-" + status.label(), Integer.toString(counts.of(status)));
        }
        property(props, "waivers-expired", Integer.toString(counts.expired()));
        controls.scores(props);
        definitions(result.putObject("local-definitions"));
        controls(result.putObject("reviewed-controls"), checks);
        // The model does not allow empty lists.
        if (run.findings().findAny().isPresent()) {
            result.putPOJO(
                    "observations",
                    new LazyArray(checks.entrySet().stream()
                            .flatMap(check -> observations(check.getKey(), check.getValue()).stream())));
        }
        if (run.findings().anyMatch(Finding::failing)
                || controls.risks().findAny().isPresent()) {
            result.putPOJO(
                    "risks",
                    new LazyArray(Stream.concat(
                            checks.values().stream()
                                    .flatMap(all -> problems(all).stream())
                                    .filter(problem -> problem.first().finding().failing())
                                    .map(this::risk),
                            controls.risks())));
        }
        if (checks.values().stream().anyMatch(OscalReport::applies) || controls.hasFindings()) {
            result.putPOJO(
                    "findings",
                    new LazyArray(Stream.concat(
                            checks.entrySet().stream()
                                    .filter(check -> applies(check.getValue()))
                                    .map(check -> finding(check.getKey(), check.getValue())),
                            controls.findings(check -> observations.getOrDefault(check, List.of())))));
        }
        result.put("remarks", unknown(counts));
    }

    /** Describes the gaps in the assessment. */
    private String unknown(Counts counts) {
        List<String> unreachable = subjects.stream()
                .filter(subject -> subject.error().isPresent())
                .map(Scope::label)
                .toList();
        return "%s %s"
                .formatted(
                        unreachable.isEmpty()
                                ? "All selected nodes were read."
                                : "%d of %d nodes could not be read and were not assessed: %s."
                                        .formatted(
                                                unreachable.size(),
                                                counts.nodes(),
                                                unreachable.stream()
                                                                .limit(50)
                                                                .map(OscalReport::markup)
                                                                .collect(Collectors.joining(", "))
                                                        + (unreachable.size() > 50 ? " and others" : "")),
                        counts.of(Finding.Status.UNKNOWN) == 0
                                ? "All checks were evaluated."
                                : "Unknown results: %d. Their objectives are not considered satisfied."
                                        .formatted(counts.of(Finding.Status.UNKNOWN)));
    }

    // ------------------------------------------------------------------ subjects and tools

    private void definitions(ObjectNode definitions) {
        List<ClusterResult> clusters = run.clusters();
        if (!clusters.isEmpty()) {
            ArrayNode components = definitions.putArray("components");
            for (Scope subject : subjects) {
                subject.clusterResult().ifPresent(cluster -> cluster(components.addObject(), subject, cluster));
            }
        }
        if (!run.nodes().isEmpty()) {
            ArrayNode items = definitions.putArray("inventory-items");
            for (Scope subject : subjects) {
                subject.node().ifPresent(node -> node(items.addObject(), subject, node));
            }
        }
        ObjectNode assets = definitions.putObject("assessment-assets");
        ObjectNode holdfast = assets.putArray("components").addObject();
        holdfast.put("uuid", tool);
        holdfast.put("type", "software");
        holdfast.put("title", "holdfast " + markup(run.context().version()));
        holdfast.put("description", "Checks Proxmox VE nodes over SSH.");
        holdfast.putObject("status").put("state", "operational");
        ObjectNode platform = assets.putArray("assessment-platforms").addObject();
        platform.put("uuid", Uuids.of("controller", run.context().controller()));
        platform.put("title", "Controller " + markup(run.context().controller()));
        platform.putArray("uses-components").addObject().put("component-uuid", tool);
    }

    private void cluster(ObjectNode component, Scope subject, ClusterResult cluster) {
        component.put("uuid", uuid(subject));
        component.put("type", "system");
        component.put("title", "Cluster " + markup(subject.label()));
        component.put(
                "description",
                "A Proxmox VE cluster; selected members: %s.".formatted(markup(String.join(", ", cluster.members()))));
        cluster.id().ifPresent(id -> property(component.putArray("props"), "cluster-id", id));
        component.putObject("status").put("state", "operational");
    }

    private void node(ObjectNode item, Scope subject, NodeResult node) {
        item.put("uuid", uuid(subject));
        item.put("description", "Node " + markup(subject.label()));
        ArrayNode props = item.putArray("props");
        property(props, "node", node.name());
        property(props, "address", node.address());
        property(props, "state", node.state().label());
        node.cluster().ifPresent(cluster -> property(props, "cluster", cluster));
        node.facts().map(NodeFacts::os).ifPresent(os -> property(props, "os", os));
        node.facts().flatMap(NodeFacts::pveVersion).ifPresent(version -> property(props, "pve-version", version));
        props.addAll(controls.scoresOf(node.name()));
        node.error()
                .ifPresent(error -> item.put(
                        "remarks",
                        "The node could not be read (%s): %s"
                                .formatted(error.phase().label(), markup(error.message()))));
    }

    private String uuid(Scope subject) {
        return Uuids.of("subject", run.context().series().text(), subject.scope(), subject.label());
    }

    private void controls(ObjectNode reviewed, Map<String, List<SubjectFinding>> checks) {
        ObjectNode selection = reviewed.putArray("control-selections").addObject();
        if (checks.isEmpty()) {
            selection.putObject("include-all");
            return;
        }
        selection.put("description", "Each holdfast check is a control with one objective of the same name.");
        ArrayNode included = selection.putArray("include-controls");
        checks.keySet().stream()
                .map(OscalReport::token)
                .distinct()
                .forEach(check -> included.addObject().put("control-id", check));
        controls.ids().forEach(control -> included.addObject().put("control-id", control));
    }

    // ------------------------------------------------------------------ findings

    /**
     * A failed, waived or unknown result.
     *
     * @param number the position of the first among the results of the check
     */
    private record Problem(int number, List<SubjectFinding> same) {
        SubjectFinding first() {
            return same.getFirst();
        }

        String where() {
            return markup(
                    Plural.list(same.stream().map(one -> one.subject().label()).toList(), 3));
        }
    }

    private List<Problem> problems(List<SubjectFinding> all) {
        Map<Object, Problem> problems = new LinkedHashMap<>();
        for (int i = 0; i < all.size(); i++) {
            Finding finding = all.get(i).finding();
            if (finding.failing() || finding.status() == Finding.Status.UNKNOWN) {
                int number = i;
                problems.computeIfAbsent(grouped ? finding : number, key -> new Problem(number, new ArrayList<>()))
                        .same()
                        .add(all.get(i));
            }
        }
        return List.copyOf(problems.values());
    }

    private String uuid(String kind, Problem problem) {
        return Uuids.of(
                kind,
                run.id(),
                problem.first().finding().check(),
                uuid(problem.first().subject()),
                "" + problem.number());
    }

    private List<ObjectNode> observations(String check, List<SubjectFinding> all) {
        List<ObjectNode> seen = new ArrayList<>();
        for (Finding.Status status : List.of(Finding.Status.PASS, Finding.Status.SKIP)) {
            List<SubjectFinding> sameStatus = all.stream()
                    .filter(evaluated -> evaluated.finding().status() == status)
                    .toList();
            if (!sameStatus.isEmpty()) {
                seen.add(sharedObservation(check, status, sameStatus));
            }
        }
        problems(all).forEach(problem -> seen.add(observation(problem)));
        observations.put(
                check, seen.stream().map(one -> one.path("uuid").asString()).toList());
        return seen;
    }

    /** A check that was not evaluated has no finding. Its observation, if any, gives the reason. */
    private static boolean applies(List<SubjectFinding> all) {
        return all.stream().anyMatch(evaluated -> !evaluated.finding().examinedNothing());
    }

    private ObjectNode finding(String check, List<SubjectFinding> all) {
        List<String> seen = observations.getOrDefault(check, List.of());
        List<String> risky = risks.getOrDefault(check, List.of());
        ObjectNode finding = JsonMapper.shared().createObjectNode();
        finding.put("uuid", Uuids.of("finding", run.id(), check));
        finding.put("title", markup(title(check, all)));
        finding.put("description", summary(all));
        origin(finding);
        ObjectNode target = finding.putObject("target");
        target.put("type", "objective-id");
        target.put("target-id", token(check));
        ObjectNode state = target.putObject("status");
        boolean failing = all.stream()
                .anyMatch(evaluated ->
                        evaluated.finding().failing() && !evaluated.finding().undetermined());
        boolean unknown = all.stream().anyMatch(evaluated -> evaluated.finding().undetermined());
        state.put("state", failing || unknown ? "not-satisfied" : "satisfied");
        state.put("reason", failing ? "fail" : unknown ? "other" : "pass");
        if (unknown && !failing) {
            state.put("remarks", "No failures were detected, but some results are unknown.");
        }
        ArrayNode related = finding.putArray("related-observations");
        seen.forEach(observation -> related.addObject().put("observation-uuid", observation));
        if (!risky.isEmpty()) {
            ArrayNode relatedRisks = finding.putArray("related-risks");
            risky.forEach(risk -> relatedRisks.addObject().put("risk-uuid", risk));
        }
        return finding;
    }

    private static String summary(List<SubjectFinding> all) {
        List<String> parts = new ArrayList<>();
        for (Finding.Status status : Finding.Status.values()) {
            long count = all.stream()
                    .filter(evaluated -> evaluated.finding().status() == status)
                    .count();
            if (count > 0) {
                parts.add(count + " " + status.label());
            }
        }
        return "Results for %d nodes and clusters: %s.".formatted(all.size(), String.join(", ", parts));
    }

    /** Returns a single observation for all passed, or all skipped, results of a check. */
    private ObjectNode sharedObservation(String check, Finding.Status status, List<SubjectFinding> sameStatus) {
        String uuid = Uuids.of("observation", run.id(), check, status.label());
        ObjectNode observation = JsonMapper.shared().createObjectNode();
        observation.put("uuid", uuid);
        observation.put("title", markup(check) + ": " + status.label());
        observation.put(
                "description",
                status == Finding.Status.SKIP
                        ? "The check was skipped."
                        : sameStatus.stream()
                                        .allMatch(one -> one.finding().reason().isPresent())
                                ? "The check found no fault, but gave no evidence."
                                : "The check passed.");
        observed(observation, "control-objective", sameStatus);
        List<String> messages = sameStatus.stream()
                .map(evaluated -> evaluated.finding().explained())
                .distinct()
                .toList();
        ArrayNode evidence = observation.putArray("relevant-evidence");
        Plural.firstLines(messages, 20).forEach(message -> evidence.addObject().put("description", markup(message)));
        observation.put("collected", Rfc3339.of(run.finishedAt()));
        return observation;
    }

    private ObjectNode observation(Problem problem) {
        Finding finding = problem.first().finding();
        String uuid = uuid("observation", problem);
        ObjectNode observation = JsonMapper.shared().createObjectNode();
        observation.put("uuid", uuid);
        observation.put(
                "title",
                "%s on %s: %s"
                        .formatted(
                                markup(finding.check()),
                                problem.where(),
                                finding.status().label()));
        observation.put("description", markup(finding.message()));
        ArrayNode props = observation.putArray("props");
        property(props, "status", finding.status().label());
        property(props, "severity", finding.severity().label());
        property(props, "fingerprint", finding.fingerprint());
        observed(observation, "finding", problem.same());
        List<String> evidence = new ArrayList<>();
        if (!finding.expected().isEmpty()) {
            evidence.add("expected: " + finding.expected());
        }
        if (!finding.actual().isEmpty()) {
            evidence.add("actual: " + finding.actual());
        }
        evidence.addAll(finding.evidence());
        if (!evidence.isEmpty()) {
            ArrayNode relevant = observation.putArray("relevant-evidence");
            evidence.forEach(line -> relevant.addObject().put("description", markup(line)));
        }
        observation.put("collected", Rfc3339.of(run.finishedAt()));
        if (finding.status() == Finding.Status.UNKNOWN) {
            observation.put("remarks", "The result could not be determined. This is neither a pass nor a failure.");
        }
        return observation;
    }

    private void observed(ObjectNode observation, String type, List<SubjectFinding> evaluated) {
        observation.putArray("methods").add("TEST");
        observation.putArray("types").add(type);
        origin(observation);
        ArrayNode about = observation.putArray("subjects");
        evaluated.forEach(one -> {
            ObjectNode subject = about.addObject();
            subject.put("subject-uuid", uuid(one.subject()));
            subject.put("type", one.subject().cluster() ? "component" : "inventory-item");
            subject.put("title", markup(one.subject().label()));
        });
    }

    private ObjectNode risk(Problem problem) {
        Finding finding = problem.first().finding();
        String uuid = uuid("risk", problem);
        risks.computeIfAbsent(finding.check(), check -> new ArrayList<>()).add(uuid);
        ObjectNode risk = JsonMapper.shared().createObjectNode();
        risk.put("uuid", uuid);
        risk.put("title", "%s: %s".formatted(problem.where(), markup(finding.title())));
        risk.put("description", markup(finding.message()));
        risk.put("statement", "Policy requirement not met: %s".formatted(markup(finding.title())));
        Optional<Waiver> waiver = finding.waiver();
        waiver.ifPresent(known -> {
            ArrayNode props = risk.putArray("props");
            property(props, "waiver-owner", known.owner());
            property(props, "waiver-reason", known.reason());
            property(props, "waiver-expires", known.expires().toString());
            property(props, "waiver-expired", Boolean.toString(finding.waiverExpired()));
        });
        risk.put("status", finding.status() == Finding.Status.WAIVED ? "deviation-approved" : "open");
        origin(risk);
        ObjectNode characterization = risk.putArray("characterizations").addObject();
        actor(characterization.putObject("origin"));
        ObjectNode facet = characterization.putArray("facets").addObject();
        facet.put("name", "severity");
        facet.put("system", NAMESPACE);
        facet.put("value", finding.severity().label());
        // A waiver is valid through the end of its expiry date.
        waiver.ifPresent(known -> risk.put(
                "deadline",
                Rfc3339.of(Instant.ofEpochSecond(
                        known.expires().plusDays(1).atStartOfDay().toEpochSecond(ZoneOffset.UTC)))));
        if (!finding.advice().isEmpty()) {
            ObjectNode remediation = risk.putArray("remediations").addObject();
            remediation.put("uuid", Uuids.of("remediation", uuid));
            remediation.put("lifecycle", "recommendation");
            remediation.put("title", "How to fix it");
            remediation.put(
                    "description",
                    finding.advice().stream().map(OscalReport::markup).collect(Collectors.joining("\n\n")));
        }
        risk.putArray("related-observations").addObject().put("observation-uuid", uuid("observation", problem));
        return risk;
    }

    private void origin(ObjectNode json) {
        actor(json.putArray("origins").addObject());
    }

    private void actor(ObjectNode origin) {
        ObjectNode actor = origin.putArray("actors").addObject();
        actor.put("type", "tool");
        actor.put("actor-uuid", tool);
    }

    // ------------------------------------------------------------------ OSCAL text types

    static ObjectNode property(ArrayNode props, String name, String value) {
        ObjectNode property = props.addObject();
        property.put("name", name);
        property.put("ns", NAMESPACE);
        return property.put("value", value(value));
    }

    /** Converts text to an OSCAL string: a single non-empty line without leading or trailing whitespace. */
    private static String value(String text) {
        String clean = Clean.line(text, MAX_TEXT_LENGTH);
        int from = 0;
        int to = clean.length();
        while (from < to && space(clean.charAt(from))) {
            from++;
        }
        while (to > from && space(clean.charAt(to - 1))) {
            to--;
        }
        return from == to ? "-" : clean.substring(from, to);
    }

    private static boolean space(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c);
    }

    /**
     * Converts text to an OSCAL token: letters, digits, dots, hyphens and underscores, starting with a letter. Check
     * ids are valid tokens.
     */
    private static String token(String text) {
        String clean = Clean.line(text, STORED_TOKEN_LENGTH).replaceAll("[^\\p{L}\\p{N}._-]", "_");
        return clean.matches("(?s)[\\p{L}_].*") ? clean : "_" + clean;
    }

    /** Converts text to one line of escaped OSCAL Markdown. */
    static String markup(String text) {
        return MarkdownText.escaped(value(text));
    }
}
