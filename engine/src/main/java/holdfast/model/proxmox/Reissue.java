package holdfast.model.proxmox;

import holdfast.base.text.Manual;
import holdfast.base.text.Plural;
import holdfast.model.proxmox.CertificateKeys.State;
import holdfast.model.proxmox.Certificates.Certificate;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The fix that renews certificates with Proxmox VE's own commands and reloads pveproxy. Several checks propose it, and
 * a plan has their equal commands once.
 */
public final class Reissue {

    /** pveupdate renews the node certificate when fewer days are left (pve-manager, pveupdate). */
    public static final int NODE_DAYS = 14;

    /** pveupdate renews an ACME certificate when fewer days are left. */
    public static final int ACME_DAYS = 30;

    /**
     * Proxmox VE does not sign node certificates with a CA that expires within this many days (pve-manager, pveupdate).
     */
    private static final int AUTHORITY_DAYS = 14;

    /** Without quorum, the command waits 80 s before it fails. */
    private static final Duration UPDATECERTS = Duration.ofSeconds(100);

    /** The CA validates each name in turn by connecting to the node. */
    private static final Duration ORDER = Duration.ofMinutes(3);

    /** The key can change between the plan and the fix. */
    public static final Change.Validate AUTHORITY_KEY = new Change.Validate(
            "key=$(openssl pkey -pubout -passin pass: -in /etc/pve/priv/pve-root-ca.key)"
                    + " && [ \"$key\" = \"$(openssl x509 -noout -pubkey -in /etc/pve/pve-root-ca.pem)\" ]"
                    + " || { echo 'pve-root-ca.key does not match pve-root-ca.pem'; false; }",
            "the key of the cluster CA",
            "");

    private static final String REPLACE_AUTHORITY = "without a backup, replace the CA as "
            + Manual.page("reference/checks/certificate.expiry.md") + " describes";

    private static final Advice REVERT = Advice.onNode(
                    "or, unless the policy sets certificates.require_trusted, revert to the certificate from the cluster CA",
                    "pvenode cert delete --restart 1")
            .loading(Service.PVEPROXY.reload());

    private Reissue() {}

    /** Returns the fix for the certificate that pveproxy should serve, if it or its key is unusable. */
    static Remedy ofServed(Certificates certificates, CertificateKeys keys, Instant now) {
        if (certificates.served().isKnown() && keys.custom().fault().isPresent()) {
            return customKeyRefused(certificates, keys);
        }
        return of(List.of(certificates.servedFile()), certificates, keys, now);
    }

    /**
     * Returns the refusal to sign with the cluster CA; empty if its key is intact. "pvecm updatecerts" replaces the CA
     * if the key is missing, and with --force it empties the node certificate if the key is wrong.
     */
    public static Optional<Remedy> authorityKeyRefused(CertificateKeys keys) {
        CertificateKeys.Key key = keys.authority();
        if (key.fault().isEmpty()) {
            return key.unread().map(why -> Remedy.refused(why, "scan again"));
        }
        return Optional.of(Remedy.refused(
                key.fault().get()
                        + (key.is(State.MISSING)
                                ? ", so the next start of pveproxy replaces the cluster CA"
                                : ", so the cluster CA cannot sign, and a renewal would leave pve-ssl.pem empty"),
                "restore /etc/pve/priv/pve-root-ca.key and /etc/pve/pve-root-ca.pem from the same backup, and scan again",
                REPLACE_AUTHORITY));
    }

    /** Returns the fix for the files that are unusable or expire soon. It renews either all of them or none. */
    static Remedy of(List<String> files, Certificates certificates, CertificateKeys keys, Instant now) {
        Optional<String> node = certificates.nodeName();
        if (node.isEmpty()) {
            return Remedy.refused(
                    "the node's name under /etc/pve/nodes could not be read",
                    "check the link: readlink /etc/pve/local",
                    "scan again");
        }
        if (!(certificates.authority() instanceof Reading.Known<Certificate>(var authority))) {
            return Remedy.refused(
                    "the cluster CA cannot be read, and clients that trust it would reject a new one",
                    "restore /etc/pve/pve-root-ca.pem from a backup",
                    REPLACE_AUTHORITY);
        }
        if (files.contains("pve-root-ca.pem")) {
            return Remedy.refused(
                    "the cluster CA cannot be renewed and must be replaced manually: all node certificates and client trust depend on it",
                    "plan to replace the CA in a maintenance window; 'pvecm updatecerts' creates a CA only if none exists",
                    "then renew each member's certificate, and update the clients that trust the old CA");
        }
        // An order also replaces the key.
        if (keys.custom().fault().isPresent() && !files.contains("pveproxy-ssl.pem")) {
            return customKeyRefused(certificates, keys);
        }
        String folder = "/etc/pve/nodes/" + node.get() + "/";
        List<Change> changes = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        if (files.contains("pve-ssl.pem")) {
            Optional<Remedy> refused =
                    authorityKeyRefused(keys).or(() -> nodeRefused(certificates, keys, authority, now));
            if (refused.isPresent()) {
                return refused.get();
            }
            changes.add(AUTHORITY_KEY);
            // The command rewrites the certificate, and creates the key if it is missing. The CA's serial number
            // increases and must not be restored, because a serial number may be used only once.
            changes.add(new Change.Run(
                    issueCommand(keys),
                    "issue a new node certificate from the cluster CA",
                    "",
                    List.of(folder + "pve-ssl.pem", folder + "pve-ssl.key"),
                    UPDATECERTS));
            if (!certificates.standalone()) {
                notes.add("without quorum, the renewal waits 80 seconds and changes nothing");
            }
        }
        if (files.contains("pveproxy-ssl.pem")) {
            Optional<Remedy> refused = customRefused(certificates, keys);
            if (refused.isPresent()) {
                return refused.get();
            }
            changes.add(new Change.Run(
                            "pvenode acme cert renew --force 1",
                            "order a new certificate from the node's ACME service",
                            "",
                            List.of(folder + "pveproxy-ssl.pem", folder + "pveproxy-ssl.key"),
                            ORDER)
                    .loading(Service.PVEPROXY.reload()));
            notes.add(
                    "Proxmox VE revokes the old certificate after the order, so undo restores a certificate that clients may reject");
        }
        changes.add(ApiEndpoint.RELOAD);
        notes.add(
                "a reverse proxy that uses this certificate needs its own reload, which certificate.served then reports");
        Remedy.Steps steps = Remedy.steps(changes.toArray(Change[]::new)).settlingWithin(ApiEndpoint.SETTLE);
        for (String note : notes) {
            steps = steps.noting("%s", note);
        }
        return steps;
    }

    /** Proxmox VE keeps an existing key file, even if it cannot use it. */
    private static String issueCommand(CertificateKeys keys) {
        boolean needsNewKey = keys.node().is(State.INVALID) || keys.node().is(State.ENCRYPTED);
        return (needsNewKey ? "rm -f /etc/pve/local/pve-ssl.key && " : "") + "pvecm updatecerts --force";
    }

    private static Optional<Remedy> nodeRefused(
            Certificates certificates, CertificateKeys keys, Certificate authority, Instant now) {
        if (authority.daysLeft(now) <= AUTHORITY_DAYS) {
            return Optional.of(Remedy.refused(
                    "the cluster CA expires in %s, and a certificate signed now would expire with it"
                            .formatted(Plural.count(authority.daysLeft(now), "day")),
                    "plan to replace the CA, and renew the node certificate at the same time"));
        }
        if (certificates.node() instanceof Reading.Known<Certificate>(var current)
                && !current.issuer().equals(authority.subject())) {
            return Optional.of(Remedy.refused(
                    "pve-ssl.pem was installed manually: its issuer is %s, not the cluster CA"
                            .formatted(current.issuer()),
                    "install a certificate from another CA as pveproxy-ssl.pem instead: pvenode cert set CERT.pem KEY.pem",
                    Advice.onNode("then, on that node", "%s && systemctl reload pveproxy".formatted(issueCommand(keys)))
                            .loading(Service.PVEPROXY.reload())));
        }
        return Optional.empty();
    }

    private static Remedy customKeyRefused(Certificates certificates, CertificateKeys keys) {
        List<CharSequence> steps = new ArrayList<>();
        if (keys.custom().is(State.ENCRYPTED)) {
            steps.add("remove the key's passphrase: openssl pkey -in ENCRYPTED.pem -out KEY.pem");
        }
        if (keys.usesKeyFile()) {
            steps.add(Advice.onNode(
                            "store the certificate's key outside /etc/ssl/private, with the group www-data and mode 640, and name it in TLS_KEY_FILE; then",
                            "chmod a+r /etc/default/pveproxy && systemctl reload pveproxy")
                    .loading(Service.PVEPROXY.reload()));
        } else {
            steps.add(Advice.onNode(
                            "upload the certificate, followed by its chain, with its own key",
                            "pvenode cert set FULLCHAIN.pem KEY.pem --force 1 --restart 1")
                    .loading(Service.PVEPROXY.reload()));
            if (certificates.acme()) {
                steps.add(Advice.or(Advice.onNode("order a new certificate", "pvenode acme cert order --force 1")
                        .loading(Service.PVEPROXY.reload())));
            }
        }
        return withRevert(
                keys.custom().fault().orElseThrow() + ", and holdfast never replaces a custom certificate or its key",
                steps,
                keys);
    }

    /** Reverting to the node certificate helps only if pveproxy can load it. */
    private static Remedy withRevert(String why, List<CharSequence> steps, CertificateKeys keys) {
        List<CharSequence> all = new ArrayList<>(steps);
        if (keys.node().is(State.MATCHES)) {
            all.add(REVERT);
        }
        return new Remedy.Refused(why, all, Optional.empty());
    }

    private static Optional<Remedy> customRefused(Certificates certificates, CertificateKeys keys) {
        Advice upload = Advice.onNode(
                        "upload a new certificate", "pvenode cert set CERT.pem KEY.pem --force 1 --restart 1")
                .loading(Service.PVEPROXY.reload());
        if (keys.usesKeyFile()) {
            return Optional.of(Remedy.refused(
                    "neither an upload nor an ACME order replaces the key in TLS_KEY_FILE",
                    "remove TLS_KEY_FILE from /etc/default/pveproxy",
                    certificates.acme()
                            ? Advice.onNode("order a new certificate", "pvenode acme cert order --force 1")
                                    .loading(Service.PVEPROXY.reload())
                            : upload));
        }
        if (!certificates.acme()) {
            return Optional.of(withRevert(
                    "pveproxy-ssl.pem was uploaded manually, and the node has no ACME configuration to renew it",
                    List.of(upload),
                    keys));
        }
        if (certificates.custom().orElse(certificates.node()) instanceof Reading.Unknown<Certificate>(var why)) {
            return Optional.of(Remedy.refused(
                    "ACME renewal requires a readable certificate: " + why,
                    Advice.onNode(
                                    "remove the certificate and order a new one",
                                    "pvenode cert delete && pvenode acme cert order")
                            .loading(Service.PVEPROXY.reload())));
        }
        return Optional.empty();
    }
}
