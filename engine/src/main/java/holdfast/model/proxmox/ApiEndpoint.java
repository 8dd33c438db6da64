package holdfast.model.proxmox;

import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Service;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The service on the API port, tested from the node itself over SSH, so that no firewall has to be opened.
 *
 * @param listeners the sockets on the port
 * @param requestAddress the address that the request was sent to; empty if nothing listens
 * @param connected whether the TCP connection succeeded
 * @param chain the served certificates, leaf first; empty if the TLS handshake failed
 * @param issuerMissing whether an issuer certificate is neither served nor trusted by the node
 * @param sent the same certificates, for building paths
 * @param defects why OpenSSL rejects them, apart from trust and expiry
 * @param outdated the session that a client limited to TLS 1.1 gets; empty if it is rejected
 * @param staticKey the session that a client without forward secrecy gets, whose recorded traffic can later be
 *     decrypted with the server's key; empty if it is rejected
 * @param status the HTTP status line of {@code GET /api2/json/access/domains}; empty if there was none
 * @param error the client's error message
 * @param settings the lines of {@code /etc/default/pveproxy} that control access, listen address and ciphers
 */
public record ApiEndpoint(
        List<Listener> listeners,
        Optional<String> requestAddress,
        boolean connected,
        List<Certificates.Certificate> chain,
        boolean issuerMissing,
        CertificateChain sent,
        List<String> defects,
        Reading<Optional<String>> outdated,
        Reading<Optional<String>> staticKey,
        Optional<String> status,
        String error,
        List<String> settings) {

    /** The kernel cuts process names at 15 bytes: "pveproxy" and "pveproxy worker". */
    public static final String OWNER = "pveproxy";

    /**
     * Reloads rather than restarts: a restart waits 80 s for quorum and disconnects consoles. A stopped pveproxy reads
     * its files when it starts.
     */
    public static final Change.Reload RELOAD = new Change.Reload(
                    "! systemctl is-active -q pveproxy.service || systemctl reload pveproxy.service",
                    "reload pveproxy to apply its certificate and settings",
                    Service.PVEPROXY.reload())
            .keepingVote()
            .manual("systemctl reload pveproxy");

    /** How long a reload takes: pveproxy replaces its workers one by one. */
    public static final Duration SETTLE = Duration.ofSeconds(20);

    private static final Pattern USER = Pattern.compile("\\(\"([^\"]*)\",pid=(\\d+)");
    private static final Pattern STATUS = Pattern.compile("(?m)^HTTP/1\\.[01] (\\d{3}[^\\r\\n]{0,80})");

    /** The node cannot find a certificate's issuer (openssl-verification-options(1)). */
    private static final Pattern ISSUER_MISSING = Pattern.compile("(?m)^depth=\\d+ .*\\R+verify error:num=20:");

    private static final Pattern DEFECT =
            Pattern.compile("(?m)^verify error:num=(?!(?:2|10|18|19|20|21|27):)\\d+:(.{1,100})");

    private static final Pattern SESSION =
            Pattern.compile("(?m)^Protocol version: (TLSv[0-9.]{1,3})\\R+Ciphersuite: ([A-Z0-9-]{1,60})$");

    /**
     * pveproxy closes the connection before sending its alert; other servers send it, or choose a protocol that was not
     * offered.
     */
    private static final Pattern REFUSED =
            Pattern.compile("SSL alert number \\d+|unexpected eof while reading|errno=104|unsupported protocol");

    /** timeout(1): 124 for TERM, 137 when KILL was needed. */
    private static final Pattern TIMED_OUT = Pattern.compile("(?m)^status (124|137)$");

    private static final String LISTENERS = """
            command -v ss >/dev/null || { echo 'ss is not installed (package iproute2)' >&2; exit 127; }
            listeners=$(ss -ltnpH 'sport = :@PORT@') || exit 1
            """;

    private static final String CHOOSE = ScriptFile.beside(ApiEndpoint.class, "api-address.sh");
    private static final String SETTINGS = ScriptFile.beside(ApiEndpoint.class, "api-settings.sh");
    private static final String REQUEST = ScriptFile.beside(ApiEndpoint.class, "api-request.sh");

    /**
     * Returns shell text that sets {@code listeners} to the sockets on the port, {@code address} to the address to
     * connect to, and {@code bind} to the options of {@code s_client} for the source address.
     *
     * @param port the API port, 1 to 65535
     */
    public static String address(int port) {
        return ("PORT=@PORT@\n" + LISTENERS + CHOOSE).replace("@PORT@", Integer.toString(port));
    }

    public ApiEndpoint {
        listeners = List.copyOf(listeners);
        chain = List.copyOf(chain);
        settings = List.copyOf(settings);
    }

    /** Returns the host for a command that repeats the test. */
    public String host() {
        return requestAddress
                .filter(address -> !address.equals("127.0.0.1") && address.matches("[\\[\\]0-9a-f.:]+"))
                .orElse("localhost");
    }

    /** Returns the programs other than pveproxy that listen on the port; empty if there are none. */
    public Optional<String> foreign() {
        List<String> others = listeners.stream()
                .flatMap(listener -> listener.processes().stream())
                .filter(process -> !process.startsWith(OWNER))
                .distinct()
                .toList();
        return others.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", others));
    }

    /**
     * One listening socket.
     *
     * @param address without the port, as ss(8) prints it: {@code *}, {@code 0.0.0.0}, {@code [::]}, {@code 192.0.2.1}
     * @param processes the kernel's 15-byte names of the processes that hold it
     * @param holders the same with their numbers, such as {@code nginx (pid 77)}
     */
    public record Listener(String address, List<String> processes, List<String> holders) {
        public Listener {
            processes = List.copyOf(processes);
            holders = List.copyOf(holders);
        }
    }

    /**
     * Requests the realm list, as the login page does. Everything else requires credentials, and Proxmox VE delays each
     * rejection by three seconds (pve-http-server, AnyEvent.pm); the timeout allows for one.
     *
     * @param port the API port, 1 to 65535
     */
    public static Probe<ApiEndpoint> probe(int port) {
        return Probe.command(
                        "proxmox.api-endpoint",
                        Sections.SHELL + "PORT=" + port + "\n" + LISTENERS.replace("@PORT@", Integer.toString(port))
                                + SETTINGS + CHOOSE + "section asked echo \"$address\"\n" + REQUEST,
                        Duration.ofSeconds(20),
                        output -> parse(Sections.parse(output.stdout())))
                .withSources("The API port: `/etc/default/pveproxy`, `ss` and `openssl s_client`");
    }

    static ApiEndpoint parse(Sections sections) {
        List<Listener> listeners = sections.section("listeners").stream()
                .flatMap(section -> section.text().lines())
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .map(ApiEndpoint::listener)
                .toList();
        String tls = sections.section("tls").map(Sections.Section::text).orElse("");
        List<X509Certificate> chain = Certificates.chain(tls);
        Matcher status = STATUS.matcher(tls);
        return new ApiEndpoint(
                listeners,
                sections.section("asked").map(Sections.Section::text),
                connected(tls),
                Certificates.parse(chain),
                ISSUER_MISSING.matcher(tls).find(),
                new CertificateChain(chain, List.of()),
                DEFECT.matcher(tls)
                        .results()
                        .map(error -> error.group(1))
                        .distinct()
                        .toList(),
                offer(sections, "outdated"),
                offer(sections, "static-key"),
                status.find() ? Optional.of(status.group(1).strip()) : Optional.empty(),
                tls.lines()
                        // An untrusted cluster CA does not explain a missing response.
                        .filter(line -> !line.startsWith("verify "))
                        .filter(line -> line.contains("error") || line.contains("errno") || line.contains("refused"))
                        .findFirst()
                        .orElse(""),
                sections.section("settings").stream()
                        .flatMap(section -> section.text().lines())
                        .map(String::strip)
                        .filter(line -> !line.isEmpty())
                        .toList());
    }

    private static Reading<Optional<String>> offer(Sections sections, String name) {
        Optional<String> text = sections.section(name).map(Sections.Section::text);
        if (text.isEmpty()) {
            return Reading.unknown("no TLS handshake was attempted");
        }
        Matcher session = SESSION.matcher(text.get());
        if (session.find()) {
            return Reading.known(Optional.of(session.group(1) + " with " + session.group(2)));
        }
        return REFUSED.matcher(text.get()).find()
                ? Reading.known(Optional.empty())
                : Reading.unknown(
                        "openssl could not run the test: %s",
                        text.get().lines().reduce((first, last) -> last).orElse("no output"));
    }

    /**
     * s_client prints CONNECTED, but the line stays in its buffer if it times out. A refused connection fails
     * immediately with an error.
     */
    private static boolean connected(String tls) {
        return tls.contains("CONNECTED(") || (TIMED_OUT.matcher(tls).find() && !tls.contains("errno="));
    }

    private static Listener listener(String line) {
        String[] columns = line.split("\\s+");
        if (columns.length < 5) {
            throw new IllegalArgumentException("unexpected ss output: " + line);
        }
        Matcher user = USER.matcher(line);
        return new Listener(
                columns[3].replaceFirst(":\\d+$", ""),
                user.results().map(match -> match.group(1)).distinct().toList(),
                user.reset()
                        .results()
                        .map(match -> "%s (pid %s)".formatted(match.group(1), match.group(2)))
                        .distinct()
                        .toList());
    }
}
