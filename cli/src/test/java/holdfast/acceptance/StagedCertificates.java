package holdfast.acceptance;

import holdfast.base.text.Shell;
import java.time.Duration;

/** Writes certificates with a chosen lifetime and remaining time to a node. It does not reload pveproxy. */
public record StagedCertificates(Node node) {

    public static final String CUSTOM = "/etc/pve/local/pveproxy-ssl.pem";
    public static final String OWN = "/etc/pve/local/pve-ssl.pem";
    public static final String AUTHORITY = "/etc/pve/pve-root-ca.pem";
    public static final String AUTHORITY_KEY = "/etc/pve/priv/pve-root-ca.key";

    /** Writes a self-signed custom certificate and its key. */
    public void custom(String subject, int days, Duration left) {
        node.sh("""
                %s openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days %d -subj %s \
                -addext "subjectAltName=DNS:$(hostname -f)" -keyout /run/acceptance.key -out /run/acceptance.pem
                cat /run/acceptance.key >/etc/pve/local/pveproxy-ssl.key
                cat /run/acceptance.pem >%s
                rm /run/acceptance.key /run/acceptance.pem""".formatted(issuedFor(days, left), days, Shell.quote(subject), CUSTOM));
    }

    /** Signs the node certificate again with other dates. */
    public void own(Duration left) {
        String request =
                "openssl x509 -x509toreq -copy_extensions copy -in %s -key /etc/pve/local/pve-ssl.key".formatted(OWN);
        String signer = "-copy_extensions copy -CA %s -CAkey %s -set_serial 1".formatted(AUTHORITY, AUTHORITY_KEY);
        replace(OWN, "%s | %s openssl x509 -req -days 730 %s".formatted(request, issuedFor(730, left), signer));
    }

    /** Signs the cluster CA again with other dates. */
    public void authority(Duration left) {
        replace(
                AUTHORITY,
                "%s openssl x509 -days 3650 -in %s -key %s".formatted(issuedFor(3650, left), AUTHORITY, AUTHORITY_KEY));
    }

    public String fingerprint(String file) {
        return node.sh("openssl x509 -noout -fingerprint -sha256 -in " + file);
    }

    public String servedFingerprint() {
        return node.sh(
                "openssl s_client -connect 127.0.0.1:8006 </dev/null 2>/dev/null | openssl x509 -noout -fingerprint -sha256");
    }

    private void replace(String file, String command) {
        node.sh("signed=$(%s); echo \"$signed\" >%s".formatted(command, file));
    }

    /** Proxmox VE depends on faketime. */
    private static String issuedFor(int days, Duration left) {
        return "faketime -f %+d".formatted(left.minusDays(days).toSeconds());
    }
}
