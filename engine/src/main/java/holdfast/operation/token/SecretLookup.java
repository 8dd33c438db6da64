package holdfast.operation.token;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import holdfast.base.text.Clean;
import holdfast.base.text.Digests;
import holdfast.base.text.TextSize;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Secret;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.session.RootSession;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Determines on the nodes which candidates are the secrets of tokens. Only digests are sent, so a cluster does not
 * learn the secrets of another one.
 */
public final class SecretLookup {

    private static final String SCRIPT = ScriptFile.beside(SecretLookup.class, "secret-lookup.sh");
    private static final Pattern MATCH = Pattern.compile("([0-9a-f]{32}) ((?:[0-9a-f]{2}){1,400})");

    /** The script starts one process per token. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private SecretLookup() {}

    /** The form in which a candidate is kept and sent. */
    public static String digest(Secret secret) {
        return Digests.sha256(secret.reveal()).substring(0, 32);
    }

    /** Returns for each member the matching digests, with the token ids as Proxmox VE spells them. */
    public static Map<String, Reading<Map<String, String>>> find(TokenOperator operator, Collection<String> digests)
            throws InterruptedException {
        String script = "{\n%s\n} <<'DIGESTS'\n%s\nDIGESTS".formatted(SCRIPT, String.join("\n", digests));
        return operator.onEach(member -> true, member -> {
            try {
                RootSession.ScriptResult result = member.session().run(script, TIMEOUT, TokenOperator.OUTPUT);
                return parse(result.ok(), result.output());
            } catch (NodeException e) {
                return new Reading.Unknown<>(e.why());
            }
        });
    }

    static Reading<Map<String, String>> parse(boolean ok, String output) {
        List<String> lines = output.strip().lines().toList();
        if (!ok || lines.isEmpty() || !lines.getLast().equals("complete")) {
            return Reading.unknown("the secrets could not be compared: %s", Clean.line(output.strip(), TextSize.VALUE));
        }
        Map<String, String> ids = new HashMap<>();
        for (String line : lines.subList(0, lines.size() - 1)) {
            Matcher match = MATCH.matcher(line);
            if (!match.matches()) {
                return Reading.unknown("the comparison of the secrets has unexpected output");
            }
            ids.put(match.group(1), new String(HexFormat.of().parseHex(match.group(2)), ISO_8859_1));
        }
        return Reading.known(ids);
    }
}
