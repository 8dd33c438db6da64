package holdfast.output.report;

import static holdfast.output.report.json.JsonOutput.word;

import holdfast.audit.query.FailedLoginsPoll;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.access.FailedLogins;
import holdfast.output.report.json.JsonOutput;
import holdfast.remote.probe.Reading;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Renders the output of {@code holdfast access failures} as {@code holdfast.failures/1}. Fields may be added but are
 * never renamed. The JSON Schema is {@value #SCHEMA_RESOURCE}.
 */
public final class FailedLoginsReport {

    /** The schema name, used as the value of the {@code schema} field. */
    public static final String SCHEMA = "holdfast.failures/1";

    /** The class path location of the JSON Schema. */
    public static final String SCHEMA_RESOURCE = "/holdfast/report/failures-1.schema.json";

    private FailedLoginsReport() {}

    private record Document(String schema, List<Record> nodes) {}

    private record UnreadNode(String node, String error) {}

    private record ReadNode(
            String node,
            Instant since,
            boolean complete,
            List<Failure> failures,
            long omitted,
            List<Breach> breaches) {}

    private record Failure(
            String by, @Nullable String address, @Nullable String user, long count, Instant first, Instant last) {}

    private record Breach(
            @Nullable String address, @Nullable String user, Instant time, long failuresBefore) {}

    /** Renders the report, pretty-printed with a trailing newline. */
    public static String of(List<FailedLoginsPoll.OfNode> nodes) {
        return JsonOutput.render(new Document(
                SCHEMA, nodes.stream().map(FailedLoginsReport::node).toList()));
    }

    private static Record node(FailedLoginsPoll.OfNode one) {
        return switch (one.logins()) {
            case Reading.Unknown<FailedLogins>(var why) ->
                new UnreadNode(one.node(), Clean.line(why, TextSize.SENTENCE));
            case Reading.Known<FailedLogins>(var logins) -> node(one.node(), logins);
        };
    }

    private static ReadNode node(String name, FailedLogins logins) {
        List<Failure> failures = logins.failures().stream()
                .map(one -> new Failure(
                        word(one.method()),
                        known(one.address()),
                        known(one.user()),
                        one.count(),
                        one.first(),
                        one.last()))
                .toList();
        List<Breach> breaches = logins.breaches().stream()
                .map(one -> new Breach(known(one.address()), known(one.user()), one.time(), one.failures()))
                .toList();
        return new ReadNode(name, logins.since(), !logins.endedEarly(), failures, logins.omitted(), breaches);
    }

    private static @Nullable String known(String text) {
        return text.equals(FailedLogins.UNKNOWN) ? null : Clean.line(text, TextSize.VALUE);
    }
}
