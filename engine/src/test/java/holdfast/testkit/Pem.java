package holdfast.testkit;

import holdfast.base.text.Cidr;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Test certificates with the distinguished names that Proxmox VE uses. */
public final class Pem {

    /** The subject of a cluster's CA. */
    public static final String AUTHORITY = "CN=Proxmox Virtual Environment,OU=0f9b7b4c,O=PVE Cluster Manager CA";

    private Pem() {}

    /**
     * Returns a PEM certificate that is valid for the two years before {@code end}.
     *
     * @param names the subject alternative names: host names and addresses
     */
    public static String certificate(String subject, String issuer, Instant end, String... names) {
        return certificate(subject, issuer, Duration.ofDays(730), end, names);
    }

    /** Returns a node certificate with the given validity period and expiry. */
    public static String lasting(Duration validity, Instant end) {
        return certificate("CN=pve1", "CN=Some ACME CA", validity, end);
    }

    /** Returns a private root CA and a certificate issued by it, both expiring at {@code end}. */
    public static List<String> rootAndNode(String root, Instant end, String... names) {
        KeyPair key = key();
        return List.of(
                certificate(root, root, Duration.ofDays(3650), end, key, key),
                certificate("CN=pve1", root, Duration.ofDays(365), end, key(), key, names));
    }

    private static KeyPair key() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String certificate(String subject, String issuer, Duration validity, Instant end, String... names) {
        KeyPair key = key();
        return certificate(subject, issuer, validity, end, key, key, names);
    }

    private static String certificate(
            String subject,
            String issuer,
            Duration validity,
            Instant end,
            KeyPair key,
            KeyPair signer,
            String... names) {
        try {
            X509v3CertificateBuilder builder = new X509v3CertificateBuilder(
                    new X500Name(issuer),
                    BigInteger.valueOf(end.getEpochSecond()),
                    Date.from(end.minus(validity)),
                    Date.from(end),
                    new X500Name(subject),
                    SubjectPublicKeyInfo.getInstance(key.getPublic().getEncoded()));
            if (names.length > 0) {
                GeneralName[] hosts = Arrays.stream(names)
                        .map(name -> new GeneralName(
                                Cidr.address(name).isPresent() ? GeneralName.iPAddress : GeneralName.dNSName, name))
                        .toArray(GeneralName[]::new);
                builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(hosts));
            }
            byte[] der = builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(signer.getPrivate()))
                    .getEncoded();
            return "-----BEGIN CERTIFICATE-----\n"
                    + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der)
                    + "\n-----END CERTIFICATE-----\n";
        } catch (OperatorCreationException | IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns a node certificate issued by the cluster CA. */
    public static String node(Instant end) {
        return certificate("OU=PVE Cluster Node,O=Proxmox Virtual Environment,CN=pve1", AUTHORITY, end);
    }

    /** Returns the cluster CA certificate. */
    public static String authority(Instant end) {
        return certificate(AUTHORITY, AUTHORITY, end);
    }

    /** A name and its key, for building chains. */
    public record Holder(String name, KeyPair key) {
        public String privateKey() {
            return "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
                    .formatted(
                            Base64.getEncoder().encodeToString(key.getPrivate().getEncoded()));
        }

        public String signs(Holder other, Instant end, String... names) {
            return certificate(other.name, name, Duration.ofDays(730), end, other.key, key, names);
        }
    }

    public static Holder holder(String name) {
        return new Holder(name, key());
    }
}
