package holdfast.operation.token;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.base.text.Shell;
import holdfast.model.access.AccessFiles;
import holdfast.model.access.Permissions;
import holdfast.model.access.Principal;
import holdfast.model.proxmox.ApiEndpoint;
import holdfast.model.proxmox.Guest;
import holdfast.remote.node.Secret;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An API request with a token, made on the node itself so that no firewall port has to be opened. The secret is part of
 * the script, which is passed on standard input, so it appears in no argument or file. Only the response's status line
 * is returned.
 *
 * @param path relative to {@code /api2/json}
 * @param description a description of the request, for messages
 */
public record ApiCall(String path, String description) {

    private static final Pattern PATH = Pattern.compile("/[A-Za-z0-9/._-]{0,200}");
    private static final Pattern STATUS = Pattern.compile("(?m)^HTTP/1\\.[01] (\\d{3})([^\\r\\n]{0,120})");
    private static final Pattern SPECIAL = Pattern.compile("[^A-Za-z0-9@!._-]");
    private static final Pattern SECRET = Pattern.compile("[0-9A-Fa-f-]{8,64}");

    public ApiCall {
        if (!PATH.matcher(path).matches()) {
            throw new IllegalArgumentException("invalid API path: " + path);
        }
    }

    /** A request that every valid token may make. */
    public static final ApiCall VERSION = new ApiCall("/version", "/version (allowed for any valid token)");

    private record ProtectedEndpoint(String path, String privilege, String at) {}

    /**
     * Returns a request that must fail with 403, because the token lacks its privilege.
     *
     * @param node the short name of the target node
     * @return empty if the token has all of these privileges, as only an administrator's does
     */
    public static Optional<ApiCall> forbidden(Permissions permissions, Principal token, String node) {
        return List.of(
                        new ProtectedEndpoint("/cluster/status", "Sys.Audit", "/"),
                        new ProtectedEndpoint("/nodes/" + node + "/syslog", "Sys.Syslog", "/nodes/" + node),
                        new ProtectedEndpoint("/nodes/" + node + "/apt/update", "Sys.Modify", "/nodes/" + node))
                .stream()
                .filter(call -> !permissions.at(token, call.at()).has(call.privilege()))
                .findFirst()
                .map(call -> new ApiCall(
                        call.path(),
                        "%s (the token lacks %s on %s)".formatted(call.path(), call.privilege(), call.at())));
    }

    /**
     * Returns a read-only request that needs one of the token's privileges, and that the node does not forward. Its path
     * ends in two slashes, which the API ignores and logs, so that it can be told from a client's use.
     */
    static Optional<ApiCall> granted(AccessFiles files, Principal token, String node) {
        String local = "/nodes/" + node;
        List<ProtectedEndpoint> calls = new ArrayList<>();
        calls.add(new ProtectedEndpoint("/cluster/status", "Sys.Audit", "/"));
        calls.add(new ProtectedEndpoint(local + "/status", "Sys.Audit", local));
        for (Guest guest : files.guests().orElse(List.of())) {
            calls.add(new ProtectedEndpoint(
                    "%s/%s/%d/firewall/aliases".formatted(local, guest.type(), guest.id()),
                    "VM.Audit",
                    "/vms/" + guest.id()));
        }
        files.config().pools().keySet().stream()
                .filter(pool -> !pool.contains("/"))
                .forEach(pool -> calls.add(new ProtectedEndpoint("/pools/" + pool, "Pool.Audit", "/pool/" + pool)));
        for (String storage : files.storages().orElse(new TreeSet<>())) {
            for (String privilege : List.of("Datastore.Audit", "Datastore.AllocateSpace")) {
                calls.add(new ProtectedEndpoint(local + "/storage/" + storage, privilege, "/storage/" + storage));
            }
        }
        Permissions permissions = new Permissions(files.config());
        return calls.stream()
                .filter(call -> PATH.matcher(call.path() + "//").matches()
                        && permissions.at(token, call.at()).has(call.privilege()))
                .findFirst()
                .map(call -> new ApiCall(
                        call.path() + "//", "%s (needs %s on %s)".formatted(call.path(), call.privilege(), call.at())));
    }

    /** Whether a logged method and path are those of {@link #granted}. {@code log.pl} has the same pattern. */
    static boolean isGrantedTest(String request) {
        return request.matches("GET \\S*/(status|firewall/aliases|(pools|storage)/[^/ ]+)//");
    }

    /** Whether the text can be a token secret, which is a UUID. Nothing else may be put in a header. */
    public static boolean isSecret(String text) {
        return SECRET.matcher(text).matches();
    }

    /**
     * The script that makes the request.
     *
     * @param token as returned by {@link holdfast.model.access.UserConfig#nativeForm}
     * @param port the API port
     */
    public String script(Principal token, Secret secret, int port) {
        if (!isSecret(secret.reveal())) {
            throw new IllegalArgumentException("invalid token secret");
        }
        return script(token, Shell.quote(secret.reveal()), port);
    }

    /** The same, with the secret as a shell word. */
    String script(Principal token, String secret, int port) {
        return ApiEndpoint.address(port)
                + """
                [ -n "$listeners" ] || { echo 'nothing is listening on port @PORT@' >&2; exit 1; }
                # The port is above 1023: with pveproxy down, any local user could bind it and capture the secret.
                case $listeners in *'("pveproxy'*) ;; *) echo 'port @PORT@ is in use by a process other than pveproxy' >&2; exit 1 ;; esac
                token=@TOKEN@
                printf 'GET /api2/json%s HTTP/1.1\\r\\nHost: localhost\\r\\nConnection: close\\r\\nAuthorization: PVEAPIToken=%s\\r\\n\\r\\n' @PATH@ "$token" |
                    timeout -k 1 12 openssl s_client -quiet -ign_eof ${bind:+"$bind"} -connect "$address:@PORT@" 2>/dev/null | head -c 65536 | grep -a -m1 '^HTTP/1'
                """.replace("@PORT@", Integer.toString(port))
                        .replace("@PATH@", Shell.quote(path))
                        // Substitute the id last: it may contain anything, including a placeholder.
                        .replace("@TOKEN@", Shell.quote(escaped(token.id()) + "=") + secret);
    }

    /** The header line that authenticates a token. An id beyond Latin-1 is stored in UTF-8. */
    static String header(Principal token, String secret) {
        String id = ISO_8859_1.newEncoder().canEncode(token.id())
                ? token.id()
                : new String(token.id().getBytes(UTF_8), ISO_8859_1);
        return "Authorization: PVEAPIToken=%s=%s".formatted(escaped(id), secret);
    }

    /** Proxmox VE unescapes the header (pve-http-server, Formatter.pm) and reads each byte as one character. */
    private static String escaped(String id) {
        return SPECIAL.matcher(id)
                .replaceAll(letter -> "%%%02X".formatted((int) letter.group().charAt(0)));
    }

    /** Parses the status from the script's output; empty if there was no response. */
    public static Optional<Status> status(String output) {
        Matcher matcher = STATUS.matcher(output);
        return matcher.find()
                ? Optional.of(new Status(
                        Integer.parseInt(matcher.group(1)), matcher.group(2).strip()))
                : Optional.empty();
    }

    /**
     * A response's status line.
     *
     * @param code 200: authorized; 401: not authenticated; 403: authenticated, but not authorized
     */
    public record Status(int code, String reasonPhrase) {
        @Override
        public String toString() {
            return reasonPhrase.isEmpty() ? Integer.toString(code) : code + " " + reasonPhrase;
        }
    }
}
