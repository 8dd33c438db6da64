package holdfast.model.proxmox;

import holdfast.base.text.Plural;
import holdfast.model.proxmox.CertificateKeys.State;
import holdfast.model.proxmox.Certificates.Certificate;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.remedy.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The fix that renews certificates with Proxmox VE's own commands and reloads pveproxy. Several checks propose it, and
 * a plan has their equal commands once.
 */
public final class Reissue {

    /** A release that cannot renew its CA signs nothing with one that expires within this many days (pve-cluster, Setup.pm). */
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

    /** Every CA that Proxmox VE creates has this in its subject. */
    private static final String CLUSTER_CA = "O=PVE Cluster Manager CA";

    private static final Advice REVERT = Advice.onNode(
                    "or, unless the policy sets certificates.require_trusted, revert to the certificate from the cluster CA",
                    "pvenode cert delete --restart 1")
            .loading(Service.PVEPROXY.reload());

    private static final String RENEW_ACME = "pvenode acme cert renew";

    private Reissue() {}

    /** Whether a command of a plan renews an ACME certificate, which neither an undo nor a rollback reverses. */
    public static boolean renewsAcme(String command) {
        return command.contains(RENEW_ACME);
    }

    /** Returns the fix for the certificate that pveproxy should serve, if it or its key is unusable. */
    static Remedy ofServed(NodeCertificates disk) {
        Certificates certificates = disk.files();
        CertificateKeys keys = disk.keys();
        if (certificates.served().isKnown() && keys.custom().fault().isPresent()) {
            return customKeyRefused(certificates, keys);
        }
        return of(List.of(certificates.servedFile()), disk);
    }

    /**
     * Returns the refusal to sign with the cluster CA; empty if its key is intact. "pvecm updatecerts" replaces the CA
     * if the key is missing, and with --force it empties the node certificate if the key is wrong.
     */
    public static Optional<Remedy> authorityKeyRefused(NodeCertificates disk) {
        CertificateKeys.Key key = disk.keys().authority();
        if (key.fault().isEmpty()) {
            return key.unread().map(why -> Remedy.refused(why, "scan again"));
        }
        return Optional.of(restoreOrReplaceAuthority(
                key.fault().get()
                        + (key.is(State.MISSING)
                                ? ", so the next start of pveproxy replaces the cluster CA"
                                : ", so the cluster CA cannot sign, and a renewal would leave pve-ssl.pem empty"),
                "restore /etc/pve/priv/pve-root-ca.key and /etc/pve/pve-root-ca.pem from the same backup, and scan again",
                disk));
    }

    private static Remedy restoreOrReplaceAuthority(String why, String restore, NodeCertificates disk) {
        return Remedy.refused(why, restore, ClusterCaAdvice.withoutBackup(disk.rules()));
    }

    /** Returns the fix for the files that are unusable or expire soon. It renews either all of them or none. */
    static Remedy of(List<String> files, NodeCertificates disk) {
        Certificates certificates = disk.files();
        CertificateKeys keys = disk.keys();
        Optional<String> node = certificates.nodeName();
        if (node.isEmpty()) {
            return Remedy.refused(
                    "the node's name under /etc/pve/nodes could not be read",
                    "check the link: readlink /etc/pve/local",
                    "scan again");
        }
        if (!(certificates.authority() instanceof Reading.Known<Certificate>(var authority))) {
            return restoreOrReplaceAuthority(
                    "the cluster CA cannot be read, and clients that trust it would reject a new one",
                    "restore /etc/pve/pve-root-ca.pem from a backup",
                    disk);
        }
        if (files.contains("pve-root-ca.pem")) {
            return ClusterCaAdvice.renewal(disk.rules());
        }
        // An order also replaces the key.
        if (keys.custom().fault().isPresent() && !files.contains("pveproxy-ssl.pem")) {
            return customKeyRefused(certificates, keys);
        }
        String folder = "/etc/pve/nodes/" + node.get() + "/";
        List<Change> changes = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        if (files.contains("pve-ssl.pem")) {
            Optional<Remedy> refused = authorityKeyRefused(disk).or(() -> nodeRefused(disk, authority));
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
            if (alsoRenewsAuthority(disk, authority)) {
                notes.add(
                        "Proxmox VE also renews the cluster CA with its existing key, and an undo keeps the renewed CA");
            }
            if (!certificates.standalone()) {
                notes.add("without quorum, the renewal waits 80 seconds and changes nothing");
            }
        }
        if (files.contains("pveproxy-ssl.pem")) {
            Optional<Remedy> refused = customRefused(certificates, keys);
            if (refused.isPresent()) {
                return refused.get();
            }
            changes.add(renewAcme(disk.rules().then(RenewalRules::acmeLead).orElse(Duration.ZERO)));
            notes.add("Proxmox VE revokes the old ACME certificate, so an undo or a rollback keeps the new one");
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

    /**
     * The step names no files, because restoring them would bring back a revoked certificate. Without --force, the node
     * orders only if the certificate is due. The test before it lets the step succeed if the timer was faster.
     */
    private static Change.Run renewAcme(Duration lead) {
        return new Change.Run(
                        "openssl x509 -noout -checkend %d -in /etc/pve/local/pveproxy-ssl.pem >/dev/null || %s"
                                .formatted(lead.toSeconds(), RENEW_ACME),
                        "renew the ACME certificate, which revokes the old one",
                        "",
                        List.of(),
                        ORDER)
                .manual(RENEW_ACME)
                .loading(Service.PVEPROXY.reload());
    }

    private static boolean alsoRenewsAuthority(NodeCertificates disk, Certificate authority) {
        boolean isDue = disk.rules().toOptional().flatMap(rules -> rules.ofAuthority(authority)).stream()
                .anyMatch(renewal -> renewal.matches(known -> known.isDue(disk.now())));
        return disk.rules().matches(RenewalRules::renewsAuthority)
                && (isDue || disk.files().authorityNote().isPresent());
    }

    /** Proxmox VE keeps an existing key file, even if it cannot use it. */
    private static String issueCommand(CertificateKeys keys) {
        boolean needsNewKey = keys.node().is(State.INVALID) || keys.node().is(State.ENCRYPTED);
        return (needsNewKey ? "rm -f /etc/pve/local/pve-ssl.key && " : "") + "pvecm updatecerts --force";
    }

    private static Optional<Remedy> nodeRefused(NodeCertificates disk, Certificate authority) {
        long daysLeft = authority.daysLeft(disk.now());
        if (daysLeft <= AUTHORITY_DAYS && !disk.rules().matches(RenewalRules::renewsAuthority)) {
            return Optional.of(new Remedy.Refused(
                    "the cluster CA expires in %s, and a certificate signed now would expire with it"
                            .formatted(Plural.count(daysLeft, "day")),
                    ClusterCaAdvice.renewal(disk.rules()).instead(),
                    Optional.empty()));
        }
        // A member that was offline while the CA was replaced still has a certificate from the former one.
        if (disk.files().node() instanceof Reading.Known<Certificate>(var current)
                && !current.issuer().equals(authority.subject())
                && !current.issuer().contains(CLUSTER_CA)) {
            return Optional.of(Remedy.refused(
                    "pve-ssl.pem was installed manually: its issuer is %s, not the cluster CA"
                            .formatted(current.issuer()),
                    "install a certificate from another CA as pveproxy-ssl.pem instead: pvenode cert set CERT.pem KEY.pem --force 1",
                    Advice.onNode(
                                    "then, on that node",
                                    "%s && systemctl reload pveproxy".formatted(issueCommand(disk.keys())))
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
