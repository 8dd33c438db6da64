package holdfast.testkit;

import static holdfast.testkit.SectionOutput.section;

/** Builds the output of the API port probe. The default is a healthy pveproxy that listens on all addresses. */
public final class ApiEndpointOutput {

    /** The output of ss(8) on a real node. */
    public static final String PVEPROXY =
            "LISTEN 0 4096 *:8006 *:* users:((\"pveproxy worker\",pid=143,fd=6),(\"pveproxy worker\",pid=142,fd=6),(\"pveproxy\",pid=140,fd=6))";

    /** pveproxy closes the connection without a response (OpenSSL 3.0). */
    private static final String REFUSED =
            "40973EDF1C7F0000:error:0A000126:SSL routines:ssl3_read_n:unexpected eof while reading:../ssl/record/rec_layer_s3.c:318:";

    private String listeners = PVEPROXY;
    private String settings = "";
    private String tls = "CONNECTED(00000003)\n%s\nHTTP/1.1 200 OK\r\nCache-Control: max-age=0\r\n\r\n";
    private String certificates = "";
    private String outdated = REFUSED;
    private String staticKey = REFUSED;

    public ApiEndpointOutput listeners(String lines) {
        listeners = lines;
        return this;
    }

    /** Sets the lines of /etc/default/pveproxy. */
    public ApiEndpointOutput settings(String lines) {
        settings = lines;
        return this;
    }

    /** Sets the served PEM certificates, leaf first. */
    public ApiEndpointOutput serves(String pem) {
        certificates = pem;
        return this;
    }

    /** Makes the issuer of the served certificate unknown to the node (OpenSSL 3.0). */
    public ApiEndpointOutput issuerMissing() {
        tls = """
                depth=0 CN = pve1
                verify error:num=20:unable to get local issuer certificate
                verify return:1
                """ + tls;
        return this;
    }

    /** Sets the openssl output for a handshake limited to TLS 1.1 or older. */
    public ApiEndpointOutput outdated(String text) {
        outdated = text;
        return this;
    }

    /** Sets the openssl output for a handshake without forward secrecy. */
    public ApiEndpointOutput staticKey(String text) {
        staticKey = text;
        return this;
    }

    /** Returns the openssl output for a handshake that the server accepts. */
    public static String accepted(String protocol, String cipher) {
        return "CONNECTION ESTABLISHED\nProtocol version: %s\nCiphersuite: %s\nPeer certificate: CN = pve1\nDONE"
                .formatted(protocol, cipher);
    }

    /** Sets the status line of the response to an unauthenticated request. */
    public ApiEndpointOutput http(String status) {
        tls = tls.replaceFirst("HTTP/1\\.1 [^\r]*", "HTTP/1.1 " + status);
        return this;
    }

    /** Replaces the output of openssl s_client. */
    public ApiEndpointOutput tls(String text) {
        tls = text.replace("%", "%%");
        certificates = "";
        return this;
    }

    public String text() {
        if (listeners.isEmpty()) {
            return section("listeners", "") + section("settings", settings);
        }
        return section("listeners", listeners)
                + section("settings", settings)
                + section("asked", "127.0.0.1")
                + section("outdated", outdated, 1)
                + section("static-key", staticKey, 1)
                + section("tls", tls.formatted(certificates));
    }
}
