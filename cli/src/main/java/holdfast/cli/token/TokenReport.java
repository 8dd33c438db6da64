package holdfast.cli.token;

import static holdfast.output.report.json.JsonOutput.line;
import static holdfast.output.report.json.JsonOutput.lines;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import holdfast.audit.query.AccessPoll;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.access.Principal;
import holdfast.operation.token.Diagnosis;
import holdfast.operation.token.TokenRow;
import holdfast.output.report.json.JsonOutput;
import holdfast.remote.probe.Reading;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Renders the output of {@code holdfast token} as {@code holdfast.token/1}. Fields may be added but are never renamed.
 * The JSON Schema is {@value #SCHEMA_RESOURCE}. The output never contains a secret.
 */
final class TokenReport {

    /** The schema name, used as the value of the {@code schema} field. */
    public static final String SCHEMA = "holdfast.token/1";

    /** The class path location of the JSON Schema. */
    public static final String SCHEMA_RESOURCE = "/holdfast/report/token-1.schema.json";

    private TokenReport() {}

    /**
     * One line of a trace.
     *
     * @param node the node that logged it
     * @param address the source address of an API call; empty for a task
     * @param what the method and path of a call, or {@code task} and its type
     * @param status the HTTP status or the task status
     */
    public record TraceEvent(Instant at, String node, String address, String what, String status) {}

    private record ListDocument(
            String schema,
            String command,
            Instant askedAt,
            List<Unanswered> unanswered,
            List<ClusterTokens> clusters) {}

    private record TraceDocument(
            String schema,
            String command,
            Optional<String> truncated,
            String subject,
            List<Unanswered> unanswered,
            List<EventJson> events) {}

    private record DiagnosisDocument(
            String schema, String command, String token, ClusterJson cluster, List<StepJson> steps) {}

    private record Unanswered(String node, String error) {}

    private record ClusterJson(String name, Optional<String> id, boolean standalone, List<String> members) {}

    private record ClusterTokens(
            @JsonUnwrapped ClusterJson cluster, @Nullable String error, List<TokenJson> tokens) {}

    private record TokenJson(
            String id,
            Optional<String> owner,
            Optional<String> purpose,
            List<GrantJson> scope,
            boolean privilegeSeparation,
            @Nullable Instant expires,
            boolean expired,
            boolean userActive,
            @Nullable Boolean hasSecret,
            Optional<LocalDate> secretSince,
            Optional<LocalDate> lastUse,
            boolean lastUseKnown,
            Collection<String> addresses,
            boolean inUse) {}

    private record GrantJson(String path, String role, boolean propagate, String subject, int line) {}

    private record EventJson(
            Instant at, String node, @Nullable String address, String what, String status) {}

    private record StepJson(String step, String state, String because, List<String> evidence, List<String> next) {}

    /** Renders the tokens of all clusters. */
    public static String list(AccessPoll.Result polled, Map<AccessPoll.OfCluster, List<TokenRow>> rows, Instant now) {
        List<ClusterTokens> clusters = new ArrayList<>();
        for (AccessPoll.OfCluster cluster : polled.clusters()) {
            clusters.add(new ClusterTokens(
                    cluster(cluster),
                    cluster.access() instanceof Reading.Unknown<?>(var why) ? line(why) : null,
                    rows.getOrDefault(cluster, List.of()).stream()
                            .map(TokenReport::token)
                            .toList()));
        }
        return JsonOutput.render(new ListDocument(
                SCHEMA, "list", now.truncatedTo(ChronoUnit.MILLIS), unanswered(polled.unplaced()), clusters));
    }

    private static TokenJson token(TokenRow row) {
        List<GrantJson> scope = row.scope().stream()
                .map(grant -> new GrantJson(
                        grant.path(),
                        Clean.line(grant.role(), TextSize.VALUE),
                        grant.propagate(),
                        Clean.line(grant.subject().toString(), TextSize.VALUE),
                        grant.line()))
                .toList();
        return new TokenJson(
                Clean.line(row.token().id(), TextSize.VALUE),
                text(row.owner()),
                text(row.purpose()),
                scope,
                row.token().separated(),
                row.token().expires() == 0
                        ? null
                        : Instant.ofEpochSecond(row.token().expires()),
                row.expired(),
                row.active(),
                row.hasSecret() instanceof Reading.Known<Boolean>(var has) ? has : null,
                row.secretSince(),
                row.lastUse() instanceof Reading.Known<Optional<LocalDate>>(var last) ? last : Optional.empty(),
                row.lastUse() instanceof Reading.Known,
                row.addresses(),
                row.inUse());
    }

    /** Renders the activity of a token. */
    public static String trace(
            Principal principal, List<TraceEvent> rows, Map<String, String> unread, Optional<String> limit) {
        List<EventJson> events = rows.stream().map(TokenReport::event).toList();
        return JsonOutput.render(new TraceDocument(
                SCHEMA, "trace", text(limit), Clean.line(principal.id(), TextSize.VALUE), unanswered(unread), events));
    }

    private static EventJson event(TraceEvent row) {
        return new EventJson(
                row.at(),
                row.node(),
                row.address().isEmpty() ? null : row.address(),
                line(row.what()),
                Clean.line(row.status(), TextSize.VALUE));
    }

    /** Renders the diagnosis of a token. */
    public static String diagnosis(Principal token, AccessPoll.OfCluster cluster, List<Diagnosis.Step> steps) {
        return diagnosis(token, cluster(cluster), steps);
    }

    /** Renders the diagnosis of one address, whose cluster is not known. */
    public static String diagnosis(Principal token, String host, List<Diagnosis.Step> steps) {
        return diagnosis(
                token, new ClusterJson(Clean.line(host, TextSize.NAME), Optional.empty(), false, List.of()), steps);
    }

    private static String diagnosis(Principal token, ClusterJson cluster, List<Diagnosis.Step> steps) {
        List<StepJson> all = steps.stream().map(TokenReport::step).toList();
        return JsonOutput.render(
                new DiagnosisDocument(SCHEMA, "diagnose", Clean.line(token.id(), TextSize.VALUE), cluster, all));
    }

    private static StepJson step(Diagnosis.Step step) {
        return new StepJson(
                step.name(), step.state().label(), line(step.because()), lines(step.evidence()), lines(step.next()));
    }

    private static List<Unanswered> unanswered(Map<String, String> reasons) {
        return reasons.entrySet().stream()
                .map(node -> new Unanswered(node.getKey(), line(node.getValue())))
                .toList();
    }

    private static ClusterJson cluster(AccessPoll.OfCluster cluster) {
        return new ClusterJson(
                Clean.line(cluster.name(), TextSize.NAME),
                cluster.id(),
                cluster.standalone(),
                lines(cluster.members()));
    }

    private static Optional<String> text(Optional<String> value) {
        return value.map(known -> Clean.line(known, TextSize.SENTENCE));
    }
}
