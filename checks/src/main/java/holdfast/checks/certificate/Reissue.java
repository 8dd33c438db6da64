package holdfast.checks.certificate;

import holdfast.base.text.Plural;
import holdfast.model.proxmox.ApiEndpoint;
import holdfast.model.proxmox.Certificates;
import holdfast.model.proxmox.Certificates.Certificate;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The fix that renews certificates with Proxmox VE's own commands and reloads pveproxy. */
final class Reissue {

    /** pveupdate renews the node certificate when fewer days are left (pve-manager, pveupdate). */
    static final int NODE_DAYS = 14;

    /** pveupdate renews an ACME certificate when fewer days are left. */
    static final int ACME_DAYS = 30;

    /**
     * Proxmox VE does not sign node certificates with a CA that expires within this many days (pve-manager, pveupdate).
     */
    private static final int AUTHORITY_DAYS = 14;

    /** Without quorum, the command waits 80 s before it fails. */
    private static final Duration UPDATECERTS = Duration.ofSeconds(100);

    /** The CA validates each name in turn by connecting to the node. */
    private static final Duration ORDER = Duration.ofMinutes(3);

    private Reissue() {}

    /** Returns the fix for the files that are unusable or expire soon. It renews either all of them or none. */
    static Remedy of(List<String> files, Certificates certificates, Instant now) {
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
                    "or move that file away if it exists, and create a new CA by running on each member in turn: pvecm updatecerts --force; systemctl reload pveproxy");
        }
        if (files.contains("pve-root-ca.pem")) {
            return Remedy.refused(
                    "the cluster CA cannot be renewed and must be replaced manually: all node certificates and client trust depend on it",
                    "plan to replace the CA in a maintenance window; 'pvecm updatecerts' creates a CA only if none exists",
                    "then renew each member's certificate, and update the clients that trust the old CA");
        }
        String folder = "/etc/pve/nodes/" + node.get() + "/";
        List<Change> changes = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        if (files.contains("pve-ssl.pem")) {
            Optional<Remedy> refused = nodeRefused(certificates, authority, now);
            if (refused.isPresent()) {
                return refused.get();
            }
            // The command rewrites the certificate, and creates the key if it is missing. The CA's serial number
            // increases and must not be restored, because a serial number may be used only once.
            changes.add(new Change.Run(
                    "pvecm updatecerts --force",
                    "issue a new node certificate from the cluster CA",
                    "",
                    List.of(folder + "pve-ssl.pem", folder + "pve-ssl.key"),
                    UPDATECERTS));
            notes.add("without quorum, the renewal waits 80 seconds and changes nothing");
        }
        if (files.contains("pveproxy-ssl.pem")) {
            Optional<Remedy> refused = customRefused(certificates);
            if (refused.isPresent()) {
                return refused.get();
            }
            changes.add(new Change.Run(
                    "pvenode acme cert renew --force 1",
                    "order a new certificate from the node's ACME service",
                    "",
                    List.of(folder + "pveproxy-ssl.pem", folder + "pveproxy-ssl.key"),
                    ORDER));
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

    private static Optional<Remedy> nodeRefused(Certificates certificates, Certificate authority, Instant now) {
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
                    "then, on that node: pvecm updatecerts --force; systemctl reload pveproxy"));
        }
        return Optional.empty();
    }

    private static Optional<Remedy> customRefused(Certificates certificates) {
        if (!certificates.acme()) {
            return Optional.of(
                    Remedy.refused(
                            "pveproxy-ssl.pem was uploaded manually, and the node has no ACME configuration to renew it",
                            "upload a new certificate: pvenode cert set CERT.pem KEY.pem --force 1 --restart 1",
                            "or, unless the policy sets certificates.require_trusted, revert to the certificate from the cluster CA: pvenode cert delete --restart 1"));
        }
        if (certificates.custom().orElse(certificates.node()) instanceof Reading.Unknown<Certificate>(var why)) {
            return Optional.of(Remedy.refused(
                    "ACME renewal requires a readable certificate: " + why,
                    "remove the certificate and order a new one: pvenode cert delete; pvenode acme cert order"));
        }
        return Optional.empty();
    }
}
