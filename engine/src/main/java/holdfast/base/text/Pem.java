package holdfast.base.text;

import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;

/** A certificate that prints as lines of Base64, without PEM's first and last line. */
public record Pem(X509Certificate certificate) implements Printable {

    @Override
    public String text() {
        try {
            return Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException(e);
        }
    }
}
