package holdfast.operation.token;

import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.model.access.Principal;
import holdfast.operation.token.TokenOperator.Member;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Reading;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Verifies a revocation by a call with the revoked secret, because a wrong secret is denied before a revocation too.
 * Until that call, each member keeps the secrets in memory, in a directory that only root can read.
 */
public final class RevokedSecrets implements AutoCloseable {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Pattern DIRECTORY = Pattern.compile("/[\\w/.-]*/holdfast-revoke\\.\\w+");

    private final TokenOperator operator;
    private final List<Principal> tokens;
    private final Map<String, Reading<String>> directories;

    /**
     * The responses of one member.
     *
     * @param statuses one for each token
     * @param clock the member's time after these calls, as in {@link TokenRevoker.Revoked#since}
     */
    public record Responses(List<Reading<ApiCall.Status>> statuses, String clock) {}

    /**
     * Makes each member keep the secrets. A failure does not prevent the revocation.
     *
     * @param tokens as returned by {@link holdfast.model.access.UserConfig#nativeForm}
     */
    @SuppressWarnings("OrphanedFormatString") // the format belongs to printf(1)
    public RevokedSecrets(TokenOperator operator, List<Principal> tokens) throws InterruptedException {
        this.operator = operator;
        this.tokens = List.copyOf(tokens);
        StringBuilder script = new StringBuilder("""
                umask 077
                secrets=$(timeout 5 cat /etc/pve/priv/token.cfg) && kept=$(mktemp -d /dev/shm/holdfast-revoke.XXXXXXXX) || exit 1
                keep() { printf '%s\\n' "$secrets" | ID=$2 LC_ALL=C awk '$1 == ENVIRON["ID"] { print $2 }' >"$kept/$1"; }
                """);
        for (int i = 0; i < tokens.size(); i++) {
            script.append(
                    "keep %d %s\n".formatted(i, Shell.quoteLatin1(tokens.get(i).id())));
        }
        script.append("echo \"$kept\"\n");
        directories = operator.onEach(
                member -> true,
                member -> run(member, script.toString(), TokenOperator.READ)
                        .then(output -> DIRECTORY.matcher(output).matches()
                                ? Reading.known(output)
                                : Reading.unknown(
                                        "the secrets could not be read: %s", Clean.line(output, TextSize.VALUE))));
    }

    /** Makes all calls at once, because Proxmox VE delays each rejection by three seconds. */
    public Map<String, Reading<Responses>> call(int port) throws InterruptedException {
        StringBuilder calls = new StringBuilder();
        for (int i = 0; i < tokens.size(); i++) {
            calls.append("""
                    (
                    secret=$(cat "$kept/%1$d")
                    case $secret in '' | *[!0-9A-Fa-f-]*) echo 'token.cfg had no secret for the token'; exit ;; esac
                    %2$s) 2>&1 | sed 's/^/%1$d /' &
                    """.formatted(i, ApiCall.VERSION.script(tokens.get(i), "\"$secret\"", port)));
        }
        // The log has whole seconds, and these calls must not look like those of a client.
        calls.append("wait\nrm -rf -- \"$kept\"\nsleep 1\n" + TokenRevoker.CLOCK + "\n");
        return operator.onEach(
                member -> true,
                member -> directory(member)
                        .then(kept -> run(member, "kept=%s\n%s".formatted(Shell.quote(kept), calls), LIMIT))
                        .map(output -> parse(output)));
    }

    private Responses parse(String output) {
        List<Reading<ApiCall.Status>> statuses = new ArrayList<>();
        for (int i = 0; i < tokens.size(); i++) {
            String prefix = i + " ";
            String response = output.lines()
                    .filter(line -> line.startsWith(prefix))
                    .map(line -> line.substring(prefix.length()))
                    .findFirst()
                    .orElse("the API did not respond");
            statuses.add(ApiCall.status(response)
                    .<Reading<ApiCall.Status>>map(Reading::known)
                    .orElseGet(() -> Reading.unknown("%s", Clean.line(response, TextSize.VALUE))));
        }
        return new Responses(statuses, output.substring(output.lastIndexOf('\n') + 1));
    }

    private Reading<String> directory(Member member) {
        return directories.getOrDefault(member.name(), Reading.unknown("the secrets were not read"));
    }

    private static Reading<String> run(Member member, String script, Duration limit) {
        try {
            return Reading.known(member.session()
                    .run(script, limit, TokenOperator.OUTPUT)
                    .output()
                    .strip());
        } catch (NodeException e) {
            return new Reading.Unknown<>(e.why());
        }
    }

    @Override
    public void close() {
        boolean interrupted = Thread.interrupted();
        try {
            operator.onEach(
                    member -> true,
                    member -> directory(member)
                            .then(kept -> run(member, "rm -rf -- " + Shell.quote(kept), TokenOperator.READ)));
        } catch (InterruptedException e) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
