package holdfast.operation.token;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.FieldSyntax;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.RowFormat;
import holdfast.remote.session.RootSession;
import java.util.List;
import java.util.Map;

/**
 * The requests from one address that got status 401.
 *
 * @param last the time of the last one, in the log's format
 */
public record RejectedRequests(String address, int calls, String last) {

    /**
     * Reads the rejected requests since a token was revoked, by node. The log records only their address, not the
     * token.
     *
     * @param since see {@link TokenRevoker.Revoked#since}
     */
    public static Map<String, Reading<List<RejectedRequests>>> read(TokenOperator operator, Map<String, String> since)
            throws InterruptedException {
        return operator.onEach(member -> since.containsKey(member.name()), member -> {
            String clock = String.valueOf(since.get(member.name()));
            String stamp = clock.substring(clock.lastIndexOf(' ') + 1);
            if (!stamp.matches("\\d{14}")) {
                return Reading.unknown("the node's time could not be read");
            }
            try {
                RootSession.ScriptResult response =
                        member.session().run(script(stamp), TokenOperator.READ, TokenOperator.OUTPUT);
                return response.ok()
                        ? Reading.known(parse(response.output()))
                        : Reading.unknown("%s", Clean.line(response.output().strip(), TextSize.VALUE));
            } catch (NodeException e) {
                return new Reading.Unknown<>(e.why());
            }
        });
    }

    static String script(String stamp) {
        return """
                    f=/var/log/pveproxy/access.log
                    [ -e "$f" ] || { echo "$f does not exist"; exit 44; }
                    LC_ALL=C awk <"$f" -v since=@STAMP@ '
                    $3 == "-" && $(NF-1) == 401 && $1 ~ /^[0-9a-fA-F:.]+$/ {
                      t=substr($4, 8, 4) substr($4, 5, 2) substr($4, 2, 2) substr($4, 13, 2) substr($4, 16, 2) substr($4, 19, 2)
                      if (t < since) next
                      a=$1; sub(/^::[fF][fF][fF][fF]:/, "", a); n[a]++; l[a]=substr($4, 2) }
                    END { for (a in n) print "from\\t" a "\\t" n[a] "\\t" l[a] }'
                    """.replace("@STAMP@", stamp);
    }

    private record Row(
            @FieldSyntax("from") String keyword,
            @FieldSyntax(".*") String address,
            @FieldSyntax("\\d{1,9}") int count,
            @FieldSyntax(".*") String last) {}

    static List<RejectedRequests> parse(String output) {
        return RowFormat.tabs(Row.class).recognized(output).stream()
                .map(row -> new RejectedRequests(row.address(), row.count(), Clean.line(row.last(), TextSize.NAME)))
                .toList();
    }
}
