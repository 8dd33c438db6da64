package holdfast.cli.replay;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.RSAPublicKey;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Reissues the certificates of a recording with new keys and names. Dates, key sizes and chains are preserved. */
final class Certificates {

    private static final Pattern PEM = Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----");

    private final UnaryOperator<String> rename;
    private final Map<X500Name, SubjectPublicKeyInfo> keysBySubject = new HashMap<>();
    private final Map<SubjectPublicKeyInfo, KeyPair> replacements = new HashMap<>();

    /**
     * Indexes the certificates of a recording.
     *
     * @param text everything that was recorded
     * @param rename replaces the names and addresses in a text
     */
    Certificates(String text, UnaryOperator<String> rename) {
        this.rename = rename;
        PEM.matcher(text).results().forEach(pem -> {
            var certificate = org.bouncycastle.asn1.x509.Certificate.getInstance(decode(pem.group()));
            keysBySubject.put(certificate.getSubject(), certificate.getSubjectPublicKeyInfo());
        });
    }

    /** The replacement of a PEM block. Anything but a certificate or a public key is removed. */
    String replace(String pem) {
        try {
            if (pem.startsWith("-----BEGIN CERTIFICATE-----")) {
                return encode("CERTIFICATE", reissue(new X509CertificateHolder(decode(pem))));
            }
            if (pem.startsWith("-----BEGIN PUBLIC KEY-----")) {
                KeyPair key = key(SubjectPublicKeyInfo.getInstance(decode(pem)));
                return encode("PUBLIC KEY", key.getPublic().getEncoded());
            }
            return "(removed)";
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException("cannot replace " + pem, e);
        }
    }

    private byte[] reissue(X509CertificateHolder old)
            throws IOException, GeneralSecurityException, OperatorCreationException {
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                name(old.getIssuer()),
                old.getSerialNumber(),
                old.getNotBefore(),
                old.getNotAfter(),
                name(old.getSubject()),
                key(old.getSubjectPublicKeyInfo()).getPublic());
        for (var id : List.of(Extension.basicConstraints, Extension.keyUsage, Extension.extendedKeyUsage)) {
            if (old.getExtension(id) != null) {
                builder.addExtension(old.getExtension(id));
            }
        }
        GeneralNames names = GeneralNames.fromExtensions(old.getExtensions(), Extension.subjectAlternativeName);
        if (names != null) {
            List<GeneralName> renamed = new ArrayList<>();
            for (GeneralName name : names.getNames()) {
                String text = name.getName() instanceof ASN1OctetString address
                        ? InetAddress.getByAddress(address.getOctets()).getHostAddress()
                        : name.getName().toString();
                renamed.add(new GeneralName(name.getTagNo(), rename.apply(text)));
            }
            builder.addExtension(
                    Extension.subjectAlternativeName, false, new GeneralNames(renamed.toArray(GeneralName[]::new)));
        }
        KeyPair issuer = key(keysBySubject.getOrDefault(old.getIssuer(), old.getSubjectPublicKeyInfo()));
        String algorithm = issuer.getPublic().getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
        return builder.build(new JcaContentSignerBuilder(algorithm).build(issuer.getPrivate()))
                .getEncoded();
    }

    private X500Name name(X500Name name) {
        X500NameBuilder builder = new X500NameBuilder();
        for (RDN part : name.getRDNs()) {
            builder.addRDN(
                    part.getFirst().getType(),
                    rename.apply(part.getFirst().getValue().toString()));
        }
        return builder.build();
    }

    /** Seeded with the old public key, so that two recordings of one cluster have the same CA. */
    private KeyPair key(SubjectPublicKeyInfo old) throws IOException, GeneralSecurityException {
        KeyPair key = replacements.get(old);
        if (key == null) {
            SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
            random.setSeed(old.getEncoded());
            boolean rsa = old.getAlgorithm().getAlgorithm().equals(PKCSObjectIdentifiers.rsaEncryption);
            KeyPairGenerator generator = KeyPairGenerator.getInstance(rsa ? "RSA" : "EC");
            generator.initialize(
                    rsa
                            ? RSAPublicKey.getInstance(old.parsePublicKey())
                                    .getModulus()
                                    .bitLength()
                            : 256,
                    random);
            key = generator.generateKeyPair();
            replacements.put(old, key);
        }
        return key;
    }

    private static byte[] decode(String pem) {
        return Base64.getMimeDecoder().decode(pem.replaceAll("-----[A-Z ]+-----", ""));
    }

    private static String encode(String label, byte[] der) {
        String body = Base64.getMimeEncoder(64, "\n".getBytes(US_ASCII)).encodeToString(der);
        return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----".formatted(label, body);
    }
}
