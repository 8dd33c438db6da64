package holdfast.operation.token;

import holdfast.base.text.Reasons;
import holdfast.model.access.Principal;
import holdfast.model.proxmox.Certificates;
import holdfast.operation.token.Diagnosis.State;
import holdfast.operation.token.Diagnosis.Step;
import holdfast.remote.node.Secret;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** Diagnoses the route from this machine to an API, as a client of the token sees it. */
public final class ClientDiagnosis {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long MAX_OFFSET_SECONDS = 60;
    private static final Pattern DATE = Pattern.compile("(?im)^Date: *([^\\r\\n]{1,60})");

    private final String host;
    private final int port;
    private final SSLContext trust;
    private final List<X509Certificate> authorities;
    private final Clock clock;
    private final List<Step> steps = new ArrayList<>();

    private ClientDiagnosis(String host, int port, SSLContext trust, List<X509Certificate> authorities, Clock clock) {
        this.host = host;
        this.port = port;
        this.trust = trust;
        this.authorities = List.copyOf(authorities);
        this.clock = clock;
    }

    /**
     * Tests DNS, TCP, TLS and the clock, and then the secret if the server's certificate was verified.
     *
     * @param authorities the CAs that the operator added to {@code trust}
     * @param token as returned by {@link holdfast.model.access.UserConfig#nativeForm}
     */
    public static List<Step> of(
            String host,
            int port,
            SSLContext trust,
            List<X509Certificate> authorities,
            Clock clock,
            Principal token,
            Optional<Secret> secret) {
        ClientDiagnosis diagnosis = new ClientDiagnosis(host, port, trust, authorities, clock);
        diagnosis.authenticate(diagnosis.reach().filter(diagnosis::verify), token, secret);
        return List.copyOf(diagnosis.steps);
    }

    /** Shows the header as a client must send it. */
    public static Step header(Principal token) {
        return new Step(
                "header",
                State.RIGHT,
                ApiCall.header(token, "SECRET"),
                List.of(
                        "use no 'Bearer' and no quotes in the value; in a shell, put the header in single quotes because of the '!'"),
                List.of());
    }

    private Optional<ApiClient> reach() {
        InetAddress[] addresses;
        try {
            addresses = InetAddress.getAllByName(host);
        } catch (UnknownHostException e) {
            wrong(
                    "DNS",
                    "%s does not resolve on this machine".formatted(host),
                    "check the name, /etc/hosts and the DNS servers");
            return Optional.empty();
        }
        List<String> numeric =
                Stream.of(addresses).map(InetAddress::getHostAddress).toList();
        right(
                "DNS",
                numeric.contains(host) ? host + " is an address" : host + " resolves to " + String.join(", ", numeric));
        List<String> failures = new ArrayList<>();
        for (InetAddress address : addresses) {
            ApiClient client = new ApiClient(host, address, port, TIMEOUT);
            try {
                client.connect().close();
                steps.add(new Step(
                        "TCP",
                        State.RIGHT,
                        "connected to %s port %d".formatted(address.getHostAddress(), port),
                        failures,
                        List.of()));
                return Optional.of(client);
            } catch (IOException e) {
                failures.add("%s port %d: %s".formatted(address.getHostAddress(), port, Reasons.of(e)));
            }
        }
        wrong("TCP", String.join("; ", failures), "check the route, the firewall and that pveproxy is running");
        return Optional.empty();
    }

    /** Whether the certificate is valid, from a trusted CA, and for this name. */
    private boolean verify(ApiClient client) {
        X509Certificate certificate;
        SSLContext pinned;
        try {
            certificate = client.certificate();
            pinned = ApiClient.pinned(certificate);
        } catch (IOException e) {
            wrong(
                    "TLS",
                    "the handshake with %s failed: %s".formatted(host, Reasons.of(e)),
                    "check the port, and ALLOW_FROM in /etc/default/pveproxy");
            return false;
        }
        boolean named = handshake(
                "TLS name",
                client,
                pinned,
                /* checkName= */ true,
                "the certificate is issued for " + host,
                "the certificate is not issued for %s; its names: %s".formatted(host, names(certificate)),
                "connect to one of these names, or install a certificate that includes this one");
        Instant from = certificate.getNotBefore().toInstant();
        Instant until = certificate.getNotAfter().toInstant();
        boolean trusted = false;
        if (clock.instant().isBefore(from) || clock.instant().isAfter(until)) {
            wrong(
                    "TLS CA",
                    "the certificate of %s is valid only from %s to %s".formatted(host, from, until),
                    "check this machine's clock, or renew the certificate");
        } else {
            trusted = handshake(
                    "TLS CA",
                    client,
                    trust,
                    /* checkName= */ false,
                    "the issuer is trusted: " + certificate.getIssuerX500Principal(),
                    "the issuer is not trusted on this machine: " + certificate.getIssuerX500Principal(),
                    "give the client that CA's certificate, and pass it with --ca-file; the cluster's own CA is /etc/pve/pve-root-ca.pem");
        }
        noteStrictClients(certificate);
        compareClocks(client, pinned);
        return named && trusted;
    }

    /** Adds evidence to the last step. Java accepts CAs that the token's client may reject. */
    private void noteStrictClients(X509Certificate certificate) {
        for (X509Certificate authority : authorities) {
            boolean isIssuer = !authority.equals(certificate)
                    && authority.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
            Optional<String> note = Certificates.strictClientNote(authority);
            if (isIssuer && note.isPresent()) {
                Step step = steps.removeLast();
                steps.add(new Step(
                        step.name(),
                        step.state(),
                        step.because(),
                        List.of(note.get() + Diagnosis.SEE_STRICT_CLIENTS),
                        step.next()));
            }
        }
    }

    private boolean handshake(
            String step,
            ApiClient client,
            SSLContext context,
            boolean checkName,
            String passed,
            String failed,
            String next) {
        try {
            client.handshake(context, checkName).close();
            right(step, passed);
            return true;
        } catch (IOException e) {
            if (e.getCause() instanceof CertificateException) {
                wrong(step, failed, next);
            } else {
                add(step, State.UNKNOWN, "the handshake with %s failed: %s".formatted(host, Reasons.of(e)));
            }
            return false;
        }
    }

    private static String names(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? certificate.getSubjectX500Principal().toString()
                    : String.join(
                            ", ",
                            names.stream()
                                    .map(List::getLast)
                                    .filter(String.class::isInstance)
                                    .map(String::valueOf)
                                    .toList());
        } catch (CertificateException e) {
            return "unreadable";
        }
    }

    /** The list of realms needs no credentials, so the request is not a failed login. */
    private void compareClocks(ApiClient client, SSLContext pinned) {
        try (SSLSocket socket = client.handshake(pinned, /* checkName= */ false)) {
            Matcher date = DATE.matcher(client.get(socket, "/access/domains", ""));
            if (!date.find()) {
                add("client clock", State.UNKNOWN, "the response of %s has no Date header".formatted(host));
                return;
            }
            long ahead = Duration.between(
                            DateTimeFormatter.RFC_1123_DATE_TIME.parse(
                                    date.group(1).strip(), Instant::from),
                            clock.instant())
                    .toSeconds();
            if (Math.abs(ahead) <= MAX_OFFSET_SECONDS) {
                right("client clock", "this machine is within a minute of " + host);
            } else {
                wrong(
                        "client clock",
                        "this machine is %d s %s %s"
                                .formatted(Math.abs(ahead), ahead > 0 ? "ahead of" : "behind", host),
                        "synchronize both clocks with NTP");
            }
        } catch (IOException | DateTimeParseException e) {
            add("client clock", State.UNKNOWN, "the time of %s could not be read: %s".formatted(host, Reasons.of(e)));
        }
    }

    private void authenticate(Optional<ApiClient> verified, Principal token, Optional<Secret> secret) {
        String step = "client request";
        if (secret.isEmpty()) {
            add(step, State.SKIPPED, "add --secret-from FILE to make a request with the token");
            return;
        }
        if (verified.isEmpty()) {
            add(
                    step,
                    State.SKIPPED,
                    "the secret was not sent, because the certificate of %s was not verified".formatted(host));
            return;
        }
        // This connection is verified again, because another server may respond to it.
        try (SSLSocket socket = verified.get().handshake(trust, /* checkName= */ true)) {
            // Only the status code is shown: the rest of a response could repeat the secret.
            int code = ApiCall.status(verified.get()
                            .get(
                                    socket,
                                    ApiCall.VERSION.path(),
                                    ApiCall.header(token, secret.get().reveal()) + "\r\n"))
                    .map(ApiCall.Status::code)
                    .orElseThrow(() -> new IOException("the response is not HTTP"));
            String result = "status %d for /version from %s".formatted(code, host);
            if (code == 200) {
                right(step, result);
            } else {
                wrong(
                        step,
                        result,
                        code == 401
                                ? "check the token's id, secret and expiry date, and that no reverse proxy removes the Authorization header"
                                : "check that this address leads to the Proxmox VE API");
            }
        } catch (IOException e) {
            add(step, State.UNKNOWN, "the request to %s failed: %s".formatted(host, Reasons.of(e)));
        }
    }

    private void right(String step, String because) {
        add(step, State.RIGHT, because);
    }

    private void add(String step, State state, String because) {
        steps.add(new Step(step, state, because, List.of(), List.of()));
    }

    private void wrong(String step, String because, String next) {
        steps.add(new Step(step, State.WRONG, because, List.of(), List.of(next)));
    }
}
