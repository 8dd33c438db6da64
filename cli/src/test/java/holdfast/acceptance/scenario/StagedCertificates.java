package holdfast.acceptance.scenario;

import holdfast.acceptance.Node;
import holdfast.base.text.Shell;
import java.time.Duration;

/** Writes certificates with a chosen lifetime and remaining time to a node. It does not reload pveproxy. */
record StagedCertificates(Node node) {

    static final String CUSTOM = "/etc/pve/local/pveproxy-ssl.pem";
    static final String OWN = "/etc/pve/local/pve-ssl.pem";
    static final String AUTHORITY = "/etc/pve/pve-root-ca.pem";
    static final String AUTHORITY_KEY = "/etc/pve/priv/pve-root-ca.key";

    /** Writes a self-signed custom certificate and its key. */
    void custom(String subject, int days, Duration left) {
        node.sh("""
                %s openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days %d -subj %s \
                -addext "subjectAltName=DNS:$(hostname -f)" -keyout /run/acceptance.key -out /run/acceptance.pem
                cat /run/acceptance.key >/etc/pve/local/pveproxy-ssl.key
                cat /run/acceptance.pem >%s
                rm /run/acceptance.key /run/acceptance.pem""".formatted(issuedFor(days, left), days, Shell.quote(subject), CUSTOM));
    }

    /** Signs the node certificate again with other dates. */
    void own(Duration left) {
        resign(OWN, 730, left, "-CA %s -CAkey %s -set_serial 1".formatted(AUTHORITY, AUTHORITY_KEY));
    }

    /** Signs the cluster CA again with other dates. */
    void authority(Duration left) {
        resign(AUTHORITY, 3650, left, "-key " + AUTHORITY_KEY);
    }

    String fingerprint(String file) {
        return node.sh("openssl x509 -noout -fingerprint -sha256 -in " + file);
    }

    String servedFingerprint() {
        return node.sh(
                "openssl s_client -connect 127.0.0.1:8006 </dev/null 2>/dev/null | openssl x509 -noout -fingerprint -sha256");
    }

    private void resign(String file, int days, Duration left, String signer) {
        node.sh("signed=$(%s openssl x509 -in %s -days %d %s); echo \"$signed\" >%s"
                .formatted(issuedFor(days, left), file, days, signer, file));
    }

    /** Proxmox VE depends on faketime. */
    private static String issuedFor(int days, Duration left) {
        return "faketime -f %+d".formatted(left.minusDays(days).toSeconds());
    }
}
