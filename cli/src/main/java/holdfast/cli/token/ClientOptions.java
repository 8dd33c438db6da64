package holdfast.cli.token;

import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.UsageError;
import holdfast.model.access.Principal;
import holdfast.operation.token.ClientDiagnosis;
import holdfast.operation.token.Diagnosis;
import holdfast.output.notify.NotifyException;
import holdfast.output.notify.TlsTrust;
import holdfast.remote.node.Secret;
import holdfast.remote.session.Parallel;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code token diagnose --from-here}. */
final class ClientOptions {

    /** Where a client connects. */
    record Endpoint(String host, int port) {}

    @Option(
            names = "--from-here",
            description =
                    "Also test DNS, TCP, TLS and the clock from this machine to each member, and show the header to send")
    @NotRepeated
    boolean fromHere;

    @Option(
            names = "--url",
            paramLabel = "URL",
            description =
                    "With --from-here: test only this address, such as https://pve.example.com:8006, without an inventory or SSH")
    @NotRepeated
    @Nullable
    private String url;

    @Option(
            names = "--ca-file",
            paramLabel = "FILE",
            description = "With --from-here: also trust the CA certificates in this PEM file")
    @NotRepeated
    @Nullable
    private Path caFile;

    /** Reports usage errors, and returns the endpoint of {@code --url}. */
    Optional<Endpoint> validate() {
        if (!fromHere && (url != null || caFile != null)) {
            throw new UsageError("--url and --ca-file require --from-here");
        }
        if (caFile != null) {
            trust();
        }
        return Optional.ofNullable(url).map(ClientOptions::endpoint);
    }

    private static Endpoint endpoint(String url) {
        // The URL is not repeated, because it may contain credentials.
        UsageError invalid =
                new UsageError("--url must have the form https://HOST:PORT, such as https://pve.example.com:8006");
        try {
            URI uri = new URI(url);
            if (!"https".equalsIgnoreCase(uri.getScheme())
                    || uri.getHost() == null
                    || uri.getUserInfo() != null
                    || uri.getPort() > 65_535) {
                throw invalid;
            }
            return new Endpoint(uri.getHost().replaceAll("[\\[\\]]", ""), uri.getPort() < 0 ? 443 : uri.getPort());
        } catch (URISyntaxException e) {
            throw invalid;
        }
    }

    private SSLContext trust() {
        try {
            return caFile == null ? TlsTrust.defaultContext() : TlsTrust.with(caFile);
        } catch (NotifyException e) {
            throw new UsageError("--ca-file: " + e.getMessage());
        }
    }

    private List<X509Certificate> authorities() {
        try {
            return caFile == null ? List.of() : TlsTrust.read(caFile);
        } catch (NotifyException e) {
            throw new UsageError("--ca-file: " + e.getMessage());
        }
    }

    List<Diagnosis.Step> diagnose(List<Endpoint> endpoints, Clock clock, Principal token, Optional<Secret> secret)
            throws InterruptedException {
        SSLContext trust = trust();
        List<X509Certificate> authorities = authorities();
        List<Diagnosis.Step> steps = new ArrayList<>();
        Parallel.map(
                        16,
                        endpoints,
                        to -> ClientDiagnosis.of(to.host(), to.port(), trust, authorities, clock, token, secret))
                .forEach(steps::addAll);
        steps.add(ClientDiagnosis.header(token));
        return steps;
    }
}
