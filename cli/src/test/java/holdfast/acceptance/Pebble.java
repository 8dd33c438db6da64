package holdfast.acceptance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;

/** Pebble, an ACME test CA, on a node's loopback address. It validates the node's name on port 80. */
public record Pebble(Node node) {

    public static final String DIRECTORY = "https://localhost:14000/dir";

    private static final String FILES = "/run/acceptance-pebble";

    /** Later versions of Pebble take the lifetime from a profile. */
    private static String configuration(Duration lifetime) {
        return """
            {"pebble": {"listenAddress": "127.0.0.1:14000", "managementListenAddress": "127.0.0.1:15000",
              "certificate": "%1$s/tls.pem", "privateKey": "%1$s/tls.key", "httpPort": 80, "tlsPort": 5001,
              "certificateValidityPeriod": %2$d, "profiles": {"default": {"description": "test", "validityPeriod": %2$d}}}}
            """.formatted(FILES, lifetime.toSeconds());
    }

    public static Pebble start(Node node, CleanUp cleanUp, Duration lifetime) {
        assumeTrue(node.hasProgram("pebble"), "the last node lacks the Debian package pebble");
        cleanUp.run(node, "systemctl stop acceptance-pebble || :; rm -rf " + FILES);
        node.sh("""
                mkdir -p %s; cd %1$s
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=acceptance-pebble \
                -addext subjectAltName=DNS:localhost -keyout tls.key -out tls.pem""".formatted(FILES));
        String bundle = "/etc/ssl/certs/ca-certificates.crt";
        String hashed =
                "/etc/ssl/certs/%s.0".formatted(node.sh("openssl x509 -noout -hash -in %s/tls.pem".formatted(FILES)));
        cleanUp.restore(node, "", bundle, hashed);
        node.sh("tee %s <%s/tls.pem >>%s".formatted(hashed, FILES, bundle));
        node.write(FILES + "/pebble.json", configuration(lifetime));
        node.sh("systemd-run --collect --unit acceptance-pebble -E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0"
                + " pebble -config %s/pebble.json".formatted(FILES));
        node.await("Pebble responds", "curl -sf " + DIRECTORY);
        return new Pebble(node);
    }

    /** Returns Pebble's record of a certificate that it has issued, which has the status Valid or Revoked. */
    public String status(String serial) {
        return node.sh("curl -sf https://localhost:15000/cert-status-by-serial/%s | grep Status".formatted(serial));
    }

    public String serialOf(String file) {
        return node.sh("openssl x509 -noout -serial -in %s | cut -d= -f2".formatted(file));
    }
}
