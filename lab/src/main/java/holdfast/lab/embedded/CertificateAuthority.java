package holdfast.lab.embedded;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A cluster CA that uses the same distinguished names as Proxmox VE. */
public final class CertificateAuthority {

    /** A key file that belongs to its certificate, for the stand-in of openssl. */
    public static final String MATCHING_KEY = "-----BEGIN PRIVATE KEY-----\nmatching\n";

    /** A key file that belongs to no certificate. */
    public static final String OTHER_KEY = "-----BEGIN PRIVATE KEY-----\nother\n";

    private static final Duration BACKDATED = Duration.ofDays(1);

    private final KeyPair key = newKey();
    private final X500Name name;
    private final String pem;

    /**
     * Creates a CA.
     *
     * @param unit the random part of the CA's name
     */
    public CertificateAuthority(String unit) {
        name = new X500Name("CN=Proxmox Virtual Environment,OU=" + unit + ",O=PVE Cluster Manager CA");
        pem = sign(name, key, Instant.now().plus(Duration.ofDays(3650)));
    }

    /** Returns the CA certificate. */
    public String pem() {
        return pem;
    }

    /** Returns another certificate for the CA's key and name, with these further extensions. */
    public String renew(Extension... more) {
        return sign(name, key, Instant.now().plus(Duration.ofDays(3650)), List.of(more));
    }

    /** Issues a PEM certificate for the node's names and address that expires after {@code left}. */
    public String issue(String node, Duration left) {
        return sign(
                new X500Name("OU=PVE Cluster Node,O=Proxmox Virtual Environment,CN=" + node),
                newKey(),
                Instant.now().plus(left),
                new GeneralName(GeneralName.dNSName, node),
                new GeneralName(GeneralName.dNSName, "localhost"),
                new GeneralName(GeneralName.iPAddress, "127.0.0.1"),
                new GeneralName(GeneralName.iPAddress, EmbeddedCluster.address(node)));
    }

    /** A certificate and its private key, for a local server. */
    record Identity(String certificate, PrivateKey key) {}

    /** Issues a certificate and key for the node's name and the loopback address. */
    Identity identity(String node, Duration left) {
        KeyPair own = newKey();
        GeneralName[] names = {
            new GeneralName(GeneralName.dNSName, node),
            new GeneralName(GeneralName.dNSName, "localhost"),
            new GeneralName(GeneralName.iPAddress, "127.0.0.1")
        };
        return new Identity(
                sign(
                        new X500Name("OU=PVE Cluster Node,O=Proxmox Virtual Environment,CN=" + node),
                        own,
                        Instant.now().plus(left),
                        names),
                own.getPrivate());
    }

    private String sign(X500Name subject, KeyPair subjectKey, Instant end, GeneralName... names) {
        return sign(subject, subjectKey, end, List.of(), names);
    }

    private String sign(X500Name subject, KeyPair subjectKey, Instant end, List<Extension> more, GeneralName... names) {
        // A node's certificate is valid for two years. The CA's is valid for longer, and must already have started.
        Instant start = subject.equals(name) ? Instant.now() : end.minus(Duration.ofDays(730));
        X509v3CertificateBuilder builder = new X509v3CertificateBuilder(
                name,
                new BigInteger(100, new SecureRandom()),
                Date.from(start.minus(BACKDATED)),
                Date.from(end),
                subject,
                SubjectPublicKeyInfo.getInstance(subjectKey.getPublic().getEncoded()));
        try {
            if (subject.equals(name)) {
                builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
            }
            for (Extension extension : more) {
                builder.addExtension(extension);
            }
            if (names.length > 0) {
                builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
            }
            byte[] der = builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key.getPrivate()))
                    .getEncoded();
            return "-----BEGIN CERTIFICATE-----\n"
                    + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der)
                    + "\n-----END CERTIFICATE-----\n";
        } catch (OperatorCreationException | IOException e) {
            throw new IllegalStateException("failed to create a certificate for a simulated node", e);
        }
    }

    private static KeyPair newKey() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK does not support the P-256 curve", e);
        }
    }
}
