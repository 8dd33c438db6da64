package holdfast.remote.node.ssh;

import holdfast.base.text.Digests;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.util.Base64;
import org.apache.sshd.common.config.keys.OpenSshCertificate;
import org.apache.sshd.common.util.buffer.ByteArrayBuffer;

/** Public keys in SSH wire format. */
final class Blobs {

    static {
        CurveRegistrar.select();
    }

    private Blobs() {}

    /** Returns the key type at the start of a blob; empty if there is none. */
    static String typeOf(byte[] blob) {
        if (blob.length < 4) {
            return "";
        }
        int length = (blob[0] & 0xff) << 24 | (blob[1] & 0xff) << 16 | (blob[2] & 0xff) << 8 | (blob[3] & 0xff);
        return length < 0 || length > blob.length - 4 ? "" : new String(blob, 4, length, StandardCharsets.ISO_8859_1);
    }

    /** {@code SHA256:…} as {@code ssh-keygen -l} prints it. */
    static String fingerprint(byte[] blob) {
        return "SHA256:"
                + Base64.getEncoder()
                        .withoutPadding()
                        .encodeToString(Digests.newSha256().digest(blob));
    }

    /** Returns a key's fingerprint; for a certificate, that of the certified key. */
    static String fingerprint(PublicKey key) {
        return fingerprint(of(plain(key)));
    }

    static PublicKey plain(PublicKey key) {
        return key instanceof OpenSshCertificate certificate ? certificate.getCertPubKey() : key;
    }

    static byte[] of(PublicKey key) {
        ByteArrayBuffer buffer = new ByteArrayBuffer();
        buffer.putRawPublicKey(key);
        return buffer.getCompactData();
    }

    static PublicKey decode(byte[] blob) throws java.security.GeneralSecurityException {
        try {
            return new ByteArrayBuffer(blob).getRawPublicKey();
        } catch (org.apache.sshd.common.SshException e) {
            throw new java.security.GeneralSecurityException(e);
        }
    }
}
