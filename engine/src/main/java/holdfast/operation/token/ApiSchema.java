package holdfast.operation.token;

import holdfast.base.text.Shell;
import holdfast.inventory.Assignment;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Queries the permission schema of a node's API. No call is made. */
public final class ApiSchema {

    private static final PerlScript SCRIPT = PerlScript.beside(ApiSchema.class, "schema.pl");

    private ApiSchema() {}

    /** Returns what each call needs, in order. */
    public static Reading<List<CallNeeds>> query(Sessions sessions, Assignment node, Collection<String> calls) {
        try (RootSession session = sessions.open(node.target())) {
            RootSession.ScriptResult result = session.run(
                    "printf '%%s\\n' %s | perl -MPVE::API2 -MJSON -e %s"
                            .formatted(Shell.quote(String.join("\n", calls)), Shell.quote(SCRIPT.text())),
                    Duration.ofMinutes(2),
                    32 << 20);
            return result.ok()
                    ? parse(result.output(), calls)
                    : Reading.unknown("%s", result.output().lines().findFirst().orElse("perl failed"));
        } catch (NodeException e) {
            return Reading.unknown("%s", e.why());
        }
    }

    static Reading<List<CallNeeds>> parse(String output, Collection<String> calls) {
        try {
            // Perl's warnings are in the same output.
            List<CallNeeds> needs = output.lines()
                    .filter(line -> line.startsWith("{"))
                    .map(line -> CallNeeds.of(JsonMapper.shared().readTree(line)))
                    .toList();
            return needs.stream().map(CallNeeds::call).toList().equals(List.copyOf(calls))
                    ? Reading.known(needs)
                    : Reading.unknown("the output does not cover all calls");
        } catch (JacksonException e) {
            return Reading.unknown("the output is not in the expected format");
        }
    }
}
